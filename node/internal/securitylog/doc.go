// Package securitylog records who logged in, who was refused and who administered what. Every value is escaped by the
// log's handler and bounded in length, so no client can forge or flood a line.
package securitylog
