package queryapi

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strings"

	"graticule/bolt"
)

type sessionKey struct{}

// SessionOf returns the session of a request that LoggedIn has let through, and otherwise nil.
func SessionOf(ctx context.Context) bolt.Session {
	s, _ := ctx.Value(sessionKey{}).(bolt.Session)
	return s
}

func credentialsOf(r *http.Request) bolt.Auth {
	if user, password, ok := r.BasicAuth(); ok {
		return bolt.Auth{Scheme: "basic", Principal: user, Credentials: password}
	}
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return bolt.Auth{Scheme: "none"}
	}
	// Neo4j's manual has clients encode the token once more. A JSON Web Token has dots, which base64 has not.
	token = strings.TrimSpace(token)
	if decoded, err := base64.StdEncoding.DecodeString(token); err == nil && strings.Count(string(decoded), ".") == 2 {
		token = string(decoded)
	}
	return bolt.Auth{Scheme: "bearer", Credentials: token}
}

func challenge(r *http.Request) string {
	if credentialsOf(r).Scheme == "bearer" {
		return `Bearer realm="Neo4j", error="invalid_token"`
	}
	return `Basic realm="Neo4j"`
}

// ownerOf identifies who may continue a session's transaction. If the session has an Account, a renewed token may, and
// a namesake from another provider may not.
func ownerOf(s bolt.Session, auth bolt.Auth) string {
	if owned, ok := s.(interface{ Account() string }); ok {
		return auth.Principal + "\x00" + owned.Account()
	}
	if auth.Scheme == "bearer" {
		digest := sha256.Sum256([]byte(auth.Credentials))
		return "\x00" + string(digest[:])
	}
	return auth.Principal
}
