package readiness

import (
	"context"
	"net/http"
	"time"
)

// ProbeOrFailOpen also passes without a quorum if no other server of the region has one, so that the region's endpoint
// keeps serving what it can. Cloud load balancers do this by themselves; a Kubernetes Service does not.
func (q *Quorum) ProbeOrFailOpen() bool {
	return q.record(q.Reached() || !q.neighbourHasQuorum())
}

// neighbourHasQuorum asks over HTTP, because the cluster port is what fails on a server with a wrong secret.
func (q *Quorum) neighbourHasQuorum() bool {
	q.region.Lock()
	defer q.region.Unlock()
	if time.Since(q.region.asked) >= askInterval {
		q.region.quorum = anyOf(q.Neighbours(), passesProbe)
		q.region.asked = time.Now()
	}
	return q.region.quorum
}

func passesProbe(ctx context.Context, address string) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/ready?quorum=true", nil)
	if err != nil {
		return false
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request) // no proxy, no redirect
	if err != nil {
		return false
	}
	_ = response.Body.Close()
	return response.StatusCode == http.StatusOK
}
