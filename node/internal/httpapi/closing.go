package httpapi

import "net/http"

// closingWriter ends the connection after its response if load balancers have taken the server out by the time the
// response begins. Deciding when the request arrives would be too early: a write that finds no leader waits for seconds.
type closingWriter struct {
	http.ResponseWriter
	takenOut func() bool
	code     int
	begun    bool
}

// begin sends the header. It must also be called when the handler has returned.
func (w *closingWriter) begin() {
	if w.begun {
		return
	}
	if w.begun = true; w.takenOut() {
		w.Header().Set("Connection", "close")
	}
	if w.code != 0 {
		w.ResponseWriter.WriteHeader(w.code)
	}
}

// WriteHeader waits for the body, because the query API chooses its status before it commits.
func (w *closingWriter) WriteHeader(code int) {
	if w.code == 0 {
		w.code = code
	}
}

func (w *closingWriter) Write(b []byte) (int, error) {
	w.begin()
	return w.ResponseWriter.Write(b)
}

// Flush implements http.Flusher.
func (w *closingWriter) Flush() { _ = w.FlushError() }

// FlushError and Unwrap serve http.ResponseController.
func (w *closingWriter) FlushError() error {
	w.begin()
	return http.NewResponseController(w.ResponseWriter).Flush()
}

func (w *closingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (n *Server) takenOut() bool { return n.Drain.Begun() || n.Quorum.Evicted() }
