// Package resolve looks up the names of servers. The system's resolver waits 5 s for each unanswered query, and lets
// later lookups of the name wait for that one. Container DNS loses queries while containers start, which is just when
// servers look for each other, so a lookup here is repeated while the earlier ones go on.
package resolve
