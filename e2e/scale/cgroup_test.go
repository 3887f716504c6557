package scale

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// cgroupParent returns the folder in which the test may make memory cgroups, and whether it is of version 2.
func cgroupParent() (dir string, v2 bool, err error) {
	if dir = os.Getenv("SCALE_CGROUP"); dir == "" {
		own, err := os.ReadFile("/proc/self/cgroup")
		if err != nil {
			return "", false, err
		}
		dir = memoryCgroup(string(own))
	}
	if _, err := os.Stat(filepath.Join(dir, "memory.limit_in_bytes")); err == nil {
		return dir, false, nil
	}
	enabled, err := os.ReadFile(filepath.Join(dir, "cgroup.subtree_control"))
	if err == nil && !slices.Contains(strings.Fields(string(enabled)), "memory") {
		err = fmt.Errorf("%s does not enable the memory controller for its children", dir)
	}
	return dir, true, err
}

// memoryCgroup finds the folder in the content of /proc/self/cgroup.
func memoryCgroup(own string) (dir string) {
	for line := range strings.Lines(own) {
		switch fields := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(fields) < 3:
		case fields[1] == "memory":
			return filepath.Join("/sys/fs/cgroup/memory", fields[2])
		case fields[1] == "":
			dir = filepath.Join("/sys/fs/cgroup", fields[2])
		}
	}
	return dir
}

// newCgroup makes a cgroup that limits memory, the kernel's file cache included, and allows no swap. It is removed
// when the test ends, so its processes must end in a later t.Cleanup at the latest. Without a limit it returns "".
func newCgroup(t testing.TB, mib int64) string {
	if mib == 0 {
		return ""
	}
	dir, v2, err := cgroupParent()
	if err == nil {
		dir, err = os.MkdirTemp(dir, "graticule-scale-")
	}
	if err != nil {
		t.Fatalf("cannot make a memory cgroup: %v\nThis needs root or a delegated cgroup. With cgroup v2, set "+
			"SCALE_CGROUP to one that has no processes and has memory in cgroup.subtree_control.", err)
	}
	t.Cleanup(func() { check(t, os.Remove(dir)) })
	bytes := strconv.FormatInt(mib<<20, 10)
	limit, swap, swapLimit := "memory.limit_in_bytes", "memory.memsw.limit_in_bytes", bytes
	if v2 {
		limit, swap, swapLimit = "memory.max", "memory.swap.max", "0"
	}
	check(t, os.WriteFile(filepath.Join(dir, limit), []byte(bytes), 0o600))
	if _, err := os.Stat(filepath.Join(dir, swap)); !errors.Is(err, os.ErrNotExist) {
		check(t, os.WriteFile(filepath.Join(dir, swap), []byte(swapLimit), 0o600))
	}
	return dir
}

// joining returns the prefix of a command that joins a cgroup before its program starts and looks at its limit.
func joining(cgroup string) []string {
	if cgroup == "" {
		return nil
	}
	return []string{"/bin/sh", "-c", `echo $$ > "$0/cgroup.procs" && exec "$@"`, cgroup}
}

func commandIn(cgroup, program string, args ...string) *exec.Cmd {
	words := slices.Concat(joining(cgroup), []string{program}, args)
	return exec.Command(words[0], words[1:]...)
}

func TestMemoryCgroup(t *testing.T) {
	for own, want := range map[string]string{
		"0::/a/b:c\n":                   "/sys/fs/cgroup/a/b:c",
		"5:cpu:/\n4:memory:/a\n0::/b\n": "/sys/fs/cgroup/memory/a",
	} {
		if got := memoryCgroup(own); got != want {
			t.Errorf("%q: got %s, want %s", own, got, want)
		}
	}
}
