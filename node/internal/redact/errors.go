package redact

import (
	"strings"

	"graticule/status"
)

// Failure returns the error of a user's statement for the server's log. A message can quote the statement, a URL or a
// property, so it is kept only for the classes of errors that are about the server and the user's rights.
func Failure(e *status.Error) string {
	for _, class := range []string{".Security.", ".Cluster.", ".Database.", "Neo.TransientError."} {
		if strings.Contains(e.Code, class) {
			return e.Code + ": " + e.Message
		}
	}
	text := e.Code + ", GQLSTATUS " + e.GQLStatus
	for cause := e.Cause; cause != nil; cause = cause.Cause {
		text += " " + cause.GQLStatus
	}
	return text + "; run the statement to see the message, which may quote data"
}
