package consensus

import (
	"fmt"
	"sync"

	"github.com/hashicorp/raft"
)

// The library counts entries, not bytes: it reads hundreds for one message, and queues tens of thousands for a state
// machine that lags. So it gets large commands as stubs without their payload, which is loaded when they are sent or
// applied, a few MiB at a time.
const (
	stubMin     = 4 << 10 // bytes of payload
	payloadsMax = 8 << 20 // bytes after which a message or a batch ends
	stubsKept   = 4096
)

// stubMark is the payload of every stub. It is recognised by its address.
var stubMark = make([]byte, 1)

func isStub(e *raft.Log) bool { return len(e.Data) == 1 && &e.Data[0] == &stubMark[0] }

// stubCache spares reading entries from disk again for each message that they do not fit into.
type stubCache struct {
	mu    sync.Mutex
	terms map[uint64]uint64 // by index
	epoch int               // counts deletions from the log
}

func (c *stubCache) get(index uint64) (term uint64, epoch int, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	term, ok = c.terms[index]
	return term, c.epoch, ok
}

func (c *stubCache) put(index, term uint64, epoch int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.terms == nil || len(c.terms) >= stubsKept {
		c.terms = map[uint64]uint64{}
	}
	if epoch == c.epoch {
		c.terms[index] = term
	}
}

// clear must follow every deletion from the log.
func (c *stubCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.terms = nil
	c.epoch++
}

// GetLog reads an entry for the library, which may get a stub.
func (l observedLog) GetLog(index uint64, out *raft.Log) error {
	term, epoch, ok := l.stubs.get(index)
	if !ok {
		if err := l.getHeader(index, out); err != nil || out.Type != raft.LogCommand || len(out.Data) < stubMin {
			return err
		}
		term = out.Term
		l.stubs.put(index, term, epoch)
	}
	*out = raft.Log{Index: index, Term: term, Type: raft.LogCommand, Data: stubMark}
	return nil
}

// withPayloads returns the first of the entries, at least one, with stubs replaced. It does not change es.
func (g *groupLog) withPayloads(es []*raft.Log) ([]*raft.Log, error) {
	size, shared := 0, true
	for i, e := range es {
		if size >= payloadsMax {
			return es[:i], nil
		}
		if isStub(e) {
			if shared {
				es, shared = append([]*raft.Log(nil), es...), false
			}
			es[i] = new(raft.Log)
			if err := g.GetLog(e.Index, es[i]); err != nil {
				return nil, fmt.Errorf("load log entry %d: %w", e.Index, err)
			}
			if es[i].Term != e.Term { // the sender of a deposed leader
				return nil, fmt.Errorf("log entry %d was replaced", e.Index)
			}
		}
		size += len(es[i].Data)
	}
	return es, nil
}
