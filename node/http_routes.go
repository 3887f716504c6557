package node

import (
	"context"
	"encoding/json"
	"net/http"

	"graticule/status"
)

// httpRoute is one route of the HTTP and HTTPS ports.
type httpRoute struct {
	pattern string
	access  httpAccess
	serve   http.HandlerFunc
}

// httpAccess wraps a handler in the check of who may call it.
type httpAccess func(http.Handler) http.Handler

// probeRoutes answer under any host name, because orchestrators and load balancers send names of their own.
func (n *Node) probeRoutes() []httpRoute {
	return []httpRoute{
		{"GET /live", public, serveLive},
		{"GET /ready", public, n.serveReady},
		{"GET /db/{database}/cluster/{question}", n.statusReaders(mayAccessDatabase), n.clusterEndpoint},
	}
}

// httpRoutes lists every route with its access rule.
func (n *Node) httpRoutes() []httpRoute {
	return append(n.probeRoutes(), []httpRoute{
		{"GET /{$}", public, n.serveDiscovery},
		{"GET /dbms/cluster/status", n.statusReaders(anyUser), n.allCopies}, // filtered by database
		{"GET /metrics", n.users(anyUser), n.metrics.handler(n).ServeHTTP},  // filtered by database
		{"GET /db/{database}/backup", n.users(mayBackUp), n.serveBackup},
		{"GET /traces", n.users(mayReadTraces), n.listTraces},
		{"GET /traces/{id}", n.users(mayReadTraces), n.showTrace},
		{"/db/{database}/query/v2", n.perStatement, n.query.ServeHTTP},
		{"/db/{database}/query/v2/", n.perStatement, n.query.ServeHTTP},
		{"/db/{database}/tx", n.perStatement, n.query.ServeHTTP},
		{"/db/{database}/tx/", n.perStatement, n.query.ServeHTTP},
	}...)
}

// httpHandler serves httpRoutes.
func (n *Node) httpHandler() http.Handler {
	mux := http.NewServeMux()
	for _, route := range n.httpRoutes() {
		mux.Handle(route.pattern, route.access(route.serve))
	}
	probes := map[string]bool{}
	for _, route := range n.probeRoutes() {
		probes[route.pattern] = true
	}
	anyHost := sharedWith(n.cfg.originAllowed(), mux)
	ownHosts := onlyHosts(n.cfg.hostsAllowed(), anyHost)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, pattern := mux.Handler(r); probes[pattern] {
			anyHost.ServeHTTP(w, r)
		} else {
			ownHosts.ServeHTTP(w, r)
		}
	})
}

// public admits everybody, also while the server starts.
func public(h http.Handler) http.Handler { return h }

// perStatement is for handlers that log in to a session, which authorizes each statement as it does for Bolt.
func (n *Node) perStatement(h http.Handler) http.Handler { return n.whenReady(h) }

// permission refuses a request that a user's privileges do not allow.
type permission func(*grants, *http.Request) error

// statusReaders is users, unless load balancers may ask without a login.
func (n *Node) statusReaders(may permission) httpAccess {
	if n.cfg.OpenStatus {
		return n.whenReady
	}
	return n.users(may)
}

// users admits those who log in with a password that has not expired and have a permission.
func (n *Node) users(may permission) httpAccess {
	if n.cfg.NoAuth {
		return n.whenReady
	}
	return func(h http.Handler) http.Handler {
		return n.whenReady(n.query.LoggedIn(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			user, _, _ := r.BasicAuth()
			g, err := n.grantsOf(user)
			if err == nil && g.user.ChangeRequired {
				err = status.New(status.CredentialsExpired, "42NFF", "The password must be changed first: run "+
					"ALTER CURRENT USER SET PASSWORD FROM 'current password' TO 'new password' on the system database.")
			}
			if err == nil {
				err = may(g, r)
			}
			if err != nil {
				writeForbidden(w, failureOf(err))
				return
			}
			h.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), grantsKey{}, g)))
		})))
	}
}

func writeForbidden(w http.ResponseWriter, e *status.Error) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusForbidden)
	_ = json.NewEncoder(w).Encode(map[string]any{"errors": []map[string]string{{"code": e.Code, "message": e.Message}}})
}

type grantsKey struct{}

// mayMonitor reports whether the caller of an admitted request may see the status and metrics of a database.
func mayMonitor(r *http.Request, database string) bool {
	g, loggedIn := r.Context().Value(grantsKey{}).(*grants)
	return !loggedIn || g.mayMonitor(database) == nil
}

func anyUser(*grants, *http.Request) error { return nil }

func mayAccessDatabase(g *grants, r *http.Request) error {
	return g.mayMonitor(r.PathValue("database"))
}

func mayBackUp(g *grants, r *http.Request) error { return g.mayBackUp(r.PathValue("database")) }

func mayReadTraces(g *grants, _ *http.Request) error { return g.mayReadTraces() }
