package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/auth"
)

const currentUser = "CALL dbms.showCurrentUser() YIELD username, roles RETURN username, roles"

func (p providers) token(client string) (string, error) {
	response, err := http.PostForm(p.tokenEndpoint,
		url.Values{"grant_type": {"password"}, "client_id": {client}, "username": {"ada"}, "password": {oidcPassword}})
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	var answer map[string]any
	err = json.NewDecoder(response.Body).Decode(&answer)
	token, ok := answer["access_token"].(string)
	if !ok {
		return "", fmt.Errorf("no token: %v (%v)", answer, err)
	}
	return token, nil
}

// whoAmI returns the user's name and roles, or the code of the error. It does not retry.
func (r *run) whoAmI(s server, token neo4j.AuthToken) string {
	driver := must(neo4j.NewDriverWithContext("bolt://"+s.bolt, token))
	defer driver.Close(r.ctx)
	session := driver.NewSession(r.ctx, neo4j.SessionConfig{DatabaseName: "system"})
	defer session.Close(r.ctx)
	result, err := session.Run(r.ctx, currentUser, nil)
	record, err := neo4j.SingleWithContext(r.ctx, result, err)
	if e, ok := errors.AsType[*neo4j.Neo4jError](err); ok {
		return e.Code
	} else if e, ok := errors.AsType[*neo4j.TokenExpiredError](err); ok {
		return e.Code
	} else if err != nil {
		return err.Error()
	}
	return fmt.Sprint(record.Values[0], " ", record.Values[1])
}

func (r *run) expect(s server, token neo4j.AuthToken, want string) error {
	if got := r.whoAmI(s, token); got != want {
		return fmt.Errorf("got %s, want %s", got, want)
	}
	return nil
}

// goDriver does what the clients in the other languages do. None tells its driver when a token expires, so only the
// server's TokenExpired makes it fetch another.
func (r *run) goDriver(s server, p providers) error {
	var tokens []string
	driver := must(neo4j.NewDriverWithContext("neo4j://"+s.bolt, auth.BearerTokenManager(
		func(context.Context) (neo4j.AuthToken, *time.Time, error) {
			token, err := p.token("graticule")
			tokens = append(tokens, token)
			return neo4j.BearerAuth(token), nil, err
		})))
	defer driver.Close(r.ctx)
	for writes := int64(1); len(tokens) < 2; writes++ {
		time.Sleep(200 * time.Millisecond)
		result, err := neo4j.ExecuteQuery(r.ctx, driver, "CREATE (:Go) RETURN COUNT { (:Go) }", nil, neo4j.EagerResultTransformer)
		if err != nil || result.Records[0].Values[0] != writes {
			return fmt.Errorf("write %d: %v (%v)", writes, result, err)
		}
	}
	err := errors.Join(
		r.expect(s, neo4j.BearerAuth(must(p.token("graticule"))), "ada [PUBLIC admin]"),
		r.expect(s, neo4j.BearerAuth(tokens[0]), "Neo.ClientError.Security.TokenExpired"),
		r.expect(s, neo4j.BasicAuth("grace", ldapPassword, ""), "grace [PUBLIC editor reader]"),
		r.expect(s, neo4j.BasicAuth("Grace", "", ""), "Neo.ClientError.Security.Unauthorized"),
		r.expect(s, neo4j.BasicAuth("GRACE", canary, ""), "Neo.ClientError.Security.Unauthorized"),
		r.expect(s, neo4j.BasicAuth("gr*", ldapPassword, ""), "Neo.ClientError.Security.Unauthorized"),
	)
	if err == nil {
		passed("go")
	}
	return err
}
