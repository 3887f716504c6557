package node

import (
	"log"
	"log/slog"
	"strings"
)

// httpErrorLog sends what net/http reports, such as failed TLS handshakes, to the server's log.
func httpErrorLog(to *slog.Logger) *log.Logger { return log.New(httpErrors{to}, "", 0) }

type httpErrors struct{ log *slog.Logger }

func (h httpErrors) Write(line []byte) (int, error) {
	h.log.Warn("an HTTP connection failed", "detail", strings.TrimSpace(string(line)))
	return len(line), nil
}
