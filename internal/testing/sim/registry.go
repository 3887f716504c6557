package sim

import "graticule/node"

// A step is something that an operator or the environment does.
type step struct {
	needs  string // a feature
	weight int    // how often it is drawn, beside the others
	args   choices
	run    func(w *world, a args)
}

// A feature is a part of the product that only some worlds use.
type feature struct {
	needs   string // another one, whose name sorts before this one's; they are set up in that order
	percent int    // of the worlds
	config  func(w *world, cfg *node.Config)
	setUp   func(w *world)
}

// A clientKind runs one transaction, or a few that belong together, and records them in the history.
type clientKind struct {
	needs  string
	weight int
	writes bool
	run    func(c *client, db *database)
}

// These are filled while the package is initialised, and constant afterwards.
var (
	steps       = map[string]*step{}
	features    = map[string]*feature{}
	clientKinds = map[string]*clientKind{}
	checks      = map[string]func(w *world){} // run after the faults have ended and the clients have stopped
)

// Values that many steps have for their arguments.
const (
	anyServer   = "leader leader 0 1 2 3 4"
	anyDatabase = "0 0 1 2"
	anyDuration = "8s 0s 2s 20s"
)

func addStep(name string, s step) bool {
	if s.args == nil {
		s.args = choices{}
	}
	s.args["then"] = "1s 0s 300ms 3s 6s"
	steps[name] = &s
	return true
}

func addFeature(name string, f feature) bool    { features[name] = &f; return true }
func addClient(name string, k clientKind) bool  { clientKinds[name] = &k; return true }
func addCheck(name string, f func(*world)) bool { checks[name] = f; return true }
