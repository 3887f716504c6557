package node

import (
	"runtime"
	"time"

	"graticule/node/internal/diagnostics"
	"graticule/node/internal/local"
)

// diagnose describes this server. Settings for which show returns false are left out.
func (n *Node) diagnose(show func(setting string) bool) diagnostics.Report {
	settings := map[string]string{}
	for _, s := range n.now().Settings {
		if s.Explicit && show(s.Name) {
			settings[s.Name] = diagnostics.Setting(s.Name, s.Value)
		}
	}
	return diagnostics.Report{
		ServerID: n.local.ID, Name: n.local.Name(), Version: local.Version,
		Platform: runtime.Version() + " " + runtime.GOOS + "/" + runtime.GOARCH, Processors: runtime.GOMAXPROCS(0),
		Started: n.local.Metrics.Began, Quorum: n.http.Quorum.Reached(), Now: time.Now(),
		Certificates: n.certificateExpiries(), Settings: settings, Log: n.recentLog.Entries(),
	}
}
