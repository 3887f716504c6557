package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"graticule/internal/testing/process"
)

// run is one run of the test.
type run struct {
	ctx     context.Context
	dir     string
	started []*service
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func freeAddress() string {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	return l.Addr().String()
}

func (r *run) write(name, content string) string {
	path := filepath.Join(r.dir, name)
	check(os.WriteFile(path, []byte(content), 0o600))
	return path
}

// output runs a program to its end.
func (r *run) output(env []string, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(r.ctx, program, args...)
	cmd.Env, cmd.WaitDelay = append(os.Environ(), env...), time.Second
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s %s: %w\n%s", program, strings.Join(args, " "), err, out)
	}
	return string(out), err
}

// service is a server or an identity provider, which is stopped at the end of the run at the latest.
type service struct {
	*process.Process
	ctx context.Context
}

func (r *run) logFile(name string) string { return filepath.Join(r.dir, name+".out") }

func (r *run) adopt(p *process.Process, err error) *service {
	s := &service{must(p, err), r.ctx}
	r.started = append(r.started, s)
	return s
}

func (r *run) startProvider(name, program string, args ...string) *service {
	cmd := exec.Command(program, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Keycloak's script starts children
	return r.adopt(process.Start(cmd, r.logFile(name)))
}

func (s *service) await(ready func() bool) { check(s.Await(s.ctx, ready)) }

func (s *service) stop() { s.Shutdown(20 * time.Second) }
