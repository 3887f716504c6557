package process

import (
	"context"
	"os/exec"
	"slices"
)

// Server describes a run of `graticule server`.
type Server struct {
	Prefix   []string // a command that execs its arguments, such as `ip netns exec NAME`
	Binary   string
	Args     []string
	Settings []string // NAME=VALUE; of two with one name, the later holds
	Env      []string // the whole environment; nil inherits it
	Dir      string   // the working directory; "" inherits it
	Log      string   // the file to which Start appends the output
}

// Command is for a server that is expected to exit by itself. It is killed when ctx ends.
func (s Server) Command(ctx context.Context) *exec.Cmd {
	words := slices.Concat(s.Prefix, []string{s.Binary, "server"}, s.Args)
	for _, setting := range s.Settings {
		words = append(words, "--set", setting)
	}
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Env, cmd.Dir = s.Env, s.Dir
	return cmd
}

// Start does not wait until the server is ready. The caller must stop it.
func (s Server) Start() (*Process, error) { return Start(s.Command(context.Background()), s.Log) }
