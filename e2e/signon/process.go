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
)

// run is one run of the test.
type run struct {
	ctx     context.Context
	dir     string
	started []*process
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

// process is a server.
type process struct {
	ctx   context.Context
	cmd   *exec.Cmd
	log   string
	ended chan struct{}
}

func (r *run) start(name string, env []string, program string, args ...string) *process {
	p := &process{ctx: r.ctx, cmd: exec.Command(program, args...), log: filepath.Join(r.dir, name+".out"), ended: make(chan struct{})}
	log := must(os.Create(p.log))
	defer log.Close()
	p.cmd.Env, p.cmd.Stdout, p.cmd.Stderr = append(os.Environ(), env...), log, log
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Keycloak's script starts children
	check(p.cmd.Start())
	go func() {
		_ = p.cmd.Wait() // await reports an early end
		close(p.ended)
	}()
	r.started = append(r.started, p)
	return p
}

func (p *process) await(ready func() bool) {
	for !ready() {
		select {
		case <-time.After(100 * time.Millisecond):
			continue
		case <-p.ended:
		case <-p.ctx.Done():
		}
		panic(fmt.Errorf("%s has not started:\n%s", p.cmd.Path, must(os.ReadFile(p.log))))
	}
}

func (p *process) stop() {
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		select {
		case <-p.ended:
			return
		default:
			_ = syscall.Kill(-p.cmd.Process.Pid, signal) // it may have ended since
		}
		select {
		case <-p.ended:
		case <-time.After(20 * time.Second):
		}
	}
}
