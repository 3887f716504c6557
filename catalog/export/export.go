package export

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/replication"
)

const (
	// FileName is the name of the only file in a backup of the system database.
	FileName = "system.json"
	// MaxSize limits an encoded export, which is restored as one log entry.
	MaxSize = 8 << 20

	version = 1
	// versionLevel3 marks an export that needs format level 3. Older releases ignore fields that they do not know, and
	// would restore a role without its rules.
	versionLevel3 = 2
	versionLevel4 = 3
)

// System is what rebuilding a cluster needs besides the backups of its databases.
type System struct {
	Version    int                `json:"version"`
	Default    string             `json:"default"`
	Allocation catalog.Allocation `json:"allocation"`
	Databases  []Database         `json:"databases"`
	Aliases    []*catalog.Alias   `json:"aliases"`
	Roles      []*catalog.Role    `json:"roles"`
	Users      []*catalog.User    `json:"users"`

	Composites []catalog.Composite `json:"composites,omitempty"`
}

// Database is the definition of a database.
type Database struct {
	Name        string `json:"name"`
	Primaries   int    `json:"primaries"`
	Secondaries int    `json:"secondaries"`
	Language    int    `json:"language,omitempty"`
	ReadOnly    bool   `json:"readOnly,omitempty"`
	Offline     bool   `json:"offline,omitempty"`

	Policy catalog.Policy `json:"policy,omitzero"`

	// ID tells whether an archive or a backup is of this history. From format level 4 on.
	ID      string          `json:"id,omitempty"`
	Archive catalog.Archive `json:"archive,omitzero"`
	Standby catalog.Standby `json:"standby,omitzero"`

	Capture  string            `json:"txLogEnrichment,omitempty"`
	Triggers []catalog.Trigger `json:"triggers,omitempty"`

	ChangeRetention catalog.ChangeRetention `json:"cdcRetention,omitzero"`
}

// Of exports a state, with every list sorted by name.
func Of(s *catalog.State) *System {
	out := &System{
		Version: version, Default: s.Default, Allocation: s.Allocation,
		Aliases: sorted(s.Aliases), Roles: sorted(s.Roles), Users: sorted(s.Users), Composites: s.SortedComposites(),
	}
	for _, d := range s.Sorted() {
		archive := d.Archive
		archive.Begun = false // no part of the definition
		out.Databases = append(out.Databases, Database{
			Name: d.Name, Primaries: d.Primaries, Secondaries: d.Secondaries,
			Language: d.Language, ReadOnly: d.ReadOnly, Offline: d.Offline, Policy: d.Policy,
			Archive: archive, Standby: d.Standby, Capture: d.Capture.Mode, Triggers: d.Triggers,
			ChangeRetention: d.Capture.Retention,
		})
		if s.Level() >= replication.Level4 {
			out.Databases[len(out.Databases)-1].ID = d.ID
		}
	}
	if out.needsLevel3() {
		out.Version = versionLevel3
	}
	if out.needsLevel4() {
		out.Version = versionLevel4
	}
	return out
}

func (e *System) needsLevel4() bool {
	return slices.ContainsFunc(e.Databases, func(d Database) bool {
		return d.ChangeRetention != catalog.ChangeRetention{} ||
			slices.ContainsFunc(d.Triggers, func(t catalog.Trigger) bool { return t.Language != 0 })
	})
}

func (e *System) needsLevel3() bool {
	level2 := catalog.State{FormatLevel: replication.Level2}
	captures := slices.ContainsFunc(e.Databases, func(d Database) bool { return d.Capture != "" })
	return len(e.Composites) > 0 || captures || e.HasTriggers() ||
		level2.Permits(catalog.Command{PutRoles: e.Roles, PutUsers: e.Users}) != nil
}

func sorted[V any](byName map[string]V) []V {
	out := make([]V, 0, len(byName))
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		out = append(out, byName[name])
	}
	return out
}

// Encode returns the content of FileName. It refuses an export that could not be restored.
func (e *System) Encode() ([]byte, error) {
	data, err := json.Marshal(e)
	if len(data) > MaxSize {
		return nil, fmt.Errorf("users, roles, aliases and triggers take %d bytes; a backup holds at most %d", len(data), MaxSize)
	}
	return data, err
}

// passwordHash matches the catalog's hashes, and bounds the memory and time that verifying one can take.
var passwordHash = regexp.MustCompile(
	`^([01],[[:xdigit:]]+)?\$argon2id\$v=19\$m=[1-9]\d{0,4},t=[1-9],p=[1-9]\$[\w+/]{11,88}\$[\w+/]{22,88}$`)

// Decode parses and validates the content of FileName.
func Decode(data []byte) (*System, error) {
	var e System
	if err := json.Unmarshal(data, &e); err != nil {
		return nil, fmt.Errorf("read %s: %w", FileName, err)
	}
	if e.Version < version || e.Version > versionLevel4 {
		return nil, fmt.Errorf("%s has version %d; this release reads up to version %d", FileName, e.Version, versionLevel4)
	}
	if slices.Contains(e.Users, nil) || slices.Contains(e.Roles, nil) || slices.Contains(e.Aliases, nil) {
		return nil, fmt.Errorf("%s has a null entry", FileName)
	}
	roles := map[string]bool{}
	for _, r := range e.Roles {
		roles[r.Name] = true
	}
	for _, u := range e.Users {
		if u.Name == "" || !passwordHash.MatchString(u.Hash) && (u.Hash != "" || len(u.Links) == 0) {
			return nil, fmt.Errorf("user %q needs a name and a valid password hash", u.Name)
		}
		for _, r := range u.Roles {
			if !roles[r] {
				return nil, fmt.Errorf("user %q has the unknown role %q", u.Name, r)
			}
		}
	}
	if err := errors.Join(e.checkComposites(), e.checkTriggers()); err != nil {
		return nil, err
	}
	return &e, nil
}

// Restore returns the command that adds the users, roles, composites, aliases, triggers and defaults to a cluster in
// state s, replacing those of the same name. Whatever refers to a database that s lacks, or conflicts with a name in s,
// is left out and described in skipped.
func (e *System) Restore(s *catalog.State) (c catalog.Command, skipped []string, err error) {
	return e.RestoreWithin(s, math.MaxInt)
}

// RestoreWithin is Restore that also leaves out the composites that would make more than maxDatabases databases.
func (e *System) RestoreWithin(s *catalog.State, maxDatabases int) (c catalog.Command, skipped []string, err error) {
	users := maps.Clone(s.Users)
	for _, u := range e.Users {
		users[u.Name] = u
	}
	if !slices.ContainsFunc(sorted(users), isActiveAdmin) {
		return c, nil, errors.New("the restore would leave no active user with the role admin")
	}
	if c.All, s, skipped, err = e.restoreComposites(s, maxDatabases); err != nil {
		return c, nil, err
	}
	first := catalog.Command{PutRoles: e.Roles, PutUsers: e.Users, Allocation: &e.Allocation}
	if _, composite := s.Composite(e.Default); composite || s.Database(e.Default) != nil {
		first.SetDefault = e.Default
	} else {
		skipped = append(skipped, fmt.Sprintf("default database: %s does not exist", e.Default))
	}
	c.All = append(c.All, first)
	for _, a := range e.Aliases {
		switch why := misplaced(a, s); {
		case s.Database(a.Target) == nil:
			skipped = append(skipped, fmt.Sprintf("alias %s: database %s does not exist", a.Name, a.Target))
		case s.Database(a.Name) != nil:
			skipped = append(skipped, fmt.Sprintf("alias %s: a database has that name", a.Name))
		case why != "":
			skipped = append(skipped, fmt.Sprintf("alias %s: %s", a.Name, why))
		default:
			c.All = append(c.All, catalog.Command{PutAlias: a})
		}
	}
	triggers, left := e.restoreTriggers(s)
	c.All = append(c.All, triggers...)
	return c, append(skipped, left...), nil
}

func isActiveAdmin(u *catalog.User) bool {
	return !u.Suspended && slices.Contains(u.Roles, privilege.Admin)
}
