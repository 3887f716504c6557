package diagnostics

import (
	"bytes"
	"net/http"
	"regexp"
	"runtime/pprof"
	"strconv"
	"time"
)

const cpuSecondsMax = 30

var (
	secretName = regexp.MustCompile(`(?i)(secret|password|token|credentials?|headers)$`)
	// secretValue matches a URL with a user part or a query, and parameters such as client_secret=….
	secretValue = regexp.MustCompile(`://.*[@?]|(?i:secret)\s*=`)
)

// Setting returns the value of a setting as a report may show it.
func Setting(name, value string) string {
	if value != "" && secretName.MatchString(name) || secretValue.MatchString(value) {
		return withheld
	}
	return value
}

// ServeProfile answers with the profile {name} in the format of pprof. A profile holds call stacks and counts, and none
// of the memory's content.
func ServeProfile(w http.ResponseWriter, r *http.Request) {
	var profile bytes.Buffer
	var err error
	switch name := r.PathValue("name"); name {
	case "heap", "goroutine":
		err = pprof.Lookup(name).WriteTo(&profile, 0)
	case "cpu":
		seconds, invalid := strconv.Atoi(r.FormValue("seconds"))
		if invalid != nil || seconds < 1 || seconds > cpuSecondsMax {
			http.Error(w, "seconds must be from 1 to "+strconv.Itoa(cpuSecondsMax), http.StatusBadRequest)
			return
		}
		if err = pprof.StartCPUProfile(&profile); err == nil {
			select {
			case <-time.After(time.Duration(seconds) * time.Second):
			case <-r.Context().Done():
			}
			pprof.StopCPUProfile()
		}
	default:
		http.Error(w, "The profiles are cpu, heap and goroutine.", http.StatusNotFound)
		return
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = profile.WriteTo(w) // the client may have gone
}
