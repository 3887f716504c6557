package httpapi

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"regexp"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

var wholeBound = regexp.MustCompile(`([{,](?:le|quantile)="\d+)\.0"`)

// serveMetrics also offers OpenMetrics, the only text format with exemplars. Its encoder writes le="1.0" for le="1",
// which Prometheus 2 takes for another series, so the labels are restored: users' queries select by them.
func serveMetrics(w http.ResponseWriter, r *http.Request, metrics prometheus.Gatherer) {
	buffer := &bufferedResponse{ResponseWriter: w, status: http.StatusOK}
	promhttp.HandlerFor(metrics, promhttp.HandlerOpts{EnableOpenMetrics: true, DisableCompression: true}).ServeHTTP(buffer, r)
	body := buffer.body.Bytes()
	if strings.Contains(w.Header().Get("Content-Type"), "openmetrics") {
		body = wholeBound.ReplaceAll(body, []byte(`$1"`))
	}
	if buffer.status != http.StatusOK || !strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		w.WriteHeader(buffer.status)
		_, _ = w.Write(body) // the client may have gone
		return
	}
	w.Header().Set("Content-Encoding", "gzip")
	z := gzip.NewWriter(w)
	_, _ = z.Write(body)
	_ = z.Close()
}

type bufferedResponse struct {
	http.ResponseWriter
	status int
	body   bytes.Buffer
}

func (b *bufferedResponse) WriteHeader(status int) { b.status = status }

func (b *bufferedResponse) Write(p []byte) (int, error) { return b.body.Write(p) }
