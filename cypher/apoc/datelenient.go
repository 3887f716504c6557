package apoc

import (
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// lenientReader reads a text as Java's SimpleDateFormat does: numbers may have any length and overflow into the next
// field, the later of two fields that disagree wins, and text after the pattern is ignored.
type lenientReader struct {
	rest   string
	values [128]int // by the pattern's letter; 'H' stands for k too, 'K' for h, 'M' for L and 'E' for u
	order  [128]int // of reading, from 1; 0 if the field was not read
	count  int

	twoDigitYear bool
	zone         *time.Location
	name         zoneName // of the zone, if the text has one
}

// readLeniently returns the time that a text tells, in a zone unless it names its own.
func (p datePattern) readLeniently(text string, zone *time.Location) (_ time.Time, ok bool) {
	r := lenientReader{rest: text, zone: zone}
	r.values['y'], r.values['M'], r.values['d'], r.values['G'] = 1970, 1, 1, 1
	for i, part := range p {
		if part.letter == 0 {
			r.rest, ok = strings.CutPrefix(r.rest, part.text)
		} else {
			ok = r.field(part, i+1 < len(p) && p[i+1].numeric(true))
		}
		if !ok {
			return time.Time{}, false
		}
	}
	t := r.time()
	// A year of two digits lies within the 80 years before now and the 20 after.
	if r.twoDigitYear && t.Before(time.Now().AddDate(-80, 0, 0)) {
		r.values['y'] += 100
		r.values['Y'] += 100
		t = r.time()
	}
	return t, true
}

func (r *lenientReader) set(letter rune, value int) {
	r.count++
	r.values[letter], r.order[letter] = value, r.count
}

// field reads one field. With abutted, a number follows at once, so this one has only as many digits as letters.
func (r *lenientReader) field(p datePart, abutted bool) bool {
	trimmed := strings.TrimLeft(r.rest, " \t")
	width := len(trimmed)
	if abutted {
		width = p.n - (len(r.rest) - len(trimmed))
	}
	switch r.rest = trimmed; {
	case strings.ContainsRune("zZX", p.letter):
		return r.readZone(p)
	case p.letter > unicode.MaxASCII: // only named patterns mean anything by these
		var ok bool
		r.rest, ok = strings.CutPrefix(r.rest, strings.Repeat(string(p.letter), p.n))
		return ok
	case !p.numeric(true):
		letter := p.letter
		if letter == 'L' {
			letter = 'M'
		}
		value, length := findName(r.rest, letter, hasPrefixFold, true, true)
		r.set(letter, value)
		r.rest = r.rest[length:]
		return length > 0
	case width < 1 || width > len(r.rest):
		return false
	}
	length := 0
	if r.rest[0] == '-' {
		length++
	}
	length += leadingDigits(r.rest[length:width])
	n, err := strconv.ParseInt(r.rest[:length], 10, 32)
	if err != nil {
		return false
	}
	value := int(n)
	if (p.letter == 'y' || p.letter == 'Y') && p.n <= 2 && length == 2 && r.rest[0] != '-' {
		value, r.twoDigitYear = value+(time.Now().Year()-80)/100*100, true
	}
	switch r.rest = r.rest[length:]; p.letter {
	case 'k', 'h':
		letter, zero := 'H', 24
		if p.letter == 'h' {
			letter, zero = 'K', 12
		}
		if value == zero {
			value = 0
		}
		r.set(letter, value)
	case 'L':
		r.set('M', value)
	case 'u':
		r.set('E', value)
	default:
		r.set(p.letter, value)
	}
	return true
}

func leadingDigits(text string) (n int) {
	for n < len(text) && '0' <= text[n] && text[n] <= '9' {
		n++
	}
	return n
}

// The offsets of the letters z and Z, and of one to three X.
var lenientOffsets = [...]*regexp.Regexp{
	regexp.MustCompile(`^(?:(?i:GMT)([+-])(\d\d?):(\d\d)|([+-])(\d\d)(\d\d))`),
	regexp.MustCompile(`^([+-])(\d\d)()`),
	regexp.MustCompile(`^([+-])(\d\d)(\d\d)`),
	regexp.MustCompile(`^([+-])(\d\d):(\d\d)`),
}

func (r *lenientReader) readZone(p datePart) bool {
	form := lenientOffsets[0]
	if p.letter == 'X' {
		if rest, ok := strings.CutPrefix(r.rest, "Z"); ok {
			r.zone, r.name, r.rest = time.UTC, zoneName{}, rest
			return true
		}
		form = lenientOffsets[min(p.n, 3)]
	}
	if m := form.FindStringSubmatch(r.rest); m != nil {
		parts := m[1:4]
		if m[1] == "" {
			parts = m[4:]
		}
		hours, _ := strconv.Atoi(parts[0] + parts[1])
		minutes, _ := strconv.Atoi(parts[0] + "0" + parts[2])
		r.zone, r.name, r.rest = time.FixedZone("", hours*3600+minutes*60), zoneName{}, r.rest[len(m[0]):]
		return max(hours, -hours) < 24 && max(minutes, -minutes) < 60
	}
	// Java refuses ids, and the other forms of offsets.
	zone, length := zoneAt(r.rest)
	name := findZoneName(r.rest, groupOf(r.zone.String()))
	if name.length > 0 && (zone == nil || name.length >= length || hasPrefixFold(r.rest, "UTC")) {
		if name.group != groupOf(r.zone.String()) {
			zone = zoneNamed(name.group.zones[0])
		} else {
			zone = r.zone
		}
		length = name.length
	} else {
		name = zoneName{}
	}
	r.zone, r.name, r.rest = zone, name, r.rest[length:]
	return zone != nil
}

func (r *lenientReader) time() time.Time {
	hour := r.values['H']
	if r.both('K', 'a') > r.order['H'] || r.order['H'] == 0 {
		hour = r.values['K'] + 12*r.values['a']
	}
	seconds := r.day()*86400 + int64(hour)*3600 + int64(r.values['m'])*60 + int64(r.values['s'])
	wall := time.Unix(seconds, 0).Add(time.Duration(r.values['S']) * time.Millisecond)
	less := func(offset int) time.Time { return inLegacyZone(wall.Add(-time.Duration(offset)*time.Second), r.zone) }
	// A time that occurs twice is the later one, and one that is skipped has the offset from before.
	offset := offsetAt(less(-86400))
	if offsetAt(less(offset)) != offset {
		offset = offsetAt(less(86400))
	}
	if g := r.name.group; g != nil && !strings.EqualFold(g.names[r.name.index], g.names[r.name.index^2]) {
		if !r.name.summer() {
			offset = standardOffset(less(offset))
		} else if g.saving > 0 {
			offset = standardOffset(less(offset)) + g.saving
		}
	}
	return less(offset)
}

// both returns when the later of two fields was read, or 0 if one of them was not.
func (r *lenientReader) both(a, b rune) int {
	if r.order[a] == 0 || r.order[b] == 0 {
		return 0
	}
	return max(r.order[a], r.order[b])
}

// day returns the days since 1970, from those fields that tell a day and were read last.
func (r *lenientReader) day() int64 {
	v, order := &r.values, &r.order
	year := v['y']
	if order['Y'] > order['y'] {
		year = v['Y']
	}
	if v['G'] == 0 {
		year = 1 - year
	}
	// weekOf returns a day in the nth week from that of first. Weeks begin on Sunday, and 1970 began on a Thursday.
	weekday := floorMod(int64(v['E']), 7)
	weekOf := func(first int64, n int) int64 { return first - floorMod(first+4, 7) + 7*int64(n-1) + weekday }
	if order['Y'] > order['y'] {
		week := 1
		if order['w'] > 0 {
			week = v['w']
		}
		if past := int64(v['E'] - 1); order['E'] > 0 { // a day that is not from 1 to 7 lies in another week
			week += int((past - floorMod(past, 7)) / 7)
		}
		return weekOf(hybridDay(year, 1, 1), week)
	}
	inMonth, nth, inYear := r.both('W', 'E'), r.both('F', 'E'), r.both('w', 'E')
	last := max(order['d'], inMonth, nth, order['D'], inYear)
	if last == 0 {
		inMonth, nth = order['W'], max(order['F'], order['E'])
		last = max(inMonth, nth, order['w'])
	}
	first := hybridDay(year, v['M'], 1)
	switch {
	case last == order['d']:
		return hybridDay(year, v['M'], v['d'])
	case last == inMonth && order['W'] >= order['w'] && order['W'] >= order['F']:
		return weekOf(first, v['W'])
	case (last == inMonth || last == nth) && max(order['W'], order['F']) >= order['w']:
		if order['F'] > 0 {
			first += 7 * int64(v['F']-1)
		}
		return first + floorMod(int64(v['E'])-first-4, 7)
	case last == order['D']:
		return hybridDay(year, 1, 1) + int64(v['D']-1)
	}
	return weekOf(hybridDay(year, 1, 1), v['w'])
}

func floorMod(a, b int64) int64 { return (a%b + b) % b }

// gregorianStart is 1582-10-15 in days since 1970. SimpleDateFormat uses the Julian calendar before it.
const gregorianStart = -141427

// hybridDay returns the days since 1970 of a date whose month and day may overflow.
func hybridDay(year, month, day int) int64 {
	first := time.Date(year, time.Month(month), 1, 0, 0, 0, 0, time.UTC)
	days := first.Unix()/86400 + int64(day-1)
	if days >= gregorianStart {
		return days
	}
	return days + julianLag(first.AddDate(0, -2, 0).Year())
}

// julianLag returns how many days later a Julian date is than the same Gregorian one, from March of a year on.
func julianLag(year int) int64 {
	y := int64(year)
	return (y-floorMod(y, 100))/100 - (y-floorMod(y, 400))/400 - 2
}

// julianDate returns the date that SimpleDateFormat writes for a day since 1970 before gregorianStart.
func julianDate(days int64) (year, month, day int) {
	// The Julian calendar repeats every 1,461 days, and its 1 January 1904 is 14 January in ours.
	start := time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	since := days - (start.Unix()/86400 + 13)
	within := floorMod(since, 1461)
	t := start.AddDate(0, 0, int(within))
	return t.Year() + int((since-within)/1461)*4, int(t.Month()), t.Day()
}

// inLegacyZone is t.In(zone) for java.util.TimeZone, which applies today's standard time before 1900.
func inLegacyZone(t time.Time, zone *time.Location) time.Time {
	if t.UTC().Year() < 1900 {
		zone = time.FixedZone(zone.String(), standardOffset(time.Now().In(zone)))
	}
	return t.In(zone)
}
