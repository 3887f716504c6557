package auth

import (
	"crypto/sha256"
	"maps"
	"sync"
	"time"

	"graticule/status"
)

const lockedMax = 10_000 // users and addresses whose failed logins are remembered

// Lockout counts failed logins by user and address.
type Lockout struct {
	limits lockoutLimits
	mu     sync.Mutex
	failed map[lockoutKey]failures
}

// lockoutKey is a hash, so that what is kept does not grow with the names that strangers send.
type lockoutKey [sha256.Size]byte

func keyOf(guesser string) lockoutKey { return sha256.Sum256([]byte(guesser)) }

type failures struct {
	n    int
	last time.Time
}

func (l *Lockout) locked(guesser string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	f := l.failed[keyOf(guesser)]
	return l.enough(f) && time.Since(f.last) < l.limits.LockTime
}

// enough tells whether somebody failed so often that they are locked out for a while.
func (l *Lockout) enough(f failures) bool {
	return l.limits.FailuresMax > 0 && f.n >= l.limits.FailuresMax
}

// fail counts a failure. Only a good login begins anew (see reset): who was locked out
// and guesses on has one guess in each lock time.
// It tells whether that has locked them out, and only the first time.
func (l *Lockout) fail(guesser string) (locked bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed == nil {
		l.failed = map[lockoutKey]failures{}
	}
	if len(l.failed) >= lockedMax {
		l.forget()
	}
	key := keyOf(guesser)
	n := l.failed[key].n + 1
	l.failed[key] = failures{n, time.Now()}
	return n == l.limits.FailuresMax
}

// forget drops those whose time is over, and where that helps little others that
// lock nobody out: a flood of names must not set a locked one free.
func (l *Lockout) forget() {
	maps.DeleteFunc(l.failed, func(_ lockoutKey, f failures) bool { return time.Since(f.last) >= l.limits.LockTime })
	if len(l.failed) >= lockedMax/2 {
		maps.DeleteFunc(l.failed, func(_ lockoutKey, f failures) bool { return !l.enough(f) })
	}
	if len(l.failed) >= lockedMax {
		clear(l.failed)
	}
}

func (l *Lockout) reset(guesser string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.failed, keyOf(guesser))
}

// Init applies the limits on failed logins.
func (n *Authenticator) Init() {
	n.hashing = make(chan struct{}, 1)
	n.locks.limits = lockoutLimits{FailuresMax: n.Config.LoginsFailuresMax, LockTime: n.Config.LoginsLockTime}
}

type lockoutLimits struct {
	FailuresMax int
	LockTime    time.Duration
}

// VerifyPassword reports whether a password has the hash, without counting as a login.
func (n *Authenticator) VerifyPassword(hash, password string) bool {
	return n.verify.Verify(hash, password)
}

// ClearCache forgets the logins that were verified, and the roles that sessions have from the directory.
func (n *Authenticator) ClearCache() {
	n.verify.Forget()
	n.reconfiguring.Lock()
	defer n.reconfiguring.Unlock()
	if next := *n.providers.Load(); next.directory != nil {
		next.directory = next.directory.WithoutCache()
		n.providers.Store(&next)
	}
}

func unauthorized() error {
	return status.New(status.Unauthorized, "42NFF", "The client is unauthorized due to authentication failure.")
}

func tooManyFailures() error {
	return status.New(status.AuthenticationRateLimit, "42NFF", "The client has provided incorrect authentication details too many times in a row.")
}
