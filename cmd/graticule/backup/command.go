package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"graticule/cmd/graticule/internal/httpclient"
	"graticule/internal/objectstore"
	"graticule/replication/backup"
)

// options are the flags of the command.
type options struct {
	login      httpclient.Flags
	from, to   string
	stale, all bool
	retention  retention
	progress   time.Duration
	storage    objectstore.Options

	recipientKeys []string
	recipients    backup.Recipients
	identityFile  string
	keys          backup.Identities
}

const identityUsage = "file with the secret keys of age, for what is encrypted"

// Command gives the backup command.
func Command() *cobra.Command {
	o := &options{}
	c := &cobra.Command{
		Use:   "backup DATABASE…",
		Short: "Back up databases of a running cluster",
		Long: "Fetches each database, as it stands at one moment, into a file of its own: NAME-TIME.backup. The cluster goes on as before.\n" +
			"A new database begins with such a file by\n\n  CREATE DATABASE name OPTIONS {seedURI: 'file:///folder/NAME-TIME.backup'}\n\n" +
			"The backup of `system` holds users, roles and aliases. `graticule restore` rebuilds a cluster from --all.",
		Example: "  graticule backup --all --to-path s3://bucket/prod --keep 14",
		Args: func(_ *cobra.Command, databases []string) error {
			if o.all == (len(databases) > 0) {
				return errors.New("give either database names or --all")
			}
			return o.retention.validate()
		},
		RunE: func(cmd *cobra.Command, databases []string) error {
			cmd.SilenceUsage = true
			return o.run(cmd, databases)
		},
	}
	f := c.Flags()
	f.StringVar(&o.from, "from", "localhost:7474", "HTTP address of a server; best a secondary (host:port, or a URL)")
	o.login.Register(f)
	f.StringVar(&o.to, "to-path", ".", "folder for the files, s3://bucket/prefix or gs://bucket/prefix")
	f.BoolVar(&o.stale, "stale", false, "take the copy as it is, without asking a leader: for databases that have lost theirs")
	f.BoolVar(&o.all, "all", false, "back up every running database, and system")
	f.IntVar(&o.retention.count, "keep", 0, "after a successful backup, keep this many of the database and delete older ones")
	f.IntVar(&o.retention.days, "keep-days", 0, "likewise, keep those of this many days; with --keep, what either one keeps")
	f.DurationVar(&o.progress, "progress", 5*time.Second, "interval of progress lines on standard error; 0 for none")
	f.StringSliceVar(&o.recipientKeys, "recipient", nil, "encrypt to this public key of age; may be repeated")
	c.PersistentFlags().StringVar(&o.identityFile, "identity-file", "", identityUsage)
	c.PersistentFlags().DurationVar(&o.storage.IdleTimeout, "idle-timeout", objectstore.IdleTimeout,
		"give up on a server or bucket that sends and takes nothing for this long")
	c.PersistentPreRunE = func(cmd *cobra.Command, _ []string) (err error) {
		if o.storage.IdleTimeout <= 0 {
			return errors.New("--idle-timeout must be positive")
		}
		if o.recipients, err = backup.ParseRecipients(o.recipientKeys); err == nil {
			o.keys, err = backup.ReadIdentities(o.identityFile)
		}
		if cmd.Flags().Changed("recipient") && !o.recipients.Any() && err == nil {
			err = errors.New("--recipient is empty")
		}
		cmd.SilenceUsage = err != nil
		return err
	}
	c.AddCommand(o.inspectCommand(), o.drillCommand(), keygenCommand())
	c.AddCommand(&cobra.Command{
		Use: "check FILE…", Short: "Read backup files and tell whether they are whole", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, files []string) error {
			cmd.SilenceUsage = true
			for _, file := range files {
				m, err := o.check(cmd.Context(), file)
				if err != nil {
					return fmt.Errorf("%s: %w", file, err)
				}
				tell(cmd.OutOrStdout(), file, m)
			}
			return nil
		},
	})
	return c
}

func tell(w io.Writer, file string, m backup.Meta) {
	if m.Time.Unix() <= 0 { // no commit has given it a time
		_, _ = fmt.Fprintf(w, "%s: database %s, empty (position %s)\n", file, m.Database, m.Position)
		return
	}
	fmt.Fprintf(w, "%s: database %s up to %s (position %s)\n", file, m.Database, m.Time.Format(time.RFC3339), m.Position)
}

func (o *options) check(ctx context.Context, file string) (backup.Meta, error) {
	f, err := o.storage.Open(ctx, file)
	if err != nil {
		return backup.Meta{}, err
	}
	defer f.Close()
	source := &transfer{ReadCloser: f}
	content, err := o.keys.Decrypt(source)
	if err != nil {
		return backup.Meta{}, source.cause(err)
	}
	meta, err := backup.Check(content)
	return meta, source.cause(err)
}
