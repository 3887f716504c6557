package session

import (
	"context"
	"math"
	"time"

	"graticule/graph"
	"graticule/status"
)

// takenForLeader tells whether a transaction was sent here as to the leader: in write
// mode, by a driver that routes and has not named a region. Routing tables live for
// minutes, and a server that leads no more passes writes on, so that drivers do not
// learn of the next leader. A pinned or routed transaction gets the same guarantee.
func (t *tx) takenForLeader() bool {
	route := t.s.info.RoutingContext
	strict := route != nil && route["region"] == "" || t.route.pinned || t.s.proxied && t.s.origin.Strict
	return strict && !t.cfg.Read && t.copy != nil
}

// stalenessKey names in a transaction's metadata how old its snapshot may be:
// milliseconds, or a duration.
const stalenessKey = "maxStaleness"

// awaitFresh waits until the copy has what was committed longer ago than the
// transaction allows. The leader is asked only when the last answer is older than that.
func (t *tx) awaitFresh(ctx context.Context) error {
	if t.cfg.Metadata == nil || t.copy == nil {
		return nil
	}
	v, given := t.cfg.Metadata.Get(stalenessKey)
	if !given {
		return nil
	}
	var most time.Duration
	switch {
	case v.Kind() == graph.KindInt && v.AsInt() >= 0 && v.AsInt() <= int64(math.MaxInt64/time.Millisecond):
		most = time.Duration(v.AsInt()) * time.Millisecond
	case v.Kind() == graph.KindDuration && v.AsDuration().Months == 0 && v.AsDuration().Days == 0 && v.AsDuration().Seconds >= 0 && v.AsDuration().Seconds < 1e9:
		most = time.Duration(v.AsDuration().Seconds)*time.Second + time.Duration(v.AsDuration().Nanos)
	default:
		return status.New(status.ArgumentError, "22N01", "%s takes milliseconds or a duration of hours, minutes and seconds.", stalenessKey)
	}
	d := t.copy
	if last := d.Confirmed.Load(); last != nil && time.Since(*last) <= most {
		return nil
	}
	began := time.Now()
	wait, cancel := context.WithTimeout(ctx, t.n.Dynamic().BookmarkTimeout)
	defer cancel()
	if err := d.Current(wait); err != nil {
		if context.Cause(ctx) != nil {
			return context.Cause(ctx)
		}
		return status.New(status.DatabaseUnavailable, "08N09", "Database '%s' may be more than %v behind on this server.", t.def.Name, most)
	}
	d.Confirmed.Store(&began)
	return nil
}
