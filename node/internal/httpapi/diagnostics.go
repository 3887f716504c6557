package httpapi

import (
	"net/http"

	"graticule/node/internal/auth"
)

func mayDiagnose(g *auth.Grants, _ *http.Request) error {
	return g.MayExport(auth.Copy{Outlet: auth.Diagnostics})
}

// serveDiagnostics shows the settings that SHOW SETTINGS would show the caller.
func (n *Server) serveDiagnostics(w http.ResponseWriter, r *http.Request) {
	g, loggedIn := r.Context().Value(grantsKey{}).(*auth.Grants)
	writeJSON(w, n.Diagnose(func(setting string) bool {
		return !loggedIn || g.Set == nil || g.Set.On("show_setting", "SETTING", setting)
	}))
}
