package catalog

// Trigger is a statement that runs with each transaction that changes a database.
type Trigger struct {
	Name      string `json:"name"`
	Statement string `json:"statement"`
	Phase     string `json:"phase"` // before, after, afterAsync or rollback
	Paused    bool   `json:"paused,omitempty"`
	// Language is the version of Cypher of a statement without a prefix; 0: the database's default.
	Language int `json:"language,omitzero" level:"4"`
	// Selector and Params are maps in PackStream, as they were given. Selector may be null, and is only shown.
	Selector []byte `json:"selector"`
	Params   []byte `json:"params"`
}

// TriggerBytesMax bounds the triggers of one database, which every change of its entry carries.
const TriggerBytesMax = 256 << 10

// TriggerBytes returns the size that TriggerBytesMax bounds.
func TriggerBytes(triggers []Trigger) (bytes int) {
	for _, t := range triggers {
		bytes += len(t.Name) + len(t.Statement) + len(t.Selector) + len(t.Params)
	}
	return bytes
}
