package catalog

// Trigger is a statement that runs with each transaction that changes a database.
type Trigger struct {
	Name      string `json:"name"`
	Statement string `json:"statement"`
	Phase     string `json:"phase"` // before, after, afterAsync or rollback
	Paused    bool   `json:"paused,omitempty"`
	// Selector and Params are maps in PackStream, as they were given. Selector may be null, and is only shown.
	Selector []byte `json:"selector"`
	Params   []byte `json:"params"`
}
