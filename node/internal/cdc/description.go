package cdc

import (
	"errors"
	"slices"
	"time"

	"graticule/graph"
	"graticule/graph/temporal"
	"graticule/graphstore"
	"graticule/internal/packstream"
)

// Description says who made a commit. It travels in the log entry (docs/format/changes.md).
type Description struct {
	AuthenticatedUser, ExecutingUser   string
	Server                             string // id of the one that ran the transaction
	ConnectionType                     string
	ConnectionClient, ConnectionServer string
	Started                            int64      // Unix nanoseconds
	Metadata                           *graph.Map // may be nil
}

// serverIDSize is how many digits of a server's id Neo4j shows.
const serverIDSize = 8

func (d *Description) texts() [6]*string {
	return [...]*string{
		&d.AuthenticatedUser, &d.ExecutingUser, &d.Server, &d.ConnectionType, &d.ConnectionClient, &d.ConnectionServer,
	}
}

// Encode returns the bytes for graphstore.Commit.Describe.
func (d Description) Encode() []byte {
	d.Server = d.Server[:min(len(d.Server), serverIDSize)]
	b := make([]byte, 0, 128)
	for _, text := range d.texts() {
		b = packstream.AppendString(b, *text)
	}
	o := packstream.Options{UTC: true, Servers: true, UUIDs: true}
	return o.Append(packstream.AppendInt(b, d.Started), withoutEntities(graph.MapOf(d.Metadata)))
}

// withoutEntities replaces nodes, relationships and paths by null. tx.setMetaData can put them into the metadata, where
// they have no content.
func withoutEntities(v graph.Value) graph.Value {
	switch v.Kind() {
	case graph.KindNode, graph.KindRel, graph.KindPath:
		return graph.Null
	case graph.KindList:
		list := slices.Clone(v.AsList())
		for i := range list {
			list[i] = withoutEntities(list[i])
		}
		return graph.List(list)
	case graph.KindMap:
		m := graph.NewMap(v.AsMap().Len())
		for i := range v.AsMap().Len() {
			key, value := v.AsMap().At(i)
			m.Put(key, withoutEntities(value))
		}
		return graph.MapOf(m)
	}
	return v
}

var errDescription = errors.New("the description of a commit is malformed")

// decodeDescription is the reverse of Encode. A standby may hold commits that its source did not describe.
func decodeDescription(b []byte) (d Description, _ error) {
	if len(b) == 0 {
		return d, nil
	}
	in := packstream.Decoder{B: b, UTC: true, Servers: true}
	for _, text := range d.texts() {
		v := in.Value()
		if v.Kind() != graph.KindString {
			return d, errors.Join(errDescription, in.Err)
		}
		*text = v.AsString()
	}
	started, metadata := in.Value(), in.Value()
	if started.Kind() != graph.KindInt || metadata.Kind() != graph.KindMap || in.Err != nil {
		return d, errors.Join(errDescription, in.Err)
	}
	d.Started, d.Metadata = started.AsInt(), metadata.AsMap()
	return d, nil
}

// metadata returns the column of that name.
func (d *Description) metadata(c *graphstore.ChangeCommit, database string) graph.Value {
	started := d.Started
	if started == 0 || started > c.Time { // the two are read from the clocks of two servers
		started = c.Time
	}
	m := graph.NewMap(11)
	m.Put("executingUser", graph.String(d.ExecutingUser))
	m.Put("authenticatedUser", graph.String(d.AuthenticatedUser))
	m.Put("captureMode", graph.String(c.Mode.String()))
	m.Put("serverId", graph.String(d.Server))
	m.Put("databaseName", graph.String(database))
	m.Put("connectionType", graph.String(d.ConnectionType))
	m.Put("connectionClient", graph.String(d.ConnectionClient))
	m.Put("connectionServer", graph.String(d.ConnectionServer))
	m.Put("txStartTime", timeValue(started))
	m.Put("txCommitTime", timeValue(c.Time))
	m.Put("txMetadata", graph.MapOf(d.Metadata))
	return graph.MapOf(m)
}

func timeValue(unixNanos int64) graph.Value { return temporal.FromTime(time.Unix(0, unixNanos).UTC()) }
