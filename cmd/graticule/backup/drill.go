package backup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"graticule/catalog/export"
	"graticule/graphstore"
	"graticule/replication"
	"graticule/replication/archive"
)

// What a drill's store may hold in memory.
const (
	drillPageCache = 128 << 20
	drillBuffer    = 32 << 20
)

func (o *options) drillCommand() *cobra.Command {
	var scratch string
	var interval time.Duration
	cmd := &cobra.Command{
		Use:   "drill ARCHIVE",
		Short: "Restore an archive into a scratch folder, and compare its content with the source's",
		Long: "Restores the archive to its end without a server, and compares a hash of all nodes, relationships, indexes and\n" +
			"constraints with the newest one that the source recorded. The exit code is 1 unless they match.",
		Example: "  graticule backup drill s3://bucket/orders --scratch /mnt/spare",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			cmd.SilenceUsage = true
			a, err := openArchive(cmd.Context(), o.storage, args[0])
			if err != nil {
				return err
			}
			if a.Database == systemDatabase {
				return o.drillSystem(cmd.Context(), cmd.OutOrStdout(), a)
			}
			if scratch != "" {
				if err := os.MkdirAll(scratch, 0o700); err != nil {
					return err
				}
			}
			dir, err := os.MkdirTemp(scratch, "graticule-drill-")
			if err != nil {
				return err
			}
			defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
			return o.drill(cmd, a, filepath.Join(dir, "store"), interval)
		},
	}
	cmd.Flags().StringVar(&scratch, "scratch", "", "folder with room for the database; by default the one for temporary files")
	cmd.Flags().DurationVar(&interval, "progress", 5*time.Second, "interval of progress lines on standard error; 0 for none")
	return cmd
}

func (o *options) drill(cmd *cobra.Command, a *archive.Archive, dir string, interval time.Duration) error {
	began, reported := time.Now(), time.Now()
	result, hash, err := a.Drill(cmd.Context(), archive.Restore{
		Keys: o.keys,
		Store: graphstore.Config{
			Dir: dir, Buffer: drillBuffer, PageCache: graphstore.NewPageCache(drillPageCache), Level: replication.SupportedLevel,
			Logger: slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), &slog.HandlerOptions{Level: slog.LevelError})),
		},
		Progress: func(p archive.Progress) {
			if interval > 0 && time.Since(reported) >= interval {
				reported = time.Now()
				cmd.PrintErrf("%s: %s\n", a.Database, p)
			}
		},
	})
	if err != nil {
		return fmt.Errorf("the drill of %s failed: %w", a.Database, err)
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(),
		"%s: ok, restored in %s from the base at transaction %d. %s\nThe content hash after transaction %d matches the source's: %x\n",
		a.Database, time.Since(began).Round(time.Millisecond), result.Base, result, hash.Index, hash.Sum)
	return err
}

func (o *options) drillSystem(ctx context.Context, out io.Writer, a *archive.Archive) error {
	base, content, err := readArchivedSystem(ctx, a, archive.Until{}, o.keys)
	if err != nil {
		return err
	}
	hashes, err := a.Hashes(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(hashes, archive.Hash{Index: base.Index, Sum: sha256.Sum256(content)}) {
		return fmt.Errorf("the drill of system failed: %w", archive.ErrMismatch)
	}
	system, err := export.Decode(content)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "system: ok, %d users, %d roles and %d aliases as of %s match the source's hash\n",
		len(system.Users), len(system.Roles), len(system.Aliases), archive.FormatTime(base.Time))
	return err
}
