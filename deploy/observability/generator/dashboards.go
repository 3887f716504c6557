package main

import "github.com/grafana/grafana-foundation-sdk/go/dashboard"

const replica = "{{database}} on {{server}}"

func overview() board {
	return newBoard("graticule", "Graticule overview").
		WithPanel(figure("Servers ready", "short", "sum("+located("graticule_ready")+")")).
		WithPanel(figure("Databases without a leader", "short",
			"sum(sum by (database) ("+db("graticule_is_leader")+") == bool 0)")).
		WithPanel(figure("Commits", "ops", rateBy("", db("graticule_commit_seconds_count")))).
		WithPanel(figure("Largest replication lag", "s", maxBy("", db("graticule_replication_lag_seconds")))).
		WithPanel(chart("Statements", "ops",
			series("{{database}}", rateBy("database", db("graticule_statement_seconds_count"))))).
		WithPanel(chart("Statement latency", "s", percentiles("database", db("graticule_statement_seconds_bucket"))...)).
		WithPanel(chart("Errors", "ops",
			series("{{code}}", rateBy("code", "graticule_failures_total")),
			series("refused logins", rateBy("", "graticule_logins_refused_total")))).
		WithPanel(chart("Clients", "short",
			series("connections {{server}}", located("graticule_connections")),
			series("transactions {{server}}", located("graticule_transactions_active")),
			series("waiting for locks "+replica, located(db("graticule_transactions_waiting"))))).
		WithPanel(chart("Memory", "bytes",
			series("process {{server}}", located("process_resident_memory_bytes")),
			series("transactions {{server}}", located("graticule_transaction_memory_bytes")))).
		WithPanel(chart("Free disk space", "bytes", series("{{server}}", located("graticule_disk_free_bytes")))).
		WithPanel(chart("Plan cache", "ops",
			series("hits", rateBy("", "graticule_plan_cache_hits_total")),
			series("misses", rateBy("", "graticule_plan_cache_misses_total")))).
		WithPanel(chart("Age of the last backup", "s",
			series("{{database}}", "time() - max by (database) ("+db("graticule_backup_timestamp_seconds")+")")))
}

func replication() board {
	worst := func(metric string) query { return series("{{region}}", maxBy("region", db(metric))) }
	return newBoard("graticule-replication", "Graticule replication by region").
		WithPanel(chart("Leaders", "short", series("{{region}}", "sum by (region) ("+located(db("graticule_is_leader"))+")"))).
		WithPanel(chart("Elections in 10 minutes", "short",
			series("{{database}}", maxBy("database", "changes("+db("graticule_raft_term")+"[10m])")))).
		WithPanel(chart("Secondary lag", "s", worst("graticule_replication_lag_seconds"))).
		WithPanel(chart("Secondary lag in entries", "short", worst("graticule_replication_lag_entries"))).
		WithPanel(chart("Time since primaries heard from the leader", "s", worst("graticule_leader_silence_seconds"))).
		WithPanel(chart("Time since secondaries heard from upstream", "s", worst("graticule_replication_silence_seconds"))).
		WithPanel(chart("Entries applied", "ops",
			series(replica, located("deriv("+db("graticule_applied_index")+"[$__rate_interval])")))).
		WithPanel(chart("Store copy progress", "percentunit", series(replica, located(db("graticule_store_copy_ratio"))))).
		WithPanel(chart("Servers seen alive", "short", series("from {{server}}", located("graticule_servers_alive")))).
		WithPanel(chart("Commits awaiting a quorum", "short", worst("graticule_commits_in_flight")))
}

func commits() board {
	return newBoard("graticule-commits", "Graticule commit traces").
		WithVariable(dashboard.NewDatasourceVariableBuilder("tempo").Type("tempo")).
		WithPanel(chart("Commit latency", "s", percentiles("region", db("graticule_commit_seconds_bucket"))...).
			Description("Each dot is an exemplar: select it to open that commit's trace.")).
		WithPanel(chart("Log sync latency", "s", percentiles("region", "graticule_log_sync_seconds_bucket")...)).
		WithPanel(chart("Commits", "ops", series("{{region}}", rateBy("region", db("graticule_commit_seconds_count"))))).
		WithPanel(chart("Conflicts and retries", "ops",
			series("{{code}}", rateBy("code", db("graticule_commit_failures_total"))),
			series("retries", rateBy("", db("graticule_transaction_reruns_total"))))).
		WithPanel(traces("Recent commits", `name = "tx.commit"`)).
		WithPanel(traces("Commits slower than 500 ms", `name = "tx.commit" && duration > 500ms`)).
		WithPanel(traces("Failed transactions", `kind = server && status = error`)).
		WithPanel(traces("Commits that reached a secondary after 1 s",
			`span.graticule.role = "secondary" && span.graticule.lag_ms > 1000.0`))
}
