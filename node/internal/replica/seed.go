package replica

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/seedsource"
	"graticule/replication/backup"
	"graticule/replication/consensus"
	"graticule/status"
)

// A seed is a backup that a new database begins with. The server that carries out
// CREATE DATABASE has one founder fetch it before the database is made, so that what
// is wrong with it is told at once. That founder then founds the raft group with it
// (consensus.Found), and all other copies get it from there.
type Seed struct {
	URI         string `json:"uri,omitempty"`
	Copy        string `json:"copy,omitempty"` // in place of URI: id of a database whose copy there is the seed
	Incarnation uint64 `json:"incarnation"`    // of the new database
	seedsource.Limits
}

func (n *Set) seedPath(database string) string { return n.Path("databases", database, "seed") }

// FetchSeed has the first founder that can reach a seed fetch it, and notes it in d.
func (n *Set) FetchSeed(ctx context.Context, s *catalog.State, d *catalog.Database, uri string, limits seedsource.Limits) error {
	payload, err := json.Marshal(Seed{URI: uri, Incarnation: d.Incarnation, Limits: limits})
	if err != nil {
		return err
	}
	founders := slices.Clone(d.Founders)
	if at := slices.Index(founders, n.ID); at > 0 { // what the client sees is most likely here
		founders[0], founders[at] = founders[at], founders[0]
	}
	var tried []string
	for _, id := range founders {
		if err = n.StageAt(ctx, id, d.ID, payload); err == nil {
			d.Seeder = id
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		tried = append(tried, fmt.Sprintf("%s: %v", s.Servers[id].Name, err))
	}
	return status.New(status.ExecutionFailed, "50N42", "Failed to create the specified database '%s': none of its primaries could read the seed. %s.", d.Name, strings.Join(tried, "; "))
}

// StageAt has a server stage a seed.
func (n *Set) StageAt(ctx context.Context, server, database string, payload []byte) error {
	if server == n.ID {
		return n.stageSeed(ctx, database, payload)
	}
	return n.Peers.CallLong(ctx, server, peer.Request{Op: "seed", Database: database, Payload: payload}, new(bool))
}

// seedKept is how long a seed waits for its database, which is made right after.
const seedKept = time.Hour

// removeOldSeeds removes seeds that no database was made with in the end.
func (n *Set) removeOldSeeds(s *catalog.State) {
	all, err := os.ReadDir(n.Path("databases"))
	if err != nil {
		return // there are none yet
	}
	for _, e := range all {
		if info, err := os.Stat(n.seedPath(e.Name())); err == nil && s.ByID(e.Name()).ID == "" && time.Since(info.ModTime()) > seedKept {
			_ = n.removeFiles(e.Name()) // the next pass tries again
		}
	}
}

// stageSeed fetches a seed to where openDatabase finds it.
func (n *Set) stageSeed(ctx context.Context, database string, payload []byte) error {
	var s Seed
	if err := json.Unmarshal(payload, &s); err != nil {
		return err
	}
	if err := n.Room.Err(); err != nil {
		return err
	}
	dir := n.seedPath(database)
	var err error
	if s.Copy != "" {
		err = n.copySeed(ctx, s.Copy, dir)
	} else {
		from := seedsource.Opener{
			Limits: s.Limits, ImportDir: n.Config.ImportDir, Blocklist: n.Config.BlockedNets, IdleTimeout: seedsource.IdleTimeout,
		}
		if err = readSeed(ctx, from, s.URI, dir); err != nil && s.Confined {
			n.Log.Warn("a seed cannot be read", "error", err)
			err = seedsource.ErrConfined
		}
	}
	if err == nil {
		err = graphstore.Found(dir, s.Incarnation)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(n.Path("databases", database)))
	}
	return nil
}

func readSeed(ctx context.Context, from seedsource.Opener, uri, dir string) error {
	r, err := openSeed(ctx, from, uri)
	if err != nil {
		return err
	}
	defer r.Close()
	stop := context.AfterFunc(ctx, func() { r.Close() })
	defer stop()
	m, err := backup.Read(r, dir)
	if err == nil && m.Database == local.SystemGroup {
		return errors.New("it is a backup of users and roles, which `graticule restore` reads")
	}
	if err != nil {
		return err
	}
	at, err := graphstore.CheckpointPosition(dir)
	if err == nil && at.Index < m.Position.Index {
		return fmt.Errorf("%w: it ends at log index %d, and was taken at %d", graphstore.ErrDamaged, at.Index, m.Position.Index)
	}
	return err
}

func openSeed(ctx context.Context, from seedsource.Opener, uri string) (io.ReadCloser, error) {
	u, err := url.Parse(uri)
	if err != nil {
		return nil, errors.New("its URI cannot be read")
	}
	switch u.Scheme {
	case "file":
		return from.File(u.Path)
	case "http", "https":
		return from.HTTP(ctx, u)
	case "s3", "gs":
		return from.Object(ctx, uri)
	}
	return nil, fmt.Errorf("a seed is read from file:///path, http://, https://, s3:// or gs://, not from '%s:'", u.Scheme)
}

// foundSeeded founds the group of a member with the seed that was fetched for it.
func (n *Set) foundSeeded(member consensus.Config, founders []string) error {
	dir := n.seedPath(member.Group)
	if !n.Logs.Holds(member.Group) {
		if err := consensus.Found(member, founders, dir); err != nil {
			return err
		}
	}
	return os.RemoveAll(dir)
}
