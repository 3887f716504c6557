package graphstore

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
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

// tokenRank orders tokens from the oldest to the newest, without ties. Ranks up to tokensKept belong to the tokens that
// a database inherited with its first state; those of its own log follow. 0 is no rank.
type tokenRank uint64

func rankAt(index uint64) tokenRank { return tokenRank(index + tokensKept) }

// index is that of an entry whose state has the token's commit. The first state of a database is at index 1.
func (r tokenRank) index() uint64 { return uint64(max(r, tokensKept+1) - tokensKept) }

func (r tokenRank) stored() []byte {
	b := binary.AppendUvarint(nil, r.index())
	if r <= tokensKept {
		b = binary.AppendUvarint(b, uint64(r))
	}
	return b
}

func (r *reader) tokenRank() tokenRank {
	if index := r.uvarint(); len(r.b) == 0 {
		return rankAt(index)
	}
	return tokenRank(r.uvarint())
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
	rank := max(d.tokens[stored], d.tokens[plain], d.scoped[keyDigest])
	evicted := len(d.order) - d.tokensMax
	for _, a := range batch {
		if a.token == "" {
			continue
		}
		evicted++
		if a.token == stored || a.token == plain || isScoped(a.token) && a.token[scopeSize:] == keyDigest {
			rank = rankAt(a.index)
		}
	}
	if rank == 0 || evicted > 0 && rank <= d.tokens[d.order[evicted-1]] {
		return 0, false
	}
	return rank.index(), true
}

func (d *dedupe) addToken(stored string, rank tokenRank) {
	d.tokens[stored] = rank
	d.order = append(d.order, stored)
	if isScoped(stored) {
		d.scoped[stored[scopeSize:]] = max(rank, d.scoped[stored[scopeSize:]])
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
		loaded[i] = appliedID{token: token, index: uint64(d.tokens[token])}
	}
	slices.SortFunc(loaded, func(a, b appliedID) int { return cmp.Compare(a.index, b.index) })
	for i, a := range loaded {
		d.order[i] = a.token
	}
}
