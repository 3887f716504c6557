package session

import (
	"slices"
	"time"

	"graticule/bolt"
	"graticule/status"
)

// warningInterval limits how often unknown routing names are logged.
const warningInterval = time.Minute

// routingWarnings describes the unknown policy or region that a connection's URI names.
func (m *Manager) routingWarnings(route map[string]string) []string {
	if route["policy"] == "" && route["region"] == "" {
		return nil
	}
	state, _ := m.Catalog.State()
	var regions []string
	for _, server := range state.Servers {
		regions = append(regions, server.Region)
	}
	return m.Routing().Warnings(route, regions)
}

// addWarnings reports them with the session's first result. Bolt has no warnings in HELLO or ROUTE, and clients that
// have not logged in must not learn the known names.
func (s *session) addWarnings(sum *bolt.Summary) {
	if len(s.warnings) == 0 {
		return
	}
	last := s.m.warned.Load()
	if (last == nil || time.Since(*last) > warningInterval) && s.m.warned.CompareAndSwap(last, new(time.Now())) {
		s.m.Log.Warn("a client's routing context has unknown names", "client", s.client.Client, "warnings", s.warnings)
	}
	for _, text := range s.warnings {
		sum.Notifications = append(slices.Clip(sum.Notifications), status.Notification{
			Code: "Neo.ClientNotification.Routing.UnknownName", GQLStatus: "01N42", Severity: "WARNING", Category: "TOPOLOGY",
			Title: "The connection URI names an unknown policy or region.", Description: text, StatusDescription: "warn: " + text,
		})
	}
	s.warnings = nil
}
