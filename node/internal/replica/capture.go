package replica

import (
	"cmp"
	"context"

	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
)

func captureSetting(def *catalog.Database) graphstore.CaptureSetting {
	if def.Capture.Mode == "" {
		return graphstore.CaptureSetting{Version: def.Capture.Version}
	}
	mode, _ := graphstore.ParseCaptureMode(def.Capture.Mode)
	return graphstore.CaptureSetting{Mode: mode, Version: def.Capture.Version}
}

// changeRetention returns the limits of a database's change log: its options, or else this server's settings.
func (n *Set) changeRetention(opened *catalog.Database) graphstore.ChangeRetention {
	own, settings := opened.Capture.Retention, n.Dynamic().ChangeRetention
	if state, _ := n.Catalog.State(); state != nil {
		if now := state.Database(opened.Name); now != nil && now.ID == opened.ID {
			own = now.Capture.Retention
		}
	}
	settings.Time, settings.Bytes = cmp.Or(own.Time, settings.Time), cmp.Or(own.Bytes, settings.Bytes)
	return settings
}

// wantedCapture returns the capture setting of this server's catalog.
func (d *Replica) wantedCapture() graphstore.CaptureSetting { return captureSetting(d.Placement()) }

// FollowCapture waits until this replica has turned capture on or off, if its catalog is ahead of it in that.
func (d *Replica) FollowCapture(ctx context.Context) error {
	def, applied := d.Placement(), d.Store.Capture()
	if wanted := captureSetting(def); wanted.Version <= applied.Version || applied.On() == (wanted.Mode != graphstore.CaptureOff) {
		return nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, leaderPatience, failure.ErrNoLeader)
	defer cancel()
	index, err := d.n.logCapture(ctx, def)
	if err != nil {
		return err
	}
	return d.waitApplied(ctx, index)
}

// EnforceCapture returns once the log of a database has the capture setting of def, or a newer one.
func (n *Set) EnforceCapture(ctx context.Context, def *catalog.Database) error {
	ctx, cancel := context.WithTimeoutCause(ctx, leaderPatience, failure.ErrNoLeader)
	defer cancel()
	_, err := n.logCapture(ctx, def)
	return err
}

func (n *Set) logCapture(ctx context.Context, def *catalog.Database) (index uint64, err error) {
	req := peer.Request{Op: "capture", Database: def.ID, Payload: captureSetting(def).Append(nil)}
	for {
		switch leader := n.ReachedLeader(ctx, def); {
		case leader == "" && def.Offline: // whoever starts it has seen the setting
			return 0, nil
		case leader == "":
			err = failure.ErrNoLeader
		case leader == n.ID:
			index, err = n.logCaptureHere(ctx, req)
		default:
			err = n.Peers.Call(ctx, leader, req, &index)
		}
		if err == nil || !local.Sleep(ctx, pause()) {
			return index, err
		}
	}
}

func (n *Set) logCaptureHere(ctx context.Context, req peer.Request) (uint64, error) {
	d := n.Get(req.Database)
	if d == nil || d.Door == nil {
		return 0, commit.ErrNotLeader
	}
	setting, err := graphstore.DecodeCaptureSetting(req.Payload)
	if err != nil {
		return 0, err
	}
	return d.Door.SetCapture(ctx, setting)
}

func (n *Set) opCapture(ctx context.Context, req peer.Request) (any, error) {
	return n.logCaptureHere(ctx, req)
}
