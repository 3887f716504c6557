package apoc

import (
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"
)

// dateReader reads a text as Java's DateTimeFormatter does, whose fields must fit their widths and agree with each other.
type dateReader struct {
	text   string
	at     int
	fields map[rune]int // by the pattern's letter; 'M' stands for L too, 'Q' for q, 'E' for e and c, and 'n' for S
	exact  bool         // see datePart
	zone   *time.Location
	named  bool // the zone is more than an offset
}

// numeric tells whether a part is a number; simple is for the patterns of SimpleDateFormat.
func (p datePart) numeric(simple bool) bool {
	if strings.ContainsRune("MLQqec", p.letter) {
		return p.n < 3
	}
	return p.letter != 0 && strings.ContainsRune("yuYwWDdFHkKhmsS", p.letter) || !simple && (p.letter == 'n' || p.letter == 'A')
}

// digits returns how many digits a numeric part has at least and at most.
func (p datePart) digits() (least, most int) {
	switch {
	case p.letter == 'S', p.n == 2 && !strings.ContainsRune("DnA", p.letter), p.letter == 'D' && p.n == 3:
		return p.n, p.n
	case p.letter == 'W', p.letter == 'e', p.letter == 'c':
		return 1, 1
	}
	return p.n, 18
}

// dateNames returns the names of a field's values, and the value of the first.
func dateNames(letter rune) (names []string, first int) {
	switch letter {
	case 'M':
		return strings.Fields("January February March April May June July August September October November December"), 1
	case 'E':
		return strings.Fields("Monday Tuesday Wednesday Thursday Friday Saturday Sunday"), 1
	case 'a':
		return []string{"AM", "PM"}, 0
	case 'G':
		return []string{"BC", "AD"}, 0
	}
	return []string{"Q1", "Q2", "Q3", "Q4"}, 1
}

// findName returns the value whose full or short name a text begins with. The length is 0 if there is none.
func findName(text string, letter rune, hasPrefix func(text, prefix string) bool, full, short bool) (value, length int) {
	names, first := dateNames(letter)
	for i, name := range names {
		if full && hasPrefix(text, name) {
			return first + i, len(name)
		}
		if name = name[:min(3, len(name))]; short && hasPrefix(text, name) {
			return first + i, len(name)
		}
	}
	return 0, 0
}

func (r *dateReader) parts(p datePattern) bool {
	for i, part := range p {
		switch {
		case part.optional != nil:
			before := *r
			if r.fields = maps.Clone(r.fields); !r.parts(part.optional) {
				*r = before
			}
		case part.letter == 0:
			if !strings.HasPrefix(r.text[r.at:], part.text) {
				return false
			}
			r.at += len(part.text)
		case !r.part(part, p[i+1:]):
			return false
		}
	}
	return true
}

// set records a field, and tells whether it agrees with what is known.
func (r *dateReader) set(letter rune, value int) bool {
	known, twice := r.fields[letter]
	r.fields[letter] = value
	return !twice || known == value
}

func (r *dateReader) part(p datePart, following datePattern) bool {
	rest, letter := r.text[r.at:], p.letter
	if i := strings.IndexRune("Lqec", letter); i >= 0 {
		letter = rune("MQEE"[i])
	}
	switch {
	case strings.ContainsRune("VvzOXxZ", letter):
		return r.readZone(p)
	case letter == isoWeek:
		return r.readISOWeek()
	case letter == fraction:
		if !strings.HasPrefix(rest, ".") {
			return true
		}
		r.at++
		return r.readFraction(min(leadingDigits(rest[1:]), 9))
	case !p.numeric(false):
		value, length := findName(rest, letter, strings.HasPrefix, p.n > 3, true)
		r.at += length
		return length > 0 && r.set(letter, value)
	}
	least, most := p.digits()
	length := leadingDigits(rest)
	if least < most { // it leaves digits to the numbers that follow at once
		for i := 0; i < len(following) && following[i].numeric(false); i++ {
			needed, _ := following[i].digits()
			length = max(length-needed, min(length, least))
		}
	}
	if length = min(length, most); length < least {
		return false
	}
	if letter == 'S' {
		return r.readFraction(length)
	}
	value, _ := strconv.Atoi(rest[:length])
	switch r.at += length; {
	case p.n == 2 && strings.ContainsRune("yuY", letter):
		value += 2000
	case letter == 'E' && value >= 1 && value <= 7: // counted from Sunday
		value = (value+5)%7 + 1
	}
	return r.set(letter, value)
}

func (r *dateReader) readFraction(length int) bool {
	nanos, _ := strconv.Atoi((r.text[r.at:r.at+length] + "000000000")[:9])
	r.at += length
	return length > 0 && r.set('n', nanos)
}

// readISOWeek reads a date such as 2020-W27-4.
func (r *dateReader) readISOWeek() bool {
	var year, week, day int
	const length = len("2020-W27-4")
	text := r.text[r.at:min(r.at+length, len(r.text))]
	if _, err := fmt.Sscanf(text, "%4d-W%2d-%1d", &year, &week, &day); err != nil || len(text) < length {
		return false
	}
	t := time.Date(year, 1, 4+7*(week-1)+day-weekday(moment{year: year, month: 1, day: 4}), 0, 0, 0, 0, time.UTC)
	_, found := t.ISOWeek()
	r.at += length
	return found == week && r.set('u', t.Year()) && r.set('D', t.YearDay()) && r.set('E', day)
}

// readZone reads an offset in any form, and for the letters of zones also an id or a name.
func (r *dateReader) readZone(p datePart) bool {
	rest := r.text[r.at:]
	zone, length := zoneAt(rest)
	offset := offsetForm.FindStringSubmatch(rest[:length])
	names := strings.ContainsRune("Vvz", p.letter)
	if name := findZoneName(rest, nil); names && offset == nil && name.length > 0 &&
		(zone == nil || name.length > length || name.length == length && p.letter != 'V' && p.n < 4) {
		zone, length = zoneNamed(name.meant()), name.length
	}
	if zone != nil && names && offset != nil && offset[1] != "" {
		zone = time.FixedZone(offset[1]+strings.TrimPrefix(zone.String(), "Z"), offsetAt(time.Time{}.In(zone)))
	}
	if zone == nil || !names && offset == nil && offsetAt(time.Time{}.In(zone)) != 0 {
		return false
	}
	if names || r.zone == nil {
		r.zone, r.named = zone, names
	}
	r.at += length
	return true
}

// resolve makes a moment of the fields. It fails if they are out of range or disagree.
func (r *dateReader) resolve() (m moment, ok bool) {
	f := r.fields
	if year, read := f['y']; read {
		if era, read := f['G']; read && era == 0 {
			year = 1 - year
		}
		if f['y'] < 1 || !r.set('u', year) {
			return m, false
		}
	}
	day, dated, dateOK := r.resolveDate()
	if !dateOK || !r.resolveClock() {
		return m, false
	}
	m = moment{year: f['u'], month: f['M'], day: f['d'], hour: f['H'], minute: f['m'], second: f['s'], nanos: f['n'], zone: r.zone}
	if m.clock = r.has("Hm") || r.has("H") && !r.has("s") && !r.has("n"); m.clock {
		if m.hour == 24 && m.minute+m.second+m.nanos == 0 {
			m.hour, day = 0, day.AddDate(0, 0, 1)
		}
		if m.hour > 23 || m.minute > 59 || m.second > 59 || m.nanos > 999_999_999 {
			return m, false
		}
	}
	if m.date = dated; dated {
		m.year, m.month, m.day = day.Year(), int(day.Month()), day.Day()
	}
	for _, letters := range []string{"uy", "ML", "d", "H", "m", "sS", "nS"} {
		if r.has(letters[:1]) {
			m.partial += letters
		}
	}
	return m, true
}

func (r *dateReader) has(letters string) bool {
	return !strings.ContainsFunc(letters, func(letter rune) bool {
		_, read := r.fields[letter]
		return !read
	})
}

// resolveDate returns the day, if the fields tell one.
func (r *dateReader) resolveDate() (day time.Time, found, ok bool) {
	f := r.fields
	date := func(year, month, day int) time.Time {
		return time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	}
	inWeek := func(first time.Time, week int) time.Time {
		return first.AddDate(0, 0, 7*(week-1)+f['E']%7-int(first.Weekday()))
	}
	switch {
	case r.has("YwE"): // a week past the last one is the last one
		day, ok = inWeek(date(f['Y'], 1, 1), f['w']), f['w'] >= 1 && f['w'] <= 53
		if next := inWeek(date(f['Y']+1, 1, 1), 1); !day.Before(next) {
			day = next.AddDate(0, 0, -7)
		}
	case r.has("uMWE"):
		day, ok = inWeek(date(f['u'], f['M'], 1), f['W']), f['W'] >= 1 && f['W'] <= 6 && f['M'] >= 1 && f['M'] <= 12
		delete(f, 'M')
		delete(f, 'u')
	case r.has("uMd"): // a day past the last one is the last one
		day = date(f['u'], f['M'], min(f['d'], date(f['u'], f['M']+1, 0).Day()))
		ok = f['d'] >= 1 && f['d'] <= 31 && (!r.exact || f['d'] == day.Day())
		delete(f, 'd')
	case r.has("uD"):
		day, ok = date(f['u'], 1, f['D']), true
	default:
		return day, false, true
	}
	m := momentOf(day)
	weekYear, weekNumber := week(m)
	for letter, value := range map[rune]int{
		'u': m.year, 'M': m.month, 'd': m.day, 'D': day.YearDay(), 'E': weekday(m), 'Q': (m.month + 2) / 3, 'Y': weekYear,
	} {
		ok = r.set(letter, value) && ok
	}
	return day, true, ok && (r.has("YwE") || r.set('w', weekNumber)) && m.year <= 999_999_999
}

// resolveClock turns the other ways to tell the hour into the field H.
func (r *dateReader) resolveClock() bool {
	f := r.fields
	switch {
	case r.has("k") && (f['k'] > 24 || !r.set('H', f['k']%24)),
		r.has("h") && (f['h'] > 12 || !r.set('K', f['h']%12)),
		r.has("Ka") && (f['K'] > 11 || !r.set('H', f['K']+12*f['a'])),
		r.has("A") && (!r.set('H', f['A']/3_600_000) || !r.set('m', f['A']/60_000%60) || !r.set('s', f['A']/1000%60) ||
			!r.set('n', f['A']%1000*1e6)):
		return false
	}
	return !r.has("H") || r.set('a', f['H']%24/12)
}

// strict reads a whole text. The reader holds what the moment has no place for.
func (p datePattern) strict(text string) (moment, *dateReader, error) {
	r := &dateReader{text: text, fields: map[rune]int{}, exact: len(p) > 0 && p[0].exact}
	why := ": its fields are out of range, or disagree"
	if !r.parts(p) {
		why = fmt.Sprintf(" at index %d", r.at)
	} else if r.at < len(text) {
		why = fmt.Sprintf(", unparsed text found at index %d", r.at)
	} else if m, ok := r.resolve(); ok {
		return m, r, nil
	}
	return moment{}, r, &failure{"java.time.format.DateTimeParseException", "Text '" + text + "' could not be parsed" + why}
}

// zoneLabel returns the `zoneid` of apoc.date.fields.
func (r *dateReader) zoneLabel() string {
	if !r.named {
		return "UTC"
	}
	if g := groupOf(r.zone.String()); g != nil {
		return g.generic
	}
	return r.zone.String()
}
