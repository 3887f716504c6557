package apoc

import (
	"math"
	"strings"
	"time"

	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/graph/temporal"
)

var units = map[string]time.Duration{"ms": time.Millisecond, "milli": time.Millisecond, "millis": time.Millisecond, "milliseconds": time.Millisecond, "s": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "minute": time.Minute, "minutes": time.Minute, "h": time.Hour, "hour": time.Hour, "hours": time.Hour, "d": 24 * time.Hour, "day": 24 * time.Hour, "days": 24 * time.Hour}

const defaultPattern = "yyyy-MM-dd HH:mm:ss"

func textOrDefault(v graph.Value, otherwise string) string {
	if text := textOr(v, ""); text != "" {
		return text
	}
	return otherwise
}

// unitOf gives the milliseconds of a unit.
func unitOf(v graph.Value) (int64, error) {
	name := textOr(v, "ms")
	unit, ok := units[strings.ToLower(name)]
	if !ok {
		return 0, illegal("The unit: %s is not correct", name)
	}
	return unit.Milliseconds(), nil
}

// zoneOf gives a time zone, UTC where there is none of that name; an offset needs GMT before it.
func zoneOf(v graph.Value) *time.Location {
	name := textOr(v, "")
	if zone := zoneNamed(name); zone != nil && (!offsetForm.MatchString(name) || strings.HasPrefix(name, "GMT")) {
		return zone
	}
	return time.UTC
}

// zoneID gives the time zone of a name or offset, and fails where there is none.
func zoneID(v graph.Value) (*time.Location, error) {
	name := v.AsString()
	zone := zoneNamed(name)
	if _, short := shortZones[name]; zone == nil || short {
		return nil, &failure{"java.time.zone.ZoneRulesException", "Unknown time-zone ID: " + name}
	}
	return zone, nil
}

// converted gives n units of from milliseconds in units of to milliseconds, the
// greatest or least number there is when it is beyond them.
func converted(n, from, to int64) int64 {
	if from <= to {
		return n / (to / from)
	}
	by := from / to
	switch {
	case n > math.MaxInt64/by:
		return math.MaxInt64
	case n < math.MinInt64/by:
		return math.MinInt64
	}
	return n * by
}

// readTime reads a text by a pattern of the older kind.
func readTime(text string, pattern, zone graph.Value) (time.Time, error) {
	p, err := simplePattern(textOrDefault(pattern, defaultPattern))
	if err != nil {
		return time.Time{}, err
	}
	t, ok := p.readLeniently(text, zoneOf(zone))
	if !ok {
		return t, &failure{"java.text.ParseException", `Unparseable date: "` + text + `"`}
	}
	return t, nil
}

// dateFunctions are apoc.date.* and apoc.temporal.*.
func dateFunctions() []*fn.Function {
	written := func(t time.Time, pattern string) (graph.Value, error) {
		p, err := simplePattern(pattern)
		if err != nil {
			return graph.Null, err
		}
		b, err := p.format(nil, momentOf(t), true)
		return graph.String(string(b)), err
	}
	const zoned = "format = " + defaultPattern + " :: STRING, timezone = "
	return []*fn.Function{
		function("apoc.date.currentTimestamp() :: INTEGER", "The milliseconds since 1970, now.", func(*fn.Context, []graph.Value) (graph.Value, error) {
			return graph.Int(time.Now().UnixMilli()), nil
		}),
		ofNulls("apoc.date.format(time :: INTEGER, unit = ms :: STRING, "+zoned+" :: STRING) :: STRING", "A time since 1970 written by a pattern.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			unit, err := unitOf(a[1])
			if err != nil || a[0].IsNull() {
				return graph.Null, err
			}
			return written(inLegacyZone(time.UnixMilli(converted(a[0].AsInt(), unit, 1)), zoneOf(a[3])), textOrDefault(a[2], defaultPattern))
		}),
		ofNulls("apoc.date.parse(time :: STRING, unit = ms :: STRING, "+zoned+" :: STRING) :: INTEGER", "The time since 1970 that a text tells by a pattern.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			text := textOr(a[0], "")
			if strings.TrimSpace(text) == "" {
				return graph.Null, nil
			}
			unit, err := unitOf(a[1])
			if err != nil {
				return graph.Null, err
			}
			t, err := readTime(text, a[2], a[3])
			return graph.Int(t.UnixMilli() / unit), err
		}),
		ofNulls("apoc.date.convert(time! :: INTEGER, unit :: STRING, toUnit :: STRING) :: INTEGER", "A time in another unit.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			from, err := unitOf(a[1])
			if err != nil {
				return graph.Null, err
			}
			to, err := unitOf(a[2])
			if err != nil {
				return graph.Null, err
			}
			return graph.Int(converted(a[0].AsInt(), from, to)), nil
		}),
		ofNulls("apoc.date.add(time! :: INTEGER, unit :: STRING, addValue! :: INTEGER, addUnit :: STRING) :: INTEGER", "A time with another added, which may be in another unit.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			unit, err := unitOf(a[1])
			if err != nil {
				return graph.Null, err
			}
			added, err := unitOf(a[3])
			if err != nil {
				return graph.Null, err
			}
			return graph.Int(a[0].AsInt() + converted(a[2].AsInt(), added, unit)), nil
		}),
		function("apoc.date.convertFormat(temporal :: STRING, currentFormat! :: STRING, convertTo! = yyyy-MM-dd :: STRING) :: STRING", "A date or time in another pattern than it is written in.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			if a[0].AsString() == "" {
				return graph.Null, nil
			}
			from, err := newPattern(a[1].AsString())
			if err != nil {
				return graph.Null, err
			}
			to, err := newPattern(a[2].AsString())
			if err != nil {
				return graph.Null, err
			}
			m, _, err := from.strict(a[0].AsString())
			if err != nil {
				return graph.Null, err
			}
			b, err := to.format(nil, m, false)
			return graph.String(string(b)), err
		}),
		function("apoc.date.field(time :: INTEGER, unit! = d :: STRING, timezone! = UTC :: STRING) :: INTEGER", "One part of a time in milliseconds since 1970, such as its hours.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			zone, err := zoneID(a[2])
			if err != nil {
				return graph.Null, err
			}
			m := momentOf(time.UnixMilli(a[0].AsInt()).In(zone))
			parts := map[string]int{"year": m.year, "month": m.month, "w": weekday(m), "weekday": weekday(m)}
			for name, unit := range units {
				parts[name] = map[time.Duration]int{time.Millisecond: m.nanos / 1e6, time.Second: m.second, time.Minute: m.minute, time.Hour: m.hour, 24 * time.Hour: m.day}[unit]
			}
			name := strings.ToLower(a[1].AsString())
			n, ok := parts[name]
			if !ok {
				n, ok = parts[strings.TrimSuffix(name, "s")]
			}
			if !ok {
				return graph.Null, illegal("The unit: %s is not correct", a[1].AsString())
			}
			return graph.Int(int64(n)), nil
		}),
		ofNulls("apoc.date.fields(date :: STRING, pattern = "+defaultPattern+" :: STRING) :: MAP", "The parts of a date or time that is written by a pattern.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			out := &graph.Map{}
			if a[0].IsNull() {
				return graph.MapOf(out), nil
			}
			p, err := newPattern(textOrDefault(a[1], defaultPattern))
			if err != nil {
				return graph.Null, err
			}
			m, read, err := p.strict(a[0].AsString())
			if err != nil {
				return graph.Null, err
			}
			put := func(name, letter string, whole bool, n int) {
				if whole || read.has(letter) {
					out.Put(name, graph.Int(int64(n)))
				}
			}
			put("years", "u", m.date, m.year)
			put("months", "M", m.date, m.month)
			put("days", "d", m.date, m.day)
			if m.date {
				read.fields['E'] = weekday(m)
			}
			put("weekdays", "E", m.date, read.fields['E'])
			put("hours", "H", m.clock, m.hour)
			put("minutes", "m", m.clock, m.minute)
			put("seconds", "s", m.clock, m.second)
			out.Put("zoneid", graph.String(read.zoneLabel()))
			return graph.MapOf(out), nil
		}),
		function("apoc.date.fromISO8601(time :: STRING) :: INTEGER", "The milliseconds since 1970 of a time such as 2020-01-02T03:04:05Z.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			p, err := newPattern("iso_offset_date_time")
			if err != nil {
				return graph.Null, err
			}
			m, _, err := p.strict(a[0].AsString())
			return graph.Int(m.time().UnixMilli()), err
		}),
		ofNulls("apoc.date.toISO8601(time :: INTEGER, unit = ms :: STRING) :: STRING", "A time since 1970 such as 2020-01-02T03:04:05.000Z.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			unit, err := unitOf(a[1])
			if err != nil || a[0].IsNull() {
				return graph.Null, err
			}
			return written(time.UnixMilli(converted(a[0].AsInt(), unit, 1)).UTC(), "yyyy-MM-dd'T'HH:mm:ss.SSSX")
		}),
		function("apoc.date.systemTimezone() :: STRING", "The server's time zone.", func(*fn.Context, []graph.Value) (graph.Value, error) {
			if name := time.Local.String(); name != "Local" && name != "UTC" {
				return graph.String(name), nil
			}
			return graph.String("Etc/UTC"), nil
		}),
		ofNulls("apoc.date.toYears(value! :: ANY, format = "+defaultPattern+" :: STRING) :: FLOAT", "Milliseconds, or a date by a pattern, as years of 365 days.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			const year = 365 * 24 * 3600 * 1000
			if a[0].IsNumber() {
				return graph.Float(float64(int64(a[0].Number())) / year), nil
			}
			t, err := readTime(textOf(a[0]), a[1], graph.Null)
			return graph.Float(1970 + float64(t.UnixMilli())/year), err
		}),
		function("apoc.temporal.format(temporal! :: ANY, format! = yyyy-MM-dd :: STRING) :: STRING", "A temporal value written by a pattern, or by the name of one.", formatTemporal),
		function("apoc.temporal.formatDuration(input! :: ANY, format! :: STRING) :: STRING", "A duration written by a pattern.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			if a[0].Kind() != graph.KindDuration {
				return graph.Null, &failure{"java.lang.ClassCastException", "class " + javaClass(a[0]) + " cannot be cast to a duration"}
			}
			return formatTemporal(c, a)
		}),
		ofNulls("apoc.temporal.toZonedTemporal(time :: STRING, format = "+defaultPattern+" :: STRING, timezone! = UTC :: STRING) :: ZONED DATETIME", "The time that a text tells by a pattern, in a time zone.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			if a[0].IsNull() {
				return graph.Null, nil
			}
			zone, err := zoneID(a[2])
			if err != nil {
				return graph.Null, err
			}
			t, err := readTime(a[0].AsString(), a[1], a[2])
			if err != nil {
				return graph.Null, err
			}
			return graph.DateTimeOf(t.Unix(), int32(t.Nanosecond()), temporal.At(zone, strings.IndexAny(zone.String(), "+-") != 0, t.Unix())), nil
		}),
	}
}

// weekday counts from Monday, which is 1.
func weekday(m moment) int { return (int(m.time().Weekday())+6)%7 + 1 }

func formatTemporal(_ *fn.Context, a []graph.Value) (graph.Value, error) {
	m, ok := temporalMoment(a[0])
	if !ok {
		return graph.String(javaText(a[0])), nil
	}
	if m.zone != nil && strings.EqualFold(a[1].AsString(), "iso_instant") {
		m = momentOf(m.time().UTC())
	}
	p, err := newPattern(a[1].AsString())
	if err != nil {
		return graph.Null, failed("the format %s cannot be read: %v", a[1].AsString(), err)
	}
	b, err := p.format(nil, m, false)
	if err != nil {
		return graph.Null, failed("the format %s does not fit the value %s: %v", a[1].AsString(), javaText(a[0]), err)
	}
	return graph.String(string(b)), nil
}
