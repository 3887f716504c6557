package sim

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"graticule/internal/testing/simhost"
)

// worldChoices are the arguments of the line `world`, beside its features and the seed of its clients and its loss.
var worldChoices = choices{
	"servers":     "3 3 3 3 4 4 5 1",
	"primaries":   "3 3 3 1", // and the secondaries, as far as there are servers
	"secondaries": "0 1 2",
	"latency":     "10ms 1ms 40ms 75ms", // one way, between regions
	"addresses":   "names names numbers",
	"identity":    "files files files files files files files secret", // deriving keys from a secret is slow on purpose
	"raftlog":     "large small",
	"cache":       "large large small",
	"healing":     "off off 12s",
}

const mainDatabase = "orders"

func (w *world) setUp() {
	w.network = simhost.NewNetwork(uint64(w.args.int("seed")), w.args.duration("latency"))
	w.laptop = w.network.Add("laptop", "").Start()
	var err error
	w.bucket, err = w.network.NewBucket()
	w.must(err)
	w.identity, err = writeIdentity(w.newFolder("identity"))
	w.must(err)

	w.writeKey()

	servers := w.args.int("servers")
	primaries := min(w.args.int("primaries"), servers)
	w.main = w.newSite("a", servers, mainDatabase, primaries, min(w.args.int("secondaries"), servers-primaries))
	w.addDatabase(w.main, mainDatabase).fill()
	for _, name := range slices.Sorted(maps.Keys(features)) {
		if f := features[name]; w.has(name) && f.setUp != nil {
			f.setUp(w)
		}
	}
	w.settle()
	w.ready = time.Now()
	w.main.startClients()
}

// region is that of the i-th server of a site.
func region(i int) string { return fmt.Sprint("r", i%3) }
