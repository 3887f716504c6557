package oidc

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	userInfoTTL  = time.Minute // HTTP clients log in with each request
	userInfosMax = 1000
)

type userInfoCache struct {
	mu      sync.Mutex
	byToken map[[sha256.Size]byte]cachedUserInfo
}

type cachedUserInfo struct {
	claims  claims
	fetched time.Time
}

// userInfo returns what the provider says about the holder of a verified token. While the provider is unavailable,
// its last answer for that token holds.
func (p *Provider) userInfo(ctx context.Context, t *Token) (claims, error) {
	cache, key := &p.userInfos, sha256.Sum256([]byte(t.text))
	cache.mu.Lock()
	cached, known := cache.byToken[key]
	cache.mu.Unlock()
	if known && time.Since(cached.fetched) < userInfoTTL {
		return cached.claims, nil
	}
	info, err := p.fetchUserInfo(ctx, t)
	if known && errors.Is(err, ErrUnavailable) {
		info, err = cached.claims, nil
	}
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if err != nil {
		delete(cache.byToken, key)
		return nil, err
	}
	if cache.byToken == nil || len(cache.byToken) >= userInfosMax {
		cache.byToken = map[[sha256.Size]byte]cachedUserInfo{}
	}
	cache.byToken[key] = cachedUserInfo{info, time.Now()}
	return info, nil
}

// isAbout reports whether the subject of the user info is the token's. In Okta's access tokens "sub" is the login, and
// "uid" the id that the user info has.
func (t *Token) isAbout(subject string) bool {
	return subject == t.registered.Subject || subject != "" && subject == t.claims.text("uid")
}

func (p *Provider) fetchUserInfo(ctx context.Context, t *Token) (info claims, err error) {
	address := p.known.Load().UserInfo
	if address == "" {
		return nil, fmt.Errorf("%w: it publishes no userinfo_endpoint", ErrUnavailable)
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	switch err := p.get(ctx, address, t.text, &info); {
	case errors.Is(err, errDenied):
		return nil, fmt.Errorf("%w: the user info endpoint refuses it", ErrInvalid)
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	case !t.isAbout(info.text("sub")):
		return nil, fmt.Errorf("%w: the user info is about another subject", ErrInvalid)
	}
	return info, nil
}
