package cdc

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"

	"graticule/graphstore"
	"graticule/status"
)

// An identifier is a position in the change log of one database (docs/format/changes.md).
type identifier struct {
	database databaseTag
	graphstore.ChangePosition
}

// databaseTag stands for the id of a database, which a restore or recreation replaces.
type databaseTag [12]byte

const (
	identifierVersion = 1
	identifierSize    = 1 + len(databaseTag{}) + 8 + 4 + 8
)

func tagOf(databaseID string) databaseTag {
	sum := sha256.Sum256([]byte(databaseID))
	return databaseTag(sum[:])
}

func (id identifier) String() string {
	b := append(append(make([]byte, 0, identifierSize), identifierVersion), id.database[:]...)
	b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(b, id.Index), id.Seq)
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(b, uint64(id.Time)))
}

func parseIdentifier(text string) (id identifier, _ error) {
	malformed := func() error {
		return status.New(invalidIdentifier, "52N26", "'%.64s' is not a valid change identifier.", text)
	}
	if len(text) != base64.RawURLEncoding.EncodedLen(identifierSize) {
		return id, malformed()
	}
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(b) != identifierSize || b[0] != identifierVersion {
		return id, malformed()
	}
	b = b[1+copy(id.database[:], b[1:]):]
	id.Index, id.Seq, id.Time = binary.BigEndian.Uint64(b), binary.BigEndian.Uint32(b[8:]), int64(binary.BigEndian.Uint64(b[12:]))
	return id, nil
}

// position parses an identifier of the database.
func (d Database) position(text string) (graphstore.ChangePosition, error) {
	id, err := parseIdentifier(text)
	if err == nil && id.database != tagOf(d.ID) {
		err = status.New(invalidIdentifier, "52N31", "The change identifier '%s' does not belong to database '%s'. "+
			"A database that is restored, recreated or copied begins a new stream of changes.", text, d.Name)
	}
	return id.ChangePosition, err
}

func (d Database) identifier(at graphstore.ChangePosition) string {
	return identifier{tagOf(d.ID), at}.String()
}
