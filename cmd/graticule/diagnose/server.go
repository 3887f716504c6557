package diagnose

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"graticule/cmd/graticule/internal/httpclient"
	"graticule/internal/diagnosis"
)

type server struct {
	diagnosis.Server
	client   *httpclient.Client
	fallback *httpclient.Client // nil if the user gave no address of it
	bolt     string             // as advertised
	files    map[string][]byte
}

func newServer(id, name string, client *httpclient.Client) *server {
	return &server{Server: diagnosis.Server{ID: id, Name: name}, client: client, files: map[string][]byte{}}
}

// askReady sets Failure unless the server is ready.
func (o *options) askReady(ctx context.Context, s *server) {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	var err error
	s.Failure = ""
	if s.Waiting, err = s.client.Waiting(ctx); err != nil {
		s.Failure = err.Error()
	} else if s.Waiting != nil {
		s.Failure, s.files["ready.txt"] = s.Waiting.String(), []byte(s.Waiting.String()+"\n")
	}
}

func (o *options) collectServer(ctx context.Context, s *server) {
	var probe sync.WaitGroup
	defer probe.Wait()
	var boltFailure error
	if s.bolt != "" {
		probe.Go(func() { boltFailure = probeBolt(ctx, s.bolt, o.timeout) })
	}
	if s.fallback != nil && o.identify(ctx, s.client) != s.ID {
		s.client, s.Detour = s.fallback, true
	}
	if o.askReady(ctx, s); s.Failure != "" {
		return
	}
	if id := o.identify(ctx, s.client); id != "" && s.ID != "" && id != s.ID {
		s.Failure = "the server " + id + " answers at its address"
		return
	}
	metrics, err := o.get(ctx, s.client, "metrics", 0)
	if err != nil {
		s.Failure = err.Error()
		return
	}
	s.files["metrics.txt"], s.Metrics = metrics, parseMetrics(string(metrics))
	o.fetch(ctx, s, "replicas.json", "dbms/cluster/status", 0)
	if asked := time.Now(); o.fetch(ctx, s, "server.json", "diagnostics", 0) {
		received := time.Now()
		if err := json.Unmarshal(s.files["server.json"], &s.Report); err != nil {
			s.Gaps = append(s.Gaps, "server.json: "+err.Error())
		} else {
			s.Offset, s.ID = s.Report.ClockOffset(asked, received), cmp.Or(s.ID, s.Report.ServerID)
		}
	}
	if probe.Wait(); boltFailure != nil && s.Report.Settings["server.bolt.enabled"] != "false" {
		s.BoltFailure = boltFailure.Error()
	}
}

func (o *options) collectProfiles(ctx context.Context, s *server) {
	if s.files["server.json"] == nil {
		return // the profiles need the same version and privilege
	}
	o.fetch(ctx, s, "heap.pprof", "diagnostics/profiles/heap", 0)
	o.fetch(ctx, s, "goroutine.pprof", "diagnostics/profiles/goroutine", 0)
	if o.cpuSeconds > 0 {
		path := fmt.Sprintf("diagnostics/profiles/cpu?seconds=%d", o.cpuSeconds)
		o.fetch(ctx, s, "cpu.pprof", path, time.Duration(o.cpuSeconds)*time.Second)
	}
}

func (o *options) fetch(ctx context.Context, s *server, file, path string, extra time.Duration) bool {
	content, err := o.get(ctx, s.client, path, extra)
	if err != nil {
		s.Gaps = append(s.Gaps, fmt.Sprintf("%s: %v", file, err))
		return false
	}
	s.files[file] = content
	return true
}
