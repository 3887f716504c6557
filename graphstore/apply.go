package graphstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"syscall"

	"github.com/tidwall/btree"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/replication"
)

// AppliedInfo is the Result.Value of a changeset: where it landed. Duplicate
// means that the same commit or client token was applied before, at Index.
type AppliedInfo struct {
	Index     uint64
	Duplicate bool
}

// Lease is the Result.Value of a KindLease entry: ids that its proposer alone may use.
type Lease struct {
	FirstNode graph.NodeID
	Nodes     uint64
	FirstRel  graph.RelID
	Rels      uint64
}

// EncodeLease makes the payload of a KindLease entry.
func EncodeLease(nodes, rels uint32) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(nil, uint64(nodes)), uint64(rels))
}

// DecodeLease reads what EncodeLease made. Nothing stands for the least of both,
// which servers get that do not say how much they need.
func DecodeLease(b []byte) (nodes, rels uint32, err error) {
	if len(b) == 0 {
		return leaseMin, leaseMin, nil
	}
	r := reader{b: b}
	n, m := r.uvarint(), r.uvarint()
	return uint32(min(n, leaseMax)), uint32(min(m, leaseMax)), r.err
}

// Apply applies entries; see replication.StateMachine.
func (s *Store) Apply(entries []replication.Entry) ([]replication.Result, error) {
	results, err := s.apply(entries)
	if errors.Is(err, errUnsaved) && s.suspectAfter(err) { // nothing was applied, and a damaged table may be why
		if err = s.mend(s.working); err == nil || errors.Is(err, syscall.ENOSPC) {
			results, err = s.apply(entries)
		}
	}
	if cause := s.damage.stopped(); err != nil && cause != nil && s.cfg.OnDamage != nil {
		err = fmt.Errorf("%w: %w", replication.ErrStopped, cause)
	}
	return results, err
}

var errUnsaved = errors.New("earlier entries are not saved")

func (s *Store) apply(entries []replication.Entry) (_ []replication.Result, err error) {
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	defer paged.Catch(&err)
	if err := s.resumeRestore(); err != nil {
		return nil, err
	}
	if err := s.keepUp(); err != nil {
		return nil, fmt.Errorf("%w: %w", errUnsaved, err)
	}
	results := make([]replication.Result, len(entries))
	for from := 0; from < len(entries); {
		to := len(entries)
		mark := slices.IndexFunc(entries[from:], isChecksumMark)
		if mark >= 0 { // a batch ends there, so that the state at exactly that index exists
			to = from + mark + 1
		}
		before := s.Applied().Index
		if err := s.applyBatch(entries[from:to], results[from:to]); err != nil {
			return results, err
		}
		if applied := s.Applied().Index; applied > before && applied < entries[to-1].Index { // see capturedMax
			_ = s.keepUp() // the next Apply reports it; this one has results to return
			continue
		}
		if mark >= 0 && s.Applied().Index > before {
			s.pinState()
		}
		from = to
	}
	return results, nil
}

// applyBatch applies entries and publishes one state.
func (s *Store) applyBatch(entries []replication.Entry, results []replication.Result) error {
	bad := map[int]error{}
	for {
		failed, err := s.applyAll(entries, results, bad)
		if failed < 0 {
			return err
		}
		s.cfg.Logger.Warn("a commit is rejected on every replica", "index", entries[failed].Index, "error", err)
		bad[failed] = err
	}
}

// applyAll applies the entries that are not in bad; failed >= 0 names one whose replay failed.
func (s *Store) applyAll(entries []replication.Entry, results []replication.Result, bad map[int]error) (failed int, err error) {
	current := s.state.Load()
	st := current.fork()
	st.touched = &touched{}
	var ids []appliedID
	for i, e := range entries {
		if e.Index <= current.position.Index {
			continue
		}
		if st.touched.capturedBytes > capturedMax {
			break
		}
		if st.history, err = st.history.Next(e); err != nil {
			return -1, s.stoppedAt(e, &DivergedError{current.ownHistory()})
		}
		st.position.Term, st.position.Index = e.Term, e.Index
		st.touched.logged += len(e.Data)
		rest, refused, malformed := st.admit(e)
		if malformed != nil {
			return -1, s.stoppedAt(e, malformed)
		}
		e, results[i].Err = rest, refused
		if bad[i] != nil {
			results[i].Err = bad[i]
			continue
		}
		if len(e.Data) == 0 {
			continue
		}
		env, err := replication.DecodeEnvelope(e.Data)
		switch {
		case errors.Is(err, replication.ErrNewer), err != nil && s.cfg.Strict:
			return -1, s.stoppedAt(e, err)
		case err != nil:
			results[i].Err = err
			continue
		case env.Term != e.Term:
			results[i].Err = ErrStaleTerm
			continue
		}
		st.time = max(st.time, env.Time)
		switch env.Kind {
		case replication.KindLease:
			r := reader{b: env.Payload}
			l := Lease{FirstNode: graph.NodeID(st.nextNode), Nodes: r.uvarint(), FirstRel: graph.RelID(st.nextRel), Rels: r.uvarint()}
			if r.err != nil && s.cfg.Strict {
				return -1, s.stoppedAt(e, r.err)
			}
			if results[i].Err = r.err; r.err == nil && max(l.Nodes, l.Rels) > math.MaxUint32 {
				results[i].Err = fmt.Errorf("%w: a lease of %d nodes and %d relationships", ErrBadChangeset, l.Nodes, l.Rels)
			} else if r.err == nil {
				st.nextNode += l.Nodes
				st.nextRel += l.Rels
				results[i].Value = l
			}
		case replication.KindChangeset:
			r := reader{b: env.Payload}
			var c Commit
			if c.payload(&r); r.err != nil && s.cfg.Strict {
				return -1, s.stoppedAt(e, r.err)
			} else if r.err != nil {
				results[i].Err = r.err
				continue
			}
			if first, dup := s.seen.find(c.ID, c.Token, ids); dup {
				results[i].Value = AppliedInfo{Index: first, Duplicate: true}
				continue
			}
			if err := st.replayCaptured(c.Changeset); errors.Is(err, ErrDamaged) {
				return -1, err
			} else if err != nil {
				if cause := s.stopCause(&c, err); cause != nil {
					return -1, s.stoppedAt(e, cause)
				}
				return i, err
			}
			ids = append(ids, appliedID{c.ID, storedToken(c.Token), e.Index})
			st.changed, st.commits = e.Index, st.commits+1
			results[i].Value = AppliedInfo{Index: e.Index}
		case replication.KindCapture:
			if err := st.applyCapture(env.Payload); err != nil {
				return -1, s.stoppedAt(e, err)
			}
		case replication.KindMark:
		default:
			return -1, s.stoppedAt(e, fmt.Errorf("unknown kind of entry %d: %w", env.Kind, replication.ErrNewer))
		}
	}
	if st.position == current.position {
		return -1, nil
	}
	st.pack() // first: if it meets a damaged page, the commits must not count as seen
	s.publish(st, s.seen.record(ids))
	s.startWork(st)
	s.applied.Advance(st.position.Index)
	s.landings.tell(ids)
	return -1, nil
}

func (s *state) appendMeta(dst []byte) []byte {
	for _, u := range []uint64{s.position.Incarnation, s.position.Term, s.position.Index} {
		dst = binary.AppendUvarint(dst, u)
	}
	dst = binary.AppendVarint(dst, s.time)
	return s.appendHistories(s.mode.append(binary.AppendUvarint(binary.AppendUvarint(dst, s.nextNode), s.nextRel)))
}

func (s *state) loadMeta(r *reader) {
	s.position = replication.Position{Incarnation: r.uvarint(), Term: r.uvarint(), Index: r.uvarint()}
	s.time = r.varint()
	s.nextNode, s.nextRel = r.uvarint(), r.uvarint()
	s.mode = r.mode()
	s.history, s.source = r.history(metaHistory), r.history(metaSource)
}

// --- exactly-once ---

// How many commits are remembered for each origin, and how many client tokens in all.
const (
	sequencesKept = 100_000
	tokensKept    = 1_000_000
)

type appliedID struct {
	id    CommitID
	token string
	index uint64
}

// dedupe remembers which commits were applied, and where. Its mutex guards it
// against readers; Apply alone changes it.
type dedupe struct {
	mu      *sync.RWMutex
	origins map[[16]byte]*originLog
	tokens  map[string]tokenRank
	order   []string // client tokens, oldest first

	scoped    map[string]tokenRank // newest rank of the scoped tokens, by the digest of their key
	tokensMax int
}

// originLog maps an origin's sequences, which may jump, to log indexes. The
// smallest are forgotten first, so that every copy forgets the same ones.
type originLog struct {
	indexes btree.Map[uint64, uint64]
}

func newDedupe() dedupe {
	return dedupe{mu: &sync.RWMutex{}, origins: map[[16]byte]*originLog{}, tokens: map[string]tokenRank{},
		scoped: map[string]tokenRank{}, tokensMax: tokensKept}
}

func (d *dedupe) find(id CommitID, token string, batch []appliedID) (uint64, bool) {
	for i := range batch {
		if batch[i].id == id {
			return batch[i].index, true
		}
	}
	d.mu.RLock()
	defer d.mu.RUnlock()
	if token != "" {
		if index, ok := d.findToken(token, batch); ok {
			return index, true
		}
	}
	if o := d.origins[id.Origin]; o != nil {
		return o.indexes.Get(id.Sequence)
	}
	return 0, false
}

func (d *dedupe) add(id CommitID, index uint64) *originLog {
	o := d.origins[id.Origin]
	if o == nil {
		o = &originLog{}
		d.origins[id.Origin] = o
	}
	o.indexes.Set(id.Sequence, index)
	return o
}

// record remembers commits, and gives what changes on disk by that.
func (d *dedupe) record(ids []appliedID) (out []pair) {
	d.mu.Lock()
	defer d.mu.Unlock()
	put := func(k, v []byte) { out = append(out, pair{k, v}) }
	key := func(id CommitID, seq uint64) []byte {
		return binary.BigEndian.AppendUint64(slices.Concat([]byte{prefixOrigin}, id.Origin[:]), seq)
	}
	for _, a := range ids {
		o := d.add(a.id, a.index)
		put(key(a.id, a.id.Sequence), binary.AppendUvarint(nil, a.index))
		for o.indexes.Len() > sequencesKept {
			oldest, _, _ := o.indexes.PopMin()
			put(key(a.id, oldest), nil)
		}
		if a.token == "" {
			continue
		}
		d.addToken(a.token, rankAt(a.index))
		put(append([]byte{prefixClient}, a.token...), binary.AppendUvarint(nil, a.index))
		if len(d.order) > d.tokensMax {
			put(append([]byte{prefixClient}, d.evictToken()...), nil)
		}
	}
	return out
}

// CommitApplied tells at which index a commit was applied.
func (s *Store) CommitApplied(id CommitID) (uint64, bool) { return s.seen.find(id, "", nil) }
