// Package httpapi serves the HTTP and HTTPS ports: discovery, probes, metrics, traces, backups and the query API.
// Server.Routes lists every route with its access rule. Package node owns the listeners.
package httpapi
