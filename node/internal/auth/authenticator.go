package auth

import (
	"sync"
	"sync/atomic"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
)

// Authenticator authenticates users and caches their grants.
type Authenticator struct {
	Deps

	verify  catalog.Verifier
	locks   Lockout
	pending pendingLogins
	hashing chan struct{} // holds a token while a login hashes its password
	grants  sync.Map      // what users may do, by name: *grants

	providers     atomic.Pointer[providers]
	reconfiguring sync.Mutex // serializes the writers of providers
	savingKeys    sync.Mutex
	external      atomic.Pointer[externalCache]
}

// Deps is what an Authenticator needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Config Config
}

// Config holds the settings that are fixed at startup; node.Config documents them.
type Config struct {
	LoginsFailuresMax int
	LoginsLockTime    time.Duration
}
