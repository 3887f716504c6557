package clusterkey

import (
	"fmt"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"

	"golang.org/x/crypto/argon2"

	"graticule/internal/host"
	"graticule/transport"
)

const (
	// builtInSecret is public. It proves nothing, so the peer's address decides.
	builtInSecret = "graticule"
	// strongSecret is the fewest printable characters that can hold 128 bits.
	strongSecret = 20
	seedSize     = 32

	advice = "set server.cluster.secret to the same random value on every server (openssl rand -hex 32); " +
		"docs/security.md shows how without downtime"
)

// Config is what decides a server's keys.
type Config struct {
	Host *host.Host // resolves names

	File           string // keeps the derived key of a server without a secret
	Secret         string
	AcceptedSecret string // a second one, during a rotation
	Password       string // the initial password; "" if it is the default or authentication is off
	Existing       bool   // the data folder may belong to a cluster that uses the built-in key
	Seeds          []string
	Logger         *slog.Logger
}

// Cluster is what a server knows of the others once its catalog is open.
type Cluster struct {
	Addresses func() []string // host:port of the known members
	Upgraded  func() bool     // no server of format level 1, which names no keys when it dials, can be a member
}

// Ring holds the keys of one server.
type Ring struct {
	cfg     Config
	keys    []transport.Key
	cluster atomic.Pointer[Cluster]
	hosts   hostSet

	mu    sync.Mutex
	state state
}

// Open derives or loads the keys, and warns of weak ones.
func Open(cfg Config) (*Ring, error) {
	r := &Ring{cfg: cfg, hosts: hostSet{lookup: cfg.lookup}}
	var err error
	if cfg.Secret != "" {
		err = r.addSecret(cfg.Secret)
	} else {
		err = r.addDefaults()
	}
	if err == nil && cfg.AcceptedSecret != "" {
		err = r.addSecret(cfg.AcceptedSecret)
	}
	return r, err
}

// Keys returns the keys for transport.NewKeyring.
func (r *Ring) Keys() []transport.Key { return r.keys }

// Attach tells the ring of the cluster. Until then it knows only the seeds.
func (r *Ring) Attach(c Cluster) { r.cluster.Store(&c) }

// stretch is Argon2id with the second parameter set of RFC 9106. The salt is fixed because servers must arrive at the
// same key before they can exchange anything.
func stretch(text, purpose string) []byte {
	return argon2.IDKey([]byte(text), []byte("graticule cluster key 2 "+purpose), 3, 64<<10, 4, seedSize)
}

func (r *Ring) addSecret(secret string) error {
	seed, err := transport.SecretSeed(secret)
	if err != nil {
		return err
	}
	short := len(secret) < strongSecret
	if short { // its cheaper derivation is shown only while older servers may need it
		r.cfg.Logger.Warn(fmt.Sprintf("a cluster secret has fewer than %d characters", strongSecret), "do", advice)
		r.keys = append(r.keys, transport.Key{Seed: stretch(secret, "secret")})
	}
	r.keys = append(r.keys, transport.Key{Seed: seed, Unnamed: short, Fallback: func(netip.Addr) bool {
		c := r.cluster.Load()
		return c == nil || !c.Upgraded()
	}})
	return nil
}

func (r *Ring) addDefaults() error {
	s, err := readState(r.cfg.File)
	if err != nil {
		return err
	}
	stored := s
	if s.builtIn == "" || s.builtIn == undecided && !r.cfg.Existing { // a mistyped password can still be corrected
		switch {
		case r.cfg.Existing || r.cfg.Password == "":
			s = state{builtIn: accepted}
		case len(r.cfg.Seeds) == 0:
			s = state{builtIn: refused}
		default:
			s = state{builtIn: undecided}
		}
	}
	if s.seed == "" && r.cfg.Password != "" {
		s.seed = string(stretch(r.cfg.Password, "password"))
	}
	if s.seed != "" {
		if s != stored {
			if err := s.write(r.cfg.File); err != nil {
				return err
			}
		}
		r.keys = append(r.keys, transport.Key{Seed: []byte(s.seed)})
		r.cfg.Logger.Warn("no cluster secret is set: the cluster key is derived from the initial password (NEO4J_AUTH), "+
			"and whoever knows that password can join", "do", advice)
	}
	if r.state = s; s.builtIn == refused {
		return nil
	}
	if s.builtIn == accepted {
		r.warnOfBuiltIn()
	}
	seed, err := transport.SecretSeed(builtInSecret)
	r.keys = append(r.keys, transport.Key{Seed: seed, Unnamed: true, Fallback: r.admitsBuiltIn, Trust: r.trustsBuiltIn})
	return err
}

func (r *Ring) warnOfBuiltIn() {
	r.cfg.Logger.Warn("no cluster secret is set: the public built-in key is accepted from loopback, "+
		"dbms.cluster.endpoints and known members", "do", advice)
}

func (r *Ring) policy() builtInPolicy {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state.builtIn
}

// AcceptsBuiltIn reports whether this server accepts the built-in key from some addresses.
func (r *Ring) AcceptsBuiltIn() bool { return r.policy() == accepted }

// Undecided reports whether this server has yet to learn if the cluster it joins uses the built-in key.
func (r *Ring) Undecided() bool { return r.policy() == undecided }

// Decide records whether the cluster uses the built-in key. Only the first decision counts.
func (r *Ring) Decide(builtIn bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.state.builtIn != undecided {
		return nil
	}
	next := state{seed: r.state.seed, builtIn: refused}
	if builtIn {
		next.builtIn = accepted
		r.warnOfBuiltIn()
	}
	if err := next.write(r.cfg.File); err != nil {
		return err
	}
	r.state = next
	return nil
}

// trustsBuiltIn is asked when a dialed server, hence a seed or a member, answers with the built-in key.
func (r *Ring) trustsBuiltIn() bool {
	if err := r.Decide(true); err != nil {
		r.cfg.Logger.Error("cannot join a cluster that uses the built-in key", "error", err)
	}
	return r.AcceptsBuiltIn()
}

func (r *Ring) admitsBuiltIn(from netip.Addr) bool {
	if !r.AcceptsBuiltIn() {
		return false
	}
	var known []string
	if c := r.cluster.Load(); c != nil {
		known = c.Addresses()
	}
	return from.IsLoopback() || r.hosts.contains(append(known, r.cfg.Seeds...), from)
}
