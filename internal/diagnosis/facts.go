package diagnosis

import (
	"slices"
	"strings"
	"time"
)

// Statements are those whose rows a Cluster holds, by the name of their table. statusMessage and options are left out
// because they can quote a value or a seed's URL; the column cause says only which known message a replica has.
func Statements() map[string]string {
	const columns = "name, type, serverID, address, access, role, writer, requestedStatus, currentStatus, " +
		"currentPrimariesCount, currentSecondariesCount, requestedPrimariesCount, requestedSecondariesCount, " +
		"lastCommittedTxn, replicationLag"
	return map[string]string{
		"servers": "SHOW SERVERS YIELD serverId, name, address, httpAddress, httpsAddress, state, health, hosting, " +
			"requestedHosting, tags, modeConstraint, version, region, zone",
		"databases": "SHOW DATABASES YIELD " + columns + ", statusMessage RETURN " + columns + ", CASE " +
			"WHEN statusMessage CONTAINS 'histories have diverged' THEN '" + string(diverged) + "' " +
			"WHEN statusMessage CONTAINS 'only primary runs on an older copy' THEN '" + string(primaryRestored) + "' END AS cause",
		"events":        "CALL dbms.cluster.events()",
		"survivability": "CALL dbms.cluster.survivability()",
		"format-level":  "CALL dbms.cluster.formatLevel()",
		"connectivity":  "CALL dbms.cluster.checkConnectivity()",
	}
}

// Row is one row of a statement, by column name.
type Row map[string]any

// Text returns a string column, or "" for null.
func (r Row) Text(column string) string {
	text, _ := r[column].(string)
	return text
}

// Cluster is everything that is known of a cluster at one time.
type Cluster struct {
	Taken   time.Time
	Tables  map[string][]Row // as one server sees them; empty if no server is ready
	Servers []*Server
	Links   []Link
	Gaps    []string // tables that could not be read
	// Direct is set if each server was asked at its own HTTP port, so that silence says something about its process.
	Direct bool
}

// Link is what one server measures on its way to another, as GET /console/api/round-trips gives it.
type Link struct {
	From, To      string // ids
	Loss          float64
	PacketsLost   uint64
	Cause, Detail string // as in dbms.cluster.checkConnectivity
}

// Server is what was learned by asking one server.
type Server struct {
	ID, Name string   // a server that the cluster does not list has its address as its name
	Failure  string   // why it gave no facts
	Waiting  *Waiting // what it said instead, if it is not ready
	Gaps     []string // what it did not give
	Report   Report
	Metrics  []Sample
	// Offset is how far its clock is ahead of the collector's, at least.
	Offset time.Duration
	// BoltFailure says why its advertised Bolt address does not answer.
	BoltFailure string
	// Detour is set if its advertised HTTP address does not answer, but another one does.
	Detour bool
}

// Report is the answer to GET /diagnostics. It holds no secret, user name, statement or graph value.
type Report struct {
	ServerID     string               `json:"serverId"`
	Name         string               `json:"name"`
	Version      string               `json:"version"`
	Platform     string               `json:"platform"`
	Processors   int                  `json:"processors"`
	Started      time.Time            `json:"started"`
	Now          time.Time            `json:"now"`
	Quorum       bool                 `json:"quorum"`
	Certificates map[string]time.Time `json:"certificates"` // expiry by port
	Settings     map[string]string    `json:"settings"`     // those that were set
	Transactions []Transaction        `json:"transactions"`
	Log          []LogEntry           `json:"log"`
}

// ClockOffset returns the least offset that explains a report which was asked for and received at these times.
func (r Report) ClockOffset(asked, received time.Time) time.Duration {
	return max(0, r.Now.Sub(received)) + min(0, r.Now.Sub(asked))
}

// LogEntry is one record of a server's log, after redaction.
type LogEntry struct {
	Time    time.Time         `json:"time"`
	Level   string            `json:"level"`
	Message string            `json:"msg"`
	Attrs   map[string]string `json:"attrs,omitempty"`
}

// Transaction is an open transaction. Its id is unique only on its server.
type Transaction struct {
	ID            string `json:"id"`
	Database      string `json:"database"`
	Status        string `json:"status"`
	ElapsedMillis int64  `json:"elapsedMillis"`
	Locks         int64  `json:"locks"`
	BlockedBy     string `json:"blockedBy,omitempty"`
	WaitMillis    int64  `json:"waitMillis,omitempty"`
}

// Sample is one series of a server's metrics, without the prefix graticule_.
type Sample struct {
	Name     string  `json:"name"`
	Database string  `json:"database,omitempty"`
	Value    float64 `json:"value"`
}

const metricsRead = " servers_alive is_leader disk_full disk_free_bytes databases_failed transaction_memory_bytes " +
	"transaction_memory_limit_bytes replication_lag_seconds replication_silence_seconds backup_timestamp_seconds " +
	"archive_restorable archive_failing archive_lag_seconds archive_gaps standby_lag_seconds commit_time_ahead_seconds "

// Reads reports whether a rule looks at a metric.
func Reads(metric string) bool { return strings.Contains(metricsRead, " "+metric+" ") }

// Answered reports whether the server said anything, even that it is not ready.
func (s *Server) Answered() bool { return s.Failure == "" || s.Waiting != nil }

// Reach orders servers by how much of the cluster they see. The tables should come from the highest.
func (s *Server) Reach() float64 {
	alive, _ := s.metric("servers_alive")
	if s.Report.Quorum {
		return alive + 0.5
	}
	return alive
}

func (s *Server) metric(name string) (value float64, known bool) {
	if i := slices.IndexFunc(s.Metrics, func(m Sample) bool { return m.Name == name }); i >= 0 {
		return s.Metrics[i].Value, true
	}
	return 0, false
}

// row returns the row of a table for the server with an id, or nil.
func (c *Cluster) row(table, id string) Row {
	for _, row := range c.Tables[table] {
		if id != "" && row.Text("serverId") == id {
			return row
		}
	}
	return nil
}

// hostedBy returns the databases that should have a replica on one of the named servers.
func (c *Cluster) hostedBy(names []string) []string {
	databases := []string{system}
	for _, row := range c.Tables["servers"] {
		if hosting, _ := row["requestedHosting"].([]any); slices.Contains(names, row.Text("name")) {
			for _, name := range hosting {
				if text, ok := name.(string); ok {
					databases = append(databases, text)
				}
			}
		}
	}
	return databases
}
