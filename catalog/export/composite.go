package export

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
)

// checkComposites refuses composites and constituents that no command could have created.
func (e *System) checkComposites() error {
	for _, c := range e.Composites {
		if c.ID == "" || c.Name == "" || c.Name != strings.ToLower(c.Name) || strings.HasPrefix(c.Name, "system") ||
			!slices.Contains([]int{0, 5, 25}, c.Language) {
			return fmt.Errorf("composite database %q needs an id, a valid name and a known language", c.Name)
		}
	}
	for _, a := range e.Aliases {
		if a.Composite != "" && !strings.HasPrefix(a.Name, a.Composite+".") {
			return fmt.Errorf("alias %q is not named after its composite database %q", a.Name, a.Composite)
		}
	}
	return nil
}

// restoreComposites returns the commands that add the composites whose names are free in s, and the state after them.
func (e *System) restoreComposites(s *catalog.State, limit int) ([]catalog.Command, *catalog.State, []string, error) {
	var all []catalog.Command
	var skipped []string
	for _, c := range e.Composites {
		outer, nested := s.Namespace(c.Name)
		other := s.Within(c.Name)
		if nested {
			other = outer.Name
		}
		if s.Find(c.Name) != nil {
			other = c.Name
		}
		if other != "" {
			skipped = append(skipped, fmt.Sprintf("composite database %s: its name conflicts with %s", c.Name, other))
			continue
		}
		if old, ok := s.Composite(c.Name); ok {
			c.ID = old.ID // sessions on it go on
		} else if len(s.Databases)+len(s.Composites) >= limit {
			skipped = append(skipped, fmt.Sprintf("composite database %s: dbms.max_databases (%d) is reached", c.Name, limit))
			continue
		}
		put := catalog.Command{PutComposite: &c}
		var err error
		if s, err = s.After(put, time.Time{}); err != nil {
			return nil, nil, nil, err
		}
		all = append(all, put)
	}
	return all, s, skipped, nil
}

// misplaced says why an alias does not fit the composites of s; "" if it does.
func misplaced(a *catalog.Alias, s *catalog.State) string {
	if _, taken := s.Composite(a.Name); taken {
		return "a composite database has that name"
	}
	switch c, _ := s.Namespace(a.Name); {
	case c.Name == a.Composite:
		return ""
	case a.Composite != "":
		return "composite database " + a.Composite + " does not exist"
	default:
		return "its name conflicts with composite database " + c.Name
	}
}
