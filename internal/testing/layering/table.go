package layering

import "strings"

// fileMax is how many lines a Go file may have. A longer one is two rooms: move
// whole functions into a file with a name of its own.
const fileMax = 600

// A place is where a package stands. It may import lower floors; on its own
// floor it may import lower steps of its own top-level folder.
type place struct {
	path        string // a package, or the folder of several
	floor, step int
}

// places lists all packages, the longest matching path counts. A new folder
// needs a line here and a word in docs/ARCHITECTURE.md.
var places = []place{
	{"graph", 0, 0}, // values: everybody's words
	{"graph/temporal", 0, 1},
	{"status", 0, 0},
	{"replication", 0, 0}, // shared words alone, not its subpackages
	{"telemetry", 0, 1},
	{"internal", 0, 2},

	{"cypher/ast", 1, 0},
	{"cypher/fn", 1, 1},
	{"cypher", 1, 2}, // parser, bind and other steps on the way from text to plan
	{"cypher/exec", 1, 3},
	{"cypher/apoc", 1, 4},
	{"cypher/cyphertest", 1, 5},
	{"graphstore/internal/paged", 1, 0},
	{"graphstore/fulltext", 1, 1},
	{"graphstore/vector", 1, 1},
	{"graphstore/internal/vectorindex", 1, 2},
	{"graphstore", 1, 3},
	{"analytics", 1, 0},
	{"analytics/projection", 1, 1},
	{"transport", 1, 0},
	{"transport/transporttest", 1, 1},

	{"replication/internal", 1, 0},
	{"replication/backup", 2, 0},
	{"replication/archive", 2, 1},
	{"replication/consensus", 2, 0},
	{"replication/stream", 2, 0},
	{"region", 2, 0},
	{"catalog/privilege", 2, 0},
	{"catalog", 2, 1},
	{"catalog/export", 2, 2},

	{"routing", 3, 0},
	{"commit", 3, 0},

	{"bolt", 5, 0},
	{"queryapi", 5, 0},
	{"console", 5, 0},
	{"node/guard", 6, 0},
	{"node/internal/peerauth", 6, 0},
	{"node/internal/clusterkey", 6, 0},
	{"node/internal/querystats", 6, 0},
	{"node/internal/admission", 6, 0},
	{"node/internal/redact", 6, 0},
	{"node/internal/diagnostics", 6, 0},
	{"node/internal/readiness", 6, 0},
	{"node/internal/timeseries", 6, 0},
	{"node/internal/seedsource", 6, 0},
	{"node/internal/consistency", 6, 0},
	{"node/internal/commitid", 6, 0},
	{"node/internal/generation", 6, 0},
	{"node/internal/rejoin", 6, 0},
	{"node/internal/wallclock", 6, 0},
	{"node/internal/scrub", 6, 0},
	{"node/internal/cdc", 6, 0},
	{"node/internal/lifecycle", 6, 0},
	{"node/internal/logfile", 6, 0},
	{"node/internal/rolemap", 6, 0},
	{"node/internal/oidc", 6, 1},
	{"node/internal/ldap", 6, 1},
	{"node/internal/securitylog", 6, 1},
	{"node/internal/peererr", 6, 1},
	{"node/internal/failure", 6, 10},
	{"node/internal/contention", 6, 15},
	{"node/internal/observe", 6, 20},
	{"node/internal/local", 6, 30},
	{"node/internal/proxy", 6, 20},
	{"node/internal/peer", 6, 40},
	{"node/internal/auth", 6, 50},
	{"node/internal/system", 6, 60},
	{"node/internal/replica", 6, 70},
	{"node/internal/gds", 6, 0},
	{"node/internal/gdshost", 6, 75},
	{"node/internal/jobs", 6, 60},
	{"node/internal/archiver", 6, 77},
	{"node/internal/standby", 6, 77},
	{"node/internal/controller", 6, 80},
	{"node/internal/admin", 6, 90},
	{"node/internal/activity", 6, 55},
	{"node/internal/trigger", 6, 56},
	{"node/internal/txn", 6, 58},
	{"node/internal/composite", 6, 59},
	{"node/internal/session", 6, 100},
	{"node/internal/consoleapi", 6, 108},
	{"node/internal/httpapi", 6, 110},
	{"node", 6, 200},

	{"cmd", 7, 0},
	{"cmd/graticule", 7, 3}, // its commands stand in folders below
	{"cmd/graticule/neo4jadmin", 7, 2},
	{"cmd/graticule/diagnose", 7, 1},
	{"cmd/graticule/rollout", 7, 1},
	{"cmd/graticule/decommission", 7, 1},
	{"cmd/graticule/internal/httpclient", 7, 0},
	{"cmd/graticule/backup", 7, 1},
	{"cmd/graticule/health", 7, 1},
	{"cmd/graticule/bench", 7, 0},
	{"cmd/graticule/config", 7, 0},
	{"cmd/graticule/csvimport", 7, 1},
	{"cmd/graticule/internal/seed", 7, 0},
	{"cmd/graticule/migrate", 7, 1},
	{"cmd/graticule/demo", 7, 0},
	{"cmd/graticule/shell", 7, 0},
	{"cmd/graticule/cdc", 7, 1},
	{"cmd/graticule/server", 7, 1},

	{"internal/testing/difftest", 8, 3}, // programs that only check the others
	{"internal/testing/cases", 8, 0},
	{"internal/testing/cases/overbolt", 8, 1},
	{"internal/testing/cases/oracle", 8, 2},
	{"internal/testing/simhost", 8, 0},
	{"internal/testing/sim", 8, 1},
	{"e2e", 8, 0},
	{"bench", 8, 0},
	{"scripts", 8, 0},
}

// exceptions are imports that the floors forbid, each with its reason.
var exceptions = map[[2]string]string{
	{"cypher", "cypher/apoc"}:           "the engine registers what the folder offers",
	{"cypher", "cypher/exec"}:           "the engine is the front of the whole folder",
	{"cypher/cyphertest", "graphstore"}: "tests of the language run on the real store",
	{"queryapi", "bolt"}:                "both doors speak to one backend, whose words bolt declares",
	{"replication", "internal/durable"}: "an archive verifies the tables that it carries",
	{"telemetry", "replication"}:        "spans name the entries they follow",
}

// owners says which packages alone import a library (the beginning of its
// path), so that it can be replaced in one place.
var owners = map[string][]string{
	"github.com/cockroachdb/pebble":    {"graphstore", "replication/consensus", "internal/room", "internal/durable", "internal/host", "internal/testing/simhost"}, // the store, the log, the seam for a full disk, its word for damage
	"github.com/hashicorp/raft":        {"replication/consensus"},
	"github.com/hashicorp/serf":        {"region"},
	"github.com/hashicorp/memberlist":  {"region"},
	"github.com/hashicorp/go-msgpack":  {"region"},
	"filippo.io/age":                   {"replication/backup", "internal/testing/sim"},
	"github.com/minio/minio-go":        {"internal/objectstore"},
	"github.com/quic-go":               {"transport"},
	"go.opentelemetry.io":              {"telemetry"},
	"github.com/prometheus":            {"node"},
	"github.com/blevesearch":           {"graphstore/fulltext"},
	"github.com/coder/websocket":       {"bolt"},
	"golang.org/x/crypto/argon2":       {"catalog", "node/internal/clusterkey"},
	"github.com/spf13/cobra":           {"cmd", "internal/testing/sim"},
	"github.com/neo4j/neo4j-go-driver": {"cmd", "e2e", "internal/testing/difftest", "internal/testing/cases", "internal/testing/sim", "internal/testing/simhost"}, // programs that are clients
	"github.com/dlclark/regexp2":       {"cypher/fn"},                                                                                                             // the expressions of Java
	"github.com/antchfx/xpath":         {"cypher/apoc"},
	"github.com/go-jose":               {"node/internal/oidc", "internal/testing/idp"},
	"github.com/go-ldap":               {"node/internal/ldap", "internal/testing/idp"},
	"github.com/cucumber":              {"internal/testing/tck"},
}

// find gives the place of a package of the module.
func find(pkg string) (place, bool) {
	var best place
	found := false
	for _, p := range places {
		if (pkg == p.path || strings.HasPrefix(pkg, p.path+"/")) && len(p.path) >= len(best.path) {
			best, found = p, true
		}
	}
	return best, found
}

func top(pkg string) string {
	first, _, _ := strings.Cut(pkg, "/")
	return first
}

func testOnly(pkg string) bool {
	return strings.HasPrefix(pkg, "internal/testing/") || top(pkg) == "e2e" || top(pkg) == "bench"
}

// allowed tells why package from must not import package to; "" when it may.
func allowed(from, to string) string {
	f, ok := find(from)
	if !ok {
		return from + " has no place: add a line to places in internal/testing/layering/table.go"
	}
	t, ok := find(to)
	if !ok {
		return to + " has no place: add a line to places in internal/testing/layering/table.go"
	}
	switch {
	case testOnly(to) && !testOnly(from):
		return "it is test support, which the product must not link"
	case t.floor < f.floor, exceptions[[2]string{from, to}] != "":
		return ""
	case t.floor > f.floor:
		return "it stands on a higher floor: declare an interface here and let a higher package pass the implementation in"
	case top(from) != top(to) && f.floor > 0:
		return "it stands beside it: move what both need to a lower floor"
	case t.path == f.path: // two packages of one folder that has one line
		return ""
	case t.step >= f.step:
		return "it stands on a higher or the same step of its floor: turn the import around, or part what both need"
	}
	return ""
}
