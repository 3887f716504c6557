package bolt

import (
	"errors"
	"fmt"

	"graticule/status"
)

// A refused message is read to its end, because a client looks for the answer only then. One that exceeds the limit
// by skipFactor times the limit plus skipMin costs the connection.
const (
	skipFactor = 8
	skipMin    = 16 << 20
)

var errEndless = errors.New("a message does not end")

// oversize refuses a message that has outgrown the limit; chunk is the size of its next chunk.
func (c *conn) oversize(chunk int) ([]byte, error) {
	limit := c.messageMax.Load()
	if limit == loginMessageMax { // strangers get neither patience nor lines in the log
		return nil, errEndless
	}
	c.server.cfg.Logger.Warn("a Bolt message is too large", "connection", c.info.ID, "client", c.info.Client, "limit", limit)
	size := fmt.Sprintf("%d bytes", limit)
	if limit%(1<<20) == 0 {
		size = fmt.Sprintf("%d MiB", limit>>20)
	}
	return c.refuse(chunk, status.New(status.RequestInvalid, "08N06",
		"The message is larger than %s, the limit that server.bolt.max_message_size sets. Send the data in parts.", size))
}
