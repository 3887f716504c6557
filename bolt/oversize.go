package bolt

import (
	"errors"
	"fmt"
	"time"

	"graticule/graph"
	"graticule/status"
)

// A refused message is read to its end, because a client looks for the answer only then. One that exceeds the limit
// by skipFactor times the limit plus skipMin costs the connection.
const (
	skipFactor = 8
	skipMin    = 16 << 20
)

// strangerPatience is how long a client that has not logged in may take to send the rest of a refused message.
const strangerPatience = 2 * time.Second

var errEndless = errors.New("a message does not end")

// oversize refuses a message that has outgrown the limit; chunk is the size of its next chunk.
func (c *conn) oversize(chunk int) ([]byte, error) {
	limit := c.messageMax.Load()
	if limit == loginMessageMax { // strangers get little patience, and no lines in the log
		_ = c.net.SetReadDeadline(time.Now().Add(strangerPatience))
		return c.refuse(chunk, loginTooLarge())
	}
	c.server.cfg.Logger.Warn("a Bolt message is too large", "connection", c.info.ID, "client", c.info.Client, "limit", limit)
	size := fmt.Sprintf("%d bytes", limit)
	if limit%(1<<20) == 0 {
		size = fmt.Sprintf("%d MiB", limit>>20)
	}
	return c.refuse(chunk, status.New(status.RequestInvalid, "08N06",
		"The message is larger than %s, the limit that server.bolt.max_message_size sets. Send the data in parts.", size))
}

// loginValuesMax bounds the values in HELLO and LOGON, which take far more memory than their bytes while a login waits.
const loginValuesMax = 256

func loginTooLarge() error {
	return status.New(status.Unauthorized, "42NFF", "The credentials are too large: before a login, a message may have %d KiB "+
		"and %d values.", loginMessageMax>>10, loginValuesMax)
}

// checkLoginSize refuses the fields of HELLO or LOGON if they are too many.
func checkLoginSize(m *graph.Map) error {
	pending := []graph.Value{graph.MapOf(m)}
	for i := 0; i < len(pending); i++ {
		var inner *graph.Map
		if pending[i].Kind() == graph.KindMap {
			inner = pending[i].AsMap()
		}
		items := pending[i].AsListOrNil()
		if len(pending)+len(items)+inner.Len() > loginValuesMax {
			return loginTooLarge()
		}
		pending = append(pending, items...)
		for j := range inner.Len() {
			_, v := inner.At(j)
			pending = append(pending, v)
		}
	}
	return nil
}
