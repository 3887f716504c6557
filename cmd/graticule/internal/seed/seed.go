package seed

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node"
	"graticule/replication"
	"graticule/replication/backup"
)

// Seed is a database under construction. Close removes all but the file of Write.
type Seed struct {
	Builder *graphstore.Builder // nil after Open or Write
	IDs     *IDMap              // ends with Builder

	database, folder, scratch string
	store                     *graphstore.Store
}

// New begins a seed whose file will be in folder.
func New(folder, database string) (*Seed, error) {
	if err := os.MkdirAll(folder, 0o750); err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp(folder, database+"-*.part")
	if err != nil {
		return nil, err
	}
	s := &Seed{database: database, folder: folder, scratch: scratch, IDs: newIDMap(filepath.Join(scratch, "ids"), residentIDs)}
	if s.Builder, err = graphstore.NewBuilder(s.storeDir()); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	s.Builder.PackFloats()
	return s, nil
}

func (s *Seed) storeDir() string { return filepath.Join(s.scratch, "store") }

func (s *Seed) endRecords() error {
	b := s.Builder
	if s.Builder = nil; b == nil {
		return nil
	}
	return errors.Join(b.Close(), s.IDs.close())
}

// Open ends the records and opens them as a store, which Close closes.
func (s *Seed) Open() (store *graphstore.Store, err error) {
	if err = s.endRecords(); err == nil {
		s.store, err = graphstore.Open(graphstore.Config{Dir: s.storeDir()})
	}
	return s.store, err
}

// Write packs the store into a file, which has its name once it is whole, and gives the statement that loads it.
func (s *Seed) Write() (statement string, err error) {
	now, dir := time.Now(), s.storeDir()
	m := backup.Meta{Database: s.database, Position: replication.Founding(0), Time: now.UTC(), Version: node.Version}
	if err = s.endRecords(); s.store != nil {
		dir = filepath.Join(s.scratch, "checkpoint")
		m.Position, err = s.store.Checkpoint(dir)
	}
	if err != nil {
		return "", err
	}
	name, err := filepath.Abs(filepath.Join(s.folder, m.FileName(now)))
	if err != nil {
		return "", err
	}
	f, err := os.Create(filepath.Join(s.scratch, "backup"))
	if err != nil {
		return "", err
	}
	if err := errors.Join(backup.Write(f, m, dir), f.Sync(), f.Close()); err != nil {
		return "", err
	}
	uri := url.URL{Scheme: "file", Path: filepath.ToSlash(name)} // escapes quotes and backslashes too
	statement = fmt.Sprintf("CREATE DATABASE `%s` OPTIONS {seedURI: '%s'} WAIT;", strings.ReplaceAll(s.database, "`", "``"), &uri)
	return statement, os.Rename(f.Name(), name)
}

// Close removes the working files.
func (s *Seed) Close() error {
	err := s.endRecords()
	if s.store != nil {
		err = errors.Join(err, s.store.Close())
	}
	return errors.Join(err, os.RemoveAll(s.scratch))
}

// CheckSchema tries schema commands on an empty database, so that a wrong one fails before any data is read.
func CheckSchema(ctx context.Context, commands []string) error {
	store, err := graphstore.OpenMemory()
	if err != nil {
		return err
	}
	return errors.Join(ApplySchema(ctx, store, commands), store.Close())
}

// ApplySchema runs index and constraint commands on a store that no server holds.
func ApplySchema(ctx context.Context, store *graphstore.Store, commands []string) error {
	engine := cypher.New(nil)
	for _, command := range commands {
		if err := apply(ctx, engine, store, command); err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
	}
	return nil
}

func apply(ctx context.Context, engine *cypher.Engine, store *graphstore.Store, command string) error {
	p, err := engine.Prepare(command, 5)
	if err != nil {
		if p, _ = engine.Prepare(command, 25); p == nil {
			return err
		}
	}
	if p.Kind() != cypher.Schema {
		return errors.New("it is not an index or constraint command")
	}
	tx, err := store.Begin(ctx, graphstore.TxConfig{Write: true})
	if err != nil {
		return err
	}
	defer tx.Close()
	cursor, err := p.Execute(ctx, cypher.Env{Environment: exec.Environment{Graph: tx, Params: &graph.Map{}}})
	if err != nil {
		return err
	}
	cursor.Close()
	commit, err := tx.Prepare()
	if err != nil || commit == nil {
		return err
	}
	at := store.Applied()
	commit.ID.Sequence = at.Index + 1
	envelope := replication.Envelope{Kind: replication.KindChangeset, Term: 1, Payload: commit.Payload()}
	results, err := store.Apply([]replication.Entry{{Term: 1, Index: at.Index + 1, Data: envelope.Append(nil)}})
	if err != nil {
		return err
	}
	return results[0].Err
}
