package node

import (
	"context"

	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/telemetry"
)

// openTraces sets tracing up.
func (n *Node) openTraces() (func(), error) {
	var err error
	n.local.Traces, err = telemetry.New(context.Background(), telemetry.Config{
		Server: n.local.ID, Name: n.local.Name(), Region: n.cfg.Region, Zone: n.cfg.Zone, Version: local.Version,
		Failure: traced, Logger: n.local.Log, IgnoreInvalid: true, SlowThreshold: n.cfg.SlowTraceThreshold,
	})
	if err != nil {
		return nil, err
	}
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), shutdownGrace)
		defer cancel()
		if err := n.local.Traces.Close(ctx); err != nil {
			n.local.Log.Warn("send the last spans", "error", err)
		}
	}, nil
}

// traced gives the code of a failure for its span. The message stays out: it may quote data or a password.
func traced(err error) (code, text string) {
	code = failure.Of(err).Code
	return code, code
}
