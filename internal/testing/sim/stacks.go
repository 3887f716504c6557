package sim

import (
	"runtime"
	"slices"
	"strings"
)

// stacks returns those of the goroutines that have one of the texts in theirs.
func stacks(texts ...string) string {
	all := make([]byte, 16<<20)
	goroutines := strings.Split(string(all[:runtime.Stack(all, true)]), "\n\n")
	return strings.Join(slices.DeleteFunc(goroutines, func(stack string) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(stack, text) })
	}), "\n\n")
}
