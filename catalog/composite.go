package catalog

import (
	"maps"
	"slices"
	"strings"
)

// Composite is a database that stores nothing and has no replicas. Its constituents are the aliases that name it.
type Composite struct {
	ID        string `json:"id"`
	Name      string `json:"name"` // lower case
	Stopped   bool   `json:"stopped,omitempty"`
	Language  int    `json:"language,omitempty"` // of its statements: 5, which is 0, or 25
	Created   int64  `json:"created"`            // Unix nanoseconds
	LastStart int64  `json:"lastStart"`
	LastStop  int64  `json:"lastStop,omitempty"`
}

// Definition describes the composite as a read-only database without replicas, for code that needs only its name,
// id and state, such as access checks.
func (c Composite) Definition() *Database {
	return &Database{
		ID: c.ID, Name: c.Name, Offline: c.Stopped, ReadOnly: true, Language: c.Language,
		Created: c.Created, Started: c.LastStart, Stopped: c.LastStop,
	}
}

// Composite finds a composite database by name, in any case.
func (s *State) Composite(name string) (Composite, bool) {
	if len(s.Composites) == 0 {
		return Composite{}, false
	}
	c, ok := s.Composites[strings.ToLower(name)]
	return c, ok
}

// SortedComposites returns the composite databases by name.
func (s *State) SortedComposites() []Composite {
	return slices.SortedFunc(maps.Values(s.Composites), func(a, b Composite) int { return strings.Compare(a.Name, b.Name) })
}

// Constituents returns the aliases of a composite database, sorted by their qualified names.
func (s *State) Constituents(composite string) []Alias {
	var out []Alias
	for _, a := range s.Aliases {
		if a.Composite != "" && strings.EqualFold(a.Composite, composite) {
			out = append(out, *a)
		}
	}
	slices.SortFunc(out, func(a, b Alias) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// Resolve is Find that also finds composite databases, and returns their Definition.
func (s *State) Resolve(name string) *Database {
	if c, ok := s.Composite(name); ok {
		return c.Definition()
	}
	return s.Find(name)
}

// Namespace returns the composite database that a qualified name lies in: the first whose name ends before a dot.
func (s *State) Namespace(name string) (Composite, bool) {
	for i := range len(name) {
		if name[i] != '.' {
			continue
		}
		if c, ok := s.Composite(name[:i]); ok {
			return c, true
		}
	}
	return Composite{}, false
}

// Within returns the first name of a database, composite or plain alias that would read as a constituent of a
// composite with the given name, or "" if there is none.
func (s *State) Within(composite string) string {
	names := slices.Concat(slices.Collect(maps.Keys(s.Databases)), slices.Collect(maps.Keys(s.Composites)))
	for name, a := range s.Aliases {
		if !strings.EqualFold(a.Composite, composite) {
			names = append(names, name)
		}
	}
	prefix := strings.ToLower(composite) + "."
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, prefix) })
	if len(names) == 0 {
		return ""
	}
	return slices.Min(names)
}

func (s *State) changeComposites(c *Command) {
	delete(s.Composites, strings.ToLower(c.DropComposite))
	if c.PutComposite != nil {
		s.Composites = with(s.Composites, strings.ToLower(c.PutComposite.Name), *c.PutComposite)
	}
}
