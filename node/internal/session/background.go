package session

import (
	"graticule/bolt"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
)

// BackgroundSession opens a session without a connection for a user who has logged in before. Each of its transactions
// checks the user against the catalog and the user's provider.
func (m *Manager) BackgroundSession(user auth.Principal, info bolt.ConnInfo) bolt.Session {
	s := &session{m: m, client: activity.Client{ConnInfo: info}}
	s.setPrincipal(user.Unattended())
	return s
}
