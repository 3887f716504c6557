package bearer

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// Variable is the environment variable that holds a token.
const Variable = "NEO4J_TOKEN"

// Help texts of the flags --token and --token-file.
const (
	TokenUsage = "OIDC token to log in with, instead of a user and a password (" + Variable + ")"
	FileUsage  = "file that holds the token; it is read again whenever the token is needed"
)

const tokenMax = 64 << 10 // bytes

// Source is where a token comes from. The zero value has none.
type Source struct{ Token, File string }

// Resolve completes what the flags gave by the environment, and checks it. password says that a flag gave a user or a
// password, which wins over the environment.
func (s *Source) Resolve(env func(string) string, password bool) error {
	switch {
	case s.Token != "" && s.File != "":
		return errors.New("give --token or --token-file, not both")
	case s.Given() && password:
		return errors.New("give a token, or a user and a password, not both")
	case !s.Given() && !password:
		s.Token = env(Variable)
	}
	if !s.Given() {
		return nil
	}
	token, err := s.Read()
	if info, statErr := os.Stat(s.File); err == nil && statErr == nil && !info.Mode().IsRegular() {
		*s = Source{Token: token} // a pipe can be read only once
	}
	return err
}

// Given reports whether there is a token.
func (s Source) Given() bool { return s != Source{} }

// Read returns the current token.
func (s Source) Read() (string, error) {
	text, origin := s.Token, "the token"
	if s.File != "" {
		f, err := os.Open(s.File)
		if err != nil {
			return "", fmt.Errorf("--token-file: %w", err)
		}
		defer f.Close()
		content, err := io.ReadAll(io.LimitReader(f, tokenMax+1))
		if err != nil {
			return "", fmt.Errorf("--token-file: %w", err)
		}
		text, origin = strings.TrimPrefix(string(content), "\ufeff"), "--token-file "+s.File
	}
	token := strings.TrimSpace(text)
	if token == "" || len(text) > tokenMax || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return "", fmt.Errorf("%s: expected one token of at most %d KiB, in ASCII or UTF-8", origin, tokenMax>>10)
	}
	return token, nil
}
