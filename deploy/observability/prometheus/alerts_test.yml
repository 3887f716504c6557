# Each series is healthy for 20 minutes and then fails.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'graticule_is_leader{database="orders"}'
        values: 1x20 0x39
    alert_rule_test:
      - {alertname: GraticuleNoLeader, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleNoLeader
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, database: orders}
            exp_annotations:
              summary: orders has no leader and accepts no writes.
              runbook: docs/alerts.md#graticulenoleader
  - interval: 1m
    input_series:
      - series: 'graticule_servers_alive{instance="a"}'
        values: 6x20 5x39
    alert_rule_test:
      - {alertname: GraticuleServerLost, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleServerLost
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A server that was alive within the last hour is gone.
              runbook: docs/alerts.md#graticuleserverlost
  - interval: 1m
    input_series:
      - series: 'graticule_databases_failed{instance="a"}'
        values: 0x20 1x39
    alert_rule_test:
      - {alertname: GraticuleDatabaseFailed, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleDatabaseFailed
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: a cannot open one of its replicas.
              runbook: docs/alerts.md#graticuledatabasefailed
  - interval: 1m
    input_series:
      - series: 'graticule_replication_lag_seconds{database="orders", instance="a"}'
        values: 0x20 30x39
    alert_rule_test:
      - {alertname: GraticuleCopyBehind, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleCopyBehind
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, database: orders, instance: a}
            exp_annotations:
              summary: The secondary of orders on a is stale.
              runbook: docs/alerts.md#graticulecopybehind
  - interval: 1m
    input_series:
      - series: 'graticule_disk_full{instance="a"}'
        values: 0x20 1x39
    alert_rule_test:
      - {alertname: GraticuleDiskFull, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleDiskFull
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: a refuses writes because its disk is full.
              runbook: docs/alerts.md#graticulediskfull
  - interval: 1m
    input_series:
      - series: 'graticule_disk_free_bytes{instance="a"}'
        values: 9000000000x20 1000000000x39
    alert_rule_test:
      - {alertname: GraticuleDiskFillsUp, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleDiskFillsUp
        eval_time: 55m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The disk of a has under 2 GB free or will be full within a day.
              runbook: docs/alerts.md#graticulediskfillsup
  - interval: 1m
    input_series:
      - series: 'graticule_log_sync_seconds_bucket{instance="a", le="0.1"}'
        values: 0+60x20 1200x39
      - series: 'graticule_log_sync_seconds_bucket{instance="a", le="1"}'
        values: 0+60x60
      - series: 'graticule_log_sync_seconds_bucket{instance="a", le="+Inf"}'
        values: 0+60x60
    alert_rule_test:
      - {alertname: GraticuleDiskSlow, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleDiskSlow
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The p99 log sync latency of a exceeds 200 ms.
              runbook: docs/alerts.md#graticulediskslow
  - interval: 1m
    input_series:
      - series: 'graticule_commit_seconds_bucket{database="orders", le="1"}'
        values: 0+60x20 1200x39
      - series: 'graticule_commit_seconds_bucket{database="orders", le="5"}'
        values: 0+60x60
      - series: 'graticule_commit_seconds_bucket{database="orders", le="+Inf"}'
        values: 0+60x60
    alert_rule_test:
      - {alertname: GraticuleCommitsSlow, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleCommitsSlow
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, database: orders}
            exp_annotations:
              summary: The p99 commit latency of orders exceeds 2 s.
              runbook: docs/alerts.md#graticulecommitsslow
  - interval: 1m
    input_series:
      - series: 'graticule_raft_term{database="orders"}'
        values: 1x20 2+1x39
    alert_rule_test:
      - {alertname: GraticuleManyElections, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleManyElections
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, database: orders}
            exp_annotations:
              summary: orders had more than three elections in 15 minutes.
              runbook: docs/alerts.md#graticulemanyelections
  - interval: 1m
    input_series:
      - series: 'graticule_failures_total{instance="a", code="Neo.DatabaseError.Transaction.TransactionCommitFailed"}'
        values: 0x20 1x39
    alert_rule_test:
      - {alertname: GraticuleUnknownOutcomes, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleUnknownOutcomes
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, code: Neo.DatabaseError.Transaction.TransactionCommitFailed}
            exp_annotations:
              summary: Clients of a do not know whether their commits succeeded.
              runbook: docs/alerts.md#graticuleunknownoutcomes
  - interval: 1m
    input_series:
      - series: 'graticule_transaction_memory_bytes{instance="a"}'
        values: 10x20 95x39
      - series: 'graticule_transaction_memory_limit_bytes{instance="a"}'
        values: 100x60
    alert_rule_test:
      - {alertname: GraticuleMemoryShort, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleMemoryShort
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Transactions on a use over 90% of their memory limit.
              runbook: docs/alerts.md#graticulememoryshort
  - interval: 1m
    input_series:
      - series: 'graticule_logins_refused_total{instance="a"}'
        values: 0x20 120+120x39
    alert_rule_test:
      - {alertname: GraticuleLoginsRefused, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleLoginsRefused
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: a refuses more than one login a second.
              runbook: docs/alerts.md#graticuleloginsrefused
  - interval: 1m
    input_series:
      - series: 'graticule_backup_timestamp_seconds{database="orders"}'
        values: 0x60
    alert_rule_test:
      - {alertname: GraticuleBackupOld, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleBackupOld
        eval_time: 49h
        exp_alerts:
          - exp_labels: {severity: warning, database: orders}
            exp_annotations:
              summary: orders has not been backed up for two days.
              runbook: docs/alerts.md#graticulebackupold
  - interval: 1m
    input_series:
      - series: 'graticule_survives{database="orders"}'
        values: 3x20 1x39
      - series: 'graticule_survival_goal{database="orders"}'
        values: 3x60
    alert_rule_test:
      - {alertname: GraticuleSurvivalGoalMissed, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleSurvivalGoalMissed
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, database: orders}
            exp_annotations:
              summary: orders would not survive the failure that its goal names.
              runbook: docs/alerts.md#graticulesurvivalgoalmissed
  - interval: 1m
    input_series:
      - series: 'graticule_certificate_expiry_timestamp_seconds{instance="a", port="bolt"}'
        values: 1211400x60 # 14 days and 30 minutes
    alert_rule_test:
      - {alertname: GraticuleCertificateExpiring, eval_time: 30m, exp_alerts: []}
      - alertname: GraticuleCertificateExpiring
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: A certificate of a expires within 14 days, or has expired.
              runbook: docs/alerts.md#graticulecertificateexpiring
  - interval: 1m
    input_series:
      - series: 'graticule_archive_failing{database="orders", instance="a"}'
        values: 1x60
      - series: 'graticule_archive_failing{database="orders", instance="b"}'
        values: 0x20 1x39
    alert_rule_test:
      - {alertname: GraticuleArchiveBehind, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleArchiveBehind
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, database: orders}
            exp_annotations:
              summary: The archive of orders lacks recent commits, or cannot be written.
              runbook: docs/alerts.md#graticulearchivebehind
  - interval: 1m
    input_series:
      - series: 'graticule_archive_lag_seconds{database="orders", instance="a"}'
        values: 1x20 60+60x39
    alert_rule_test:
      - {alertname: GraticuleArchiveBehind, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleArchiveBehind
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, database: orders}
            exp_annotations:
              summary: The archive of orders lacks recent commits, or cannot be written.
              runbook: docs/alerts.md#graticulearchivebehind
  - interval: 1m
    input_series:
      - series: 'graticule_archive_gaps{database="orders", instance="a"}'
        values: 1x70 2x29
    alert_rule_test:
      - {alertname: GraticuleArchiveGap, eval_time: 70m, exp_alerts: []}
      - alertname: GraticuleArchiveGap
        eval_time: 75m
        exp_alerts:
          - exp_labels: {severity: warning, database: orders}
            exp_annotations:
              summary: The archive of orders has a new gap, or no base that leads to its end.
              runbook: docs/alerts.md#graticulearchivegap
  - interval: 1m
    input_series:
      - series: 'graticule_archive_restorable{database="orders", instance="a"}'
        values: 0x90
    alert_rule_test:
      - {alertname: GraticuleArchiveGap, eval_time: 50m, exp_alerts: []}
      - alertname: GraticuleArchiveGap
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: warning, database: orders}
            exp_annotations:
              summary: The archive of orders has a new gap, or no base that leads to its end.
              runbook: docs/alerts.md#graticulearchivegap
  - interval: 1m
    input_series:
      - series: 'graticule_link_packets_sent_total{instance="a", peer="b"}'
        values: 0+10000x60
      - series: 'graticule_link_packets_lost_total{instance="a", peer="b"}'
        values: 0+10x29 300+100x30
      - series: 'graticule_link_problem{instance="a", peer="b", cause="MTU_TOO_SMALL"}'
        values: 1x60
      - series: 'graticule_link_problem{instance="a", peer="c", cause="NO_UDP_ANSWER"}'
        values: 1x60
    alert_rule_test:
      - {alertname: GraticuleLinkLossy, eval_time: 29m, exp_alerts: []}
      - alertname: GraticuleLinkLossy
        eval_time: 58m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, peer: b}
            exp_annotations:
              summary: a loses over 0.5 % of its packets to b.
              runbook: docs/alerts.md#graticulelinklossy
      - alertname: GraticuleLinkProblem
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, peer: b, cause: MTU_TOO_SMALL}
            exp_annotations:
              summary: a finds MTU_TOO_SMALL at the cluster address of b.
              runbook: docs/alerts.md#graticulelinkproblem
  - interval: 1m
    input_series:
      - series: 'graticule_standby_lag_seconds{database="orders", instance="a"}'
        values: 1x20 60+60x39
    alert_rule_test:
      - {alertname: GraticuleStandbyBehind, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleStandbyBehind
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, database: orders}
            exp_annotations:
              summary: The standby orders is over a minute behind its archive.
              runbook: docs/alerts.md#graticulestandbybehind
  - interval: 1m
    input_series:
      - series: 'graticule_clock_skew_seconds{instance="a"}'
        values: 0x20 -60x39
    alert_rule_test:
      - {alertname: GraticuleClockSkew, eval_time: 20m, exp_alerts: []}
      - alertname: GraticuleClockSkew
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The clock of a is far from the others, or from the time of its last commit.
              runbook: docs/alerts.md#graticuleclockskew
