package routing

import (
	"strconv"
	"strings"
	"time"
)

// ReceiveTimeout returns how long a routing driver should wait for a silent server; 0 means the default of all
// connections. remote says that the driver is in another region than the server, and so outlives the loss of that one.
// driver is the product of its bolt_agent, such as "neo4j-go/5.28.4".
func (c *Config) ReceiveTimeout(remote bool, driver string) time.Duration {
	if remote && c.RemoteFailoverTimeout > 0 && timesSilenceOnly(driver) {
		return c.RemoteFailoverTimeout
	}
	return c.FailoverTimeout
}

// timesSilenceOnly reports whether a driver is known to apply the timeout to nothing but the server's silence. Python
// before version 6 also limits the whole upload of a statement by it, and JavaScript counts time in which the
// application blocks the event loop. A short timeout would fail such programs against a healthy server.
func timesSilenceOnly(driver string) bool {
	name, version, _ := strings.Cut(driver, "/")
	version, _, _ = strings.Cut(version, ".")
	major, _ := strconv.Atoi(version)
	return name == "neo4j-go" || name == "neo4j-java" || name == "neo4j-python" && major >= 6
}

// forgetfulTTL lets a driver find the next leader well within the 30 s for which it retries a transaction.
const forgetfulTTL = 5 * time.Second

// HomeTTL returns how long a driver may keep the table of its user's home database, if others may be kept for ttl.
// In sessions that name no database, the JavaScript driver (5.28 to at least 6.3) uses that table, but removes a dead
// server from another one. It would dial a dead leader until the table expires.
func HomeTTL(ttl time.Duration, driver string) time.Duration {
	if strings.HasPrefix(driver, "neo4j-javascript/") {
		return min(ttl, forgetfulTTL)
	}
	return ttl
}
