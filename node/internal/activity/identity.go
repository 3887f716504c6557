package activity

// Login returns who has logged in, which differs from User under impersonation.
func (t *Transaction) Login() string { return t.request.Login }

// ServerID returns the id of this server.
func (t *Transaction) ServerID() string { return t.tracker.Server.ID }
