package cdc

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"golang.org/x/sync/errgroup"
)

// listEvery is the pause between two looks at the constituents of a composite.
const listEvery = 3 * time.Second

// constituent is a database behind a composite. It is followed under its own name, so that its last changes can still
// be read when its alias is dropped or given another target.
type constituent struct {
	target  string
	alias   any // its qualified name; nil if it had left the composite before this run
	created time.Time
}

// named adds to an error which constituent it is about.
func (c constituent) named(err error) error {
	switch {
	case err == nil || c.target == "":
		return err
	case c.alias == nil:
		return fmt.Errorf("database %s: %w", c.target, err)
	}
	return fmt.Errorf("constituent %s (database %s): %w", c.alias, c.target, err)
}

// composite keeps a follower running for each constituent.
type composite struct {
	template  follower  // what the followers share
	known     positions // where databases go on that are not being followed
	following map[string]*running
}

type running struct {
	*follower
	remove  func()        // closes follower.removed; it may be called again
	stopped chan struct{} // closed when the goroutine no longer uses the follower
}

func (c *composite) follow(ctx context.Context) error {
	listed, excluded, err := c.list(ctx)
	if err != nil {
		return err
	}
	for _, name := range c.template.exclude {
		if !slices.Contains(excluded, strings.ToLower(name)) {
			return fmt.Errorf("--exclude: the composite has no constituent or database %q", name)
		}
	}
	if len(listed) == 0 && len(c.known) == 0 {
		return errors.New("the composite has no constituent to follow that the user may access")
	}
	group, ctx := errgroup.WithContext(ctx)
	c.following = map[string]*running{}
	for _, target := range slices.Sorted(maps.Keys(c.known)) {
		if _, ok := listed[target]; !ok && !slices.Contains(excluded, target) {
			c.launch(ctx, group, constituent{target: target}, true)
		}
	}
	if len(c.known) > 0 {
		c.beginEarly()
	}
	c.reconcile(ctx, group, listed)
	c.beginEarly()
	if !c.template.once {
		group.Go(func() error { return c.watch(ctx, group) })
	}
	return group.Wait()
}

// beginEarly makes constituents that join from now on begin with all that they have.
func (c *composite) beginEarly() { c.template.start = start{earliest: !c.template.snapshot} }

func (c *composite) watch(ctx context.Context, group *errgroup.Group) error {
	for {
		select {
		case <-time.After(listEvery):
		case <-ctx.Done():
			return nil
		}
		switch listed, _, err := c.list(ctx); {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			c.reconcile(ctx, group, listed)
		case isTransient(err):
			c.template.out.logf("trying again in %s: %v", listEvery, err)
		default:
			return err
		}
	}
}

// reconcile starts the followers of new constituents, and lets those of former ones finish.
func (c *composite) reconcile(ctx context.Context, group *errgroup.Group, listed map[string]constituent) {
	for target, r := range c.following {
		if _, ok := listed[target]; closed(r.stopped) {
			c.known[target] = r.position
			delete(c.following, target)
		} else if !ok {
			r.remove()
		}
	}
	for target, member := range listed {
		if c.following[target] == nil {
			c.launch(ctx, group, member, false)
		}
	}
}

func (c *composite) launch(ctx context.Context, group *errgroup.Group, member constituent, removed bool) {
	f := c.template
	listing, remove := context.WithCancel(context.WithoutCancel(ctx))
	if removed {
		remove()
	}
	f.constituent, f.position, f.removed = member, c.known[member.target], listing.Done()
	r := &running{follower: &f, remove: remove, stopped: make(chan struct{})}
	c.following[member.target] = r
	group.Go(func() error {
		defer close(r.stopped)
		err := f.follow(ctx)
		if isDropped(err) && c.hasLeft(ctx, member.target) {
			f.out.logf("database %s was dropped; changes that were not printed yet are lost", f.target)
			f.position, err = "", nil
			remove()
		}
		if err != nil || ctx.Err() != nil || !closed(f.removed) {
			return f.named(err)
		}
		f.out.advance(f.target, "")
		return f.out.checkpoint()
	})
}

func isDropped(err error) bool {
	e, ok := errors.AsType[*neo4j.Neo4jError](err)
	return ok && e.Code == "Neo.ClientError.Database.DatabaseNotFound"
}

// hasLeft tells whether a database is known to be no constituent.
func (c *composite) hasLeft(ctx context.Context, target string) bool {
	listed, _, err := c.list(ctx)
	_, found := listed[target]
	return err == nil && !found
}

// list returns the constituents by their databases, and the names under which the others are excluded.
func (c *composite) list(ctx context.Context) (_ map[string]constituent, excluded []string, _ error) {
	const query = "SHOW DATABASES YIELD name, type, home, constituents, aliases, creationTime " +
		"RETURN DISTINCT name, type, home, constituents, aliases, creationTime"
	var rows [][]any
	err := read(ctx, c.template.driver, "system", false, func(tx neo4j.ExplicitTransaction) error {
		return eachRow(ctx, tx, query, nil, func(row []any) error {
			rows = append(rows, row)
			return nil
		})
	})
	if err != nil {
		return nil, nil, fmt.Errorf("list the constituents: %w", err)
	}
	name := c.template.database
	at := slices.IndexFunc(rows, func(row []any) bool {
		return row[1] == "composite" && (strings.EqualFold(fmt.Sprint(row[0]), name) || name == "" && row[2] == true)
	})
	if at < 0 {
		return nil, nil, fmt.Errorf("there is no composite database %q; --exclude and positions DATABASE=ID need one", name)
	}
	listed := map[string]constituent{}
	for _, row := range rows {
		member := constituent{target: fmt.Sprint(row[0])}
		member.created, _ = row[5].(time.Time)
		names := []string{member.target}
		for _, alias := range list(rows[at][3]) {
			if slices.Contains(list(row[4]), alias) {
				if names = append(names, fmt.Sprint(alias)); member.alias == nil {
					member.alias = alias
				}
			}
		}
		switch {
		case member.alias == nil:
		case slices.ContainsFunc(c.template.exclude, func(x string) bool { return slices.Contains(names, strings.ToLower(x)) }):
			excluded = append(excluded, names...)
		default:
			listed[member.target] = member
		}
	}
	return listed, excluded, nil
}
