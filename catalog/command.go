package catalog

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"graticule/replication"
)

var (
	// ErrDatabaseExists means that a database of the name is there.
	ErrDatabaseExists = errors.New("the database exists already")
	// ErrDatabaseNotFound means that there is no database of the name.
	ErrDatabaseNotFound = errors.New("the database does not exist")
	// ErrUserExists means that a user of the name is there.
	ErrUserExists = errors.New("the user exists already")
	// ErrUserNotFound means that there is no user of the name.
	ErrUserNotFound = errors.New("the user does not exist")
	// ErrServerNotFound means that no server has the name or id.
	ErrServerNotFound = errors.New("the server does not exist")
	// ErrServerAmbiguous means that several servers have the name.
	ErrServerAmbiguous = errors.New("several servers have the name")
	// ErrServerDropped means that a server was dropped from the cluster and wants to come back.
	ErrServerDropped = errors.New("the server was dropped from the cluster")
	// ErrChanged means that the catalog changed since the command was thought out:
	// look again and decide anew.
	ErrChanged = errors.New("the catalog has changed in the meantime")
	// ErrBadCommand means bytes that are no command of a known kind.
	ErrBadCommand = errors.New("bytes are not a known catalog command")
	// errUndecodable is the ErrBadCommand that must not be skipped: another version may decode the bytes.
	errUndecodable = fmt.Errorf("%w: cannot decode", ErrBadCommand)
)

// Command is one change of the catalog. Of the fields above the line exactly one
// is set, or none; those below it may stand together, and with DropDatabase.
type Command struct {
	Register        *Server    `json:"register,omitempty"` // add a server, or renew what is known of it
	Found           *Found     `json:"found,omitempty"`
	CreateDatabase  *Database  `json:"createDatabase,omitempty"`
	ReplaceExisting bool       `json:"replaceExisting,omitempty"` // with CreateDatabase
	AlterDatabase   *Database  `json:"alterDatabase,omitempty"`   // replaces the one of the name
	DropDatabase    string     `json:"dropDatabase,omitempty"`
	PutUser         *User      `json:"putUser,omitempty"` // create or replace
	CreateUser      *User      `json:"createUser,omitempty"`
	DropUser        string     `json:"dropUser,omitempty"`
	RenameUser      *[2]string `json:"renameUser,omitempty"`
	All             []Command  `json:"all,omitempty"` // in this order, or none of them; without basis and token of their own

	// RaiseLevel raises the cluster's format level. Every other field added after level 1, here or in a type used here,
	// is omitted when zero and tagged with the level it needs; see State.Permits.
	RaiseLevel replication.FormatLevel `json:"raiseLevel,omitempty"`
	// Clone gives a copy of a cluster an id of its own; see State.ClusterAs.
	Clone string `json:"clone,omitzero" level:"3"`

	// --- the line ---

	// Basis is the position of the state that the command was thought out on. When
	// another command with a basis was applied after it, this one is refused with
	// ErrChanged: what it replaces as a whole is not what its author saw.
	Basis uint64 `json:"basis,omitempty"`
	Token string `json:"token,omitempty"` // unique; a command that comes twice is applied once

	SetupRoles    []*Role        `json:"setupRoles,omitempty"` // once: the first roles; users that are there become admin
	DropRole      string         `json:"dropRole,omitempty"`   // also from its users
	PutRoles      []*Role        `json:"putRoles,omitempty"`   // create or replace
	RenameRole    *[2]string     `json:"renameRole,omitempty"` // also of its users
	PutUsers      []*User        `json:"putUsers,omitempty"`
	PutAlias      *Alias         `json:"putAlias,omitempty"`
	DropAliases   []string       `json:"dropAliases,omitempty"`
	Place         []Placement    `json:"place,omitempty"`
	ChangeServers []ServerChange `json:"changeServers,omitempty"`
	DropServer    string         `json:"dropServer,omitempty"` // id
	SetDefault    string         `json:"setDefault,omitempty"` // name of the default database
	Allocation    *Allocation    `json:"allocation,omitempty"`
	AutoEnable    *bool          `json:"autoEnable,omitempty"`
	Events        []Event        `json:"events,omitempty" level:"2"` // for the event log

	SystemArchive *Archive `json:"systemArchive,omitzero" level:"3"`

	Ended *Ending `json:"ended,omitzero" level:"4"` // leaves State.Endings

	DropComposite string     `json:"dropComposite,omitzero" level:"3"`
	PutComposite  *Composite `json:"putComposite,omitzero" level:"3"` // create or replace
}

// Placement moves the copies of a database: its id and the servers from now on.
type Placement struct {
	Database string   `json:"database"`
	Voters   []string `json:"voters"`
	Readers  []string `json:"readers"`
}

// ServerChange is what an administrator changes of a server; what is empty stays.
type ServerChange struct {
	ID      string         `json:"id"`
	Name    string         `json:"name,omitempty"`
	State   string         `json:"state,omitempty"`
	Options *ServerOptions `json:"options,omitempty"`
}

// Found is the first command of a cluster.
type Found struct {
	Cluster string `json:"cluster"`
	Default string `json:"default"`
}

// Encode gives the bytes of a command.
func (c *Command) Encode() []byte {
	b, err := json.Marshal(c)
	if err != nil {
		panic(err) // plain data always encodes
	}
	return b
}

// decodeCommand decodes what Encode gave. A field this version does not know is
// an error: a server that left it out would hold another state than the others.
func decodeCommand(payload []byte) (c Command, err error) {
	d := json.NewDecoder(bytes.NewReader(payload))
	d.DisallowUnknownFields()
	err = d.Decode(&c)
	switch {
	case err == nil:
		return c, nil
	case strings.Contains(err.Error(), "unknown field"):
		return c, fmt.Errorf("catalog command: %v: %w", err, replication.ErrNewer)
	}
	return c, fmt.Errorf("%w: %v", errUndecodable, err)
}

// IsZero tells whether the command does nothing.
func (c Command) IsZero() bool { return reflect.ValueOf(c).IsZero() }

// Then gives a command that does next after what c does. Puts of users and roles stay
// one command: a long list of grants must not hold its role once for each.
func (c Command) Then(next Command) Command {
	switch {
	case c.IsZero():
		return next
	case c.puts() && next.puts():
		c.PutUsers = replacing(c.PutUsers, next.PutUsers, func(u *User) string { return u.Name })
		c.PutRoles = replacing(c.PutRoles, next.PutRoles, func(r *Role) string { return r.Name })
		return c
	case len(c.All) == 0:
		return Command{All: []Command{c, next}}
	}
	all := slices.Clone(c.All)
	if last := len(all) - 1; all[last].puts() && next.puts() {
		all[last] = all[last].Then(next)
	} else {
		all = append(all, next)
	}
	return Command{All: all}
}

// puts tells whether the command does nothing but put users and roles.
func (c Command) puts() bool {
	c.PutUsers, c.PutRoles = nil, nil
	return c.IsZero()
}

// replacing gives the entries of both lists, of each name the last.
func replacing[E any](before, after []E, name func(E) string) []E {
	kept := slices.DeleteFunc(slices.Clone(before), func(b E) bool {
		return slices.ContainsFunc(after, func(a E) bool { return name(a) == name(b) })
	})
	return append(kept, after...)
}

// apply gives the state after the command, which stands at index in the log and
// came at the leader's time (Unix nanoseconds).
func (s *State) apply(payload []byte, now int64, index uint64) (*State, error) {
	c, err := decodeCommand(payload)
	if err != nil {
		return s, err
	}
	return s.after(&c, now, index)
}

// After gives what the state would be with a command that is not proposed yet.
func (s *State) After(c Command, now time.Time) (*State, error) {
	return s.after(&c, now.UnixNano(), 0)
}

func (s *State) after(c *Command, now int64, index uint64) (*State, error) {
	if c.Token != "" && slices.Contains(s.Recent, c.Token) {
		return s, nil
	}
	if c.Basis != 0 && s.Changed > c.Basis {
		return s, ErrChanged
	}
	n := s.clone()
	if c.Token != "" {
		n.Recent = append(slices.Clone(s.Recent[max(0, len(s.Recent)+1-recentMax):]), c.Token)
	}
	switch {
	case len(c.All) > 0:
		for i := range c.All {
			var err error
			if n, err = n.after(&c.All[i], now, index); err != nil {
				return s, err
			}
		}
	case c.RaiseLevel != 0:
		if err := checkSupported(c.RaiseLevel); err != nil {
			return s, err
		}
		n.FormatLevel = max(s.FormatLevel, c.RaiseLevel)
	case c.Clone != "":
		n.Cluster, n.CloneName = s.ClusterAs(c.Clone), c.Clone
	case c.Found != nil:
		if s.Cluster == "" {
			n.Cluster, n.Default = c.Found.Cluster, c.Found.Default
		}
	case c.Register != nil:
		if slices.Contains(s.DroppedServers, c.Register.ID) {
			return s, ErrServerDropped
		}
		n.Servers[c.Register.ID] = c.Register.keeping(s.Servers[c.Register.ID])
	case c.CreateDatabase != nil:
		d := *c.CreateDatabase
		key := strings.ToLower(d.Name)
		if old := s.Databases[key]; old != nil {
			if !c.ReplaceExisting {
				return s, ErrDatabaseExists
			}
			n.Dropped = append(n.Dropped, old.ID)
		}
		d.Created, d.Started = now, now
		n.Databases[key] = &d
	case c.AlterDatabase != nil:
		d := *c.AlterDatabase
		key := strings.ToLower(d.Name)
		old := s.Databases[key]
		if old == nil || old.ID != d.ID {
			return s, ErrDatabaseNotFound
		}
		d.Fenced = d.Fenced && d.ReadOnly
		if old.Offline != d.Offline {
			if d.Offline {
				d.Stopped = now
			} else {
				d.Started = now
			}
		}
		n.Databases[key] = &d
	case c.DropDatabase != "":
		key := strings.ToLower(c.DropDatabase)
		d := s.Databases[key]
		if d == nil {
			return s, ErrDatabaseNotFound
		}
		n.Dropped = append(n.Dropped, d.ID)
		delete(n.Databases, key)
	case c.PutUser != nil:
		n.Users[c.PutUser.Name] = c.PutUser
	case c.CreateUser != nil:
		if s.Users[c.CreateUser.Name] != nil {
			return s, ErrUserExists
		}
		n.Users[c.CreateUser.Name] = c.CreateUser
	case c.DropUser != "":
		if s.Users[c.DropUser] == nil {
			return s, ErrUserNotFound
		}
		delete(n.Users, c.DropUser)
	case c.RenameUser != nil:
		from, to := c.RenameUser[0], c.RenameUser[1]
		u := s.Users[from]
		if u == nil {
			return s, ErrUserNotFound
		}
		if s.Users[to] != nil {
			return s, ErrUserExists
		}
		renamed := *u
		renamed.Name = to
		delete(n.Users, from)
		n.Users[to] = &renamed
	case !c.administers():
		return s, ErrBadCommand
	}
	n.administer(c)
	n.trackEndings(s, c, now)
	if c.Basis != 0 {
		n.Changed = index
	}
	return n, nil
}
