package graphstore

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"
)

// A scoped token is scopedPrefix, the digest of a user, and the client's key. It is stored with the key replaced by
// its digest. The prefix is not valid UTF-8, so no plain token starts with it.
const (
	scopedPrefix = "\xff\x02"
	digestSize   = 16
	scopeSize    = len(scopedPrefix) + digestSize
)

// ScopedToken returns the Commit.Token for one user's idempotency key. It needs replication.Level2.
//
// Scoped tokens of different users never match. A plain token has no known owner, so it matches the same key of any
// user, in both directions: a retry is recognised even if the format level rose between the attempts.
func ScopedToken(user, key string) string { return scopedPrefix + digest(user) + key }

// PlainToken returns the Commit.Token for an idempotency key at replication.Level1, where all users share their keys.
func PlainToken(key string) string {
	if isScoped(key) {
		return "?" + key
	}
	return key
}

func digest(s string) string {
	sum := sha256.Sum256([]byte(s))
	return string(sum[:digestSize])
}

func isScoped(token string) bool {
	return len(token) > scopeSize && strings.HasPrefix(token, scopedPrefix)
}

func storedToken(token string) string {
	if !isScoped(token) {
		return token
	}
	return token[:scopeSize] + digest(token[scopeSize:])
}

// findToken returns the index of the commit that used a token. batch holds the commits that are applied but not yet
// recorded, with stored tokens. The answer must not depend on where a batch begins, since that differs by replica.
func (d *dedupe) findToken(token string, batch []appliedID) (uint64, bool) {
	stored, plain, keyDigest := token, token, ""
	if isScoped(token) {
		stored, plain = storedToken(token), token[scopeSize:]
	} else {
		keyDigest = digest(token)
	}
	index := max(d.tokens[stored], d.tokens[plain], d.scoped[keyDigest])
	evicted := len(d.order) - d.tokensMax
	for _, a := range batch {
		if a.token == "" {
			continue
		}
		evicted++
		if a.token == stored || a.token == plain || isScoped(a.token) && a.token[scopeSize:] == keyDigest {
			index = a.index
		}
	}
	if evicted > 0 && index <= d.tokens[d.order[evicted-1]] {
		return 0, false
	}
	return index, index != 0
}

func (d *dedupe) addToken(stored string, index uint64) {
	d.tokens[stored] = index
	d.order = append(d.order, stored)
	if isScoped(stored) {
		d.scoped[stored[scopeSize:]] = max(index, d.scoped[stored[scopeSize:]])
	}
}

// evictToken forgets the oldest token and returns it.
func (d *dedupe) evictToken() string {
	oldest := d.order[0]
	if isScoped(oldest) && d.scoped[oldest[scopeSize:]] == d.tokens[oldest] {
		delete(d.scoped, oldest[scopeSize:])
	}
	delete(d.tokens, oldest)
	d.order = d.order[1:]
	return oldest
}

// sortTokens restores log order after a load, which yields the tokens in key order.
func (d *dedupe) sortTokens() {
	loaded := make([]appliedID, len(d.order))
	for i, token := range d.order {
		loaded[i] = appliedID{token: token, index: d.tokens[token]}
	}
	slices.SortFunc(loaded, func(a, b appliedID) int { return cmp.Compare(a.index, b.index) })
	for i, a := range loaded {
		d.order[i] = a.token
	}
}
