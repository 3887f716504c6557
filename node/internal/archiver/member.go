package archiver

import (
	"context"
	"encoding/json"
	"reflect"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/replication/archive"
)

// Attend does a replica's part in archiving and sealing its database, until ctx ends.
func (s *Service) Attend(ctx context.Context, d *replica.Replica) {
	var m *member
	defer func() { m.leave() }()
	for {
		state, changed := s.Catalog.State()
		def := state.ByID(d.Def.ID)
		if def.ID == "" { // it is dropped, and about to be closed
			m.leave()
			m = nil
			s.left.Delete(d.Def.ID)
			return
		}
		config, owner := configOf(def), OwnerOf(state.ClusterAs(s.CloneName), def)
		var failure string
		if m != nil && (m.owner != owner || !continues(m.config, config)) {
			if m.leave(); m.config.URI == config.URI { // other options do not repair the location
				failure = m.board.status(time.Now()).Error
			}
			m = nil
		}
		if m == nil && config.URI != "" {
			m = s.join(d, config, owner, failure)
		}
		var tick <-chan time.Time
		var reported <-chan struct{}
		if m != nil {
			m.config = config
			reported = m.step(ctx, state, def)
			tick = time.After(reportInterval)
		}
		if !s.seal(ctx, d, def) || m != nil && d.Store.Applied().Index == 0 {
			tick = time.After(local.DutyInterval)
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-tick:
		case <-reported:
		}
	}
}

// configOf returns the archive to write now. That of a standby waits for its promotion.
func configOf(def *catalog.Database) catalog.Archive {
	if def.IsStandby() {
		return catalog.Archive{}
	}
	return def.Archive
}

// continues reports whether an uploader can go on after a change of its configuration. Begun is lost when the URI is
// removed and set again, which asks for a new beginning.
func continues(was, is catalog.Archive) bool {
	was.Begun = was.Begun || is.Begun
	return reflect.DeepEqual(was, is)
}

// OwnerOf returns the identity under which a database is archived. cluster is the result of
// catalog.State.ClusterAs: a clone is another cluster from its first start, before its catalog says so.
func OwnerOf(cluster string, def *catalog.Database) archive.Owner {
	return archive.NewOwner(cluster, def.ID, def.Name, def.Incarnation)
}

// seal has the leader bring the log's seal to the catalog's, and reports whether this replica has no more to do for it.
func (s *Service) seal(ctx context.Context, d *replica.Replica, def *catalog.Database) bool {
	if d.Group == nil || d.Store.Mode().Seal >= def.Seal {
		return true
	}
	if term, leads := d.Group.LeaderReady(); leads {
		ctx, cancel := context.WithTimeout(ctx, takeOverAfter/2)
		defer cancel()
		env := d.Door.Envelope(replication.KindSeal, term, graphstore.EncodeSeal(def.Seal))
		_, _, _ = d.Group.Propose(env.Append(nil)).Wait(ctx) // the next pass sees what came of it
	}
	return false
}

// member is a replica of an archived database. It is owned by Attend.
type member struct {
	s      *Service
	d      *replica.Replica
	config catalog.Archive
	owner  archive.Owner
	board  *board
	joined time.Time

	uploader *uploader // nil while another one uploads
	stop     func()
	sending  sync.Map // servers that a report is on its way to
	senders  sync.WaitGroup
}

func (s *Service) join(d *replica.Replica, config catalog.Archive, owner archive.Owner, failure string) *member {
	m := &member{s: s, d: d, config: config, owner: owner, board: newBoard(config.URI), joined: time.Now()}
	m.board.latest.Error = failure
	s.boards.Store(d.Def.ID, m.board)
	return m
}

func (m *member) leave() {
	if m != nil {
		m.stopUploader()
		m.senders.Wait()
		if st := m.board.status(time.Now()); st.Started {
			m.s.left.Store(m.d.Def.ID, st.Report)
		}
		m.s.boards.CompareAndDelete(m.d.Def.ID, m.board)
	}
}

func (m *member) stopUploader() {
	if m.uploader != nil {
		m.board.uploader.Store(nil)
		m.stop()
		m.uploader = nil
	}
}

// step starts or stops the uploader and sends its report. It returns a channel that signals the next one.
func (m *member) step(ctx context.Context, state *catalog.State, def *catalog.Database) <-chan struct{} {
	now, applied := time.Now(), m.d.Store.Applied().Index
	m.board.observe(applied, now)
	v := view{
		self: m.s.ID, ranking: ranking(state, def), running: m.uploader != nil, age: now.Sub(m.joined), silence: m.board.silence(now),
		// A primary without a leader may still have commits that the archive lacks.
		current: applied > 0 && !m.d.Store.Mode().Mirroring && !m.d.Copying().Active && def.Policy.Allows(m.s.Region) &&
			(m.d.Group != nil && m.d.Store.Applied().Index >= m.board.status(now).Archived && !m.d.Stalled() || !m.d.Lagging()),
	}
	if m.uploader != nil {
		_, v.founding = m.uploader.snapshot()
	}
	if !v.uploads() {
		m.stopUploader()
		return nil
	}
	if m.uploader == nil {
		m.startUploader(ctx)
	}
	report, _ := m.uploader.snapshot()
	m.board.post(report, now)
	// Without a leader nobody knows whether another replica has more, so none is told to stop.
	if m.d.Group == nil || !m.d.Lagging() {
		m.send(ctx, def, report)
	}
	return m.uploader.changed
}

func (m *member) startUploader(ctx context.Context) {
	uri := m.config.URI
	u := &uploader{
		config: m.config, owner: m.owner, source: &replicaSource{s: m.s, d: m.d}, level: m.s.FormatLevel,
		location: location{m.s, m.d.Def.ID, uri, m.owner}, interval: m.s.Interval, clock: &m.s.Clock,
		fence:   func(ctx context.Context, file string) { m.s.fence(ctx, m.d.Def.ID, file) },
		log:     m.s.Log.With("database", m.d.Def.Name, "archive", uri),
		changed: make(chan struct{}, 1), shipped: make(chan struct{}, 1),
		report: Report{Server: m.s.ID, URI: uri},
	}
	u.afterFailure = m.board.status(time.Now()).Error != ""
	if r, ok := m.s.left.Load(m.d.Def.ID); ok && r.(Report).URI == uri {
		u.lostAfter = r.(Report).confirmed()
	}
	m.board.uploader.Store(u)
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { u.run(ctx) })
	m.uploader, m.stop = u, func() { cancel(); running.Wait() }
}

// send tells the other members, without waiting for them.
func (m *member) send(ctx context.Context, def *catalog.Database, r Report) {
	payload, _ := json.Marshal(r) // plain data
	for _, id := range def.Holders() {
		if _, busy := m.sending.LoadOrStore(id, true); busy || id == m.s.ID {
			continue
		}
		m.senders.Go(func() {
			defer m.sending.Delete(id)
			ctx, cancel := context.WithTimeout(ctx, takeOverAfter)
			defer cancel()
			_ = m.s.Peers.CallLong(ctx, id, peer.Request{Op: opReport, Database: def.ID, Payload: payload}, new(bool)) // one follows soon
		})
	}
}

// fence makes a database read-only.
func (s *Service) fence(ctx context.Context, database, file string) {
	state, basis := s.Catalog.Basis()
	def := *state.ByID(database)
	if def.ID == "" || def.ReadOnly {
		return
	}
	def.ReadOnly, def.Fenced = true, state.Level() >= replication.Level4
	def.Reseal()
	s.Log.Error("a standby was promoted and has fenced this database, which is now made read-only", "database", def.Name, "file", file)
	if err := s.System.Change(ctx, catalog.Command{AlterDatabase: &def, Basis: basis}); err != nil && ctx.Err() == nil {
		s.Log.Warn("make a fenced database read-only; it is tried again", "database", def.Name, "error", err)
	}
}
