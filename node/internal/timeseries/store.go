package timeseries

import (
	"context"
	"encoding/json"
	"math"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	// Interval is the time between two points.
	Interval = 15 * time.Second
	// Retention is how long a point is kept.
	Retention = 6 * time.Hour

	points = int(Retention / Interval)
	// ringsMax limits the rings of databases to 14 MiB. A database needs up to eight, and none while it is idle.
	ringsMax = 2400
)

// key names a series. The database of a server's own series is "".
type key struct{ database, name string }

// A ring holds the value of point i at i % points. A series without a ring is at rest: see rest.
type ring struct {
	values [points]float32
	active int // the last point that was not at rest
}

// Store holds the series of one server. The zero value is empty.
type Store struct {
	mu      sync.Mutex
	count   int // of all points so far
	times   [points]int64
	rings   map[key]*ring
	refused map[string]bool // databases for which the last point found no ring
}

// Run records a point each Interval until ctx ends.
func (s *Store) Run(ctx context.Context, metrics prometheus.Gatherer, now func() time.Time) {
	ticker := time.NewTicker(Interval)
	defer ticker.Stop()
	var last *reading
	var lastAt time.Time
	for {
		families, _ := metrics.Gather() // after an error it still returns what could be gathered
		next, at := read(families), time.Now()
		if last != nil {
			s.record(now(), derive(last, next, at.Sub(lastAt)))
		}
		last, lastAt = next, at
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

func (s *Store) record(at time.Time, values map[key]float64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rings == nil {
		s.rings = map[key]*ring{}
	}
	slot := s.count % points
	for k, r := range s.rings {
		if r.values[slot] = rest(k.name); s.count-r.active >= points {
			delete(s.rings, k)
		}
	}
	s.refused = map[string]bool{}
	for k, v := range values {
		if math.IsNaN(v) || float32(v) == rest(k.name) {
			continue
		}
		r := s.rings[k]
		if r == nil && k.database != "" && len(s.rings) >= ringsMax {
			s.refused[k.database] = true
			continue
		}
		if r == nil {
			r = new(ring)
			for i := range r.values {
				r.values[i] = rest(k.name)
			}
			s.rings[k] = r
		}
		r.values[slot], r.active = float32(v), s.count
	}
	s.times[slot] = at.Unix()
	s.count++
}

// Chart is the series of a server or of one of its databases. Each has one value for each time.
type Chart struct {
	Times  []int64           `json:"times"` // Unix seconds
	Series map[string]Values `json:"series"`
	// Incomplete is set if the server has more active databases than it keeps series for, and this is one too many.
	Incomplete bool `json:"incomplete,omitempty"`
}

// Read returns the last points of a database, or of the server for "".
func (s *Store) Read(database string, window time.Duration) Chart {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := min(s.count, points, int(max(window, 0)/Interval))
	chart := Chart{Times: make([]int64, n), Series: map[string]Values{}, Incomplete: s.refused[database]}
	for i := range n {
		chart.Times[i] = s.times[(s.count-n+i)%points]
	}
	for _, name := range names(database) {
		values, r, resting := make(Values, n), s.rings[key{database, name}], rest(name)
		for i := range n {
			if values[i] = resting; r != nil {
				values[i] = r.values[(s.count-n+i)%points]
			}
		}
		chart.Series[name] = values
	}
	return chart
}

// Values are the points of one series. NaN, which is null in JSON, means that there was nothing to measure.
type Values []float32

// MarshalJSON keeps four digits, which is more than a chart shows.
func (values Values) MarshalJSON() ([]byte, error) {
	text := []byte{'['}
	for i, v := range values {
		if i > 0 {
			text = append(text, ',')
		}
		if f := float64(v); math.IsNaN(f) || math.IsInf(f, 0) {
			text = append(text, "null"...)
		} else {
			text = strconv.AppendFloat(text, f, 'g', 4, 32)
		}
	}
	return append(text, ']'), nil
}

// UnmarshalJSON reads what another server has marshaled. By default a null would become 0.
func (values *Values) UnmarshalJSON(text []byte) error {
	var numbers []*float32
	if err := json.Unmarshal(text, &numbers); err != nil {
		return err
	}
	*values = make(Values, len(numbers))
	for i, n := range numbers {
		if (*values)[i] = float32(math.NaN()); n != nil {
			(*values)[i] = *n
		}
	}
	return nil
}
