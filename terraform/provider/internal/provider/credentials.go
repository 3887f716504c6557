package provider

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/auth"
)

// credentials are those of the provider block, which win over the environment.
type credentials struct{ username, password, token, tokenFile string }

func (c credentials) manager() (auth.TokenManager, error) {
	basic := c.username != "" || c.password != ""
	switch {
	case c.token != "" && c.tokenFile != "", basic && c.token+c.tokenFile != "":
		return nil, errors.New("set only one of token, token_file, and username with password")
	case c.tokenFile != "":
		return auth.BearerTokenManager(c.readToken), nil
	}
	if token := strings.TrimSpace(cmp.Or(c.token, os.Getenv("NEO4J_TOKEN"))); token != "" && !basic {
		return neo4j.BearerAuth(token), nil
	}
	return neo4j.BasicAuth(cmp.Or(c.username, os.Getenv("NEO4J_USERNAME"), "neo4j"), cmp.Or(c.password, os.Getenv("NEO4J_PASSWORD")), ""), nil
}

// readToken is called again whenever the server refuses the token.
func (c credentials) readToken(context.Context) (neo4j.AuthToken, *time.Time, error) {
	text, err := os.ReadFile(c.tokenFile)
	if err != nil {
		return neo4j.AuthToken{}, nil, fmt.Errorf("token_file: %w", err)
	}
	return neo4j.BearerAuth(strings.TrimSpace(string(text))), nil, nil
}
