package consensus

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

// pipeline sends entries to one member without waiting for the answers. Whoever
// appends writes to the connection itself; one goroutine reads answers, and is
// woken by nothing else.
type pipeline struct {
	link   *link
	due    chan *appending // what was sent and not answered, oldest first; it is full at rpcsInFlight
	ready  chan raft.AppendFuture
	known  atomic.Uint64                        // the commit index that the member surely knows of
	stored atomic.Uint64                        // the last index that the member has acknowledged
	sure   atomic.Pointer[replication.Position] // what the member may take for committed, whatever raft has put into a message of that term
	trip   atomic.Int64                         // the shortest time to an answer, as time.Duration; 0 before the first
	done   chan struct{}
	lost   chan struct{} // closes with the connection
	once   sync.Once

	next    atomic.Pointer[raft.AppendEntriesRequest] // the notice that waits for sending
	sending chan struct{}                             // holds one while somebody writes, so that messages are in the order in which they are due; only that one changes what follows
	sent    atomic.Uint64                             // the index up to which entries were
	told    atomic.Uint64                             // the last commit index that was

	owed atomic.Pointer[raft.AppendEntriesRequest] // the last notice that found no place

	active  time.Time // when there was last news for the member; only raft's sender uses it
	polls   pollPacer // only raft's sender uses it
	waiting bool      // a delayed notice is pending; guarded by followers.mu
}

// noticesMax is how many messages may be on their way for a notice to follow them: the
// places left are for entries.
const noticesMax = rpcsInFlight / 2

// appending is the future of one message.
type appending struct {
	start  time.Time
	args   *raft.AppendEntriesRequest
	resp   *raft.AppendEntriesResponse
	err    error
	answer sync.WaitGroup
	notice bool // raft does not know of it
}

// Error waits for the answer.
func (a *appending) Error() error { a.answer.Wait(); return a.err }

// Start gives the time at which the message was sent.
func (a *appending) Start() time.Time { return a.start }

// Request gives the message.
func (a *appending) Request() *raft.AppendEntriesRequest { return a.args }

// Response gives the answer, once Error has returned; without success it stays as it was.
func (a *appending) Response() *raft.AppendEntriesResponse { return a.resp }

func (a *appending) end(err error) { a.err = err; a.answer.Done() }

func newPipeline(l *link) *pipeline {
	p := &pipeline{link: l, due: make(chan *appending, rpcsInFlight), ready: make(chan raft.AppendFuture, rpcsInFlight), done: make(chan struct{}), sending: make(chan struct{}, 1)}
	p.lost = make(chan struct{})
	go p.read()
	return p
}

// AppendEntries sends a message; it blocks while rpcsInFlight are not answered. Raft
// sends one every commitTick also when there is no news: that one stays here, and its
// future does not end.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	a := &appending{start: time.Now(), args: args, resp: resp}
	a.answer.Add(1)
	if len(args.Entries) == 0 && args.LeaderCommitIndex <= p.known.Load() && !p.link.closed.Load() {
		p.polls.pace(a.start)
		return a, nil
	}
	p.polls = pollPacer{}
	p.sending <- struct{}{}
	defer func() { <-p.sending }()
	p.sent.Store(lastOf(args)) // first: a commit that this message misses gets a notice
	args.LeaderCommitIndex = p.commitIn(args)
	frame, splices, err := spliceQuestion(p.link.out, messageAppend, args)
	if err != nil {
		return nil, err
	}
	select {
	case p.due <- a:
	case <-p.done:
		return nil, raft.ErrPipelineShutdown
	}
	if err := p.link.write(frame, splices...); err != nil {
		return nil, err
	}
	p.told.Store(max(p.told.Load(), args.LeaderCommitIndex))
	return a, nil
}

// commitIn gives the commit index that a message is to tell.
func (p *pipeline) commitIn(q *raft.AppendEntriesRequest) uint64 {
	commit := q.LeaderCommitIndex
	if sure := p.sure.Load(); sure != nil && sure.Term == q.Term {
		commit = max(commit, min(sure.Index, lastOf(q)))
	}
	return commit
}

// distant tells whether the member is far away.
func (p *pipeline) distant() bool { return distant(time.Duration(p.trip.Load())) }

// mayTell has the next entries tell of a commit.
func (p *pipeline) mayTell(at replication.Position) {
	for {
		if sure := p.sure.Load(); sure != nil && sure.Index >= at.Index || p.sure.CompareAndSwap(sure, &at) {
			return
		}
	}
}

// tell sends a notice behind the entries that were sent, unless the member was told as
// much, or will be by messages that are due. One notice waits for its turn, that which
// tells most: a member that does not answer can hold entries up for seconds.
func (p *pipeline) tell(notice *raft.AppendEntriesRequest) {
	for replaced := false; !replaced; {
		waiting := p.next.Load()
		if waiting != nil && waiting.LeaderCommitIndex >= notice.LeaderCommitIndex {
			return
		}
		if replaced = p.next.CompareAndSwap(waiting, notice); replaced && waiting != nil {
			return // whoever brought that one sends this one
		}
	}
	p.sending <- struct{}{}
	defer func() { <-p.sending }()
	notice = p.next.Swap(nil)
	if sent := p.sent.Load(); notice.LeaderCommitIndex <= p.told.Load() || sent != 0 && notice.LeaderCommitIndex > sent {
		return
	}
	if len(p.due) >= noticesMax {
		p.owed.Store(notice)
		return
	}
	frame, err := appendQuestion(p.link.out, messageAppend, notice)
	if err != nil {
		return
	}
	a := &appending{start: time.Now(), args: notice, resp: &raft.AppendEntriesResponse{}, notice: true}
	a.answer.Add(1)
	p.due <- a
	if p.link.write(frame) == nil {
		p.told.Store(notice.LeaderCommitIndex)
	}
}

// Consumer gives the futures that have ended, in order.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.ready }

// Close ends the pipeline and what was not answered.
func (p *pipeline) Close() error {
	p.once.Do(func() {
		p.link.close()
		close(p.done)
	})
	return nil
}

// read ends futures with their answers. When the connection is lost it ends all of
// them with that error, and those of later messages too until the pipeline is closed:
// raft learns of it by an answer without success.
func (p *pipeline) read() {
	lost := p.answers()
	p.link.close()
	close(p.lost)
	for {
		select {
		case a := <-p.due:
			p.give(a, lost)
		case <-p.done:
			p.abandon()
			return
		}
	}
}

// answers goes on until the connection is lost.
func (p *pipeline) answers() error {
	for {
		b, err := p.link.read(messageAppend)
		if err != nil {
			return err
		}
		select {
		case a := <-p.due:
			if err = readAnswer(b, a.resp); err != nil {
				*a.resp = raft.AppendEntriesResponse{}
			}
			if took, least := int64(time.Since(a.start)), p.trip.Load(); least == 0 || took < least {
				p.trip.Store(took)
			}
			if a.resp.Success {
				p.known.Store(max(p.known.Load(), a.args.LeaderCommitIndex))
				p.stored.Store(max(p.stored.Load(), lastOf(a.args)))
			}
			p.give(a, err)
			if errors.Is(err, errBadFrame) {
				return err
			}
			if owed := p.owed.Swap(nil); owed != nil {
				go p.tell(owed)
			}
		default:
			return fmt.Errorf("%w: an answer to nothing", errBadFrame)
		}
	}
}

func (p *pipeline) give(a *appending, err error) {
	if a.end(err); a.notice {
		return
	}
	select {
	case p.ready <- a:
	case <-p.done:
	}
}

// abandon ends what was not answered.
func (p *pipeline) abandon() {
	for {
		select {
		case a := <-p.due:
			a.end(raft.ErrPipelineShutdown)
		default:
			return
		}
	}
}
