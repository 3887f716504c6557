package catalog

import "time"

// Capture is the option txLogEnrichment of a database. It takes effect through the database's own log, to which the
// leader appends each version that it has not seen there.
type Capture struct {
	Mode    string `json:"mode,omitempty"` // OFF, DIFF or FULL; "" if the option is not set
	Version uint64 `json:"version"`        // rises whenever a command names the option

	Retention ChangeRetention `json:"retention,omitzero" level:"4"` // each replica reads it from its catalog
}

// ChangeRetention is the options cdcRetentionTime and cdcRetentionSize. A zero field leaves it to each server's setting.
type ChangeRetention struct {
	Time  time.Duration `json:"time,omitzero"`
	Bytes int64         `json:"bytes,omitzero"`
}
