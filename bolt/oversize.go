package bolt

import (
	"errors"
	"fmt"
	"time"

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

// declaresMore reports whether the lists, maps and structures of a message have more items than the limit. It only reads
// their headers, so that nothing is allocated for a message that is refused. What is malformed is left to the decoder.
func declaresMore(msg []byte, limit int) bool {
	for left := uint64(limit); len(msg) > 0; {
		var items, skip uint64
		marker := msg[0]
		msg = msg[1:]
		switch high, low := marker&0xF0, uint64(marker&0x0F); {
		case high == 0x80: // short string
			skip = low
		case high == 0x90, high == 0xA0: // short list, short map
			items = low
		case high == 0xB0: // structure, with its tag
			items, skip = low, 1
		case marker == 0xC1: // float
			skip = 8
		case marker >= 0xC8 && marker <= 0xCB: // integer
			skip = 1 << (low & 3)
		case marker >= 0xCC && marker <= 0xD2: // bytes, string
			skip, msg = cutSize(msg, 1<<(low&3))
		case marker >= 0xD4 && marker <= 0xDA: // list, map
			items, msg = cutSize(msg, 1<<(low&3))
		}
		if skip > uint64(len(msg)) || items > uint64(len(msg)) { // the decoder stops here too
			return false
		} else if items > left {
			return true
		}
		left, msg = left-items, msg[skip:]
	}
	return false
}

// cutSize reads a big-endian size of so many bytes.
func cutSize(msg []byte, width int) (size uint64, rest []byte) {
	width = min(width, len(msg))
	for _, b := range msg[:width] {
		size = size<<8 | uint64(b)
	}
	return size, msg[width:]
}
