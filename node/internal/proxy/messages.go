package proxy

import (
	"encoding/json"
	"time"

	"graticule/bolt"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/status"
)

// Frame types. The values are part of the wire format.
const (
	frameHeartbeat = 'H'

	// From the gateway.
	frameOpen    = 'O'
	frameRun     = 'R'
	frameFetch   = 'F'
	frameDiscard = 'D'
	frameClose   = 'X'
	frameCommit  = 'C'
	frameCredit  = 'A'
	frameCancel  = 'K'
	framePause   = 'P' // from format level 3

	// From the executor.
	frameRows  = 'r'
	frameReply = 'y'
)

// Request opens a transaction on the executor. It names the user and carries no credentials: the executor trusts an
// enabled server to have authenticated its client, and checks privileges itself.
type Request struct {
	Database     string `json:"database"`     // id
	CatalogIndex uint64 `json:"catalogIndex"` // the executor's catalog must be as new as the gateway's
	User         string `json:"user"`
	UserID       string `json:"userId"`
	Impersonated string `json:"impersonated,omitempty"`

	// Principal replaces User and UserID for a user with an external provider; from format level 3.
	Principal json.RawMessage `json:"principal,omitempty"`

	Explicit  bool           `json:"explicit,omitempty"`
	Implicit  bool           `json:"implicit,omitempty"` // an explicit one that may commit batches; from format level 3
	Read      bool           `json:"read,omitempty"`
	Strict    bool           `json:"strict,omitempty"`    // write-mode reads wait for the leader's read index
	Secondary bool           `json:"secondary,omitempty"` // no primary may execute it
	Bookmarks []string       `json:"bookmarks,omitempty"`
	Timeout   *time.Duration `json:"timeout,omitempty"`
	Metadata  Map            `json:"metadata,omitzero"`

	// Constituent is a composite.Reads if the transaction is part of one on a composite database; from format level 3.
	Constituent string `json:"constituent,omitempty"`

	// Trigger is the version of Cypher of a trigger, which runs as the server itself; from format level 4.
	Trigger int `json:"trigger,omitempty"`

	Connection string `json:"connection,omitempty"`
	Client     string `json:"client,omitempty"`
	Gateway    string `json:"gateway,omitempty"` // the address that the client is connected to
	Region     string `json:"region,omitempty"`  // of the client
	Span       []byte `json:"span,omitempty"`
}

// reply ends the answer to a request.
type reply struct {
	Failure  *status.Error `json:"failure,omitempty"`
	Leader   string        `json:"leader,omitempty"`
	Columns  []string      `json:"columns,omitempty"`
	Summary  *summary      `json:"summary,omitempty"` // absent while the result has more rows
	Bookmark string        `json:"bookmark,omitempty"`

	Duplicate bool `json:"duplicate,omitempty"` // of a commit; from format level 4
}

type summary struct {
	Type          string                `json:"type"`
	Database      string                `json:"database"`
	Bookmark      string                `json:"bookmark,omitempty"`
	Counters      Map                   `json:"counters,omitzero"`
	Plan          *plan                 `json:"plan,omitempty"`
	Profile       *plan                 `json:"profile,omitempty"`
	Notifications []status.Notification `json:"notifications,omitempty"`
	HasRows       bool                  `json:"hasRows,omitempty"`
}

type plan struct {
	Operator    string   `json:"operator"`
	Identifiers []string `json:"identifiers,omitempty"`
	Arguments   Map      `json:"arguments,omitzero"`
	Rows        int64    `json:"rows,omitempty"`
	DBHits      int64    `json:"dbHits,omitempty"`
	Children    []*plan  `json:"children,omitempty"`
}

func summaryOf(s bolt.Summary) *summary {
	return &summary{
		s.Type, s.Database, s.Bookmark, Map{s.Counters}, planOf(s.Plan), planOf(s.Profile), s.Notifications, s.HasRows,
	}
}

func (s *summary) bolt() bolt.Summary {
	return bolt.Summary{
		Type: s.Type, Database: s.Database, Bookmark: s.Bookmark, Counters: s.Counters.Values,
		Plan: s.Plan.bolt(), Profile: s.Profile.bolt(), Notifications: s.Notifications, HasRows: s.HasRows,
	}
}

func planOf(p *bolt.PlanNode) *plan {
	if p == nil {
		return nil
	}
	out := &plan{p.Operator, p.Identifiers, Map{p.Arguments}, p.Rows, p.DBHits, nil}
	for _, child := range p.Children {
		out.Children = append(out.Children, planOf(child))
	}
	return out
}

func (p *plan) bolt() *bolt.PlanNode {
	if p == nil {
		return nil
	}
	out := &bolt.PlanNode{
		Operator: p.Operator, Identifiers: p.Identifiers, Arguments: p.Arguments.Values, Rows: p.Rows, DBHits: p.DBHits,
	}
	for _, child := range p.Children {
		out.Children = append(out.Children, child.bolt())
	}
	return out
}

var encoding = packstream.Options{UTC: true, Servers: true, UUIDs: true}

func decoder(b []byte) *packstream.Decoder {
	return &packstream.Decoder{B: b, UTC: true, Servers: true}
}

// Map embeds Cypher values in JSON, as PackStream, so that they keep their types.
type Map struct{ Values *graph.Map }

// MarshalJSON implements json.Marshaler.
func (m Map) MarshalJSON() ([]byte, error) { return json.Marshal(encoding.AppendMap(nil, m.Values)) }

// UnmarshalJSON implements json.Unmarshaler.
func (m *Map) UnmarshalJSON(text []byte) error {
	var b []byte
	if err := json.Unmarshal(text, &b); err != nil {
		return err
	}
	d := decoder(b)
	m.Values = d.Map()
	return d.Err
}

func (l *link) sendJSON(kind byte, v any) error { return l.writeJSON(kind, v, false) }

func (l *link) writeJSON(kind byte, v any, followed bool) error {
	b, err := json.Marshal(v)
	if err != nil {
		l.close()
		return err
	}
	return l.write(kind, b, followed)
}
