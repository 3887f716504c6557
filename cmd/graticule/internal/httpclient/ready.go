package httpclient

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"graticule/internal/diagnosis"
)

// Waiting returns what the server waits for, or nil if it is ready.
func (c *Client) Waiting(ctx context.Context) (*diagnosis.Waiting, error) {
	err := c.Call(ctx, http.MethodGet, "ready?format=json", nil, nil)
	refusal, refused := errors.AsType[*StatusError](err)
	if !refused || refusal.Code != http.StatusServiceUnavailable {
		return nil, err
	}
	var w diagnosis.Waiting
	if json.Unmarshal([]byte(refusal.Message), &w) == nil && w.For != "" {
		return &w, nil
	}
	// Servers up to 0.3.0 answer in text.
	older := map[string]string{
		"not ready": diagnosis.ForStep, "stopping": diagnosis.Stopping, "dropped from the cluster": diagnosis.Dropped,
	}
	if reason := older[refusal.Message]; reason != "" {
		return &diagnosis.Waiting{For: reason, Step: "its log says more"}, nil
	}
	return nil, err
}
