// Package diagnosis turns facts about a cluster into problems, each cause before its consequences. It does no I/O:
// `graticule diagnose` collects the facts over HTTP, and the console's server over the cluster port.
//
// The rules in servers.go, databases.go, resources.go and transactions.go each add what they see. order.go then nests
// the problems by the table in kinds.go. Every kind has a section in docs/troubleshooting.md, and testdata holds the
// answers for staged clusters.
package diagnosis
