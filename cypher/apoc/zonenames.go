package apoc

import (
	_ "embed"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"graticule/graph/temporal"
)

// zoneNamesText has a line for each zoneGroup, in the order in which Java tries them. testdata/readers/ZoneNames.java
// writes it.
//
//go:embed zonenames.txt
var zoneNamesText string

// zoneGroup is the zones that have the same English names.
type zoneGroup struct {
	names   [4]string // long and short for standard time, long and short for summer time
	generic string    // the short name for all seasons
	meant   [2]string // the zone that a DateTimeFormatter takes the long and the short names for
	saving  int       // seconds that summer time is ahead today
	zones   []string
}

var zoneGroups = sync.OnceValue(func() (groups []zoneGroup) {
	for line := range strings.Lines(zoneNamesText) {
		if f := strings.Split(line, "|"); len(f) == 9 {
			minutes, _ := strconv.Atoi(f[7])
			groups = append(groups, zoneGroup{[4]string(f), f[4], [2]string(f[5:]), 60 * minutes, strings.Fields(f[8])})
		}
	}
	return groups
})

// groupOf returns nil for a zone without names.
func groupOf(zone string) *zoneGroup {
	groups := zoneGroups()
	if i := slices.IndexFunc(groups, func(g zoneGroup) bool { return slices.Contains(g.zones, zone) }); i >= 0 {
		return &groups[i]
	}
	return nil
}

// shortZones are the ids of three letters that java.util.TimeZone has beside those of the tz database.
var shortZones = map[string]string{
	"ACT": "Australia/Darwin", "AET": "Australia/Sydney", "AGT": "America/Argentina/Buenos_Aires", "ART": "Africa/Cairo",
	"AST": "America/Anchorage", "BET": "America/Sao_Paulo", "BST": "Asia/Dhaka", "CAT": "Africa/Harare",
	"CNT": "America/St_Johns", "CST": "America/Chicago", "CTT": "Asia/Shanghai", "EAT": "Africa/Addis_Ababa",
	"ECT": "Europe/Paris", "EST": "EST", "IET": "America/Indiana/Indianapolis", "IST": "Asia/Kolkata", "JST": "Asia/Tokyo",
	"MIT": "Pacific/Apia", "NET": "Asia/Yerevan", "NST": "Pacific/Auckland", "PLT": "Asia/Karachi", "PNT": "America/Phoenix",
	"PRT": "America/Puerto_Rico", "PST": "America/Los_Angeles", "SST": "Pacific/Guadalcanal", "VST": "Asia/Ho_Chi_Minh",
}

// zoneName is a name of a zone that was found in a text.
type zoneName struct {
	group  *zoneGroup
	index  int // in group.names
	length int
}

func (n zoneName) summer() bool { return n.index >= 2 }

// meant returns the zone that a DateTimeFormatter takes the name for, unless that zone has no such name.
func (n zoneName) meant() string {
	zone := n.group.meant[n.index%2]
	if g := groupOf(zone); g == nil || !slices.Contains(g.names[:], n.group.names[n.index]) {
		return n.group.zones[0]
	}
	return zone
}

// findZoneName returns the longest name that a text begins with, or one of length 0. Of the groups with that name, it
// takes the preferred one or else the first.
func findZoneName(text string, preferred *zoneGroup) (found zoneName) {
	try := func(g *zoneGroup) {
		for i, name := range g.names {
			if len(name) > found.length && hasPrefixFold(text, name) {
				found = zoneName{g, i, len(name)}
			}
		}
	}
	if preferred != nil {
		try(preferred)
	}
	groups := zoneGroups()
	for i := range groups {
		try(&groups[i])
	}
	return found
}

func hasPrefixFold(text, prefix string) bool {
	return len(text) >= len(prefix) && strings.EqualFold(text[:len(prefix)], prefix)
}

func offsetAt(t time.Time) int {
	_, offset := t.Zone()
	return offset
}

// standardOffset returns the offset of a time's zone without summer time. Ireland's rules call winter the exception.
func standardOffset(t time.Time) int {
	offset := offsetAt(t)
	for _, month := range []time.Month{time.January, time.July} {
		if other := time.Date(t.Year(), month, 1, 0, 0, 0, 0, t.Location()); t.IsDST() || other.IsDST() {
			offset = min(offset, offsetAt(other))
		}
	}
	return offset
}

// displayName returns what the letter z writes for a time.
func displayName(t time.Time, long bool) string {
	g := groupOf(t.Location().String())
	if g == nil {
		if name, _ := t.Zone(); name == t.Location().String() {
			return name
		}
		return "GMT" + strings.Replace(temporal.FormatOffset(int32(offsetAt(t))), "Z", "", 1)
	}
	i := 1
	if long {
		i = 0
	}
	if offsetAt(t) > standardOffset(t) {
		i += 2
	}
	return g.names[i]
}

var offsetForm = regexp.MustCompile(`^(GMT|UTC|UT)?([+-])(\d\d?)(?::?(\d\d)(?::?(\d\d))?)?$`)

// zoneNamed returns the zone of an id or an offset, or nil if there is none.
func zoneNamed(name string) *time.Location {
	if m := offsetForm.FindStringSubmatch(name); m != nil {
		hours, _ := strconv.Atoi(m[3])
		minutes, _ := strconv.Atoi("0" + m[4])
		seconds, _ := strconv.Atoi("0" + m[5])
		offset := hours*3600 + minutes*60 + seconds
		if offset > 18*3600 || minutes > 59 || seconds > 59 {
			return nil
		}
		if m[2] == "-" {
			offset = -offset
		}
		return time.FixedZone(temporal.FormatOffset(int32(offset)), offset)
	}
	if name == "Z" || name == "UT" {
		return time.FixedZone(name, 0)
	}
	if id, ok := shortZones[name]; ok {
		name = id
	}
	zone, err := temporal.Load(name)
	if err != nil || name == "" || name == "Local" {
		return nil
	}
	return zone
}

// zoneAt reads the id of a zone, or an offset, at the start of a text. It returns nil if there is none.
func zoneAt(text string) (_ *time.Location, length int) {
	length = strings.IndexFunc(text+" ", func(c rune) bool { return !wordLetter(c) && !strings.ContainsRune("/+-:", c) })
	return zoneNamed(text[:length]), length
}
