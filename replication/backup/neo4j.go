package backup

import (
	"bytes"
	"regexp"
)

var neo4jMagic = regexp.MustCompile(`^(DZ|DG|BZ|BT)V\d`)

// neo4jArchive tells whether a file begins like a dump or backup of neo4j-admin: with a mark of its own since
// Neo4j 5, and as plain Zstandard or GZIP before.
func neo4jArchive(head []byte) bool {
	return neo4jMagic.Match(head) || bytes.HasPrefix(head, []byte("\x28\xb5\x2f\xfd")) ||
		bytes.HasPrefix(head, []byte("\x1f\x8b"))
}

// errNeo4jArchive is ErrNoBackup with advice.
type errNeo4jArchive struct{}

func (errNeo4jArchive) Unwrap() error { return ErrNoBackup }

func (errNeo4jArchive) Error() string {
	return "the file looks like a Neo4j dump or backup, which only Neo4j can read: load it there and run " +
		"`graticule migrate --from neo4j://HOST` (if it is a Graticule backup that was compressed, decompress it)"
}
