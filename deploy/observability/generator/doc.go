// Command generator writes the Grafana dashboards into ../grafana/dashboards; `make dashboards` runs it.
// It is a module of its own, so that the server does not depend on the Grafana Foundation SDK.
package main
