package graphstore

import (
	"fmt"

	"graticule/replication"
)

// ChangeCounts are the operations of one commit, by kind.
type ChangeCounts struct {
	NodesCreated         int `json:"nodesCreated"`
	NodesDeleted         int `json:"nodesDeleted"`
	RelationshipsCreated int `json:"relationshipsCreated"`
	RelationshipsDeleted int `json:"relationshipsDeleted"`
	PropertiesSet        int `json:"propertiesSet"` // or removed
	LabelsChanged        int `json:"labelsChanged"` // on nodes that existed
	SchemaChanges        int `json:"schemaChanges"`
}

// CountChanges reads the payload of a KindChangeset entry.
func CountChanges(payload []byte) (n ChangeCounts, err error) {
	var c Commit
	r := reader{b: payload}
	if c.payload(&r); r.err != nil {
		return n, r.err
	}
	r = reader{b: c.Changeset}
	if v := r.byte(); v > changesetVersion {
		return n, fmt.Errorf("changeset of version %d: %w", v, replication.ErrNewer)
	}
	for r.skipUvarints(int(tokenKinds)); len(r.b) > 0 && r.err == nil; r.skipOperation() {
		switch opcode(r.b[0]) {
		case opCreateNode:
			n.NodesCreated++
		case opDeleteNode:
			n.NodesDeleted++
		case opCreateRel:
			n.RelationshipsCreated++
		case opDeleteRel:
			n.RelationshipsDeleted++
		case opNodeProp, opRelProp:
			n.PropertiesSet++
		case opAddLabel, opRemoveLabel:
			n.LabelsChanged++
		case opCreateIndex, opDropIndex, opCreateConstraint, opCreateDependent, opDropConstraint:
			n.SchemaChanges++
		}
	}
	return n, r.err
}
