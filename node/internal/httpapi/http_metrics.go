package httpapi

import (
	"net/http"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

const concurrentScrapes = 4

// MetricsByPrivilege serves all series but those of databases that the caller may not monitor.
func MetricsByPrivilege(all prometheus.Gatherer) http.Handler {
	running := make(chan struct{}, concurrentScrapes)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case running <- struct{}{}:
			defer func() { <-running }()
		default:
			http.Error(w, "Too many concurrent scrapes; try again later.", http.StatusServiceUnavailable)
			return
		}
		hidden := func(m *dto.Metric) bool {
			return slices.ContainsFunc(m.Label, func(l *dto.LabelPair) bool {
				return l.GetName() == "database" && !mayMonitor(r, l.GetValue())
			})
		}
		visible := prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
			families, err := all.Gather()
			for _, f := range families {
				f.Metric = slices.DeleteFunc(f.Metric, hidden)
			}
			return slices.DeleteFunc(families, func(f *dto.MetricFamily) bool { return len(f.Metric) == 0 }), err
		})
		serveMetrics(w, r, visible)
	})
}
