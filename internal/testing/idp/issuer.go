package idp

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// Audience is that of the issuer's tokens, and the id of its one client.
const Audience = "graticule"

// Claims are those of a token.
type Claims map[string]any

// Account is a user who can log in at the issuer.
type Account struct {
	Password string
	Groups   []string
}

// Issuer is an OpenID Connect provider.
type Issuer struct {
	URL      string
	Down     atomic.Bool  // every request fails
	Requests atomic.Int64 // for the keys or the user info

	lifetime time.Duration
	accounts map[string]Account
	server   *httptest.Server

	mu     sync.Mutex
	keys   []jose.JSONWebKey // the last one signs
	grants map[string]grant  // by authorization code or refresh token
}

type grant struct{ user, challenge, redirect string }

// NewIssuer starts an issuer whose token endpoint gives tokens of a lifetime to accounts.
func NewIssuer(lifetime time.Duration, accounts map[string]Account) *Issuer {
	i := &Issuer{lifetime: lifetime, accounts: accounts, grants: map[string]grant{}}
	i.Rotate(false)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /.well-known/openid-configuration", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(Claims{
			"issuer": i.URL, "jwks_uri": i.URL + "/keys", "authorization_endpoint": i.URL + "/auth",
			"token_endpoint": i.URL + "/token", "userinfo_endpoint": i.URL + "/userinfo",
		})
	})
	mux.HandleFunc("GET /keys", i.serveKeys)
	mux.HandleFunc("GET /userinfo", i.serveUserInfo)
	mux.HandleFunc("/auth", i.serveLogin)
	mux.HandleFunc("POST /token", i.serveToken)
	i.server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if i.Down.Load() {
			http.Error(w, "down", http.StatusServiceUnavailable)
			return
		}
		mux.ServeHTTP(w, r)
	}))
	i.URL = "http://" + i.server.Listener.Addr().String()
	i.server.Start()
	return i
}

// Close stops the issuer.
func (i *Issuer) Close() { i.server.Close() }

// Discovery returns the address of the discovery document.
func (i *Issuer) Discovery() string { return i.URL + "/.well-known/openid-configuration" }

// Rotate makes a new signing key, and keeps or withdraws the old ones.
func (i *Issuer) Rotate(keep bool) {
	key := newKey(rand.Text())
	i.mu.Lock()
	defer i.mu.Unlock()
	if !keep {
		i.keys = nil
	}
	i.keys = append(i.keys, key)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newKey(id string) jose.JSONWebKey {
	return jose.JSONWebKey{Key: must(rsa.GenerateKey(rand.Reader, 2048)), KeyID: id, Algorithm: "RS256", Use: "sig"}
}

func (i *Issuer) key() jose.JSONWebKey {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.keys[len(i.keys)-1]
}

func (i *Issuer) payload(user string, changes Claims) []byte {
	now := time.Now()
	claims := Claims{"iss": i.URL, "aud": Audience, "sub": user, "iat": now.Unix(), "exp": now.Add(time.Hour).Unix()}
	maps.Copy(claims, changes)
	maps.DeleteFunc(claims, func(_ string, v any) bool { return v == nil })
	return must(json.Marshal(claims))
}

func sign(algorithm jose.SignatureAlgorithm, key jose.JSONWebKey, payload []byte) string {
	signer := must(jose.NewSigner(jose.SigningKey{Algorithm: algorithm, Key: key}, nil))
	return must(must(signer.Sign(payload)).CompactSerialize())
}

// Token returns a token that is valid for an hour, with changes. A claim that is nil is left out.
func (i *Issuer) Token(user string, changes Claims) string {
	return sign(jose.RS256, i.key(), i.payload(user, changes))
}

// BadTokens returns tokens for the group admin that must be refused, by what is wrong with them. Only "expired" is
// otherwise valid.
func (i *Issuer) BadTokens() map[string]string {
	with := func(name string, v any) string { return i.Token("mallory", Claims{"groups": "admin", name: v}) }
	key, payload, b64 := i.key(), i.payload("mallory", Claims{"groups": "admin"}), base64.RawURLEncoding.EncodeToString
	public := jose.JSONWebKey{Key: must(x509.MarshalPKIXPublicKey(key.Public().Key)), KeyID: key.KeyID}
	honest, other := strings.Split(i.Token("mallory", nil), "."), newKey(key.KeyID)
	hour := time.Now().Add(time.Hour).Unix()
	return map[string]string{
		"signed with another key": sign(jose.RS256, other, payload),
		"altered after signing":   honest[0] + "." + b64(payload) + "." + honest[2],
		"without a signature":     honest[0] + "." + b64(payload) + ".",
		"algorithm none":          b64([]byte(`{"alg":"none"}`)) + "." + b64(payload) + ".",
		"HMAC of the public key":  sign(jose.HS256, public, payload),
		"not the key's algorithm": sign(jose.PS256, key, payload),
		"wrong issuer":            with("iss", i.URL+"/other"),
		"no issuer":               with("iss", nil),
		"wrong audience":          with("aud", []string{"other"}),
		"no audience":             with("aud", nil),
		"no expiry":               with("exp", nil),
		"expiry in milliseconds":  with("exp", hour*1000),
		"not valid yet":           with("nbf", hour),
		"issued in the future":    with("iat", hour),
		"no subject":              with("sub", nil),
		"groups of numbers":       with("groups", []int{1}),
		"expired":                 with("exp", time.Now().Unix()-1),
		"expired and forged":      sign(jose.RS256, other, i.payload("mallory", Claims{"exp": 1})),
		"no token at all":         "opaque-" + rand.Text(),
	}
}

func (i *Issuer) serveKeys(w http.ResponseWriter, _ *http.Request) {
	i.Requests.Add(1)
	i.mu.Lock()
	defer i.mu.Unlock()
	keys := []any{Claims{"kty": "unknown"}}
	for _, key := range i.keys {
		keys = append(keys, key.Public())
	}
	_ = json.NewEncoder(w).Encode(Claims{"keys": keys})
}

func (i *Issuer) serveUserInfo(w http.ResponseWriter, r *http.Request) {
	i.Requests.Add(1)
	var claims struct{ Sub string }
	text := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
	if token, err := jose.ParseSignedCompact(text, []jose.SignatureAlgorithm{jose.RS256}); err == nil {
		_ = json.Unmarshal(token.UnsafePayloadWithoutVerification(), &claims)
	}
	account, known := i.accounts[claims.Sub]
	if !known {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	_ = json.NewEncoder(w).Encode(Claims{"sub": claims.Sub, "email": claims.Sub + "@example.com", "groups": account.Groups})
}

// loginForm has the ids of Keycloak's.
const loginForm = `<!doctype html><title>Sign in</title><form method="post"><input id="username" name="username">` +
	`<input id="password" name="password" type="password"><button id="kc-login">Sign in</button></form>`

func (i *Issuer) accepts(r *http.Request) bool {
	account, known := i.accounts[r.PostFormValue("username")]
	return known && account.Password == r.PostFormValue("password")
}

func (i *Issuer) serveLogin(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	switch {
	case q.Get("client_id") != Audience || q.Get("response_type") != "code" || q.Get("code_challenge_method") != "S256":
		http.Error(w, "invalid request", http.StatusBadRequest)
	case !i.accepts(r):
		_, _ = io.WriteString(w, loginForm)
	default:
		code := i.remember(grant{r.PostFormValue("username"), q.Get("code_challenge"), q.Get("redirect_uri")})
		answer := url.Values{"code": {code}, "state": {q.Get("state")}}
		http.Redirect(w, r, fmt.Sprintf("%s?%s", q.Get("redirect_uri"), answer.Encode()), http.StatusFound)
	}
}

func (i *Issuer) remember(g grant) string {
	i.mu.Lock()
	defer i.mu.Unlock()
	key := rand.Text()
	i.grants[key] = g
	return key
}

// redeem gives a grant once.
func (i *Issuer) redeem(key string) (grant, bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	g, ok := i.grants[key]
	delete(i.grants, key)
	return g, ok
}

func (i *Issuer) serveToken(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Access-Control-Allow-Origin", "*")
	g, ok := grant{}, false
	switch r.PostFormValue("grant_type") {
	case "password":
		g, ok = grant{user: r.PostFormValue("username")}, i.accepts(r)
	case "refresh_token":
		g, ok = i.redeem(r.PostFormValue("refresh_token"))
	case "authorization_code":
		digest := sha256.Sum256([]byte(r.PostFormValue("code_verifier")))
		g, ok = i.redeem(r.PostFormValue("code"))
		ok = ok && g.challenge == base64.RawURLEncoding.EncodeToString(digest[:]) && g.redirect == r.PostFormValue("redirect_uri")
	}
	if !ok || r.PostFormValue("client_id") != Audience {
		http.Error(w, `{"error": "invalid_grant"}`, http.StatusBadRequest)
		return
	}
	token := i.Token(g.user, Claims{
		"preferred_username": g.user, "groups": i.accounts[g.user].Groups, "exp": time.Now().Add(i.lifetime).Unix(), "jti": rand.Text(),
	})
	_ = json.NewEncoder(w).Encode(Claims{
		"access_token": token, "refresh_token": i.remember(grant{user: g.user}), "expires_in": i.lifetime.Seconds(),
	})
}
