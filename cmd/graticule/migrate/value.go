package migrate

import (
	"fmt"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j/dbtype"

	"graticule/graph"
	"graticule/graph/temporal"
)

const secondsOfDay = 24 * 60 * 60

// valueOf converts a property value of the driver. What cannot be kept exactly is an error.
func valueOf(x any) (v graph.Value, err error) {
	switch x := x.(type) {
	case bool:
		return graph.Bool(x), nil
	case int64:
		return graph.Int(x), nil
	case float64:
		return graph.Float(x), nil
	case string:
		return graph.String(x), nil
	case []byte:
		return graph.Bytes(x), nil
	case []any:
		list := make([]graph.Value, len(x))
		for i := range x {
			if list[i], err = valueOf(x[i]); err != nil {
				return v, err
			}
		}
		return graph.List(list), nil
	case dbtype.Date:
		return graph.DateOf(x.Time().Unix() / secondsOfDay), nil
	case dbtype.LocalTime:
		return graph.LocalTimeOf(nanosOfDay(x.Time())), nil
	case dbtype.Time:
		_, offset := x.Time().Zone()
		return graph.TimeOf(nanosOfDay(x.Time()), int32(offset)), nil
	case dbtype.LocalDateTime: // in UTC, which is the local zone
		return graph.LocalDateTimeOf(x.Time().Unix(), int32(x.Time().Nanosecond())), nil
	case time.Time:
		return dateTimeOf(x)
	case dbtype.Duration:
		d, err := temporal.Whole(x.Months, x.Days, x.Seconds, int64(x.Nanos))
		return graph.DurationOf(d), err
	case dbtype.Point2D:
		return graph.PointOf(graph.Point{SRID: int(x.SpatialRefId), X: x.X, Y: x.Y}), nil
	case dbtype.Point3D:
		return graph.PointOf(graph.Point{SRID: int(x.SpatialRefId), X: x.X, Y: x.Y, Z: x.Z}), nil
	case *dbtype.InvalidValue:
		return v, x.Err
	}
	return v, fmt.Errorf("the value has a type that Bolt 5 lacks; store it as a list or a string in the source: %.100v", x)
}

func nanosOfDay(t time.Time) int64 {
	h, m, s := t.Clock()
	return int64((h*60+m)*60+s)*int64(time.Second) + int64(t.Nanosecond())
}

func dateTimeOf(t time.Time) (graph.Value, error) {
	_, offset := t.Zone()
	zone := &graph.Zone{Offset: int32(offset)}
	if name := t.Location().String(); name != "Offset" { // the driver's name for a fixed offset
		loc, err := temporal.Load(name)
		if err != nil {
			return graph.Null, err
		}
		zone = temporal.At(loc, true, t.Unix())
		zone.Name = name
	}
	return graph.DateTimeOf(t.Unix(), int32(t.Nanosecond()), zone), nil
}
