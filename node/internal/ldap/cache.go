package ldap

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"
)

type cacheKey [sha256.Size]byte

// cache holds successful answers. Its keys are keyed hashes, so it holds no password.
type cache struct {
	secret   []byte
	ttl      time.Duration // 0: entries do not expire
	capacity int           // 0: nothing is kept

	mu    sync.Mutex
	users map[cacheKey]User
}

func newCache(cfg Config) *cache {
	c := &cache{secret: []byte(rand.Text()), capacity: max(cfg.CacheCapacity, 0), users: map[cacheKey]User{}}
	switch {
	case cfg.NoCacheTTL:
	case cfg.CacheTTL > 0:
		c.ttl = cfg.CacheTTL
	default:
		c.capacity = 0
	}
	return c
}

func (c *cache) key(parts ...string) cacheKey {
	mac := hmac.New(sha256.New, c.secret)
	_, _ = fmt.Fprintf(mac, "%q", parts)
	return cacheKey(mac.Sum(nil))
}

func (c *cache) get(key cacheKey) (User, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	u, ok := c.users[key]
	return u, ok && (u.Expires.IsZero() || time.Now().Before(u.Expires))
}

// put returns u with its expiry.
func (c *cache) put(key cacheKey, u User) User {
	if c.ttl > 0 {
		u.Expires = time.Now().Add(c.ttl)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for other := range c.users { // at random
		if len(c.users) < c.capacity {
			break
		}
		delete(c.users, other)
	}
	if c.capacity > 0 {
		c.users[key] = u
	}
	return u
}
