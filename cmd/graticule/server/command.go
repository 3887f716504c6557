package server

import (
	"context"
	"fmt"
	"io"
	stdlog "log"
	"log/slog"

	"github.com/spf13/cobra"

	"graticule/cmd/graticule/config"
	"graticule/node"
)

// Command is `graticule server`.
func Command() *cobra.Command {
	var logFormat, logLevel string
	var settings config.Flags
	cmd := &cobra.Command{
		Use:   "server",
		Short: "Run one server",
		Long: `Runs one server. Settings come from a configuration file (name=value lines),
the environment (NEO4J_server_bolt_listen__address=… as container images take
them) and --set; later ones win. Without seeds it is a single durable server.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cmd.SilenceUsage = true
			log, err := logger(cmd.ErrOrStderr(), logFormat, logLevel)
			if err != nil {
				return err
			}
			// Libraries such as quic-go write to the standard logger.
			stdlog.SetFlags(0)
			stdlog.SetOutput(slog.NewLogLogger(log.Handler(), slog.LevelWarn).Writer())
			if err = run(cmd.Context(), &settings, log); err != nil && logFormat == "json" {
				log.Error("the server has stopped", "error", err)
				return Logged{err}
			}
			return err
		},
	}
	f := cmd.Flags()
	settings.Register(f)
	f.StringVar(&logFormat, "log-format", "text", "text or json")
	f.StringVar(&logLevel, "log-level", "info", "debug, info, warn or error")
	return cmd
}

// Logged is an error that is in the JSON log already, where a line of plain text must not follow.
type Logged struct{ error }

// Unwrap returns the cause.
func (e Logged) Unwrap() error { return e.error }

func run(ctx context.Context, settings *config.Flags, log *slog.Logger) error {
	cfg, err := settings.Config(log)
	if err != nil {
		return err
	}
	n, err := node.New(cfg)
	if err != nil {
		return err
	}
	return n.Run(ctx)
}

func logger(w io.Writer, format, level string) (*slog.Logger, error) {
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, fmt.Errorf("--log-level %q: want debug, info, warn or error", level)
	}
	o := &slog.HandlerOptions{Level: l}
	switch format {
	case "text":
		return slog.New(slog.NewTextHandler(w, o)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(w, o)), nil
	}
	return nil, fmt.Errorf("--log-format %q: want text or json", format)
}
