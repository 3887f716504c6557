package httpapi

import (
	"cmp"
	"net/http"
	"slices"

	"graticule/node/internal/auth"
	"graticule/node/internal/diagnostics"
	"graticule/node/internal/local"
	"graticule/node/internal/securitylog"
)

// httpRoute is one route of the HTTP and HTTPS ports.
type httpRoute struct {
	Pattern string
	access  httpAccess
	serve   http.HandlerFunc
}

// httpAccess wraps a handler in the check of who may call it.
type httpAccess func(http.Handler) http.Handler

// probeRoutes answer under any host name, because orchestrators and load balancers send names of their own.
func (n *Server) probeRoutes() []httpRoute {
	return []httpRoute{
		{"GET /live", public, serveLive},
		{"GET /ready", public, n.serveReady},
		{"GET /db/{database}/cluster/{question}", n.statusReaders(mayAccessDatabase), n.clusterEndpoint},
	}
}

// Routes lists every route with its access rule.
func (n *Server) Routes() []httpRoute {
	return slices.Concat(n.probeRoutes(), n.consoleRoutes(), []httpRoute{
		{"GET /{$}", public, n.serveDiscovery},
		{"GET /dbms/cluster/status", n.statusReaders(anyUser), n.allCopies}, // filtered by database
		{"GET /metrics", n.users(anyUser), n.MetricsHandler().ServeHTTP},    // filtered by database
		{"GET /db/{database}/backup", n.users(mayBackUp), n.audited(securitylog.Backup, n.serveBackup)},
		{"POST /db/{database}/backup/stored", n.users(mayBackUp), n.backupStored},
		{"POST /db/system/backup/stored", n.users(mayBackUp), n.backupStored},
		{"GET /db/system/backup", n.users(mayBackUp), n.audited(securitylog.Backup, n.serveSystemBackup)},
		{"POST /db/system/restore", n.users(mayRestoreSystem), n.audited(securitylog.Restore, n.restoreSystem)},
		{"GET /diagnostics", n.users(mayDiagnose), n.serveDiagnostics},
		{"GET /diagnostics/profiles/{name}", n.users(mayDiagnose), diagnostics.ServeProfile},
		{"GET /traces", n.users(mayReadTraces), n.listTraces},
		{"GET /traces/{id}", n.users(mayReadTraces), n.showTrace},
		{"/db/{database}/query/v2", n.perStatement, n.serveQuery},
		{"/db/{database}/query/v2/", n.perStatement, n.serveQuery},
		{"/db/{database}/tx", n.perStatement, n.serveQuery},
		{"/db/{database}/tx/", n.perStatement, n.serveQuery},
	})
}

// Handler serves httpRoutes.
func (n *Server) Handler() http.Handler {
	mux := http.NewServeMux()
	for _, route := range n.Routes() {
		mux.Handle(route.Pattern, traced(route.access(route.serve)))
	}
	probes := map[string]bool{}
	for _, route := range n.probeRoutes() {
		probes[route.Pattern] = true
	}
	anyHost := SharedWith(n.Config.OriginAllowed(), mux)
	ownHosts := OnlyHosts(n.Config.HostsAllowed(), anyHost)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if headerFields(r) > headerFieldsMax {
			w.Header().Set("Connection", "close")
			http.Error(w, "The request has too many header fields.", http.StatusRequestHeaderFieldsTooLarge)
		} else if _, pattern := mux.Handler(r); probes[pattern] {
			anyHost.ServeHTTP(w, r)
		} else {
			ownHosts.ServeHTTP(w, r)
		}
	})
}

// headerFieldsMax bounds what a request holds while its login waits: a field takes far more memory than its text.
const headerFieldsMax = 200

func headerFields(r *http.Request) (count int) {
	for _, values := range r.Header {
		count += len(values)
	}
	return count
}

// public admits everybody, also while the server starts.
func public(h http.Handler) http.Handler { return h }

// perStatement is for handlers that log in to a session, which authorizes each statement as it does for Bolt.
func (n *Server) perStatement(h http.Handler) http.Handler { return n.whenReady(h) }

// permission refuses a request that a user's privileges do not allow.
type permission func(*auth.Grants, *http.Request) error

// statusReaders is users, unless load balancers may ask without a login.
func (n *Server) statusReaders(may permission) httpAccess {
	if n.Config.OpenStatus {
		return n.whenReady
	}
	return n.users(may)
}

type grantsKey struct{}

// mayMonitor reports whether the caller of an admitted request may see the status and metrics of a database.
func mayMonitor(r *http.Request, database string) bool {
	g, loggedIn := r.Context().Value(grantsKey{}).(*auth.Grants)
	return !loggedIn || g.MayMonitor(database) == nil
}

func anyUser(*auth.Grants, *http.Request) error { return nil }

func mayAccessDatabase(g *auth.Grants, r *http.Request) error {
	return g.MayMonitor(r.PathValue("database"))
}

// mayBackUp also serves the routes of the system database, which have no wildcard.
func mayBackUp(g *auth.Grants, r *http.Request) error {
	return g.MayExport(auth.Copy{Outlet: auth.Backup, Database: cmp.Or(r.PathValue("database"), local.SystemGroup)})
}

func mayReadTraces(g *auth.Grants, _ *http.Request) error { return g.MayReadTraces() }
