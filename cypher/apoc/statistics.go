package apoc

import (
	"math"
	"slices"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/status"
)

func statisticsFunctions() []*fn.Function {
	const inputs = "(value :: INTEGER | FLOAT, percentiles! = [0.5, 0.75, 0.9, 0.95, 0.99] :: LIST<FLOAT>) :: "
	return []*fn.Function{
		aggregate(1, "apoc.agg.percentiles"+inputs+"LIST<ANY>", "Approximate percentiles of numbers that are not negative.",
			func(c *fn.Context, a []graph.Value) (graph.Value, error) {
				d, err := distributionOf(c, "apoc.agg.percentiles", a[0].AsList())
				out := make([]graph.Value, len(a[1].AsList()))
				for i, share := range a[1].AsList() {
					out[i] = d.at(c, share)
				}
				return graph.List(out), err
			}),
		aggregate(1, "apoc.agg.statistics"+inputs+"MAP",
			"The count and extremes of numbers that are not negative, and their approximate mean, deviation and percentiles.", statistics),
	}
}

func distributionOf(c *fn.Context, function string, numbers []graph.Value) (distribution, error) {
	h := &histogram{}
	for _, v := range numbers {
		switch c.Work(8); {
		case !v.IsNumber():
			return distribution{histogram: &histogram{}}, fn.TypeError("Can't coerce `%s` to Number", fn.Inspect(v))
		case v.Number() < 0 || math.IsNaN(v.Number()) || math.IsInf(v.Number(), 0):
			return distribution{histogram: &histogram{}},
				status.New(status.ProcedureCallFailed, "52N33", "Failed to invoke function `%s`: Caused by: "+
					"java.lang.ArrayIndexOutOfBoundsException: Histogram recorded value cannot be negative.", function)
		}
		h.record(v.Number(), v.Kind() == graph.KindFloat)
	}
	return h.distribution(), nil
}

// at returns the percentile for a share between 0 and 1.
func (d distribution) at(c *fn.Context, share graph.Value) graph.Value {
	switch c.Work(len(d.bounds)); {
	case share.IsNull() || d.total == 0:
		return graph.Null
	case d.floats:
		return graph.Float(d.percentile(100 * share.Number()))
	}
	return graph.Int(whole(d.percentile(100 * share.Number())))
}

func statistics(c *fn.Context, a []graph.Value) (graph.Value, error) {
	numbers := a[0].AsList()
	d, err := distributionOf(c, "apoc.agg.statistics", numbers)
	if err != nil {
		return graph.Null, err
	}
	least, most := graph.Null, graph.Null
	if len(numbers) > 0 {
		least, most = slices.MinFunc(numbers, graph.Compare), slices.MaxFunc(numbers, graph.Compare)
	}
	mean, deviation := d.meanAndDeviation()
	out := params("min", least, "minNonZero", graph.Float(d.minNonZero), "max", most, "total", graph.Int(d.total),
		"mean", graph.Float(mean), "stdev", graph.Float(deviation))
	for _, share := range a[1].AsList() {
		if v := d.at(c, share); !v.IsNull() {
			out.Put(fn.FloatText(share.Number()), v)
		}
	}
	return graph.MapOf(out), nil
}

func statisticsProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		typed(procedure("DEFAULT", "apoc.stats.degrees(relTypes =  :: STRING) :: (type :: STRING, direction :: STRING, total :: INTEGER, "+
			"p50 :: INTEGER, p75 :: INTEGER, p90 :: INTEGER, p95 :: INTEGER, p99 :: INTEGER, p999 :: INTEGER, "+
			"max :: INTEGER, min :: INTEGER, mean :: FLOAT)",
			"Returns the distribution of degrees for each part of a filter; '*' stands for each type in both directions.", degrees)),
		typed(procedure("READ", "apoc.math.regr(label :: STRING, propertyY :: STRING, propertyX :: STRING) :: "+
			"(r2 :: FLOAT, avgX :: FLOAT, avgY :: FLOAT, slope :: FLOAT)",
			"Fits a line through the origin to two properties of the nodes with a label.", regression), "label", "propertyY", "propertyX"),
		typed(procedure("DEFAULT", "apoc.spatial.sortByDistance(paths :: LIST<PATH>) :: (path :: PATH, distance :: FLOAT)",
			"Sorts paths by their length in kilometres, from the latitude and longitude of their nodes.", sortByDistance), "paths"),
	}
}

func degrees(c *call) (rows [][]graph.Value, err error) {
	hops := filtered(c.text("relTypes"))
	if c.text("relTypes") == "*" {
		hops = nil
		for _, typ := range c.Graph.TypeNames() {
			hops = append(hops, hop{typ, graph.Outgoing}, hop{typ, graph.Incoming})
		}
	}
	for _, h := range hops {
		typ, rel := graph.Null, "-[]-"
		if h.typ != "" {
			typ, rel = graph.String(h.typ), "-[:"+quote(h.typ)+"]-"
		}
		direction, pattern := "BOTH", rel
		switch h.dir {
		case graph.Outgoing:
			direction, pattern = "OUTGOING", rel+">"
		case graph.Incoming:
			direction, pattern = "INCOMING", "<"+rel
		}
		total, err := c.column("MATCH ()"+rel+">() RETURN count(*)", nil)
		if err != nil {
			return nil, err
		}
		var all histogram
		err = c.eachRow("MATCH (n) RETURN COUNT { (n)"+pattern+"() }", nil, func(row []graph.Value) error {
			all.record(row[0].Number(), false)
			return nil
		})
		if err != nil {
			return nil, err
		}
		d, row := all.distribution(), []graph.Value{typ, graph.String(direction), total[0]}
		for _, percent := range []float64{50, 75, 90, 95, 99, 99.9, 100, 0} {
			row = append(row, graph.Int(int64(d.percentile(percent))))
		}
		mean, _ := d.meanAndDeviation()
		rows = append(rows, append(row, graph.Float(mean)))
	}
	return rows, nil
}

func regression(c *call) ([][]graph.Value, error) {
	var n, sumX, sumY, sumXX, sumYY, sumXY float64
	text := "MATCH (n:$($label)) WITH n[$x] AS x, n[$y] AS y WHERE x IS NOT NULL AND y IS NOT NULL RETURN x, y"
	err := c.eachRow(text, params("label", c.arg("label"), "x", c.arg("propertyX"), "y", c.arg("propertyY")), func(row []graph.Value) error {
		if !row[0].IsNumber() || !row[1].IsNumber() {
			return &failure{"java.lang.ClassCastException", "the properties must be numbers, but are " + javaText(graph.List(row))}
		}
		x, y := row[0].Number(), row[1].Number()
		n, sumX, sumY = n+1, sumX+x, sumY+y
		sumXX, sumYY, sumXY = sumXX+float64(x*x), sumYY+float64(y*y), sumXY+float64(x*y)
		return nil
	})
	r2, slope := math.NaN(), math.NaN()
	if n >= 2 {
		r2, slope = (sumYY-max(0, sumYY-sumXY*sumXY/sumXX))/sumYY, sumXY/sumXX
	}
	return oneRow(graph.Float(r2), graph.Float(sumX/n), graph.Float(sumY/n), graph.Float(slope)), err
}

func sortByDistance(c *call) (rows [][]graph.Value, err error) {
	const kilometresPerRadian = 180 / math.Pi * 60 * 1.1515 * 1.609344 // by APOC's length of a minute of arc
	for _, path := range c.arg("paths").AsList() {
		var distance, lastLatitude, lastLongitude float64
		for i, n := range path.AsPath().Nodes {
			c.Functions().Work(32)
			properties, _ := c.Functions().Properties(n) // never fails for a node
			y, x := option(properties, "latitude"), option(properties, "longitude")
			if !y.IsNumber() || !x.IsNumber() {
				return nil, illegal("Node with id %s has invalid geo properties", fn.ElementID(c.Functions().DatabaseID, n))
			}
			latitude, longitude := y.Number()*math.Pi/180, x.Number()*math.Pi/180
			if i > 0 {
				cosine := math.Sin(lastLatitude)*math.Sin(latitude) + math.Cos(lastLatitude)*math.Cos(latitude)*math.Cos(lastLongitude-longitude)
				distance += math.Acos(min(max(cosine, -1), 1)) * kilometresPerRadian
			}
			lastLatitude, lastLongitude = latitude, longitude
		}
		rows = append(rows, []graph.Value{path, graph.Float(distance)})
	}
	slices.SortStableFunc(rows, func(a, b []graph.Value) int { return graph.Compare(a[1], b[1]) })
	return rows, nil
}
