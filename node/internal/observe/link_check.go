package observe

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/region"
	"graticule/transport"
)

// Causes that take more than this server's own connections to tell.
const (
	UDPBlocked  transport.Cause = "UDP_BLOCKED"
	EmptyFolder transport.Cause = "EMPTY_FOLDER"
	NotServing  transport.Cause = "NOT_SERVING"
)

// ReachOperation asks a server whether it reaches the one in Servers.
const ReachOperation = "reaches"

const (
	probeTimeout = 3 * time.Second
	witnessesMax = 3
)

// LinkCheck is the outcome of a check. A server that is reached can still have a problem.
type LinkCheck struct {
	Reached bool
	transport.Problem
}

// Reaches reports whether a server answers at its advertised address.
func (m *LinkMonitor) Reaches(ctx context.Context, server string) bool {
	return m.probe(ctx, m.address(server), server) == nil
}

func (m *LinkMonitor) probe(ctx context.Context, address, server string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	peer, err := m.Network.Probe(ctx, address, "") // a wanted id would have each check of a stale address logged
	if err == nil && peer.Server != server {
		return fmt.Errorf("%w: %s", transport.ErrWrongServer, peer.Server)
	}
	return err
}

// address returns a server's advertised address. Gossip has it before the catalog does.
func (m *LinkMonitor) address(server string) string {
	if member, ok := m.Members.Topology().Member(server); ok {
		return member.Cluster
	}
	if state, _ := m.Catalog.State(); state.Servers[server] != nil {
		return state.Servers[server].Cluster
	}
	return ""
}

// Check dials a server's advertised address anew. It takes up to 5 s.
func (m *LinkMonitor) Check(ctx context.Context, server string) LinkCheck {
	if server == m.Network.Server() {
		var remotes []string
		for _, link := range m.Network.Links() {
			remotes = append(remotes, link.Remote)
		}
		return LinkCheck{true, loopbackProblem(m.address(server), m.Members.Announced(server), remotes...)}
	}
	address := m.address(server)
	err := m.probe(ctx, address, server)
	if err == nil {
		return LinkCheck{true, loopbackProblem(address, m.Members.Announced(server), m.Network.Links()[server].Remote)}
	}
	if state, _ := m.Catalog.State(); state.Servers[server] != nil {
		// An enabled one may be just a namesake, unless the leader of system has judged otherwise.
		reported := slices.ContainsFunc(state.Events, func(e catalog.Event) bool {
			return e.Kind == catalog.EventEmptyFolder && strings.Contains(e.Message, server)
		})
		if next := state.Successor(server, m.isAlive); next != nil && (next.State == "Free" || reported) {
			return LinkCheck{false, transport.Problem{Cause: EmptyFolder, Detail: state.EmptyFolderMessage(server, next)}}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	witnesses, asked := m.askWitnesses(ctx, server)
	problem := m.Network.Explain(ctx, address, server, err)
	for ; asked > 0 && problem.Cause == transport.NoUDPAnswer; asked-- {
		if name := <-witnesses; name != "" {
			problem = transport.Problem{Cause: UDPBlocked, Detail: fmt.Sprintf("UDP is blocked between this server and %s, "+
				"which %s does reach: allow that UDP port in both directions (a rule for TCP does not open it)", address, name)}
		}
	}
	return LinkCheck{false, problem}
}

func (m *LinkMonitor) isAlive(server string) bool {
	member, _ := m.Members.Topology().Member(server)
	return member.State == region.Alive
}

// askWitnesses asks some other servers whether they reach one. Each answer is the name of one that does, or "".
func (m *LinkMonitor) askWitnesses(ctx context.Context, server string) (answers chan string, asked int) {
	answers = make(chan string, witnessesMax)
	for _, other := range m.Members.Topology().Alive() {
		if other.ID == server || other.ID == m.Network.Server() || asked == witnessesMax {
			continue
		}
		asked++
		go func() {
			if m.AskReaches(ctx, other.ID, server) {
				answers <- other.Name
			} else {
				answers <- ""
			}
		}()
	}
	return answers, asked
}

// loopbackProblem reports an advertised address that is a loopback address on the server's own machine, although the
// server talks to other machines.
func loopbackProblem(advertised, announced string, remotes ...string) transport.Problem {
	if own, err := netip.ParseAddrPort(announced); err == nil && own.Addr().IsLoopback() {
		for _, remote := range remotes {
			if at, err := netip.ParseAddrPort(remote); err == nil && !at.Addr().IsLoopback() {
				return transport.Problem{Cause: transport.LoopbackAddress, Detail: fmt.Sprintf("on its own machine, %s is the "+
					"loopback address %s: correct server.cluster.advertised_address, or the name's line in /etc/hosts", advertised, own.Addr())}
			}
		}
	}
	return transport.Problem{}
}
