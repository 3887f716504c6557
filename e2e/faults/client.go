package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/config"
)

const (
	user, password = "neo4j", "password123"
	clientTimeout  = 5 * time.Second
)

type params = map[string]any

// connect makes a driver, which lives as long as the process.
func connect(scheme string, addresses ...string) (neo4j.DriverWithContext, error) {
	auth := neo4j.BasicAuth(user, password, "")
	return neo4j.NewDriverWithContext(scheme+"://"+addresses[0], auth, func(c *config.Config) {
		c.AddressResolver = func(config.ServerAddress) (all []config.ServerAddress) {
			for _, a := range addresses {
				host, port, _ := net.SplitHostPort(a)
				all = append(all, neo4j.NewServerAddress(host, port))
			}
			return all
		}
	})
}

// query runs an auto-commit statement in write mode, without bookmarks or retries.
func query(ctx context.Context, d neo4j.DriverWithContext, database, text string, p params) ([]*neo4j.Record, error) {
	s := d.NewSession(ctx, neo4j.SessionConfig{DatabaseName: database})
	defer func() { _ = s.Close(ctx) }()
	result, err := s.Run(ctx, text, p)
	return neo4j.CollectWithContext(ctx, result, err)
}

// ensure repeats a statement until it succeeds.
func ensure(ctx context.Context, d neo4j.DriverWithContext, database, text string, p params) error {
	return retry(ctx, recoveryTimeout, text, func(ctx context.Context) error {
		_, err := query(ctx, d, database, text, p)
		return err
	})
}

func topology(primaries, secondaries int) string {
	return fmt.Sprintf("ALTER DATABASE neo4j SET TOPOLOGY %d PRIMARIES %d SECONDARIES", primaries, secondaries)
}

func setTopology(ctx context.Context, d neo4j.DriverWithContext, primaries, secondaries int) error {
	if err := ensure(ctx, d, "system", topology(primaries, secondaries), nil); err != nil {
		return err
	}
	return awaitOnline(ctx, d, "neo4j", primaries+secondaries, recoveryTimeout)
}

// awaitOnline waits until a database has exactly so many replicas, all online.
func awaitOnline(ctx context.Context, d neo4j.DriverWithContext, name string, replicas int, timeout time.Duration) error {
	return retry(ctx, timeout, "wait for the replicas of "+name, func(ctx context.Context) error {
		rows, err := query(ctx, d, "system", "SHOW DATABASE "+name+" YIELD currentStatus, address, statusMessage", nil)
		for _, row := range rows {
			if row.Values[0] != "online" {
				return fmt.Errorf("%v", row.Values)
			}
		}
		if err == nil && len(rows) != replicas {
			return fmt.Errorf("%d replicas, want %d", len(rows), replicas)
		}
		return err
	})
}

// compareHashes fails unless so many replicas have the same hash at one log index.
func compareHashes(ctx context.Context, d neo4j.DriverWithContext, database string, replicas int) error {
	const check = "CALL dbms.cluster.checkConsistency($name, 240000) YIELD hash, logIndex, serverName, status, error"
	var rows []*neo4j.Record
	err := retry(ctx, 2*recoveryTimeout, "hash the replicas", func(ctx context.Context) (err error) {
		if rows, err = query(ctx, d, "system", check, params{"name": database}); err == nil && len(rows) != replicas {
			return fmt.Errorf("%d hashes, want %d", len(rows), replicas)
		}
		for _, row := range rows {
			if hash, _ := row.Values[0].(string); hash == "" {
				return fmt.Errorf("%v", row.Values)
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	for _, row := range rows {
		if row.Values[0] != rows[0].Values[0] {
			return fmt.Errorf("replicas differ: %v and %v", rows[0].Values, row.Values)
		}
	}
	log.Printf("%d replicas have hash %.16s at index %d", replicas, rows[0].Values[0], rows[0].Values[1])
	return nil
}

func get(ctx context.Context, address, path string, read func(io.Reader) error) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+path, nil)
	if err != nil {
		return err
	}
	req.SetBasicAuth(user, password)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s", path, resp.Status)
	}
	return read(resp.Body)
}

func discard(r io.Reader) error {
	_, err := io.Copy(io.Discard, r)
	return err
}

func saveAs(path string) func(io.Reader) error {
	return func(r io.Reader) error {
		f, err := os.Create(path)
		if err != nil {
			return err
		}
		_, err = io.Copy(f, r)
		return errors.Join(err, f.Close())
	}
}

// noise returns bytes that do not compress.
func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.Read(b) // never fails
	return b
}

// workers repeat operations in the background until stop.
type workers struct {
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup
}

func newWorkers(ctx context.Context) *workers {
	w := &workers{}
	w.ctx, w.cancel = context.WithCancel(ctx)
	return w
}

// repeat calls op again and again, each time within clientTimeout. Errors are expected under faults; they slow it down.
func (w *workers) repeat(pause time.Duration, op func(context.Context) error) {
	w.wg.Go(func() {
		for w.ctx.Err() == nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(w.ctx), clientTimeout)
			if op(ctx) != nil {
				sleep(w.ctx, 20*time.Millisecond)
			}
			cancel()
			sleep(w.ctx, pause)
		}
	})
}

func (w *workers) stop() {
	w.cancel()
	w.wg.Wait()
}
