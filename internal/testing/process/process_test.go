package process

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// script starts a server whose prefix is a shell script, which gets the command line as its arguments.
func script(t *testing.T, text string) *Process {
	p, err := Server{
		Prefix: []string{"/bin/sh", "-c", text, "-"}, Binary: "graticule", Args: []string{"--data", "d"},
		Settings: []string{"a=1 2"}, Env: []string{"WORD=hello", "PATH=" + os.Getenv("PATH")},
		Log: filepath.Join(t.TempDir(), "log"),
	}.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Shutdown(0) })
	return p
}

func running(t *testing.T, setUp string) *Process {
	p := script(t, setUp+"; echo ready; while :; do sleep 0.05; done")
	if err := p.Await(t.Context(), func() bool {
		log, err := os.ReadFile(p.Log())
		return err == nil && strings.Contains(string(log), "ready")
	}); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestAnEarlyExitIsReportedWithTheLog(t *testing.T) {
	p := script(t, `printf '%s|' "$WORD" "$@" >&2; exit 3`)
	err := p.Await(t.Context(), func() bool { return false })
	if want := "(exit status 3)\nhello|graticule|server|--data|d|--set|a=1 2|"; err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("Await: %v", err)
	}
	if _, _, err := p.Usage(); err == nil || p.Kill() == nil || p.Stop(syscall.SIGTERM) == nil {
		t.Error("the exit went unnoticed")
	}
}

func TestStopWantsACleanExit(t *testing.T) {
	if err := running(t, "trap 'exit 0' TERM").Stop(syscall.SIGTERM); err != nil {
		t.Error(err)
	}
	if running(t, "trap 'exit 1' TERM").Stop(syscall.SIGTERM) == nil {
		t.Error("a failed shutdown went unnoticed")
	}
}

func TestKillEndsAPausedProcess(t *testing.T) {
	p := running(t, "true")
	if err := p.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	if resident, _, err := p.Usage(); runtime.GOOS == "linux" && (err != nil || resident == 0) {
		t.Errorf("%d bytes are resident: %v", resident, err)
	}
	if err := p.Kill(); err != nil || !p.HasEnded() {
		t.Errorf("Kill: %v", err)
	}
}

func TestShutdownKillsWhatIgnoresIt(t *testing.T) {
	p := running(t, "trap '' TERM")
	if p.Shutdown(time.Millisecond); !p.HasEnded() || p.Wait().Exited() {
		t.Error("it was not killed")
	}
}
