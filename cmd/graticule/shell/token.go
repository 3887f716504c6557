package shell

import (
	"context"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/auth"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/db"

	"graticule/internal/bearer"
)

// credentials prefers a user and a password, which :connect may give, to the token.
func credentials(token bearer.Source, user, password string) auth.TokenManager {
	switch {
	case user != "" || password != "":
		return neo4j.BasicAuth(user, password, "")
	case token.Given():
		return tokenManager{token}
	}
	return neo4j.NoAuth()
}

// tokenManager gives the driver the token that the file holds now.
type tokenManager struct{ source bearer.Source }

func (m tokenManager) GetAuthToken(context.Context) (neo4j.AuthToken, error) {
	token, err := m.source.Read()
	return neo4j.BearerAuth(token), err
}

// HandleSecurityException makes the statement retryable if the file has been renewed meanwhile.
func (m tokenManager) HandleSecurityException(_ context.Context, used neo4j.AuthToken, _ *db.Neo4jError) (bool, error) {
	token, err := m.source.Read()
	return err == nil && token != used.Tokens["credentials"], nil
}
