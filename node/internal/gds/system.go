package gds

import (
	"fmt"
	"runtime"
	"strings"
	"time"

	"graticule/graph"
)

func systemProcedures() []procedure {
	constant := func(row fields) func(*call) error { return func(c *call) error { return c.emitFields(row) } }
	return []procedure{{
		name: "gds.version", description: versionDescription, columns: "gdsVersion",
		run: constant(fields{"gdsVersion": Version}),
	}, {
		name: "gds.license.state", description: licenceDescription, columns: "isLicensed details",
		run: constant(fields{"isLicensed": false, "details": "Graticule needs no licence key."}),
	}, {
		name: "gds.debug.arrow", description: "Tells clients that there is no Arrow server, so that they use Bolt.",
		columns: "running enabled listenAddress advertisedListenAddress versions",
		run: constant(fields{
			"running": false, "enabled": false, "listenAddress": "", "advertisedListenAddress": "", "versions": []string{},
		}),
	}, {
		name: "gds.debug.sysInfo", description: "Describes the analytics resources of the server that is asked.",
		columns: "key value", run: systemInfo,
	}, {
		name: "gds.list", description: "Lists the gds procedures and functions whose name contains a text.",
		inputs: "name =  :: STRING", columns: "name description signature type", run: listOperations,
	}, {
		name: "gds.listProgress", description: "Lists the caller's queued and running jobs on all servers.",
		inputs:  "jobId =  :: STRING",
		columns: "username jobId taskName progress progressBar status timeStarted elapsedTime transactionId server",
		run:     listProgress,
	}}
}

const (
	versionDescription = "The version of GDS whose interface is served."
	licenceDescription = "Tells clients not to use features of GDS Enterprise."
)

func systemInfo(c *call) error {
	stats := c.service.Stats()
	info := value(fields{
		"gdsVersion": Version, "gdsEdition": "Unlicensed", "availableCPUs": runtime.GOMAXPROCS(0),
		"gds.threads.max": c.service.cfg.Threads, "gds.memory.max": stats.BytesMax, "memoryUsedInBytes": stats.Bytes,
	}).AsMap()
	for i := range info.Len() {
		key, v := info.At(i)
		if err := c.emit(graph.String(key), v); err != nil {
			return err
		}
	}
	return nil
}

func listOperations(c *call) error {
	var rows [][]string
	for _, p := range c.service.Procedures() {
		if !p.Hidden {
			rows = append(rows, []string{p.Name, p.Description, p.Signature, "procedure"})
		}
	}
	for _, f := range c.service.Functions() {
		rows = append(rows, []string{f.Name, f.Description, f.Signature, "function"})
	}
	for _, row := range rows {
		if strings.Contains(row[0], c.text(0)) {
			if err := c.emit(graph.Strings(row).AsList()...); err != nil {
				return err
			}
		}
	}
	return nil
}

func listProgress(c *call) error {
	id, jobs := c.text(0), 0
	replies := c.service.ask(c.Context, c.service.everyone(), Request{Op: opJobs, Query: query{Caller: c.caller, Name: id}})
	for _, reply := range replies {
		jobs += len(reply.Rows)
	}
	if id != "" && jobs == 0 {
		return invalid("No task with job id `%s` was found.", id) // clients look for this text
	}
	return c.emitReplies(replies)
}

func (s *Service) describeJob(j *Job) fields {
	state, progress := "RUNNING", j.progress()
	if j.state.Load() == queued {
		state = "PENDING"
	}
	return fields{
		"username": j.caller.User, "jobId": j.ID, "taskName": j.Procedure, "status": state,
		"progress":      fmt.Sprintf("%.0f%%", 100*progress),
		"progressBar":   "[" + strings.Repeat("#", int(10*progress)) + strings.Repeat("~", 10-int(10*progress)) + "]",
		"timeStarted":   graph.LocalTimeOf(j.began.UnixNano() % int64(24*time.Hour)),
		"elapsedTime":   time.Since(j.began).Round(time.Millisecond).String(),
		"transactionId": j.transaction, "server": s.cfg.Cluster.Name(s.cfg.Cluster.Self()),
	}
}
