package diagnose

import (
	"regexp"
	"strconv"
	"strings"
)

// sample is one series of a server's own metrics, without the prefix graticule_.
type sample struct {
	name, database string
	value          float64
}

var (
	sampleLine    = regexp.MustCompile(`^graticule_(\w+)(\{.*\})? (\S+)\s*$`)
	databaseLabel = regexp.MustCompile(`[{,]database="([^"]*)"`)
)

func parseMetrics(text string) []sample {
	var samples []sample
	for line := range strings.Lines(text) {
		match := sampleLine.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		value, err := strconv.ParseFloat(match[3], 64)
		if err != nil {
			continue
		}
		s := sample{name: match[1], value: value}
		if label := databaseLabel.FindStringSubmatch(match[2]); label != nil {
			s.database = label[1]
		}
		samples = append(samples, s)
	}
	return samples
}
