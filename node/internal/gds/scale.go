package gds

import (
	"iter"
	"math"
	"slices"

	"graticule/analytics/projection"
	"graticule/graph"
)

func scalings() []algorithm {
	const summary = "scalerStatistics WRITTEN MILLIS " + timingColumns
	return []algorithm{{
		name: "scaleProperties", description: "Scales node properties and joins them into one list.",
		rows: "nodeId scaledProperty", summary: summary, sequential: true, configure: configureScaleProperties,
		summaries: map[mode]string{write: "WRITTEN scalerStatistics MILLIS " + timingColumns},
	}}
}

func configureScaleProperties(cfg *config, _ mode) task {
	cfg.require("scaler")
	names, s := cfg.names(cfg.require("nodeProperties")), readScaler(cfg)
	if len(names) == 0 {
		cfg.fail(invalid("`nodeProperties` must not be empty."))
	}
	return task{footprint{perNode: 32}, func(in *input) (result, error) {
		table := numberTable{rows: len(in.IDs)}
		ends := make([]int, len(names))
		for i, name := range names {
			if err := table.add(in, name); err != nil {
				return result{}, err
			}
			ends[i] = table.width
		}
		if err := in.job.Reserve(8 * int64(table.width) * int64(table.rows+8)); err != nil {
			return result{}, err
		}
		rows := table.fill()
		spreads, statistics, from := s.scaleColumns(slices.Values(rows), table.width), fields{}, 0
		for i, name := range names {
			statistics[name], from = s.statistics(spreads[from:ends[i]]), ends[i]
		}
		return summarised(rows, fields{"scalerStatistics": statistics}), nil
	}}
}

// numberTable joins node properties into one row of floats for each node. Missing values are NaN.
type numberTable struct {
	rows, width int
	copiers     []func(u int, row []float64)
}

func (t *numberTable) add(in *input, name string) error {
	column, err := in.Column(name)
	switch c := column.(type) {
	case nil:
		return err
	case projection.Lists[int64]:
		return addLists(t, in, name, c)
	case projection.Lists[float32]:
		return addLists(t, in, name, c)
	case projection.Lists[float64]:
		return addLists(t, in, name, c)
	}
	values, err := in.numbers(name)
	at := t.width
	t.width, t.copiers = at+1, append(t.copiers, func(u int, row []float64) { row[at] = values[u] })
	return err
}

func addLists[T int64 | float32 | float64](t *numberTable, in *input, name string, lists projection.Lists[T]) error {
	first := slices.IndexFunc(lists, func(list []T) bool { return list != nil })
	if first < 0 {
		return nil
	}
	at, width := t.width, len(lists[first])
	for u, list := range lists {
		if list != nil && len(list) != width {
			return invalid("Node property `%s` has %d elements for node %d but %d for node %d.",
				name, width, in.IDs[first], len(list), in.IDs[u])
		}
	}
	t.width, t.copiers = at+width, append(t.copiers, func(u int, row []float64) {
		for i, x := range lists[u] {
			row[at+i] = float64(x)
		}
		for i := len(lists[u]); i < width; i++ {
			row[at+i] = math.NaN()
		}
	})
	return nil
}

func (t *numberTable) fill() projection.Lists[float64] {
	rows, all := make(projection.Lists[float64], t.rows), make([]float64, t.rows*t.width)
	for u := range rows {
		rows[u] = all[u*t.width : (u+1)*t.width : (u+1)*t.width]
		for _, copyTo := range t.copiers {
			copyTo(u, rows[u])
		}
	}
	return rows
}

// spread describes numbers.
type spread struct{ count, least, most, mean, deviation, absoluteSum float64 }

// scaleColumns scales each column by the numbers in it, and leaves NaN as it is.
func (s scaler) scaleColumns(rows iter.Seq[[]float64], width int) []spread {
	spreads := slices.Repeat([]spread{{least: math.Inf(1), most: math.Inf(-1)}}, width)
	for row := range rows {
		for i, x := range row {
			if d := &spreads[i]; !math.IsNaN(x) {
				d.count, d.mean, d.absoluteSum = d.count+1, d.mean+x, d.absoluteSum+math.Abs(x)
				if x < d.least {
					d.least = x
				}
				if x > d.most {
					d.most = x
				}
			}
		}
	}
	for i := range spreads {
		spreads[i].mean /= spreads[i].count
	}
	for row := range rows {
		for i, x := range row {
			if d := &spreads[i]; !math.IsNaN(x) {
				d.deviation += (x - d.mean) * (x - d.mean)
			}
		}
	}
	shifts, divisors := make([]float64, width), make([]float64, width)
	for i := range spreads {
		spreads[i].deviation = math.Sqrt(spreads[i].deviation / spreads[i].count)
		shifts[i], divisors[i] = s.line(spreads[i])
	}
	logarithmic := s.kind == "LOG"
	for row := range rows {
		for i, x := range row {
			switch {
			case logarithmic:
				row[i] = math.Log(x + s.offset)
			case divisors[i] < 1e-15:
				row[i] = 0
			default:
				row[i] = (x - shifts[i]) / divisors[i]
			}
		}
	}
	return spreads
}

// statistics lists what the scaler used of each column.
func (s scaler) statistics(spreads []spread) fields {
	lists := map[string][]float64{}
	for _, d := range spreads {
		for key, x := range map[string]map[string]float64{
			"MINMAX": {"min": d.least, "max": d.most}, "MAX": {"absMax": max(d.most, -d.least)}, "CENTER": {"avg": d.mean},
			"MEAN": {"min": d.least, "max": d.most, "avg": d.mean}, "STDSCORE": {"avg": d.mean, "std": d.deviation},
		}[s.kind] {
			lists[key] = append(lists[key], x)
		}
	}
	out := fields{}
	for key, list := range lists {
		out[key] = list
	}
	return out
}

// scaler normalises scores.
type scaler struct {
	kind   string
	offset float64 // of LOG
}

func readScaler(cfg *config) (s scaler) {
	kinds := []string{"NONE", "MINMAX", "MAX", "MEAN", "CENTER", "LOG", "STDSCORE", "L1NORM", "L2NORM"}
	if v := cfg.get("scaler"); v.Kind() == graph.KindMap {
		inner := newConfig(v)
		s = scaler{kinds[inner.choice(inner.require("type"), kinds...)], inner.number("offset", 0, -unbounded, unbounded)}
		cfg.fail(inner.done())
		cfg.echo["scaler"] = s.kind
		return s
	}
	return scaler{kind: kinds[cfg.choice("scaler", kinds...)]}
}

// line returns what a scaler other than LOG subtracts from each number, and what it then divides by.
func (s scaler) line(d spread) (shift, divisor float64) {
	switch s.kind {
	case "MINMAX":
		return d.least, d.most - d.least
	case "MAX":
		return 0, max(d.most, -d.least)
	case "MEAN":
		return d.mean, d.most - d.least
	case "CENTER":
		return d.mean, 1
	case "STDSCORE":
		return d.mean, min(d.deviation, d.most-d.least) // rounding leaves equal numbers a deviation
	case "L1NORM":
		return 0, d.absoluteSum
	case "L2NORM":
		return 0, math.Sqrt(d.count) * math.Hypot(d.mean, d.deviation)
	}
	return 0, 1
}

func (s scaler) apply(scores []float64) {
	if s.kind != "NONE" {
		s.scaleColumns(slices.Chunk(scores, 1), 1)
	}
}
