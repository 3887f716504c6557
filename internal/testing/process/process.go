package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// Process is one run of a program.
type Process struct {
	cmd   *exec.Cmd
	log   string
	ended chan struct{}
	err   error // of cmd.Wait; set before ended is closed
}

// Start runs any program, and appends its output to the file log. If log is "", the output goes where cmd says.
func Start(cmd *exec.Cmd, log string) (*Process, error) {
	if log != "" {
		out, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return nil, err
		}
		defer func() { _ = out.Close() }() // only the child writes, through a descriptor of its own
		cmd.Stdout, cmd.Stderr = out, out
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &Process{cmd: cmd, log: log, ended: make(chan struct{})}
	go func() {
		p.err = cmd.Wait()
		close(p.ended)
	}()
	return p, nil
}

// Pid is the id of the process.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// Log is the file that has the output.
func (p *Process) Log() string { return p.log }

// Ended is closed when the process has ended.
func (p *Process) Ended() <-chan struct{} { return p.ended }

// HasEnded does not wait.
func (p *Process) HasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// Wait returns the state of the process once it has ended.
func (p *Process) Wait() *os.ProcessState {
	<-p.ended
	return p.cmd.ProcessState
}

// Await polls ready. It gives up, and quotes the log, when the process or ctx ends.
func (p *Process) Await(ctx context.Context, ready func() bool) error {
	for !ready() {
		var cause error
		select {
		case <-time.After(100 * time.Millisecond):
			continue
		case <-p.ended:
			cause = fmt.Errorf("it has ended (%v)", p.Wait())
		case <-ctx.Done():
			cause = ctx.Err()
		}
		output, _ := os.ReadFile(p.log) // there may be no log
		return fmt.Errorf("wait for %s: %w\n%s", p.cmd.Path, cause, output)
	}
	return nil
}

// Signal fails if the process has ended. One that was started with Setpgid gets the signal with its whole group.
func (p *Process) Signal(signal syscall.Signal) error {
	if attributes := p.cmd.SysProcAttr; attributes != nil && attributes.Setpgid && !p.HasEnded() {
		return syscall.Kill(-p.Pid(), signal)
	}
	return p.cmd.Process.Signal(signal)
}

// Stop sends a signal and waits for the end. It fails unless the process was running and then exits with 0.
func (p *Process) Stop(signal syscall.Signal) error {
	err := p.Signal(signal)
	<-p.ended
	return errors.Join(err, p.err)
}

// Kill sends SIGKILL and waits for the end. It fails if the process had exited by itself.
func (p *Process) Kill() error {
	_ = p.Stop(syscall.SIGKILL) // the state tells how it ended
	if state := p.Wait(); state.Exited() {
		return fmt.Errorf("%s had exited (%v); see %s", p.cmd.Path, state, p.log)
	}
	return nil
}

// Shutdown sends SIGTERM, and SIGKILL after the grace period. It is for cleaning up, and accepts any end.
func (p *Process) Shutdown(grace time.Duration) {
	_ = p.Signal(syscall.SIGTERM)
	select {
	case <-p.ended:
	case <-time.After(grace):
		_ = p.Kill()
	}
}

// Usage returns the resident bytes and the processor time of a running process. It needs Linux.
func (p *Process) Usage() (resident int64, cpu time.Duration, err error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.Pid()))
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:])) // after the program's name
	if p.HasEnded() || err == nil && fields[0] == "Z" {
		return 0, 0, fmt.Errorf("%s has ended (%v)", p.cmd.Path, p.Wait())
	}
	if err != nil {
		return 0, 0, err
	}
	var user, system, pages int64
	_, err = fmt.Sscan(fields[11]+" "+fields[12]+" "+fields[21], &user, &system, &pages)
	return pages * int64(os.Getpagesize()), time.Duration(user+system) * 10 * time.Millisecond, err
}
