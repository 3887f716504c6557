package scale

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"golang.org/x/sys/unix"

	"graticule/internal/testing/process"
)

// startNeo4j runs a command of neo4j-admin in s.dir, and then Neo4j in place of the server's own program.
func startNeo4j(s *server, cgroup string, heapMiB int64, admin ...string) {
	settings := fmt.Sprintf("server.bolt.enabled=true\nserver.bolt.listen_address=%s\n"+
		"dbms.security.auth_enabled=false\ndbms.usage_report.enabled=false\ndb.tx_log.preallocate=false\n"+
		"initial.dbms.default_database=big\nserver.memory.pagecache.size=%dm\n", s.bolt, s.memoryMiB/4)
	check(s.t, os.WriteFile(filepath.Join(s.dir, "neo4j.conf"), []byte(settings), 0o600))
	control, err := filepath.Abs("../interop/Control.java")
	check(s.t, err)
	cmd := commandIn(cgroup, "java", fmt.Sprintf("-Xmx%dm", heapMiB), "--add-opens=java.base/java.nio=ALL-UNNAMED",
		"--add-opens=java.base/java.io=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
		"-cp", os.Getenv("JARS")+"/*", control, s.dir)
	cmd.Dir, cmd.Stderr = s.dir, os.Stderr
	in, err := cmd.StdinPipe()
	check(s.t, err)
	out, err := cmd.StdoutPipe()
	check(s.t, err)
	s.driver, err = neo4j.NewDriverWithContext("bolt://"+s.bolt, neo4j.NoAuth())
	check(s.t, err)
	s.process, err = process.Start(cmd, "")
	check(s.t, err)
	_, err = fmt.Fprintln(in, strings.Join(admin, "\t"))
	check(s.t, err)
	var code int
	if _, err := fmt.Fscan(out, &code); err != nil || code != 0 {
		s.t.Fatalf("neo4j-admin %v: exit code %d, %v", admin, code, err)
	}
}

// uncache drops files from the kernel's cache, where they would not count against the limit of their next reader.
func uncache(t testing.TB, dir string) {
	check(t, filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		f, err := os.Open(name)
		if err != nil {
			return err
		}
		return errors.Join(f.Sync(), unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED), f.Close())
	}))
}

// BenchmarkBesideNeo4j asks both servers in turns about random nodes of the graph of TestLargerThanMemory. Each has
// -memory-mib, a quarter of it as page cache. The first half of each series warms them up.
func BenchmarkBesideNeo4j(b *testing.B) {
	if os.Getenv("JARS") == "" {
		b.Skip("run by make bench-beyond-memory")
	}
	nodes, files := *dataMiB<<20/textSize, b.TempDir()
	ours, theirs := newServer(b, *memoryMiB, "server.directories.import="+files), newServer(b, *memoryMiB)
	items, links := writeTextGraph(b, files, nodes)
	items, links = "--nodes=Item="+items, "--relationships=LINK="+links
	startNeo4j(theirs, "", 2048, "database", "import", "full", "big", items, links)
	theirs.stop(syscall.SIGKILL)
	uncache(b, theirs.dir)
	startNeo4j(theirs, theirs.cgroup, *memoryMiB*5/16, "--version")
	ours.tool("import", "big", "--to-path", files, items, links)
	check(b, os.Remove(filepath.Join(files, "items.csv")))
	ours.start()
	ours.await("neo4j", "RETURN 1", "1")
	ours.run("system", "CREATE DATABASE big OPTIONS {seedURI: $x}", "file://"+onlyBackup(b, files))
	check(b, os.Remove(onlyBackup(b, files)))
	servers := []*server{ours, theirs}
	for _, s := range servers {
		s.await("big", "CREATE INDEX IF NOT EXISTS FOR (n:Item) ON (n.id)", "")
		s.run("big", "CALL db.awaitIndexes(1800)", nil)
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for _, series := range []struct {
		name, query string
		count       int
	}{
		{"point", "MATCH (n:Item {id: $x}) RETURN n.text", 15_000},
		{"two-hop", "MATCH (:Item {id: $x})-->()-->(c) RETURN sum(c.id)", 4000},
		{"two-hop-text", "MATCH (:Item {id: $x})-->()-->(c) RETURN sum(size(c.text))", 400},
	} {
		var times [2][]time.Duration
		var total [2]time.Duration
		for n := range 2 * series.count {
			id := rng.IntN(nodes)
			var answers [2]string
			for i, s := range servers {
				began := time.Now()
				if answers[i] = s.run("big", series.query, id); n >= series.count {
					took := time.Since(began)
					times[i], total[i] = append(times[i], took), total[i]+took
				}
			}
			if answers[0] != answers[1] {
				b.Fatalf("%s of %d: %.80q", series.name, id, answers)
			}
		}
		for i, name := range []string{"Graticule", "Neo4j"} {
			slices.Sort(times[i])
			b.Logf("%s, %s: median %v, mean %v", series.name, name, times[i][series.count/2],
				total[i]/time.Duration(series.count))
		}
		b.ReportMetric(float64(total[0])/float64(total[1]), series.name+"-ratio")
	}
}
