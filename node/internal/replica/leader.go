package replica

import (
	"context"
	"errors"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/node/internal/failure"
	"graticule/node/internal/peer"
	"graticule/region"
)

const (
	// leaderMemory is how long a leader learnt from another server is believed,
	// and how long one that did not answer is not.
	leaderMemory = 2 * time.Second
	// leadsTimeout is how long a server may take to say whether it leads, or who
	// does, beside twice its round trip.
	leadsTimeout = 500 * time.Millisecond
)

// learnedLeader is what another server said of the leader of a database.
type learnedLeader struct {
	id    string
	until time.Time
}

func (d *Replica) knownLeader() (string, bool) {
	l := d.learned.Load()
	if l == nil || time.Now().After(l.until) {
		return "", false
	}
	return l.id, true
}

// learnLeader takes over who leads, and wakes all who wait for that. It is sure if the leader itself said so.
func (d *Replica) learnLeader(id string, sure bool) {
	l := &learnedLeader{id, time.Now().Add(leaderMemory)}
	if d.learned.Store(l); sure {
		d.announced.Store(l)
	}
	d.telling.Lock()
	defer d.telling.Unlock()
	if d.news != nil {
		close(d.news)
		d.news = nil
	}
}

// leaderNews gives a channel that closes when somebody says who leads.
func (d *Replica) leaderNews() <-chan struct{} {
	d.telling.Lock()
	defer d.telling.Unlock()
	if d.news == nil {
		d.news = make(chan struct{})
	}
	return d.news
}

// WhileLeads calls cancel when another server than leader says that it leads,
// until stop is called: a leader that is frozen or cut off never answers.
func (d *Replica) WhileLeads(leader string, cancel func()) (stop func()) {
	// An announcement that comes from now on counts even if it is forgotten, as the first caller that it cancels will do.
	done, outdated := make(chan struct{}), d.announced.Load()
	if outdated == d.learned.Load() {
		outdated = nil
	}
	go func() {
		for {
			news := d.leaderNews()
			if l := d.announced.Load(); l != outdated && l.id != leader && time.Now().Before(l.until) && !d.isSuspect(l.id) {
				cancel()
				return
			}
			select {
			case <-news:
			case <-done:
				return
			}
		}
	}()
	return func() { close(done) }
}

// callLeader calls the leader on another server, and gives up as soon as its successor is known. The request must be safe
// to repeat.
func (d *Replica) callLeader(ctx context.Context, req peer.Request, out any) error {
	leader := d.n.LeaderOf(ctx, d.Placement())
	if leader == "" || leader == d.n.ID {
		return failure.ErrNoLeader
	}
	call, cancel := context.WithCancel(ctx)
	defer cancel()
	defer d.WhileLeads(leader, cancel)()
	err := d.n.Peers.Call(call, leader, req, out)
	if ctx.Err() == nil { // a caller that gave up says nothing about the leader
		d.heard(leader, err)
	}
	return err
}

func (d *Replica) forgetLeader() { d.learned.Store(nil) }

// suspect notes that a server did not answer as leader.
func (d *Replica) suspect(id string) {
	d.forgetLeader()
	d.suspected.Store(&learnedLeader{id: id, until: time.Now().Add(leaderMemory)})
}

// heard suspects a server that gave no answer as leader. One that was elected just now
// answers that it does not lead yet, and one that steps down may not know an outcome.
func (d *Replica) heard(id string, err error) {
	if errors.Is(err, failure.ErrNoAnswer) {
		d.suspect(id)
	}
}

func (d *Replica) isSuspect(id string) bool {
	l := d.suspected.Load()
	return l != nil && l.id == id && time.Now().Before(l.until)
}

// LeadsHere tells whether this server leads the database and is ready to.
func (d *Replica) LeadsHere() bool {
	if d.Group == nil {
		return false
	}
	_, ready := d.Group.LeaderReady()
	return ready
}

// announceLead tells all servers that this one has begun to lead a database, so that
// nobody waits for a timeout to learn it.
func (n *Set) announceLead(database string) {
	if d := n.Get(database); d != nil {
		n.Log.Info("this server leads", "database", d.Def.Name, "term", d.Group.Term(), "index", d.Group.TermFloor())
		d.learnLeader(n.ID, true)
		n.RecordElection(d.Def.Name, d.Group)
	}
	for _, m := range n.Members.Topology().Alive() {
		if m.ID == n.ID {
			continue
		}
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), peer.CallTimeout)
			defer cancel()
			var heard bool
			if err := n.Peers.Call(ctx, m.ID, peer.Request{Op: "lead", Database: database, Servers: []string{n.ID}}, &heard); err != nil {
				n.Log.Debug("announce leadership", "database", database, "to", m.ID, "error", err)
			}
		}()
	}
}

// leaderHere gives the leader as this server knows it without asking.
func (d *Replica) leaderHere() string {
	if id, ok := d.knownLeader(); ok && !d.isSuspect(id) {
		return id
	}
	if d.Group != nil {
		if id, ok := d.Group.Leader(); ok && !d.isSuspect(id) {
			return id
		}
	}
	return ""
}

// LeaderHint returns the leader as far as this server knows it without asking, or "".
func (d *Replica) LeaderHint() string { return d.leaderHere() }

// LeaderOf gives the server that leads a database, "" when nobody knows. It
// asks all primaries at once, and listens to one that says it has begun to lead
// meanwhile: one that is dead must not hold up the others.
func (n *Set) LeaderOf(ctx context.Context, def *catalog.Database) string {
	d := n.Get(def.ID)
	var news <-chan struct{} // of a database without a copy here nobody tells
	if d != nil {
		news = d.leaderNews()
		if id := d.leaderHere(); id != "" {
			return id
		}
	}
	topology := n.Members.Topology()
	alive := topology.Alive()
	answers := make(chan string, len(def.Voters))
	asked := 0
	for _, v := range def.Voters {
		if v == n.ID || !slices.ContainsFunc(alive, func(m region.Member) bool { return m.ID == v }) {
			continue
		}
		asked++
		rtt, _ := topology.RTT(n.ID, v)
		go func() {
			ctx, cancel := context.WithTimeout(ctx, leadsTimeout+2*rtt)
			defer cancel()
			var id string
			if n.Peers.Call(ctx, v, peer.Request{Op: "leader", Database: def.ID}, &id) != nil {
				id = ""
			}
			answers <- id
		}()
	}
	for range asked {
		select {
		case id := <-answers:
			if id == "" || (d != nil && d.isSuspect(id)) {
				continue
			}
			if d != nil {
				d.learnLeader(id, false)
			}
			return id
		case <-news:
			if id := d.leaderHere(); id != "" {
				return id
			}
			news = d.leaderNews()
		case <-ctx.Done():
			return ""
		}
	}
	return ""
}

// leads asks a server whether it leads a database now; one that was killed does
// not answer, long before gossip or an election tells.
func (n *Set) leads(ctx context.Context, server string, def *catalog.Database) bool {
	d := n.Get(def.ID)
	if server == n.ID {
		return d != nil && d.LeadsHere()
	}
	rtt, _ := n.Members.Topology().RTT(n.ID, server)
	wait, cancel := context.WithTimeout(ctx, leadsTimeout+2*rtt)
	defer cancel()
	if d != nil {
		defer d.WhileLeads(server, cancel)()
	}
	var yes bool
	err := n.Peers.Call(wait, server, peer.Request{Op: "leads", Database: def.ID}, &yes)
	if d != nil && ctx.Err() == nil && (err != nil || !yes) { // it had its time
		if d.forgetLeader(); err != nil {
			d.suspect(server)
		}
	}
	return err == nil && yes
}

// ReachedLeader gives the leader of a database if it answers this server now.
func (n *Set) ReachedLeader(ctx context.Context, def *catalog.Database) string {
	if leader := n.LeaderOf(ctx, def); leader != "" && n.leads(ctx, leader, def) {
		return leader
	}
	return ""
}

// ReachedFrom is reachedLeader of another server.
func (n *Set) ReachedFrom(ctx context.Context, server string, def *catalog.Database) string {
	rtt, _ := n.Members.Topology().RTT(n.ID, server)
	ctx, cancel := context.WithTimeout(ctx, 3*leadsTimeout+2*rtt)
	defer cancel()
	var leader string
	if n.Peers.Call(ctx, server, peer.Request{Op: "led", Database: def.ID}, &leader) != nil {
		return ""
	}
	return leader
}

// OthersLeader gives the leader that another primary reaches: the way from here to it
// may be cut while clients and a majority have one. It ends early when a leader says
// here that it has begun to lead.
func (n *Set) OthersLeader(ctx context.Context, def *catalog.Database) string {
	var news <-chan struct{}
	if d := n.Get(def.ID); d != nil {
		news = d.leaderNews()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan string, len(def.Voters))
	asked := 0
	for _, m := range n.Members.Topology().Alive() {
		if m.ID != n.ID && slices.Contains(def.Voters, m.ID) {
			asked++
			go func() { answers <- n.ReachedFrom(ctx, m.ID, def) }()
		}
	}
	for range asked {
		select {
		case id := <-answers:
			if id != "" {
				return id
			}
		case <-news:
			return ""
		}
	}
	return ""
}

// hopeless tells whether whoever began to look for a leader then should give up.
func (d *Replica) hopeless(ctx context.Context, began time.Time) bool {
	waited := time.Since(began)
	return waited > leaderPatience || waited > cutOffPatience && d.cutOff(ctx) && ctx.Err() == nil // or nobody was asked
}

// cutOff tells whether this server reaches no majority of the primaries, or not the
// leader that others reach: there may be a leader, and it will not hear of it.
func (d *Replica) cutOff(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*leadsTimeout+2*d.n.Peers.WorstRTT())
	defer cancel()
	return !d.reachesMajority(ctx) || d.n.ReachedLeader(ctx, d.Placement()) == "" && d.n.OthersLeader(ctx, d.Placement()) != ""
}

// reachesMajority tells whether a majority of the primaries answers this server.
func (d *Replica) reachesMajority(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*leadsTimeout+2*d.n.Peers.WorstRTT())
	defer cancel()
	voters := d.Placement().Voters
	answers := make(chan bool, len(voters))
	for _, v := range voters {
		go func() {
			var err error
			if v != d.n.ID {
				_, err = d.termOf(ctx, v)
			}
			answers <- err == nil
		}()
	}
	reached := 0
	for range voters {
		if <-answers {
			reached++
		}
	}
	return reached > len(voters)/2
}
