package apoc

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	"unicode"

	"graticule/graph"
	"graticule/graph/temporal"
)

// moment is a date, a time of day or both, as patterns write it. Month and day
// are 0 in durations only.
type moment struct {
	year, month, day            int
	hour, minute, second, nanos int
	date, clock                 bool
	zone                        *time.Location // nil when there is none
	partial                     string         // the letters that have a value although date or clock is false
}

func momentOf(t time.Time) moment {
	year, month, day := t.Date()
	return moment{year, int(month), day, t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), true, true, t.Location(), ""}
}

func (m moment) time() time.Time {
	zone := m.zone
	if zone == nil {
		zone = time.UTC
	}
	return time.Date(m.year, time.Month(m.month), m.day, m.hour, m.minute, m.second, m.nanos, zone)
}

// temporalMoment gives a temporal value as a moment.
func temporalMoment(v graph.Value) (m moment, ok bool) {
	zoned := func(offset int32) *time.Location {
		if offset == 0 {
			return time.FixedZone("Z", 0)
		}
		return time.FixedZone(temporal.FormatOffset(offset), int(offset))
	}
	clock := func(nanos int64) { m = momentOf(time.Unix(0, nanos).UTC()) }
	switch v.Kind() {
	case graph.KindDate:
		m = momentOf(time.Unix(v.Days()*86400, 0).UTC())
		m.clock, m.zone = false, nil
	case graph.KindLocalDateTime:
		m = momentOf(time.Unix(v.EpochSeconds(), int64(v.NanosOfSecond())).UTC())
		m.zone = nil
	case graph.KindDateTime:
		zone := v.Zone().Loc
		if zone == nil {
			zone = zoned(v.Zone().Offset)
		}
		m = momentOf(time.Unix(v.EpochSeconds(), int64(v.NanosOfSecond())).In(zone))
	case graph.KindLocalTime:
		clock(v.NanosOfDay())
		m.date, m.zone = false, nil
	case graph.KindTime:
		clock(v.NanosOfDay())
		m.date, m.zone = false, zoned(v.OffsetSeconds())
	case graph.KindDuration:
		d := v.AsDuration()
		m = moment{int(d.Months / 12), int(d.Months % 12), int(d.Days), int(d.Seconds / 3600), int(d.Seconds / 60 % 60), int(d.Seconds % 60), int(d.Nanos), true, true, nil, ""}
	default:
		return m, false
	}
	return m, true
}

// Letters that only the patterns of names have.
const (
	fraction = '¤' // a point and as many digits as there are; three of them: 3, 6 or 9 digits
	isoWeek  = '§' // year, week and day of a date as in 2020-W27-4
)

const isoTime = "HH:mm[:ss[¤]]"

// namedPatterns are the patterns that have a name.
var namedPatterns = map[string]string{
	"iso_local_date": "yyyy-MM-dd", "iso_date": "yyyy-MM-dd[XXX]", "iso_offset_date": "yyyy-MM-ddXXX", "basic_iso_date": "yyyyMMdd[XX]", "iso_ordinal_date": "yyyy-DDD[XXX]",
	"iso_local_time": isoTime, "iso_time": isoTime + "[XXX]", "iso_offset_time": isoTime + "XXX",
	"iso_local_date_time": "yyyy-MM-dd'T'" + isoTime, "iso_date_time": "yyyy-MM-dd'T'" + isoTime + "[XXX['['V']']]", "iso_offset_date_time": "yyyy-MM-dd'T'" + isoTime + "XXX",
	"iso_zoned_date_time": "yyyy-MM-dd'T'" + isoTime + "XXX['['V']']", "iso_instant": "yyyy-MM-dd'T'HH:mm:ss¤¤¤X", "iso_week_date": "§[XXX]", "rfc_1123_date_time": "EEE, d MMM yyyy HH:mm:ss Z",
	"basic_date": "yyyyMMdd", "basic_date_time": "yyyyMMdd'T'HHmmss.SSSZ", "basic_date_time_no_millis": "yyyyMMdd'T'HHmmssZ", "basic_ordinal_date": "yyyyDDD", "basic_time": "HHmmss.SSSZ", "basic_time_no_millis": "HHmmssZ",
	"date": "yyyy-MM-dd", "date_hour": "yyyy-MM-dd'T'HH", "date_hour_minute": "yyyy-MM-dd'T'HH:mm", "date_hour_minute_second": "yyyy-MM-dd'T'HH:mm:ss",
	"date_hour_minute_second_fraction": "yyyy-MM-dd'T'HH:mm:ss.SSS", "date_hour_minute_second_millis": "yyyy-MM-dd'T'HH:mm:ss.SSS", "date_time": "yyyy-MM-dd'T'HH:mm:ss.SSSZ", "date_time_no_millis": "yyyy-MM-dd'T'HH:mm:ssZ",
	"hour": "HH", "hour_minute": "HH:mm", "hour_minute_second": "HH:mm:ss", "hour_minute_second_fraction": "HH:mm:ss.SSS", "hour_minute_second_millis": "HH:mm:ss.SSS",
	"ordinal_date": "yyyy-DDD", "ordinal_date_time": "yyyy-DDD'T'HH:mm:ss.SSSZ", "time": "HH:mm:ss.SSSZ", "time_no_millis": "HH:mm:ssZ", "t_time": "'T'HH:mm:ss.SSSZ", "t_time_no_millis": "'T'HH:mm:ssZ",
	"year": "yyyy", "year_month": "yyyy-MM", "year_month_day": "yyyy-MM-dd",
}

// datePattern is a pattern such as yyyy-MM-dd'T'HH:mm:ss, in parts.
type datePattern []datePart

// datePart is n times a letter, a text, or a part that may be missing.
type datePart struct {
	letter   rune
	n        int
	text     string
	optional datePattern
	exact    bool // in the first part of an ISO pattern: the day must exist in its month
}

// The letters of Java's two kinds of patterns: the older has no optional parts and reads leniently.
const (
	simpleLetters = "GyYMLwWDdFEuaHkKhmsSzZX"
	newerLetters  = "GyuDMLdQqYwWFEecaHkKhmsSAnVvzOXxZ"
)

func newPattern(text string) (datePattern, error) {
	named, ok := namedPatterns[strings.ToLower(text)]
	p, _, err := readPattern([]rune(cmp.Or(named, text)), newerLetters)
	if ok && strings.Contains(strings.ToLower(text), "iso_") {
		p[0].exact = true
	}
	return p, err
}

func simplePattern(text string) (datePattern, error) {
	p, _, err := readPattern([]rune(text), simpleLetters)
	if err != nil {
		return nil, illegal("The pattern: %s is not correct", text)
	}
	return p, nil
}

// patternMax bounds the characters of a pattern, and so how deep its optional parts may lie in each other.
const patternMax = 1000

func readPattern(text []rune, letters string) (p datePattern, rest []rune, err error) {
	if len(text) > patternMax {
		return nil, nil, illegal("the pattern has %d characters, which is more than %d", len(text), patternMax)
	}
	for len(text) > 0 {
		c, n := text[0], 1
		switch {
		case c == '\'':
			var b strings.Builder
			for ; n < len(text); n++ {
				if text[n] == '\'' && (n+1 == len(text) || text[n+1] != '\'') {
					break
				} else if text[n] == '\'' {
					n++
				}
				b.WriteRune(text[n])
			}
			if n++; n == 2 {
				b.WriteByte('\'')
			}
			p, text = append(p, datePart{text: b.String()}), text[min(n, len(text)):]
			continue
		case c == '[' && letters == newerLetters:
			inner, after, err := readPattern(text[1:], letters)
			if err != nil {
				return nil, nil, err
			}
			p, text = append(p, datePart{optional: inner}), after
			continue
		case c == ']' && letters == newerLetters:
			return p, text[1:], nil
		}
		for n < len(text) && text[n] == c {
			n++
		}
		switch {
		case c == fraction || c == isoWeek || c < unicode.MaxASCII && unicode.IsLetter(c):
			if c < unicode.MaxASCII && !strings.ContainsRune(letters, c) {
				return nil, nil, illegal("Unknown pattern letter: %c", c)
			}
			p = append(p, datePart{letter: c, n: n})
		default:
			p = append(p, datePart{text: string(text[:n])})
		}
		text = text[n:]
	}
	return p, nil, nil
}

// unsupported is the error of a pattern that asks for what a value has not.
func unsupported(letter rune) error {
	name := map[rune]string{'y': "YearOfEra", 'u': "Year", 'M': "MonthOfYear", 'd': "DayOfMonth", 'H': "HourOfDay", 'm': "MinuteOfHour", 's': "SecondOfMinute", 'X': "OffsetSeconds", 'Z': "OffsetSeconds"}[letter]
	if name == "" {
		name = string(letter)
	}
	return &failure{"java.time.temporal.UnsupportedTemporalTypeException", "Unsupported field: " + name}
}

// format appends a moment. The older patterns write some letters otherwise.
func (p datePattern) format(b []byte, m moment, simple bool) ([]byte, error) {
	for _, part := range p {
		switch {
		case part.optional != nil:
			if with, err := part.optional.format(b, m, simple); err == nil {
				b = with
			}
			continue
		case part.letter == 0:
			b = append(b, part.text...)
			continue
		case strings.ContainsRune(m.partial, part.letter):
		case strings.ContainsRune("aHkKhmsSAn¤", part.letter) && !m.clock, strings.ContainsRune("VvzOXxZ", part.letter) && m.zone == nil, strings.ContainsRune("GyuDMLdQqYwWFEec§", part.letter) && !m.date:
			return b, unsupported(part.letter)
		}
		if zone := m.zone.String(); part.letter == 'V' && part.n == 1 && (zone == "Z" || strings.IndexAny(zone, "+-") == 0) {
			return b, unsupported('V') // it is for zones that have a name
		}
		b = part.format(b, m, simple)
	}
	return b, nil
}

func (p datePart) format(b []byte, m moment, simple bool) []byte {
	number := func(n int) []byte { return fmt.Appendf(b, "%0*d", p.n, n) }
	word := func(s string, n int) []byte {
		switch {
		case p.n == 5 && !simple:
			s = s[:1]
		case p.n != 4 && (p.n < 4 || !simple):
			s = s[:min(n, len(s))]
		}
		return append(b, s...)
	}
	if simple && strings.ContainsRune("GyMLd", p.letter) {
		if days := time.Date(m.year, time.Month(m.month), m.day, 0, 0, 0, 0, time.UTC).Unix() / 86400; days < gregorianStart {
			m.year, m.month, m.day = julianDate(days)
		}
	}
	switch letter := p.letter; letter {
	case 'G':
		if m.year < 1 {
			return append(b, "BC"...)
		}
		return append(b, "AD"...)
	case 'u', 'y', 'Y':
		if letter == 'u' && simple {
			return number((int(m.time().Weekday())+6)%7 + 1)
		}
		year := m.year
		if letter == 'Y' {
			year, _ = week(m)
		}
		if simple && year < 1 { // of the era
			year = 1 - year
		}
		if p.n == 2 {
			year %= 100
		}
		return number(year)
	case 'M', 'L':
		if p.n > 2 && m.month > 0 && m.month <= 12 {
			return word(time.Month(m.month).String(), 3)
		}
		return number(m.month)
	case 'd':
		return number(m.day)
	case 'D':
		return number(m.time().YearDay())
	case 'F':
		return number((m.day-1)/7 + 1)
	case 'Q', 'q':
		quarter := (m.month + 2) / 3
		switch {
		case p.n == 3:
			return fmt.Appendf(b, "Q%d", quarter)
		case p.n > 3:
			return append(b, []string{"1st", "2nd", "3rd", "4th"}[(quarter+3)%4]+" quarter"...)
		}
		return number(quarter)
	case 'w':
		_, w := week(m)
		return number(w)
	case 'W':
		first := moment{year: m.year, month: m.month, day: 1}
		return number((m.day-1+int(first.time().Weekday()))/7 + 1)
	case 'E', 'e', 'c':
		if letter != 'E' && p.n < 3 {
			return number(int(m.time().Weekday()) + 1)
		}
		return word(m.time().Weekday().String(), 3)
	case 'a':
		return append(b, map[bool]string{true: "AM", false: "PM"}[m.hour < 12]...)
	case 'H':
		return number(m.hour)
	case 'k':
		return number((m.hour+23)%24 + 1)
	case 'K':
		return number(m.hour % 12)
	case 'h':
		return number((m.hour+11)%12 + 1)
	case 'm':
		return number(m.minute)
	case 's':
		return number(m.second)
	case 'n':
		return number(m.nanos)
	case 'A':
		return number((m.hour*3600+m.minute*60+m.second)*1000 + m.nanos/1e6)
	case 'S':
		if simple {
			return number(m.nanos / 1e6)
		}
		return append(b, (fmt.Sprintf("%09d", m.nanos) + strings.Repeat("0", p.n))[:p.n]...)
	case fraction:
		if m.nanos == 0 {
			return b
		}
		digits := strings.TrimRight(fmt.Sprintf("%09d", m.nanos), "0")
		if p.n == 3 {
			digits += strings.Repeat("0", (9-len(digits))%3)
		}
		return append(append(b, '.'), digits...)
	case isoWeek:
		year, week := m.time().ISOWeek()
		return fmt.Appendf(b, "%04d-W%02d-%d", year, week, weekday(m))
	}
	return p.zone(b, m, simple)
}

// zone writes a time zone or its offset.
func (p datePart) zone(b []byte, m moment, simple bool) []byte {
	offset := offsetAt(m.time())
	switch p.letter {
	case 'z', 'v':
		name := displayName(m.time(), p.n > 3)
		if simple && strings.IndexAny(name, "+-") == 0 {
			b = append(b, "GMT"...)
		}
		return append(b, name...)
	case 'V':
		return append(b, m.zone.String()...)
	}
	sign := byte('+')
	if offset < 0 {
		sign, offset = '-', -offset
	}
	hours, minutes := offset/3600, offset/60%60
	n := p.n
	switch {
	case p.letter == 'X' && offset == 0, p.letter == 'Z' && n == 5 && !simple && offset == 0:
		return append(b, 'Z')
	case p.letter == 'O' && offset == 0, p.letter == 'Z' && n == 4 && !simple && offset == 0:
		return append(b, "GMT"...)
	case p.letter == 'O' && n == 1:
		if b = fmt.Appendf(b, "GMT%c%d", sign, hours); minutes > 0 {
			b = fmt.Appendf(b, ":%02d", minutes)
		}
		return b
	case p.letter == 'O', p.letter == 'Z' && n == 4 && !simple:
		return fmt.Appendf(b, "GMT%c%02d:%02d", sign, hours, minutes)
	case p.letter == 'Z' && (n < 5 || simple):
		n = 2
	}
	switch n {
	case 1:
		if b = fmt.Appendf(b, "%c%02d", sign, hours); minutes > 0 {
			b = fmt.Appendf(b, "%02d", minutes)
		}
		return b
	case 2, 4:
		return fmt.Appendf(b, "%c%02d%02d", sign, hours, minutes)
	}
	return fmt.Appendf(b, "%c%02d:%02d", sign, hours, minutes)
}

// week gives the week of a date and the year that it belongs to, when weeks
// begin on Sunday and the first is that of the first of January.
func week(m moment) (year, n int) {
	t := time.Date(m.year, time.Month(m.month), m.day, 0, 0, 0, 0, time.UTC)
	if saturday := t.AddDate(0, 0, 6-int(t.Weekday())); saturday.Year() > t.Year() {
		return t.Year() + 1, 1
	}
	first := time.Date(t.Year(), 1, 1, 0, 0, 0, 0, time.UTC)
	return t.Year(), (t.YearDay()-1+int(first.Weekday()))/7 + 1
}
