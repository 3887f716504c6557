package graph

import "strconv"

// A virtual node or relationship exists only as a value: it carries its content, and its id, read as an int64, is
// negative. Ids up to standInBase belong to stand-ins, which show a stored node with other content.
const standInBase = -1 << 50

// IsVirtual tells whether v is a node or relationship that is not in the database. On a composite database, that is
// also each one that a constituent has returned.
func (v Value) IsVirtual() bool {
	return (v.kind == KindNode || v.kind == KindRel) && v.n > storedIDMask && v.p != nil
}

// IsOpaque tells whether v is a virtual entity whose properties reach the client but read as null in a statement. Those
// of Neo4j's db.schema.visualization are so, and those of APOC are not.
func (v Value) IsOpaque() bool {
	return v.IsVirtual() && (v.kind == KindNode && v.AsNode().Opaque || v.kind == KindRel && v.AsRel().Opaque)
}

// StandInID returns the id of a virtual node that has the element id of a stored one, so that clients draw the
// relationships of the stored node at it.
func StandInID(stored NodeID) NodeID { return NodeID(standInBase - int64(stored)) }

// ElementID returns the element id of a node (prefix "4") or relationship (prefix "5") of a database.
func ElementID(prefix, database string, id uint64) string {
	switch signed := int64(id); {
	case signed <= standInBase:
		id = uint64(standInBase-signed) & storedIDMask
	case signed < 0:
		return strconv.FormatInt(signed, 10)
	default:
		id &= storedIDMask
	}
	return prefix + ":" + database + ":" + strconv.FormatUint(id, 10)
}

// Endpoints returns the start and end node: virtual ones with their content, stored ones by reference.
func (r *Relationship) Endpoints() (start, end Value) {
	start, end = NodeRef(r.Start), NodeRef(r.End)
	if r.Database != "" {
		start = NodeOf(&Node{ID: r.Start, Properties: &Map{}, Database: r.Database})
		end = NodeOf(&Node{ID: r.End, Properties: &Map{}, Database: r.Database})
	}
	if r.VirtualStart != nil {
		start = NodeOf(r.VirtualStart)
	}
	if r.VirtualEnd != nil {
		end = NodeOf(r.VirtualEnd)
	}
	return start, end
}
