package diagnose

import (
	"regexp"
	"strconv"
	"strings"

	"graticule/internal/diagnosis"
)

var (
	sampleLine    = regexp.MustCompile(`^graticule_(\w+)(\{.*\})? (\S+)\s*$`)
	databaseLabel = regexp.MustCompile(`[{,]database="([^"]*)"`)
)

func parseMetrics(text string) []diagnosis.Sample {
	var samples []diagnosis.Sample
	for line := range strings.Lines(text) {
		match := sampleLine.FindStringSubmatch(line)
		if match == nil || !diagnosis.Reads(match[1]) {
			continue
		}
		value, err := strconv.ParseFloat(match[3], 64)
		if err != nil {
			continue
		}
		s := diagnosis.Sample{Name: match[1], Value: value}
		if label := databaseLabel.FindStringSubmatch(match[2]); label != nil {
			s.Database = label[1]
		}
		samples = append(samples, s)
	}
	return samples
}
