package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/process"
)

// recoveryTimeout is how long a cluster without faults may take to reach a wanted state, on a busy machine.
const recoveryTimeout = 2 * time.Minute

type server struct {
	index                          int
	bolt, http, listen, advertised string
	command                        process.Server
	log                            string
	process                        *process.Process // nil while it is down
	driver                         neo4j.DriverWithContext
}

// start runs the server, with further settings for this run.
func (s *server) start(settings ...string) (err error) {
	command := s.command
	command.Settings = slices.Concat(command.Settings, settings)
	command.Env = append(os.Environ(), "NEO4J_AUTH="+user+"/"+password)
	s.process, err = command.Start()
	return err
}

// kill ends the process. It is an error if that had ended by itself.
func (s *server) kill() error {
	p := s.process
	if s.process = nil; p == nil {
		return nil
	}
	return p.Kill()
}

// exited reports whether the process has ended by itself.
func (s *server) exited() bool { return s.process != nil && s.process.HasEnded() }

type cluster struct {
	options
	servers []*server
	network *network
	routed  neo4j.DriverWithContext // finds the leader
}

// withCluster runs test on a new cluster with one server for each element of regions, which are numbered from 0 to 2.
func withCluster(ctx context.Context, o options, regions []int, test func(*cluster) error) (err error) {
	c := &cluster{options: o}
	var seeds, routers []string
	for i := range regions {
		s := &server{index: i, log: filepath.Join(o.dir, fmt.Sprintf("%d.log", i))}
		s.bolt, s.http, s.listen, s.advertised = o.address(i), o.address(20+i), o.address(40+i), o.address(60+i)
		c.servers, seeds, routers = append(c.servers, s), append(seeds, s.advertised), append(routers, s.bolt)
	}
	if c.network, err = newNetwork(c.servers); err != nil {
		return err
	}
	defer c.network.close()
	c.network.each(func(from, to int, l *link) {
		if a, b := regions[from], regions[to]; o.wan && a != b {
			l.delay = time.Duration(a+b) * 10 * time.Millisecond
		}
	})
	for i, s := range c.servers {
		s.command = c.command(s, regions[i], seeds)
		if i < len(c.servers)-o.unstarted {
			if err := s.start(); err != nil {
				return err
			}
		}
		defer func() { err = errors.Join(err, s.kill()) }()
		if s.driver, err = connect("bolt", s.bolt); err != nil {
			return err
		}
	}
	if c.routed, err = connect("neo4j", routers...); err != nil {
		return err
	}
	if err := setTopology(ctx, c.routed, o.voters, len(regions)-o.voters-o.spares); err != nil {
		return err
	}
	return test(c)
}

func (o options) address(offset int) string { return fmt.Sprintf("127.0.0.1:%d", o.port+offset) }

func (c *cluster) command(s *server, region int, seeds []string) process.Server {
	var settings []string
	mode := "PRIMARY"
	if s.index >= c.voters {
		mode = "SECONDARY"
	}
	for name, value := range map[string]any{
		"server.name":                       fmt.Sprint("server", s.index),
		"server.region":                     fmt.Sprint("region", region),
		"server.bolt.listen_address":        s.bolt,
		"server.http.listen_address":        s.http,
		"server.cluster.listen_address":     s.listen,
		"server.cluster.advertised_address": s.advertised,
		"server.cluster.secret":             "the secret of the fault tests",
		"server.directories.import":         c.dir,
		"db.cluster.raft.log.retained_size": "256k", // so that snapshots are common
		"dbms.cluster.endpoints":            strings.Join(seeds[:c.voters], ","),
		"initial.server.mode_constraint":    mode,

		"dbms.cluster.minimum_initial_system_primaries_count": c.voters,
		"initial.dbms.default_primaries_count":                c.voters,
		"initial.dbms.automatically_enable_free_servers":      true,
	} {
		settings = append(settings, fmt.Sprintf("%s=%v", name, value))
	}
	if s.index < len(c.clockOffsets) {
		settings = append(settings, "server.cluster.emulated_clock_offset="+c.clockOffsets[s.index])
	}
	return process.Server{
		Binary: c.binary, Args: []string{"--data", c.data(s)}, Settings: append(settings, c.settings...), Log: s.log,
	}
}

func (c *cluster) data(s *server) string { return filepath.Join(c.dir, fmt.Sprint(s.index)) }

// spread places n servers in three regions in turn.
func spread(n int) (regions []int) {
	for i := range n {
		regions = append(regions, i%3)
	}
	return regions
}

// leader returns a server that believes it leads, or else the first.
func (c *cluster) leader(ctx context.Context) *server { return c.leaderOf(ctx, "neo4j") }

func (c *cluster) leaderOf(ctx context.Context, database string) *server {
	for _, s := range c.servers {
		ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
		err := get(ctx, s.http, "/db/"+database+"/cluster/writable", discard)
		if cancel(); err == nil {
			return s
		}
	}
	return c.servers[0]
}

// logged counts a message in the logs of all servers.
func (c *cluster) logged(message string) (count int) {
	for _, s := range c.servers {
		text, _ := os.ReadFile(s.log) // a missing log has none
		count += bytes.Count(text, []byte(message))
	}
	return count
}
