package catalog

import "time"

// Archive says where a database is archived. The zero value means nowhere.
type Archive struct {
	URI        string        `json:"uri,omitzero" level:"3"`
	Retention  time.Duration `json:"retention,omitzero" level:"3"`  // zero: DefaultRetention
	Recipients []string      `json:"recipients,omitzero" level:"3"` // public keys of age; none: not encrypted
	// Begun is set once the location has held an archive. From then on an empty one is an outage, such as a folder
	// that is not mounted, and no new archive is begun in it.
	Begun bool `json:"begun,omitzero" level:"3"`
}

// DefaultRetention is how far back an archive reaches unless its database says otherwise.
const DefaultRetention = 7 * 24 * time.Hour

// Standby says which archive a read-only database follows. The zero value means a standard database.
type Standby struct {
	PullURI string `json:"pullURI,omitzero" level:"3"`
	Remote  string `json:"remote,omitzero" level:"3"`  // the source's name, if the command gave it
	History string `json:"history,omitzero" level:"3"` // the archive's, which must stay the same
}

// IsStandby reports whether the database follows the archive of another.
func (d *Database) IsStandby() bool { return d.Standby.PullURI != "" }

// Reseal brings Seal in line with the other fields. The log of a database is sealed while that is read-only: this
// stops the transactions that began earlier too, and shows a standby that it has the last commit.
func (d *Database) Reseal() {
	if want := d.ReadOnly && !d.IsStandby(); want != (d.Seal%2 == 1) {
		d.Seal++
	}
}
