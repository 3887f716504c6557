package admission

import "context"

// backgroundQueue is where background work waits, as if it were a database. No database can have this name.
const backgroundQueue = "(background)"

type unobserved struct{}

func (unobserved) Queued() func(error) { return func(error) {} }

// Background runs a step of background work, such as building an index, in its turn among heavy statements. The step
// takes one slot, and may use a goroutine for that and for each slot that is free. It must be short, since it does not
// give way to statements that arrive meanwhile. Background fails only if ctx ends first.
func (c *Controller) Background(ctx context.Context, step func(workers int)) error {
	t := &Ticket{controller: c, ctx: ctx, request: Request{Database: backgroundQueue, Observer: unobserved{}}, background: true}
	defer t.Release(false)
	c.mu.Lock()
	t.becomeHeavy(0)
	if err := t.wait(); err != nil {
		return err
	}
	c.mu.Lock()
	free := max(c.Slots-len(c.running), 0)
	c.mu.Unlock()
	step(1 + free)
	return nil
}
