package catalog

// Capture is the option txLogEnrichment of a database. It takes effect through the database's own log, to which the
// leader appends each version that it has not seen there.
type Capture struct {
	Mode    string `json:"mode,omitempty"` // OFF, DIFF or FULL; "" if the option is not set
	Version uint64 `json:"version"`        // rises whenever a command names the option
}
