# Each alert has a runbook in docs/alerts.md and a test in alerts_test.yml.
groups:
  - name: graticule
    rules:
      - alert: GraticuleNoLeader
        expr: sum by (database) (graticule_is_leader) == 0 or min by (database) (graticule_leader_silence_seconds) > 10
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.database }} has no leader and accepts no writes."
          runbook: docs/alerts.md#graticulenoleader
      - alert: GraticuleServerLost
        expr: max(graticule_servers_alive) < max(max_over_time(graticule_servers_alive[1h]))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A server that was alive within the last hour is gone."
          runbook: docs/alerts.md#graticuleserverlost
      - alert: GraticuleDatabaseFailed
        expr: graticule_databases_failed > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot open one of its replicas."
          runbook: docs/alerts.md#graticuledatabasefailed
      - alert: GraticuleCopyBehind
        expr: graticule_replication_lag_seconds > 10 or graticule_replication_silence_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The secondary of {{ $labels.database }} on {{ $labels.instance }} is stale."
          runbook: docs/alerts.md#graticulecopybehind
      - alert: GraticuleDiskFull
        expr: graticule_disk_full == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes because its disk is full."
          runbook: docs/alerts.md#graticulediskfull
      - alert: GraticuleDiskFillsUp
        expr: graticule_disk_free_bytes < 2e9 or predict_linear(graticule_disk_free_bytes[6h], 86400) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has under 2 GB free or will be full within a day."
          runbook: docs/alerts.md#graticulediskfillsup
      - alert: GraticuleDiskSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(graticule_log_sync_seconds_bucket[5m]))) > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The p99 log sync latency of {{ $labels.instance }} exceeds 200 ms."
          runbook: docs/alerts.md#graticulediskslow
      - alert: GraticuleCommitsSlow
        expr: histogram_quantile(0.99, sum by (le, database) (rate(graticule_commit_seconds_bucket[5m]))) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The p99 commit latency of {{ $labels.database }} exceeds 2 s."
          runbook: docs/alerts.md#graticulecommitsslow
      - alert: GraticuleManyElections
        expr: max by (database) (delta(graticule_raft_term[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} had more than three elections in 15 minutes."
          runbook: docs/alerts.md#graticulemanyelections
      - alert: GraticuleUnknownOutcomes
        expr: increase(graticule_failures_total{code="Neo.DatabaseError.Transaction.TransactionCommitFailed"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} do not know whether their commits succeeded."
          runbook: docs/alerts.md#graticuleunknownoutcomes
      - alert: GraticuleMemoryShort
        expr: graticule_transaction_memory_bytes > 0.9 * (graticule_transaction_memory_limit_bytes > 0)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Transactions on {{ $labels.instance }} use over 90% of their memory limit."
          runbook: docs/alerts.md#graticulememoryshort
      - alert: GraticuleLoginsRefused
        expr: rate(graticule_logins_refused_total[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses more than one login a second."
          runbook: docs/alerts.md#graticuleloginsrefused
      - alert: GraticuleBackupOld
        expr: time() - max by (database) (max_over_time(graticule_backup_timestamp_seconds[7d])) > 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} has not been backed up for two days."
          runbook: docs/alerts.md#graticulebackupold
      - alert: GraticuleArchiveBehind
        expr: min by (database) (graticule_archive_failing) == 1 or max by (database) (graticule_archive_lag_seconds) > 60
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The archive of {{ $labels.database }} lacks recent commits, or cannot be written."
          runbook: docs/alerts.md#graticulearchivebehind
      - alert: GraticuleArchiveGap
        expr: >-
          max by (database) (graticule_archive_gaps) > max by (database) (max_over_time(graticule_archive_gaps[10m] offset 1h))
          or max by (database) (max_over_time(graticule_archive_restorable[1h])) == 0
          and on (database) graticule_archive_restorable offset 1h
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.database }} has a new gap, or no base that leads to its end."
          runbook: docs/alerts.md#graticulearchivegap
      - alert: GraticuleStandbyBehind
        expr: max by (database) (graticule_standby_lag_seconds) > 60
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The standby {{ $labels.database }} is over a minute behind its archive."
          runbook: docs/alerts.md#graticulestandbybehind
      - alert: GraticuleClockSkew
        expr: >-
          max by (instance) (abs(graticule_clock_skew_seconds)) > 5
          or max by (instance) (graticule_commit_time_ahead_seconds) > 5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is far from the others, or from the time of its last commit."
          runbook: docs/alerts.md#graticuleclockskew
      - alert: GraticuleSurvivalGoalMissed
        expr: min by (database) (graticule_survives) < max by (database) (graticule_survival_goal)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} would not survive the failure that its goal names."
          runbook: docs/alerts.md#graticulesurvivalgoalmissed
      - alert: GraticuleLinkLossy
        expr: rate(graticule_link_packets_lost_total[10m]) / rate(graticule_link_packets_sent_total[10m]) > 0.005
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} loses over 0.5 % of its packets to {{ $labels.peer }}."
          runbook: docs/alerts.md#graticulelinklossy
      - alert: GraticuleLinkProblem
        expr: graticule_link_problem{cause!="NO_UDP_ANSWER"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} finds {{ $labels.cause }} at the cluster address of {{ $labels.peer }}."
          runbook: docs/alerts.md#graticulelinkproblem
      - alert: GraticuleCertificateExpiring
        expr: min by (instance) (graticule_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within 14 days, or has expired."
          runbook: docs/alerts.md#graticulecertificateexpiring
