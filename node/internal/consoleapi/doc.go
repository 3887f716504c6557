// Package consoleapi answers what the web console cannot ask in Cypher: the traces, commit latency, statement
// statistics, transactions, history and problems of all servers.
//
// Each server keeps only its own share of these. The server that gets a request asks all others with the peer
// operation "inspect", one goroutine each for the length of the request, and merges their answers. Every server
// applies the user's privileges itself, before it limits its answer. Package httpapi authenticates the requests.
package consoleapi
