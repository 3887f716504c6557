package consensus

import (
	"encoding/binary"
	"time"

	"github.com/hashicorp/raft"
)

// messageKind says what a question asks for; its answer has the same kind. The
// numbers are part of the protocol (docs/format/raftwire.md) and never reused.
type messageKind byte

const (
	messageAppend     messageKind = 1
	messageVote       messageKind = 2
	messagePreVote    messageKind = 3
	messageSnapshot   messageKind = 4 // the snapshot follows the frame
	messageStand      messageKind = 5 // for election, at once
	messageHeartbeats messageKind = 6 // of many groups, on connections of their own

	// From format level 2 on.
	messageSnapshotOffer messageKind = 7 // as messageSnapshot, but only what the receiver lacks follows, when it asks
	messageInventory     messageKind = 8 // before the answer to an offer: blocks the receiver has; an empty one asks for the rest
	messageKeepAlive     messageKind = 9 // before the answer to an offer: the receiver is working
)

// newQuestion gives an empty question of a kind, nil when there is no such kind.
func newQuestion(kind messageKind) any {
	switch kind {
	case messageAppend:
		return new(raft.AppendEntriesRequest)
	case messageVote:
		return new(raft.RequestVoteRequest)
	case messagePreVote:
		return new(raft.RequestPreVoteRequest)
	case messageSnapshot, messageSnapshotOffer:
		return new(raft.InstallSnapshotRequest)
	case messageStand:
		return new(raft.TimeoutNowRequest)
	case messageHeartbeats:
		return new(heartbeatsQuestion)
	}
	return nil
}

// fields are the content of a message: what is written so far, or what is left to
// read. Each message is described once, for both.
type fields struct {
	b       []byte
	reading bool
	bad     bool // what was read is no such message

	splicing bool
	splices  []splice
}

// message reads or writes a question or an answer.
func (f *fields) message(m any) {
	switch m := m.(type) {
	case *raft.AppendEntriesRequest:
		f.header(&m.RPCHeader)
		number(f, &m.Term)
		f.bytes(&m.Leader)
		number(f, &m.PrevLogEntry)
		number(f, &m.PrevLogTerm)
		number(f, &m.LeaderCommitIndex)
		f.entries(&m.Entries)
	case *raft.AppendEntriesResponse:
		f.header(&m.RPCHeader)
		number(f, &m.Term)
		number(f, &m.LastLog)
		f.truth(&m.Success)
		f.truth(&m.NoRetryBackoff)
	case *raft.RequestVoteRequest:
		f.header(&m.RPCHeader)
		number(f, &m.Term)
		f.bytes(&m.Candidate)
		number(f, &m.LastLogIndex)
		number(f, &m.LastLogTerm)
		f.truth(&m.LeadershipTransfer)
	case *raft.RequestVoteResponse:
		f.header(&m.RPCHeader)
		number(f, &m.Term)
		f.bytes(&m.Peers)
		f.truth(&m.Granted)
	case *raft.RequestPreVoteRequest:
		f.header(&m.RPCHeader)
		number(f, &m.Term)
		number(f, &m.LastLogIndex)
		number(f, &m.LastLogTerm)
	case *raft.RequestPreVoteResponse:
		f.header(&m.RPCHeader)
		number(f, &m.Term)
		f.truth(&m.Granted)
	case *raft.InstallSnapshotRequest:
		f.header(&m.RPCHeader)
		number(f, &m.SnapshotVersion)
		number(f, &m.Term)
		f.bytes(&m.Leader)
		number(f, &m.LastLogIndex)
		number(f, &m.LastLogTerm)
		f.bytes(&m.Peers)
		f.bytes(&m.Configuration)
		number(f, &m.ConfigurationIndex)
		number(f, &m.Size)
	case *raft.InstallSnapshotResponse:
		f.header(&m.RPCHeader)
		number(f, &m.Term)
		f.truth(&m.Success)
	case *raft.TimeoutNowRequest:
		f.header(&m.RPCHeader)
	case *raft.TimeoutNowResponse:
		f.header(&m.RPCHeader)
	case *heartbeatsQuestion:
		f.header(&m.RPCHeader)
		list(f, &m.beats, 2, func(b **heartbeat) {
			if f.reading {
				*b = new(heartbeat)
			}
			f.bytes(&(*b).group)
			number(f, &(*b).term)
		})
	case *heartbeatsAnswer:
		list(f, &m.answers, 1, func(a **raft.AppendEntriesResponse) {
			there := *a != nil
			if f.truth(&there); !there {
				return
			}
			if f.reading {
				*a = new(raft.AppendEntriesResponse)
			}
			f.message(*a)
		})
	default:
		f.fail()
	}
}

func (f *fields) header(h *raft.RPCHeader) {
	number(f, &h.ProtocolVersion)
	f.bytes(&h.ID)
	f.bytes(&h.Addr)
}

// Limits of the entries in a message that is read.
const (
	entryMin   = 13   // bytes of one
	entryCount = 4096 // more than entriesAtOnce, for later versions
)

func (f *fields) entries(es *[]*raft.Log) {
	n := uint64(len(*es))
	number(f, &n)
	if f.reading {
		if n > uint64(min(len(f.b)/entryMin, entryCount)) {
			f.fail()
			return
		}
		all := make([]raft.Log, n)
		*es = make([]*raft.Log, n)
		for i := range all {
			(*es)[i] = &all[i]
		}
	}
	for _, e := range *es {
		number(f, &e.Index)
		number(f, &e.Term)
		number(f, &e.Type)
		f.time(&e.AppendedAt)
		f.bytes(&e.Data)
		f.bytes(&e.Extensions)
	}
}

// list reads or writes a number and as many elements, of least bytes or more each.
func list[T any](f *fields, v *[]T, least int, element func(*T)) {
	n := uint64(len(*v))
	number(f, &n)
	if f.reading {
		if n > uint64(len(f.b)/least) {
			f.fail()
			return
		}
		*v = make([]T, n)
	}
	for i := range *v {
		element(&(*v)[i])
	}
}

func number[T ~uint64 | ~int64 | ~int | ~uint8](f *fields, v *T) {
	if !f.reading {
		f.b = binary.AppendUvarint(f.b, uint64(*v))
		return
	}
	n, size := binary.Uvarint(f.b)
	if size <= 0 || uint64(T(n)) != n {
		f.fail()
		return
	}
	*v, f.b = T(n), f.b[size:]
}

// bytes reads or writes a length and as many bytes; those read share the frame's.
func (f *fields) bytes(v *[]byte) {
	n := uint64(len(*v))
	number(f, &n)
	switch {
	case f.splicing && n > keptMax:
		f.splices = append(f.splices, splice{len(f.b), *v})
	case !f.reading:
		f.b = append(f.b, *v...)
	case n > uint64(len(f.b)):
		f.fail()
	case n == 0:
		*v = nil
	default:
		*v, f.b = f.b[:n:n], f.b[n:]
	}
}

func (f *fields) truth(v *bool) {
	n := uint8(0)
	if *v {
		n = 1
	}
	number(f, &n)
	if f.reading {
		*v = n == 1
	}
	if n > 1 {
		f.fail()
	}
}

func (f *fields) time(v *time.Time) {
	switch {
	case !f.reading:
		f.b = binary.BigEndian.AppendUint64(f.b, uint64(v.UnixNano()))
	case len(f.b) < 8:
		f.fail()
	default:
		*v, f.b = time.Unix(0, int64(binary.BigEndian.Uint64(f.b))), f.b[8:]
	}
}

func (f *fields) fail() { f.b, f.bad = nil, true }
