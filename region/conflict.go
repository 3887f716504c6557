package region

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/serf/serf"

	"graticule/transport"
)

// When two live servers have one id, each asks the others at which address they know that id, and the one without a
// majority stops. Serf's own resolution is off: it reads member records without their lock, and it stops a server
// whose query merely timed out.
const (
	addressQuery = "address" // the payload is a server id; the answer its address, or empty
	// Releases 0.1.0 and 0.2.0 answer only serf's query, with a type byte and a serf.Member in MessagePack.
	legacyAddressQuery = serf.InternalQueryPrefix + "conflict"

	voteTimeout = time.Second
)

// A voteResult is what a server does about another one with its id.
type voteResult string

const (
	voteStay  voteResult = "stay"
	voteStop  voteResult = "stop"
	voteRetry voteResult = "retry"
)

// countVotes decides from the addresses at which others know this server's id. Voters are all other members, also those
// that are down. A tie stops both servers, which is safe.
func countVotes(own string, answers []string, voters int) voteResult {
	if len(answers) == 0 && voters > 0 {
		return voteRetry
	}
	matching := 0
	for _, a := range answers {
		if a == own {
			matching++
		}
	}
	if 2*matching > len(answers) {
		return voteStay
	}
	return voteStop
}

// resolveConflicts holds a vote whenever another process with this server's id answers. It returns ErrConflict after
// a lost vote, with gossip shut down so that no farewell is sent in the name of the winner.
func (d *Directory) resolveConflicts(ctx context.Context) error {
	for warned := false; ; {
		var other string
		select {
		case other = <-d.border.contested:
		case <-ctx.Done():
			return nil
		}
		result, err := d.vote(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return fmt.Errorf("ask which of two servers with this server's id stays: %w", err)
		case result == voteStay || !d.runsAt(ctx, other): // the other one may have stopped meanwhile
		case result == voteStop:
			d.cfg.Logger.Error("another process runs with this server's id", "addr", other)
			return d.withdraw()
		case result == voteRetry:
			if !warned {
				warned = true
				d.cfg.Logger.Warn("another server has this server's id; one of them stops when a third server answers")
			}
			d.border.contest(other)
		}
	}
}

func (d *Directory) vote(ctx context.Context) (voteResult, error) {
	answers, err := d.askAddress(ctx, addressQuery, func(b []byte) string { return string(b) })
	if err == nil && len(answers) == 0 {
		answers, err = d.askAddress(ctx, legacyAddressQuery, legacyAddress)
	}
	return countVotes(d.border.address, answers, len(d.Topology().Members())-1), err
}

// askAddress sends a query for this server's id and collects the answers until the timeout.
func (d *Directory) askAddress(ctx context.Context, query string, decode func([]byte) string) ([]string, error) {
	d.telling <- struct{}{} // Query reads this server's record, which SetTags rewrites
	pending, err := d.serf.Query(query, []byte(d.cfg.Self.ID), &serf.QueryParam{Timeout: voteTimeout})
	<-d.telling
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, pending.Close)()
	var answers []string
	for r := range pending.ResponseCh() {
		answers = append(answers, decode(r.Payload))
	}
	return answers, nil
}

// answerAddress answers an addressQuery about another server, and ignores any other event.
func (d *Directory) answerAddress(e serf.Event) {
	q, ok := e.(*serf.Query)
	if !ok || q.Name != addressQuery || string(q.Payload) == d.cfg.Self.ID {
		return
	}
	var address string
	members := d.serf.Members()
	if i := slices.IndexFunc(members, func(m serf.Member) bool { return m.Name == string(q.Payload) }); i >= 0 {
		address = gossipAddress(&members[i])
	}
	if err := q.Respond([]byte(address)); err != nil {
		d.cfg.Logger.Debug("an address query was not answered", "error", err)
	}
}

func legacyAddress(answer []byte) string {
	var m serf.Member
	if len(answer) == 0 || codec.NewDecoderBytes(answer[1:], &codec.MsgpackHandle{}).Decode(&m) != nil {
		return ""
	}
	return gossipAddress(&m)
}

func gossipAddress(m *serf.Member) string {
	return net.JoinHostPort(m.Addr.String(), strconv.Itoa(int(m.Port)))
}

// contest asks for a vote on the process at an address, unless one is pending.
func (b *border) contest(address string) { offer(b.contested, address) }

// runsAt reports whether another process with this server's id answers at an address.
func (d *Directory) runsAt(ctx context.Context, address string) bool {
	_, err := d.probe(ctx, address, dialLimit)
	return isTwin(err)
}

// isTwin reports whether a probe has failed because it reached another process with this server's id.
func isTwin(err error) bool { return errors.Is(err, transport.ErrSameID) }
