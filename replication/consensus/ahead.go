package consensus

import (
	"runtime"
	"sync"

	"github.com/hashicorp/raft"
)

// aheadMax is how many entries a leader sends before it has them on its own disk.
// More than that come from many clients at once, whose commits overlap anyway: what
// counts there is that few, large writes are made.
const aheadMax = 8

// aheadOfDisk lets a leader write its own log while the others write theirs (Raft,
// dissertation, 10.2.1), which saves a write's time in each commit. The library
// counts an entry as this member's once StoreLogs has returned; so until it is on
// disk no one may see what follows from that:
//   - this member's state machine waits for the disk before it applies (fsm);
//   - no message tells others of a commit index beyond the disk (guardedTransport);
//   - as a follower this member answers for entries it has written as a leader only
//     after it has stored the new term, in the same file behind them.
//
// There is at most one such write at a time, and it holds commands only: changes of
// the members act from when they are counted, so they are written first. All other
// writes of the group, and reads of entries that are no longer at hand, wait for it.
type aheadOfDisk struct {
	mu    sync.Mutex
	first uint64        // the first index that is being written
	done  chan struct{} // closes when it is on disk; nil when nothing is
}

// storeAhead is StoreLogs of a leader of several members; written is called when es
// are on disk. The write begins after it has returned, so that the messages to the
// others do not wait for it.
func (g *groupLog) storeAhead(es []*raft.Log, written func()) error {
	g.awaitDisk(^uint64(0))
	if err := g.mayGrow(es); err != nil {
		return err
	}
	if len(es) > aheadMax || !commands(es) {
		if err := g.StoreLogs(es); err != nil {
			return err
		}
		written()
		return nil
	}
	records := g.records(es)
	b, err := g.batchOf(records)
	if err != nil {
		return err
	}
	done := make(chan struct{})
	g.ahead.mu.Lock()
	g.ahead.first, g.ahead.done = es[0].Index, done
	g.ahead.mu.Unlock()
	g.stored(records)
	g.l.writers.do(func() {
		runtime.Gosched() // to the senders: a write keeps its processor until it is done
		if g.writeChunks(es, records) != nil || g.write(b) != nil {
			return // never: it is not on disk
		}
		written()
		g.ahead.mu.Lock()
		g.ahead.done = nil
		g.ahead.mu.Unlock()
		close(done)
	})
	return nil
}

// writers are goroutines that stay for the next write, until the channel is closed: a new
// one would grow its stack again in each commit. There are as many as were busy at once.
type writers chan func()

// do has write called by one that is idle, or by a new one.
func (w writers) do(write func()) {
	select {
	case w <- write:
	default:
		go func() {
			for ; write != nil; write = <-w {
				write()
			}
		}()
	}
}

func commands(es []*raft.Log) bool {
	for _, e := range es {
		if e.Type != raft.LogCommand {
			return false
		}
	}
	return true
}

// awaitDisk returns once the log is on disk up to an index.
func (g *groupLog) awaitDisk(index uint64) {
	g.ahead.mu.Lock()
	first, done := g.ahead.first, g.ahead.done
	g.ahead.mu.Unlock()
	if done != nil && index >= first {
		<-done
	}
}

// onDisk gives index, or the last one on disk if that is less.
func (g *groupLog) onDisk(index uint64) uint64 {
	g.ahead.mu.Lock()
	defer g.ahead.mu.Unlock()
	if g.ahead.done != nil && index >= g.ahead.first {
		return g.ahead.first - 1
	}
	return index
}

// guardedTransport is raft's transport, whose messages tell of commit indexes that
// are no further than this member's disk.
type guardedTransport struct {
	*elector
	log       *groupLog
	followers *followers
}

// guard loads the payloads of a message, and changes what it tells of commits to what it may.
func (t guardedTransport) guard(args *raft.AppendEntriesRequest) (err error) {
	if args.Entries, err = t.log.withPayloads(args.Entries); err != nil {
		return err
	}
	args.LeaderCommitIndex = t.log.onDisk(args.LeaderCommitIndex)
	cut(args)
	return t.stillIn(args.Term)
}

// AppendEntries sends entries and waits for the answer.
func (t guardedTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if err := t.guard(args); err != nil {
		return err
	}
	err := t.elector.AppendEntries(id, target, args, resp)
	if err == nil && !resp.Success && resp.LastLog == 0 && resp.Term == args.Term && args.PrevLogEntry > 0 {
		resp.LastLog = t.followers.g.adoptState(target, args)
	}
	return err
}

// AppendEntriesPipeline opens a way for entries whose answers are not waited for.
func (t guardedTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.elector.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := guardedPipeline{inner.(*pipeline), t, id}
	t.followers.opened(id, p.pipeline, false)
	return p, nil
}

type guardedPipeline struct {
	*pipeline
	trans guardedTransport
	to    raft.ServerID
}

// AppendEntries sends entries.
func (p guardedPipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if err := p.trans.guard(args); err != nil {
		return nil, err
	}
	p.trans.followers.opened(p.to, p.pipeline, true)
	sent, err := p.pipeline.AppendEntries(args, resp)
	if err == nil {
		p.park(args)
	}
	return sent, err
}

// Close ends the pipeline and what was not answered.
func (p guardedPipeline) Close() error {
	p.trans.followers.closed(p.to, p.pipeline)
	return p.pipeline.Close()
}
