package node

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"graticule/internal/host"
	"graticule/node/internal/admin"
	"graticule/routing"
	"graticule/transport"
)

// Config is everything one server needs to know to start. The zero value,
// completed by withDefaults, is a single durable server on this machine's
// loopback with its data in ./data.
type Config struct {
	Name    string // in SHOW SERVERS; "" means the server's generated id
	DataDir string // owned by this server alone; default "data"

	Bolt    Address // Bolt over TCP and WebSocket; default port 7687
	HTTP    Address // console, health and metrics; default port 7474
	HTTPS   Address // the same over TLS; default port 7473
	Cluster Address // QUIC between servers (UDP); default port 6000

	Region string // where the server stands; "" is a region of its own
	Zone   string
	Tags   []string // server tags of SHOW SERVERS

	// LeadersStay keeps the leaders of databases from moving to where writes come from.
	// LeaderTags has tags of servers that should lead, by the database's name; that of ""
	// is for all others.
	LeadersStay bool
	LeaderTags  map[string]string

	// MaxDatabases is how many databases the cluster may have besides system; 0 means 1,000.
	MaxDatabases int

	// Routing says where the transactions of clients run.
	Routing routing.Config

	// AllowedDatabases are all that the server may hold, DeniedDatabases what it must not;
	// at most one of them is given.
	AllowedDatabases, DeniedDatabases []string

	// ModeConstraint limits which copies the server may hold: NONE (default),
	// PRIMARY or SECONDARY.
	ModeConstraint string

	// Seeds are cluster addresses (host:port) of servers to find the cluster by;
	// none means that this server is a cluster of its own.
	Seeds []string
	// FoundingPrimaries is how many servers must see each other before they found
	// a cluster; default 3, 1 without seeds.
	FoundingPrimaries int
	// DefaultPrimaries and DefaultSecondaries are the topology of the default
	// database, created once, with these counts as maxima; default 1 and 0.
	DefaultPrimaries, DefaultSecondaries int
	DefaultDatabase                      string // default "neo4j"
	AutoEnable                           bool   // enable servers that join after founding

	// RaftLogBytes is by how much a database's raft log grows between two snapshots, unless the database is larger;
	// default 256 MiB.
	RaftLogBytes int64
	Archives     Archives
	// Each replica keeps captured changes for ChangeRetentionTime (default 48 h), and until ChangeRetentionBytes of newer
	// ones follow them (default 2 GiB).
	ChangeRetentionTime  time.Duration
	ChangeRetentionBytes int64
	// The scrub reads and verifies the files of all replicas in the background, at ScrubRate bytes a second at most
	// (default 8 MiB). A pass begins at most once in ScrubInterval (default 5 minutes).
	NoScrub       bool
	ScrubRate     int64
	ScrubInterval time.Duration
	// NoCompression turns off the compression of streams that this server opens to other regions.
	NoCompression bool
	// BulkConnections is the most connections to one server that large transfers are spread over; default 32.
	BulkConnections int

	// SelfHealingGracePeriod is how long a server may be unreachable before its replicas are replaced; default 5
	// minutes, below 0 never.
	SelfHealingGracePeriod time.Duration

	// CloneName starts copies of a cluster's data folders as a new cluster. It stays the same on all its servers.
	CloneName string

	// MaxFormatLevel keeps the cluster from rising above a format level, so that an upgrade can still be rolled back;
	// 0 means no limit.
	MaxFormatLevel int

	// User and Password are those of the first user, set only while the system
	// database has no user; default neo4j/neo4j, to be changed at first login.
	User, Password string
	NoAuth         bool // accept every login
	Logins         LoginLimits
	SignOn         SignOn
	OpenStatus     bool // answer load balancers' questions about a copy without a login

	// OpenMetrics has GET /metrics answered without a login, at MetricsListen
	// (default localhost:2004). The HTTP port answers it to users.
	OpenMetrics   bool
	MetricsListen string

	// AcceptedSecret is a second secret that other servers may hold, during a rotation.
	AcceptedSecret string

	Secret   string      // the cluster's shared secret, from which its certificates are derived
	BoltTLS  TLSFiles    // for Bolt; none means plain
	TLSOnly  bool        // refuse plain Bolt
	HTTPSTLS TLSFiles    // for HTTPS; none means that it is not served
	Identity TLSFiles    // for the cluster port instead of Secret: certificate, key and CA
	Emulate  []PeerDelay // round trips added on purpose, for demonstrations and tests
	Memory   MemoryLimits
	Disk     DiskLimits

	Analytics          Analytics      // limits of the gds.* procedures
	ParallelWorkers    int            // that work on heavy reads, all together, each read's own among them; default one fewer than there are processors
	TransactionTimeout time.Duration  // 0 means none
	TransactionsMax    int            // open at once in one database; 0 or less means no limit
	BoltMessageMax     int64          // bytes; default 256 MiB
	BookmarkTimeout    time.Duration  // default 30 s
	LockTimeout        time.Duration  // default 0: wait as long as the transaction may run
	ImportDir          string         // the only folder LOAD CSV reads; "" turns it off
	AllowedHosts       []string       // host names the HTTP port answers to; none: its own; "*": all
	AllowedOrigin      string         // whose pages may read what HTTP answers; "": any when there are logins, else none
	BlockedNets        []netip.Prefix // networks that LOAD CSV does not fetch from

	// DefaultTopologyForAll has a cluster adopt DefaultPrimaries and DefaultSecondaries for every database that is
	// created without a topology, unless it has such numbers already.
	DefaultTopologyForAll bool
	SystemSecondary       bool // the server is not chosen as a voter of the system database

	NoBolt, NoHTTP          bool // the port is not opened
	BoltPolicy, HTTPSPolicy TLSPolicy
	StrictTransport         string // the Strict-Transport-Security header of HTTPS
	ReadOnly                ReadOnlyDatabases
	Files                   FileAccess
	Triggers                bool           // may be installed through this server
	TimeZone                *time.Location // of temporal values that name none; nil means UTC

	QueryLog QueryLog
	Logs     Logs

	// DrainTime is how long a server that is asked to stop fails /ready while it still serves.
	DrainTime time.Duration

	// SlowTraceThreshold is the duration from which an unsampled transaction keeps a trace; 0 means 500 ms.
	SlowTraceThreshold time.Duration
	Settings           []Setting // everything as given, for SHOW SETTINGS
	Logger             *slog.Logger

	// Host replaces the machine under the server, for the simulator; nil is the operating system.
	Host *host.Host
}

// Address is where a server listens and what it tells others to dial.
type Address struct{ Listen, Advertised string }

// TLSFiles are PEM files; all empty means none.
type TLSFiles struct{ Certificate, Key, CA string }

// PeerDelay adds RTT to the round trip with the server whose cluster address is Addr.
type PeerDelay struct {
	Addr string
	RTT  time.Duration
}

// LoginLimits guard passwords. FailuresMax wrong ones in a row (default 3; below 0: any
// number) lock a user out of this server for LockTime after the last (default 5 s; below
// 0: not at all). PasswordMin is how many characters a new one has at least (default 8).
type LoginLimits struct {
	FailuresMax int
	LockTime    time.Duration
	PasswordMin int
}

// MemoryLimits bound what queries may hold, in bytes; 0 means no limit for
// Transaction, a share of Heap or else of the machine for Total, and spillDefault
// for Spill, which is for temporary files.
type MemoryLimits struct{ Transaction, Total, Heap, PageCache, Spill, Database int64 }

// DiskLimits say, in bytes, below how much free space writes are refused
// (default 128 MiB), and how much is kept in reserve for what is under way then
// (default 32 MiB).
type DiskLimits struct{ Low, Reserve int64 }

// Setting is one configured setting, as SHOW SETTINGS lists it. Started is the value it
// had when the server started, Valid tells what it may be. Read puts a value into a
// Config; nil takes any. A Live one may change while the server runs.
type Setting struct {
	Name, Value, Started, Default, Valid, Description string

	Explicit, Live bool
	Read           func(*Config, string) error
}

func (c Config) withDefaults() Config {
	if c.DataDir == "" {
		c.DataDir = "data"
	}
	c.Bolt = c.Bolt.withDefaults("7687")
	c.HTTP = c.HTTP.withDefaults("7474")
	c.HTTPS = c.HTTPS.withDefaults("7473")
	c.Cluster = c.Cluster.withDefaults("6000")
	if c.ModeConstraint == "" {
		c.ModeConstraint = "NONE"
	}
	if c.FoundingPrimaries == 0 {
		c.FoundingPrimaries = 3
		if len(c.Seeds) == 0 {
			c.FoundingPrimaries = 1
		}
	}
	if c.DefaultPrimaries == 0 {
		c.DefaultPrimaries = 1
	}
	if c.DefaultDatabase == "" {
		c.DefaultDatabase = "neo4j"
	}
	if c.User == "" {
		c.User, c.Password = "neo4j", "neo4j"
	}
	c.SelfHealingGracePeriod = cmp.Or(c.SelfHealingGracePeriod, 5*time.Minute)
	c.MaxDatabases = cmp.Or(c.MaxDatabases, 1000)
	c.Logins.FailuresMax = cmp.Or(c.Logins.FailuresMax, 3)
	c.Logins.LockTime = cmp.Or(c.Logins.LockTime, 5*time.Second)
	c.Logins.PasswordMin = cmp.Or(c.Logins.PasswordMin, 8)
	if c.MetricsListen == "" {
		c.MetricsListen = "localhost:2004"
	}
	if c.BookmarkTimeout == 0 {
		c.BookmarkTimeout = 30 * time.Second
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	c.Logger = queuedLog(c.Logger)
	return c
}

func (a Address) withDefaults(port string) Address {
	if a.Listen == "" {
		a.Listen = "localhost:" + port
	}
	if strings.HasPrefix(a.Listen, ":") {
		a.Listen = "0.0.0.0" + a.Listen
	}
	if !strings.Contains(a.Listen, ":") {
		a.Listen += ":" + port
	}
	host, listenPort, err := net.SplitHostPort(a.Listen)
	if err != nil {
		return a
	}
	if a.Advertised == "" {
		if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
			host = "localhost"
		}
		a.Advertised = net.JoinHostPort(host, listenPort)
	}
	if strings.HasPrefix(a.Advertised, ":") {
		a.Advertised = "localhost" + a.Advertised
	}
	if !strings.Contains(a.Advertised, ":") {
		a.Advertised = net.JoinHostPort(a.Advertised, listenPort)
	}
	return a
}

// Validate gives an error that names every wrong setting.
func (c Config) Validate() error {
	errs := []error{c.SignOn.Validate()}
	for _, a := range []struct {
		name string
		addr Address
	}{{"server.bolt", c.Bolt}, {"server.http", c.HTTP}, {"server.https", c.HTTPS}, {"server.cluster", c.Cluster}} {
		for _, s := range []string{a.addr.Listen, a.addr.Advertised} {
			host, port, err := net.SplitHostPort(s)
			if err != nil || host == "" {
				errs = append(errs, fmt.Errorf("%s address %q: want host:port", a.name, s))
				continue
			}
			if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
				errs = append(errs, fmt.Errorf("%s address %q: the port must lie in 0..65535", a.name, s))
			}
		}
	}
	if host, _, err := net.SplitHostPort(c.MetricsListen); c.OpenMetrics && (err != nil || host == "") {
		errs = append(errs, fmt.Errorf("server.metrics.prometheus.endpoint %q: want host:port", c.MetricsListen))
	}
	switch c.ModeConstraint {
	case "NONE", "PRIMARY", "SECONDARY":
	default:
		errs = append(errs, fmt.Errorf("mode constraint %q: want NONE, PRIMARY or SECONDARY", c.ModeConstraint))
	}
	if c.DefaultPrimaries < 1 || c.DefaultPrimaries > 11 {
		errs = append(errs, fmt.Errorf("default primaries count %d: want 1 to 11", c.DefaultPrimaries))
	}
	if c.BulkConnections < 0 || c.BulkConnections > bulkConnectionsMax {
		errs = append(errs, fmt.Errorf("server.cluster.bulk_connections is %d, and must be from 1 to %d", c.BulkConnections, bulkConnectionsMax))
	}
	if !admin.DatabaseNamed(c.DefaultDatabase) {
		errs = append(errs, fmt.Errorf("default database %q: %s", c.DefaultDatabase, admin.DatabaseNameRule))
	}
	if len(c.AllowedDatabases) > 0 && len(c.DeniedDatabases) > 0 {
		errs = append(errs, errors.New("a server has allowed databases or denied ones, not both"))
	}
	if c.DefaultSecondaries < 0 || c.DefaultSecondaries > 20 {
		errs = append(errs, fmt.Errorf("default secondaries count %d: want 0 to 20", c.DefaultSecondaries))
	}
	if !c.NoAuth && utf8.RuneCountInString(c.Password) < c.Logins.PasswordMin && c.Password != "neo4j" {
		errs = append(errs, fmt.Errorf("the initial password must have at least %d characters", c.Logins.PasswordMin))
	}
	for _, t := range c.Tags {
		if strings.Contains(t, ",") || t == "" {
			errs = append(errs, fmt.Errorf("server tag %q: a tag is not empty and holds no comma", t))
		}
	}
	if (c.BoltTLS.Certificate == "") != (c.BoltTLS.Key == "") {
		errs = append(errs, errors.New("bolt TLS needs both a certificate and a key"))
	}
	if c.TLSOnly && c.BoltTLS.Certificate == "" {
		errs = append(errs, errors.New("server.bolt.tls_level REQUIRED needs a certificate for Bolt"))
	}
	if id := c.Identity; id != (TLSFiles{}) && (id.Certificate == "" || id.Key == "" || id.CA == "") {
		errs = append(errs, errors.New("the certificate of the cluster port needs all three files: certificate, key and CA"))
	}
	return errors.Join(errs...)
}

// leaderTag gives the tag that the leader of a database should have, "" for any.
func (c *Config) leaderTag(database string) string {
	if tag, ok := c.LeaderTags[database]; ok {
		return tag
	}
	return c.LeaderTags[""]
}

// emulated turns the configured round trips into the endpoint's.
func emulated(delays []PeerDelay) *transport.Latency {
	l := &transport.Latency{RTT: map[string]time.Duration{}}
	for _, d := range delays {
		l.RTT[d.Addr] = d.RTT
	}
	return l
}

// QueryLog says which statements of clients are logged. The zero value logs none.
type QueryLog struct {
	Enabled    bool
	Begins     bool          // also when they begin, whatever they take
	Threshold  time.Duration // only those that took as long, from RUN to the last row or the error
	Parameters bool          // with their parameters

	ObfuscateLiterals bool // with their literals masked
}
