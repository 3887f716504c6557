package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"graticule/internal/objectstore"
)

const (
	pollInterval = 5 * time.Second
	objectMax    = 1 << 20
)

// Command returns `graticule rollout`.
func Command() *cobra.Command {
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "rollout BUCKET",
		Short: "Show which server of a Terraform cluster runs which revision, and what it waits for",
		Long: `Reads the bucket of a cluster that the AWS or Google module has built (the output bucket_uri).
Exits with 0 once every machine has carried out the last apply, and with 1 until then.`,
		Example: `  graticule rollout --wait 30m "$(terraform output -raw bucket_uri)"`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cmd.SilenceUsage = true
			return run(cmd.Context(), cmd.OutOrStdout(), strings.TrimRight(args[0], "/"), wait)
		},
	}
	cmd.Flags().DurationVar(&wait, "wait", 0, "keep looking for this long, and print each change")
	return cmd
}

func run(ctx context.Context, out io.Writer, bucket string, wait time.Duration) error {
	deadline := time.Now().Add(wait)
	var shown []progress
	for {
		servers, err := read(ctx, bucket)
		if err != nil && shown == nil { // a later failure may pass: an apply deletes scripts, and networks fail
			return err
		}
		if err == nil && !slices.Equal(servers, shown) {
			if err := show(out, servers); err != nil {
				return err
			}
			shown = servers
		}
		if err != nil {
			_, _ = fmt.Fprintln(out, "cannot read the bucket:", err)
		} else if err = unfinished(servers); err == nil {
			return nil
		}
		if !time.Now().Before(deadline) {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(min(pollInterval, time.Until(deadline))):
		}
	}
}

func unfinished(servers []progress) error {
	if waiting := slices.DeleteFunc(slices.Clone(servers), func(p progress) bool { return p.waitsFor == "" }); len(waiting) > 0 {
		return fmt.Errorf("the rollout has not ended on %d of %d servers", len(waiting), len(servers))
	}
	return nil
}

func read(ctx context.Context, bucket string) ([]progress, error) {
	scripts, err := objectstore.OpenFolder(ctx, bucket+"/servers")
	if err != nil {
		return nil, err
	}
	statuses, err := objectstore.OpenFolder(ctx, bucket+"/status")
	if err != nil {
		return nil, err
	}
	marks, err := objectstore.OpenFolder(ctx, bucket+"/dropped")
	if err != nil {
		return nil, err
	}
	dropped, err := marks.List(ctx)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	files, err := scripts.List(ctx)
	if err != nil {
		return nil, err
	}
	slices.Sort(files)
	var servers []progress
	for _, file := range files {
		name, ok := strings.CutSuffix(file, ".sh")
		if !ok {
			continue
		}
		script, err := text(scripts.Get(ctx, file))
		if err != nil {
			return nil, err
		}
		status, err := text(statuses.Get(ctx, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		servers = append(servers, judge(name, script, status, slices.Contains(dropped, name)))
	}
	if len(servers) == 0 {
		return nil, fmt.Errorf("%s has no servers/NAME.sh: give the module's output bucket_uri", bucket)
	}
	return servers, nil
}

func text(r io.ReadCloser, err error) (string, error) {
	if err != nil {
		return "", err
	}
	content, err := io.ReadAll(io.LimitReader(r, objectMax))
	return string(content), errors.Join(err, r.Close())
}

func show(out io.Writer, servers []progress) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0) // Flush reports errors of writes
	_, _ = fmt.Fprintln(w, "SERVER\tVERSION\tRUNS\tWANTED\tSINCE\tWAITS FOR")
	for _, p := range servers {
		_, _ = fmt.Fprintf(w, "%s\t%s\t%.8s\t%.8s\t%s\t%s\n", p.name, cmp.Or(p.version, "-"), cmp.Or(p.running, "-"),
			p.wanted, cmp.Or(p.since, "-"), cmp.Or(p.waitsFor, "nothing"))
	}
	return w.Flush()
}
