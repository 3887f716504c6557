package sim

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
)

// site is one cluster.
type site struct {
	w    *world
	name string

	// What a new server is configured with.
	defaultDatabase        string
	primaries, secondaries int
	bootstrap              int
	cloneName              string

	mu      sync.Mutex
	members []*server
	turn    int
}

// newSite starts a cluster, and waits for its default database.
func (w *world) newSite(name string, servers int, database string, primaries, secondaries int) *site {
	s := &site{w: w, name: name, defaultDatabase: database, primaries: primaries, secondaries: secondaries}
	s.bootstrap, w.sites = min(servers, 3), append(w.sites, s)
	for i := range servers {
		s.addServer(fmt.Sprint(name, i), region(i))
	}
	for _, m := range s.servers() {
		m.start()
	}
	for _, m := range s.servers() {
		if err := within(convergence, func() error { _, err := m.run(database, "RETURN 1", nil); return err }); err != nil {
			w.fail("bootstrap", "%s has no database %s: %v", m.name, database, err)
		}
	}
	return s
}

func (s *site) servers() []*server {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.members)
}

// forget has clients and checks leave a server alone.
func (s *site) forget(m *server) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.members = slices.DeleteFunc(s.members, func(other *server) bool { return other == m })
}

func (s *site) close() {
	for _, m := range s.servers() {
		s.forget(m)
		m.retire()
	}
}

// next returns the servers that run in turn, or any if none does. The site must not be closed.
func (s *site) next() *server {
	s.mu.Lock()
	defer s.mu.Unlock()
	for range s.members {
		if s.turn++; s.members[s.turn%len(s.members)].up() {
			break
		}
	}
	return s.members[s.turn%len(s.members)]
}

// server returns the one that an argument names: a number, or the leader of the site's first database.
func (s *site) server(choice string) *server {
	all := s.servers()
	if i, err := strconv.Atoi(choice); err == nil {
		return all[i%len(all)]
	}
	if db := s.w.database(s, 0); db != nil {
		replicas, _ := db.replicas() // without an answer any server will do
		for _, r := range replicas {
			if r.writer && r.server != nil {
				return r.server
			}
		}
	}
	return all[0]
}

// system runs a command once.
func (s *site) system(statement string, parameters map[string]any) (result, error) {
	m := s.next()
	r, err := m.run("system", statement, parameters)
	s.w.note("%s: %s %v: %v %v", m.name, statement, parameters, r, err)
	return r, err
}

// insist repeats a command until it succeeds or is refused for good.
func (s *site) insist(statement string, parameters map[string]any) (result, error) {
	return s.insistUnless(statement, parameters, rejected)
}

// insistUnless repeats a command until it succeeds or its error is final.
func (s *site) insistUnless(statement string, parameters map[string]any, final func(error) bool) (r result, err error) {
	if within(2*convergence, func() error {
		if r, err = s.system(statement, parameters); err != nil && final(err) {
			return nil
		}
		return err
	}) != nil {
		s.w.fail("command-stuck", "%s: %v", statement, err)
	}
	return r, err
}

// require is insist for a command that must succeed.
func (s *site) require(statement string, parameters map[string]any) (r result) {
	if err := within(2*convergence, func() (err error) { r, err = s.system(statement, parameters); return err }); err != nil {
		s.w.fail("command-refused", "%s: %v", statement, err)
	}
	return r
}
