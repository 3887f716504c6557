package diagnosis

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// availability gives each server that takes no part in the cluster one reason. Servers with the same reason are one
// problem.
func (f *findings) availability() {
	by := map[Kind][]*Server{}
	for _, s := range f.Servers {
		kind := f.absence(s)
		by[kind] = append(by[kind], s)
	}
	for _, s := range by[diskHung] {
		f.add(critical(diskHung, "Repair or reattach its volume. If that takes long, stop the server.").on(s.Name),
			"the disk of server %s does not answer", s.Name)
	}
	for _, s := range by[emptyFolder] {
		f.cameBackEmpty(s)
	}
	for _, s := range by[duplicate] {
		f.add(critical(duplicate, "Stop the process that was started on the copy. Do not erase either folder before "+
			"you know which is the original.").on(s.Name), "two processes run as server %s%s", s.Name, f.detail(s))
	}
	f.distrust(by[distrust])
	for _, s := range by[clusterAddress] {
		remedy := "Set server.cluster.advertised_address to an address that resolves and that the other servers reach."
		f.add(critical(clusterAddress, remedy).on(s.Name),
			"the advertised cluster address of server %s does not lead to it%s", s.Name, f.detail(s))
	}
	for _, s := range by[smallMTU] {
		f.add(critical(smallMTU, "Raise the MTU of the tunnel or interface on the way to at least 1,280 bytes.").on(s.Name),
			"the path to server %s drops large UDP packets%s", s.Name, f.detail(s))
	}
	if names := namesOf(by[cutOff]); len(names) > 0 {
		remedy := "Allow UDP in both directions between the cluster ports of all servers" + f.clusterPorts(by[cutOff]) + "."
		f.add(critical(cutOff, remedy).on(names...), "%s, but UDP to the cluster port does not get through",
			subject(names, "runs", "run"))
	}
	f.down(by[down])
	for _, s := range f.Servers {
		if s.Waiting != nil && !slices.Contains(by[diskHung], s) {
			f.notReady(s)
		}
		f.addresses(s)
	}
}

// absence returns why a server takes no part in the cluster, or "".
func (f *findings) absence(s *Server) Kind {
	row := f.row("servers", s.ID)
	if row == nil && s.Waiting == nil && len(f.Tables["servers"]) > 0 {
		return "" // an address that the user gave, and that is not of this cluster
	}
	if w := s.Waiting; w != nil && w.For == ForDisk {
		return diskHung
	}
	probed, _ := f.probed(s)
	if row.Text("health") == "Available" && s.Waiting == nil {
		return probed // gossip finds detours that replication does not have
	}
	if probed == emptyFolder || f.successor(row) != nil {
		return emptyFolder
	}
	if w := s.Waiting; w != nil {
		switch {
		case w.For == ForName:
			return clusterAddress
		case w.Distrust:
			return distrust
		}
		return notReady
	}
	if Distrusts(s.Report.Log, s.Report.Now) {
		return distrust
	}
	if probed != "" {
		return probed
	}
	if s.Answered() && f.Direct {
		return cutOff
	}
	return down
}

// probed returns what the servers have found by dialing one's cluster address: a kind or "", and a sentence.
func (f *findings) probed(s *Server) (kind Kind, detail string) {
	row := f.row("connectivity", s.ID)
	cause, detail := row.Text("cause"), row.Text("detail")
	for _, link := range f.Links {
		// One that is cut off blames all others.
		if cause == "" && link.To == s.ID && f.row("servers", link.From).Text("health") == "Available" {
			cause, detail = link.Cause, link.Detail
		}
	}
	kind = map[string]Kind{
		"UDP_BLOCKED": cutOff, "MTU_TOO_SMALL": smallMTU, "LOOPBACK_ADDRESS": clusterAddress, "UNTRUSTED": distrust,
		"DUPLICATE_SERVER": duplicate, "EMPTY_FOLDER": emptyFolder,
	}[cause]
	if (cause == "STALE_ADDRESS" || cause == "UNRESOLVED_NAME") && s.Answered() { // both are usual for a stopped pod
		kind = clusterAddress
	}
	return kind, detail
}

// detail returns the sentence of probed, to follow a problem's text.
func (f *findings) detail(s *Server) string {
	if _, detail := f.probed(s); detail != "" {
		return ": " + detail
	}
	return ""
}

const (
	lossMin = 0.005 // the share of lost packets from which the Prometheus rule warns
	lostMin = 5     // on an idle link a single packet is above that share
)

// links reports lossy links by the server that has the most of them, since one bad interface spoils all of its links.
func (f *findings) links() {
	lossy := slices.DeleteFunc(slices.Clone(f.Links), func(l Link) bool {
		return l.Loss < lossMin || l.PacketsLost < lostMin || !f.steady(l.From) || !f.steady(l.To)
	})
	name := func(id string) string { return f.row("servers", id).Text("name") }
	slices.SortFunc(lossy, func(a, b Link) int {
		return cmp.Or(cmp.Compare(name(a.From), name(b.From)), cmp.Compare(name(a.To), name(b.To)))
	})
	for len(lossy) > 0 {
		count, worst := map[string]int{}, lossy[0].To
		for _, l := range lossy {
			for _, id := range []string{l.To, l.From} {
				if count[id]++; count[id] > count[worst] {
					worst = id
				}
			}
		}
		p, peers := warning(lossyLink, "Check the path between them, and their UDP buffers."), []string{}
		lossy = slices.DeleteFunc(lossy, func(l Link) bool {
			if l.From != worst && l.To != worst {
				return false
			}
			peers = append(peers, name(l.From), name(l.To))
			text := fmt.Sprintf("%.1f%% of the packets from %s to %s are lost", 100*l.Loss, name(l.From), name(l.To))
			p.Consequences = append(p.Consequences, Problem{Kind: lossyLink, Severity: Warning, Text: text})
			return true
		})
		slices.Sort(peers)
		peers = slices.DeleteFunc(slices.Compact(peers), func(peer string) bool { return peer == name(worst) })
		f.add(p.on(append([]string{name(worst)}, peers...)...), "packets are lost between server %s and %s",
			name(worst), strings.Join(peers, ", "))
	}
}

// steady reports whether a server is available and has run for long enough that what was sent while it was down no longer
// counts as lost.
func (f *findings) steady(id string) bool {
	return f.row("servers", id).Text("health") == "Available" && !slices.ContainsFunc(f.Servers, func(s *Server) bool {
		return s.ID == id && s.Report.Now.Sub(s.Report.Started) < time.Minute
	})
}

func (f *findings) clusterPorts(servers []*Server) string {
	var addresses []string
	for _, s := range servers {
		if address := f.row("connectivity", s.ID).Text("port-address"); address != "" {
			addresses = append(addresses, address)
		}
	}
	if len(addresses) == 0 {
		return ""
	}
	return ", here " + strings.Join(addresses, ", ")
}

// successor returns the server that runs under the name of an unavailable one, or nil.
func (f *findings) successor(old Row) Row {
	for _, row := range f.Tables["servers"] {
		if old != nil && row.Text("name") == old.Text("name") && row.Text("health") == "Available" &&
			row.Text("serverId") != old.Text("serverId") {
			return row
		}
	}
	return nil
}

func (f *findings) cameBackEmpty(s *Server) {
	const text = "server %s came back with an empty data folder; its old id is %s"
	if hosting, _ := f.row("servers", s.ID)["requestedHosting"].([]any); !slices.ContainsFunc(hosting, isUserDatabase) {
		remedy := "Its replicas were replaced. Run `graticule decommission " + s.ID + "`."
		f.add(warning(emptyFolder, remedy).on(s.Name), text, s.Name, s.ID)
		return
	}
	remedy := "If its old volume still exists, stop it and attach that. Otherwise run "
	if next := f.successor(f.row("servers", s.ID)); next.Text("state") == "Free" {
		remedy += fmt.Sprintf("ENABLE SERVER '%s', then ", next.Text("serverId"))
	}
	f.add(critical(emptyFolder, remedy+"`graticule decommission "+s.ID+"`.").on(s.Name), text, s.Name, s.ID)
}

func isUserDatabase(name any) bool { return name != system }

// distrust blames the servers that see the fewest others, since both sides of a failed handshake report it.
func (f *findings) distrust(servers []*Server) {
	if len(servers) == 0 {
		return
	}
	seen := func(s *Server) int {
		if s.Waiting != nil {
			return s.Waiting.Seen
		}
		return int(s.Reach())
	}
	fewest := seen(slices.MinFunc(servers, func(a, b *Server) int { return seen(a) - seen(b) }))
	suspects := namesOf(slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return seen(s) > fewest }))
	remedy := "Give all servers the same server.cluster.secret, or valid certificates of one authority, " +
		"and restart those that differ."
	f.add(critical(distrust, remedy).on(namesOf(servers)...), "%s a different cluster secret than another server, "+
		"or a certificate is not trusted", subject(suspects, "has", "have"))
}

func (f *findings) down(servers []*Server) {
	names := namesOf(servers)
	if len(names) == 0 {
		return
	}
	remedy := "Start the server, or read in its log why it stopped."
	if !f.Direct {
		remedy += " If it runs, `graticule diagnose` tells why it is cut off."
	}
	if slices.ContainsFunc(f.found, func(p Problem) bool { return p.Kind == noLeader }) {
		remedy += " Nothing can be decommissioned without a quorum: if the data folders are lost, follow docs/recovery.md."
	} else if len(f.Tables["servers"]) > 0 {
		remedy += " If it will not return, run `graticule decommission`."
	}
	f.add(critical(down, remedy).on(names...), "%s unavailable", subject(names, "is", "are"))
}

func (f *findings) notReady(s *Server) {
	p := critical(notReady, "Its log says how far it is.").on(s.Name)
	switch s.Waiting.For {
	case ForServers:
		p.Remedy = "Start the other servers. If they run, check dbms.cluster.endpoints, and UDP between the cluster ports."
		p = p.of(system)
	case ForQuorum:
		p.Remedy = "Start a majority of the primaries. If they run, check UDP between the cluster ports."
		p = p.of(system)
	case Dropped:
		p = warning(notReady, "Stop it.").on(s.Name)
	case ForStep, Stopping:
		p.Severity = Warning
	}
	f.add(p, "server %s says: %v", s.Name, s.Waiting)
}

// addresses judges the advertised addresses. If the collector reaches none of them, it may be outside their network.
func (f *findings) addresses(s *Server) {
	address := f.row("servers", s.ID).Text("address")
	switch {
	case s.BoltFailure == "" || s.Failure != "":
	case s.Detour:
		remedy := "Drivers on this machine cannot route to it either. If they should, correct server.default_advertised_address."
		f.add(warning(boltAddress, remedy).on(s.Name),
			"this machine reaches neither advertised address of server %s: %s", s.Name, s.BoltFailure)
	default:
		f.add(critical(boltAddress, "Correct server.bolt.advertised_address and restart it, or open that port.").on(s.Name),
			"server %s advertises %s to drivers, where Bolt does not answer: %s", s.Name, address, s.BoltFailure)
	}
}

func (f *findings) membership() {
	running := map[string]bool{} // not from SHOW SERVERS, whose column is the version of Neo4j that a server stands in for
	for _, s := range f.Servers {
		running[s.Report.Version] = true
	}
	for _, row := range f.Tables["servers"] {
		name := row.Text("name")
		if row.Text("health") != "Available" {
			continue
		}
		switch row.Text("state") {
		case "Free":
			f.add(warning(idleServer, "Run ENABLE SERVER, or stop it and run DROP SERVER.").on(name),
				"server %s is not enabled and hosts nothing", name)
		case "Deallocated":
			f.add(warning(idleServer, "Run DROP SERVER, then stop it.").on(name), "server %s is deallocated and not dropped", name)
		}
	}
	if delete(running, ""); len(running) > 1 {
		f.add(warning(versions, "Finish the rolling upgrade."), "the servers run different versions: %s",
			strings.Join(slices.Sorted(maps.Keys(running)), ", "))
	}
}

func (f *findings) gaps() {
	for _, gap := range f.Gaps {
		remedy := "Run this as a user with the admin role."
		if strings.Contains(gap, context.DeadlineExceeded.Error()) {
			remedy = "The server is slow to answer. Try again, or give diagnose a longer --timeout."
		}
		f.add(warning(incomplete, remedy), "could not read %s", gap)
	}
	for _, s := range f.Servers {
		switch absent := f.absence(s) != ""; {
		case absent:
		case s.Failure != "" && f.Direct:
			remedy := "Check that it runs and that this machine reaches its HTTP port, or give another address of it."
			f.add(warning(incomplete, remedy).on(s.Name), "server %s is not in the archive: %s", s.Name, s.Failure)
		case s.Failure != "":
			f.add(warning(incomplete, "`graticule diagnose` asks it directly.").on(s.Name),
				"server %s gave no details: %s", s.Name, s.Failure)
		}
		for _, gap := range s.Gaps {
			f.add(warning(incomplete, "Logs and profiles need SERVER MANAGEMENT, and a server newer than 0.2.0.").on(s.Name),
				"for server %s the archive lacks %s", s.Name, gap)
		}
	}
}

func namesOf(servers []*Server) []string {
	names := make([]string, len(servers))
	for i, s := range servers {
		names[i] = s.Name
	}
	slices.Sort(names)
	return names
}
