package bytesize

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Parse reads a size as Neo4j's settings write it: a number with an optional k, m, g or t (binary multiples),
// optionally followed by iB or B.
func Parse(v string) (int64, error) {
	s := strings.ToLower(strings.TrimSpace(v))
	s = strings.TrimSuffix(strings.TrimSuffix(s, "b"), "i")
	shift := 0
	if s != "" {
		if i := strings.IndexByte("kmgt", s[len(s)-1]); i >= 0 {
			shift, s = 10*(i+1), s[:len(s)-1]
		}
	}
	f, err := strconv.ParseFloat(strings.TrimSpace(s), 64)
	if err != nil || math.IsNaN(f) || f < 0 || f*float64(int64(1)<<shift) > 1<<62 {
		return 0, fmt.Errorf("%q is not a size such as 512m or 2g", v)
	}
	return int64(f * float64(int64(1)<<shift)), nil
}
