package eval

import "errors"

// Push takes one row. The frame is reused: who keeps a row copies it.
type Push func(f Frame) error

// Sink takes rows; done is called once after the last one.
type Sink interface {
	Push(f Frame) error
	Done() error
}

// Enough unwinds a pipeline whose consumer wants no more rows. Each chain has
// its own, which the byte is for: values without size may share one address.
type Enough struct{ _ byte }

// Error names the signal; it never reaches a client.
func (*Enough) Error() string { return "no more rows are wanted" }

// Drive pushes the starting rows through a chain; enough tells that its
// consumer may stop early with that error.
func Drive(first Sink, feed func(push func(Frame) error) error, enough *Enough) error {
	if err := feed(first.Push); err != nil && !errors.Is(err, enough) {
		return err
	}
	if err := first.Done(); err != nil && !errors.Is(err, enough) {
		return err
	}
	return nil
}
