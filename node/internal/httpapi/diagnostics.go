package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"

	"graticule/internal/diagnosis"
	"graticule/node/internal/auth"
)

func mayDiagnose(g *auth.Grants, _ *http.Request) error {
	return g.MayExport(auth.Copy{Outlet: auth.Diagnostics})
}

func (n *Server) serveDiagnostics(w http.ResponseWriter, r *http.Request) {
	g, loggedIn := r.Context().Value(grantsKey{}).(*auth.Grants)
	if !loggedIn {
		g = auth.Everything
	}
	writeJSON(w, n.Diagnose(g))
}

// systemRows runs a statement through the Query API with the credentials of r, so that the console gets the same rows
// as `graticule diagnose`.
func (n *Server) systemRows(r *http.Request, statement string) ([]diagnosis.Row, error) {
	body, err := json.Marshal(map[string]any{
		"statement": statement, "accessMode": "READ",
		"txMetadata": map[string]string{"app": "graticule-console", "type": "system"},
	})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(r.Context(), http.MethodPost, "/db/system/query/v2", bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Host, request.RemoteAddr, request.TLS = r.Host, r.RemoteAddr, r.TLS
	request.Header = http.Header{"Authorization": r.Header.Values("Authorization"), "Content-Type": {"application/json"}}
	response := detachedResponse{header: http.Header{}}
	n.Query.ServeHTTP(&response, request)
	var reply struct {
		Data struct {
			Fields []string
			Values [][]any
		}
		Errors []struct{ Message string }
	}
	if err := json.Unmarshal(response.Bytes(), &reply); err != nil {
		return nil, err
	}
	if len(reply.Errors) > 0 {
		return nil, errors.New(reply.Errors[0].Message)
	}
	rows := make([]diagnosis.Row, len(reply.Data.Values))
	for i, values := range reply.Data.Values {
		rows[i] = diagnosis.Row{}
		for j, value := range values {
			rows[i][reply.Data.Fields[j]] = value
		}
	}
	return rows, nil
}

// detachedResponse keeps the body of a response that goes to no client.
type detachedResponse struct {
	bytes.Buffer
	header http.Header
}

func (d *detachedResponse) Header() http.Header { return d.header }
func (*detachedResponse) WriteHeader(int)       {}
