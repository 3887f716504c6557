package queryapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"
	"strings"
	"time"

	"graticule/bolt"
	"graticule/graph"
	"graticule/status"
)

// body is a request's JSON.
type body struct {
	Statement        string          `json:"statement"`
	Parameters       json.RawMessage `json:"parameters"`
	IncludeCounters  bool            `json:"includeCounters"`
	AccessMode       string          `json:"accessMode"` // READ or WRITE
	TxType           string          `json:"txType"`     // EXPLICIT or IMPLICIT
	Bookmarks        []string        `json:"bookmarks"`
	MaxExecutionTime int64           `json:"maxExecutionTime"` // seconds
	ImpersonatedUser string          `json:"impersonatedUser"`
	Metadata         json.RawMessage `json:"txMetadata"` // ours: as Bolt's tx_metadata
	MaxRows          int64           `json:"maxRows"`    // ours: further rows are discarded
}

// request is a body that was understood.
type request struct {
	statement string // "" when there is none
	params    *graph.Map
	cfg       bolt.TxConfig
	counters  bool
	maxRows   int64  // 0 for all
	media     string // of the answer
	encoder   encoder
}

var errNoStatement = status.New(status.RequestInvalid, "08N06", "statement cannot be null or empty")

// parse reads the body; it is called after the login, since a stranger must not
// make the server hold much.
func parse(w http.ResponseWriter, r *http.Request) (*request, error) {
	out, err := read(w, r)
	if err != nil {
		return nil, status.New(status.RequestInvalid, "08N06", "Bad Request: %v", err)
	}
	return out, nil
}

// content gives the body, if there is one, and whether its values are typed.
func content(w http.ResponseWriter, r *http.Request) (b []byte, isTyped bool, err error) {
	b, err = io.ReadAll(http.MaxBytesReader(w, r.Body, bodyMax))
	if err != nil {
		return nil, false, fmt.Errorf("the request body cannot be read; it may hold at most %d bytes", bodyMax)
	}
	kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if len(b) > 0 && !slices.Contains(mediaTypes, kind) {
		return nil, false, fmt.Errorf("the body's type is %q, not %s or %s", kind, plain, typed)
	}
	return b, kind != plain, nil
}

func read(w http.ResponseWriter, r *http.Request) (*request, error) {
	out := &request{cfg: bolt.TxConfig{Database: r.PathValue("database")}, media: negotiate(r)}
	out.encoder = encoder{typed: out.media != plain, vectors: out.media == typed11}
	b, isTyped, err := content(w, r)
	if err != nil || len(b) == 0 {
		return out, err
	}
	var in body
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&in); err != nil {
		return nil, fmt.Errorf("the request body is no JSON object with a statement: %w", err)
	}
	if d.More() {
		return nil, errors.New("the request body goes on after its JSON object")
	}
	if strings.TrimSpace(in.Statement) != "" {
		out.statement = in.Statement
	}
	out.counters = in.IncludeCounters
	if out.maxRows = in.MaxRows; out.maxRows < 0 {
		return nil, fmt.Errorf("maxRows is %d and cannot be negative", in.MaxRows)
	}
	if out.params, err = decodeMap(in.Parameters, isTyped); err != nil {
		return nil, fmt.Errorf("parameters: %w", err)
	}
	out.cfg.Bookmarks, out.cfg.ImpersonatedUser = in.Bookmarks, in.ImpersonatedUser
	switch strings.ToUpper(in.AccessMode) {
	case "", "WRITE":
	case "READ":
		out.cfg.Read = true
	default:
		return nil, fmt.Errorf("accessMode %q is neither READ nor WRITE", in.AccessMode)
	}
	switch strings.ToUpper(in.TxType) {
	case "", "EXPLICIT":
	case "IMPLICIT":
		out.cfg.Implicit = true
	default:
		return nil, fmt.Errorf("txType %q is neither EXPLICIT nor IMPLICIT", in.TxType)
	}
	if in.MaxExecutionTime > 0 {
		out.cfg.Timeout, out.cfg.HasTimeout = time.Duration(in.MaxExecutionTime)*time.Second, true
	}
	if out.cfg.Metadata, err = decodeMap(in.Metadata, false); err != nil {
		return nil, fmt.Errorf("txMetadata: %w", err)
	}
	return out, nil
}
