package replica

import (
	"time"

	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/replication/stream"
	"graticule/telemetry"
)

// observe hears of the stages of traced commits at this primary.
func (d *Replica) observe(e replication.Entry, stage consensus.Stage, began, ended time.Time) {
	d.n.Traces.Entry(e, telemetry.Stage{Name: string(stage), Database: d.Def.Name, Role: "primary", Began: began, Ended: ended})
}

// received hears of the entries that this secondary has applied.
func (d *Replica) received(e replication.Entry, began, ended time.Time) {
	d.n.Traces.Entry(e, telemetry.Stage{Name: string(consensus.Apply), Database: d.Def.Name, Role: "secondary", Linked: true, Began: began, Ended: ended})
}

// shipped gives what hears of the entries that this primary has sent to a secondary.
func (n *Set) shipped(group, subscriber string) stream.Observer {
	d := n.Get(group)
	if d == nil {
		return nil
	}
	return func(e replication.Entry, began, ended time.Time) {
		n.Traces.Entry(e, telemetry.Stage{Name: "stream.ship", Database: d.Def.Name, Role: "primary", Peer: subscriber, Linked: true, Began: began, Ended: ended})
	}
}
