package auth

import (
	"container/list"
	"context"
	"errors"
	"sync"
)

const (
	// pendingBytesMax bounds the memory of the logins that wait for a hash, the directory or a provider's keys.
	pendingBytesMax = 64 << 20
	// A login is counted with what its connection and goroutine take, and with the copies of its credentials.
	loginBytes, credentialCopies = 16 << 10, 4
	credentialsMax               = 64 << 10 // that strangers can send; no single login may displace all others
)

var errCrowdedOut = errors.New("too many logins are waiting")

// pendingLogins are the logins in flight, oldest first. When they take too much the oldest is given up, so a login that
// needs no wait succeeds during any flood. The zero value is ready.
type pendingLogins struct {
	mu     sync.Mutex
	logins list.List // of *pendingLogin
	bytes  int
}

type pendingLogin struct {
	bytes  int // 0 once it is no longer counted
	cancel context.CancelCauseFunc
}

// enter counts a login until leave is called. The context ends with errCrowdedOut if the login is given up.
func (p *pendingLogins) enter(ctx context.Context, credentialBytes int) (_ context.Context, leave func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	login := &pendingLogin{loginBytes + credentialCopies*min(credentialBytes, credentialsMax), cancel}
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.logins.PushBack(login)
	for p.bytes += login.bytes; p.bytes > pendingBytesMax; {
		p.remove(p.logins.Front(), errCrowdedOut)
	}
	return ctx, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.remove(e, nil)
	}
}

func (p *pendingLogins) remove(e *list.Element, cause error) {
	login := p.logins.Remove(e).(*pendingLogin)
	p.bytes, login.bytes = p.bytes-login.bytes, 0
	login.cancel(cause)
}

// attempt runs a login among the pending ones.
func (n *Authenticator) attempt(ctx context.Context, bytes int, logIn func(context.Context) (Principal, error)) (Principal, error) {
	ctx, leave := n.pending.enter(ctx, bytes)
	defer leave()
	p, err := logIn(ctx)
	if refusal, ok := errors.AsType[*LoginError](err); ok && errors.Is(context.Cause(ctx), errCrowdedOut) {
		refusal.Reason = errCrowdedOut
	}
	if notify, ok := ctx.Value(onLoginKey{}).(func()); ok && err == nil {
		notify()
	}
	return p, err
}

type onLoginKey struct{}

// OnLogin returns a context in which each successful login calls notify.
func OnLogin(ctx context.Context, notify func()) context.Context {
	return context.WithValue(ctx, onLoginKey{}, notify)
}

// verifyPassword lets one login at a time hash its password. Unlike a mutex, the queue can be left.
func (n *Authenticator) verifyPassword(ctx context.Context, hash, password string) (bool, error) {
	if n.verify.Remembers(hash, password) {
		return true, nil
	}
	select {
	case n.hashing <- struct{}{}:
		defer func() { <-n.hashing }()
		return n.verify.Verify(hash, password), nil
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
}
