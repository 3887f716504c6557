package replica

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"graticule/graphstore"
	"graticule/internal/durable"
	"graticule/node/internal/local"
	"graticule/replication/backup"
)

// backupWait is how long a backup waits for this copy to have what the leader had
// when it was asked for.
const backupWait = time.Minute

// verifyAhead is for how long tables are verified before a backup is sent, so that the client hears why it fails.
const verifyAhead = 5 * time.Second

// AwaitNow waits until this copy has everything that is committed now.
func (d *Replica) AwaitNow(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, backupWait)
	defer cancel()
	return d.Current(ctx)
}

// WriteBackup writes this copy to a client; began tells whether the answer has begun.
func (d *Replica) WriteBackup(w http.ResponseWriter) (began bool, err error) {
	return d.writeBackup(w, d.Store)
}

// WriteStaleBackup is WriteBackup with all that this copy has in its log, committed or not.
func (d *Replica) WriteStaleBackup(ctx context.Context, w http.ResponseWriter) (began bool, err error) {
	err = d.n.withLog(ctx, &d.Def, d.Store, func(store *graphstore.Store) (err error) {
		began, err = d.writeBackup(w, store)
		return err
	})
	return began, err
}

func (d *Replica) writeBackup(w http.ResponseWriter, store *graphstore.Store) (began bool, err error) {
	tmp, err := os.MkdirTemp(d.n.Path(local.Checkpoints), "backup-")
	if err != nil {
		return false, fmt.Errorf("make checkpoint folder: %w", err)
	}
	defer os.RemoveAll(tmp)
	dir := filepath.Join(tmp, "checkpoint")
	at, err := store.Checkpoint(dir)
	if err != nil {
		return false, err
	}
	defer func() { d.Store.Suspect(err) }()
	// Once the answer has begun, damage can only break it off.
	ctx, cancel := context.WithTimeout(d.Life, verifyAhead)
	defer cancel()
	if err := durable.VerifyTables(ctx, dir); errors.Is(err, durable.ErrDamaged) {
		return false, fmt.Errorf("no backup was made, try again when the server has repaired its replica: %w", err)
	}
	m := backup.Meta{Database: d.Def.Name, ID: d.Def.ID, Position: at, Time: time.Unix(0, store.AppliedTime()).UTC(), Version: local.Version}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", m.FileName(d.n.Clock.Now())))
	if err := backup.Write(w, m, dir); err != nil {
		return true, err
	}
	return true, nil
}
