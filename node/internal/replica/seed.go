package replica

import (
	"bufio"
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
	"graticule/replication"
	"graticule/replication/archive"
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

	// Of archives, from format level 3 on.
	Name    string        `json:"name,omitzero"` // of the new database
	Until   archive.Until `json:"until,omitzero"`
	Standby bool          `json:"standby,omitzero"` // it goes on to follow the archive
	Remote  string        `json:"remote,omitzero"`  // the database that the archive must be of
}

// reaches fails if another server might ignore a limit of the seed.
func (s Seed) reaches(state *catalog.State) error {
	if len(s.Barred) == 0 {
		return nil
	}
	return state.Require(replication.Level4, "a seed on another server for a user with a DENY")
}

func (n *Set) seedPath(database string) string { return n.Path("databases", database, "seed") }

// FetchSeed has the first founder that can reach a seed fetch it, and notes it in d. The result is nil below format
// level 3, and may be for a backup.
func (n *Set) FetchSeed(ctx context.Context, s *catalog.State, d *catalog.Database, seed Seed) (result *archive.Result, _ error) {
	seed.Incarnation = d.Incarnation
	request := peer.Request{Op: "seed", Database: d.ID}
	var answer any = new(bool)
	if s.Level() >= replication.Level3 {
		seed.Name, request.Op, answer = d.Name, opRestore, &result
	}
	var err error
	if request.Payload, err = json.Marshal(seed); err != nil {
		return nil, err
	}
	founders := slices.Clone(d.Founders)
	if at := slices.Index(founders, n.ID); at > 0 { // what the client sees is most likely here
		founders[0], founders[at] = founders[at], founders[0]
	}
	var tried []string
	for _, id := range founders {
		if id == n.ID {
			result, err = n.stage(ctx, d.ID, seed)
		} else if err = seed.reaches(s); err == nil {
			err = n.Peers.CallLong(ctx, id, request, answer)
		}
		if errors.Is(err, seedsource.ErrBarred) {
			return nil, status.New(status.Forbidden, "42NFF", "Failed to create the specified database '%s': %v.", d.Name, err)
		}
		if err == nil {
			d.Seeder = id
			return result, nil
		}
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		tried = append(tried, fmt.Sprintf("%s: %v", s.Servers[id].Name, err))
	}
	return nil, status.New(status.ExecutionFailed, "50N42", "Failed to create the specified database '%s': none of its primaries could read the seed. %s.", d.Name, strings.Join(tried, "; "))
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
	_, err := n.stage(ctx, database, s)
	return err
}

func (n *Set) stage(ctx context.Context, database string, s Seed) (result *archive.Result, err error) {
	if err := n.Room.Err(); err != nil {
		return nil, err
	}
	dir := n.seedPath(database)
	if s.Copy != "" {
		err = n.copySeed(ctx, s.Copy, dir)
	} else {
		from := seedsource.Opener{
			Limits: s.Limits, ImportDir: n.Config.ImportDir, Blocklist: n.Config.BlockedNets, IdleTimeout: seedsource.IdleTimeout,
			Host: n.Host,
		}
		if result, err = n.readSource(ctx, from, s, dir); err != nil && s.Confined && !errors.Is(err, seedsource.ErrBarred) {
			n.Log.Warn("a seed cannot be read", "error", err)
			err = seedsource.ErrConfined
		}
	}
	if err == nil && s.Copy == "" {
		err = checkSeedLevel(dir, n.FormatLevel())
	}
	if err == nil && s.Standby {
		err = graphstore.FoundStandbyAt(dir, s.Incarnation, n.FormatLevel())
	} else if err == nil && n.FormatLevel() >= replication.Level4 {
		err = graphstore.FoundWithKeys(dir, s.Incarnation, n.Clock.Now())
	} else if err == nil {
		err = graphstore.FoundAt(dir, s.Incarnation, n.Clock.Now())
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(n.Path("databases", database)))
	}
	return result, nil
}

func readSeed(ctx context.Context, from seedsource.Opener, uri string, keys backup.Identities, dir string) (*archive.Result, error) {
	r, err := openSeed(ctx, from, uri)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	stop := context.AfterFunc(ctx, func() { r.Close() })
	defer stop()
	file := bufio.NewReader(r)
	result := &archive.Result{}
	if backup.Encrypted(file) {
		result.Recipients = keys.Recipients()
	}
	content, err := keys.Decrypt(file)
	if err != nil {
		return nil, err
	}
	m, err := backup.Read(content, dir)
	if err == nil && m.Database == local.SystemGroup {
		return nil, errors.New("it is a backup of users and roles, which `graticule restore` reads")
	}
	if err == nil {
		err = from.Admit(m.Database)
	}
	if err != nil {
		return nil, err
	}
	at, err := graphstore.CheckpointPosition(dir)
	if err == nil && at.Index < m.Position.Index {
		return nil, fmt.Errorf("%w: it ends at log index %d, and was taken at %d", graphstore.ErrDamaged, at.Index, m.Position.Index)
	}
	result.Owner, result.Base, result.Txn, result.Time = archive.Owner{Database: m.Database, ID: m.ID}, at.Index, at.Index, m.Time
	return result, err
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
		at, err := graphstore.CheckpointPosition(dir)
		if err != nil {
			return err
		}
		if err := consensus.FoundAt(member, founders, dir, at.Index); err != nil {
			return err
		}
	}
	return os.RemoveAll(dir)
}
