# Expects the job "roost" and a label "cluster", as in prometheus.yml.
groups:
  - name: roost
    rules:
      - alert: RoostNodeDown
        expr: up{job="roost"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: docs/operating/troubleshooting.md#a-node-is-down

      - alert: RoostClusterDown
        expr: max by (cluster) (up{job="roost"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.cluster }} answers"
          runbook: docs/operating/troubleshooting.md#a-node-is-down

      - alert: RoostPartitionsWithoutLeader
        expr: max by (cluster) (roost_partitions) - sum by (cluster) (max by (cluster, partition) (roost_raft_leader)) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.cluster }} have no leader"
          runbook: docs/operating/troubleshooting.md#sends-fail

      - alert: RoostSendsFailing
        expr: sum by (cluster) (rate(roost_sends_unavailable_total[2m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Sends to {{ $labels.cluster }} time out"
          runbook: docs/operating/troubleshooting.md#sends-fail

      - alert: RoostLinkDown
        expr: roost_link_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.peer }}"
          runbook: docs/operating/troubleshooting.md#the-network-is-unreliable

      - alert: RoostLinkRelayed
        expr: roost_link_relayed == 1 and roost_link_up == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The link from {{ $labels.instance }} to {{ $labels.peer }} does not answer in time"
          runbook: docs/operating/troubleshooting.md#the-network-is-unreliable

      - alert: RoostFrequentElections
        expr: increase(roost_elections_total[5m]) > 5
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps standing for election"
          runbook: docs/operating/troubleshooting.md#the-network-is-unreliable

      - alert: RoostReplicasUnfilled
        expr: roost_replicas_unfilled > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} replicas without a vote"
          runbook: docs/operating/troubleshooting.md#a-replica-is-behind

      - alert: RoostOverloaded
        expr: quantile_over_time(0.5, roost_core_loop_lag_worst_seconds[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The event loop of {{ $labels.instance }} runs late"
          runbook: docs/operating/troubleshooting.md#a-node-is-overloaded

      - alert: RoostOpenFilesHigh
        expr: process_open_fds{job="roost"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its limit of open files"
          runbook: docs/operating/troubleshooting.md#a-node-is-overloaded

      - alert: RoostDiskStalled
        expr: roost_storage_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} hangs or is very slow"
          runbook: docs/operating/troubleshooting.md#a-disk-hangs

      - alert: RoostDiskSlow
        expr: histogram_quantile(0.9, rate(roost_commit_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Commits on {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          runbook: docs/operating/troubleshooting.md#a-disk-is-slow-or-full

      - alert: RoostDiskAlmostFull
        expr: roost_disk_free_bytes / roost_disk_size_bytes < 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          runbook: docs/operating/troubleshooting.md#a-disk-is-slow-or-full

      - alert: RoostDiskFull
        expr: roost_storage_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write"
          runbook: docs/operating/troubleshooting.md#a-disk-is-slow-or-full

      - alert: RoostDamageFound
        expr: increase(roost_storage_damaged_rows_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found damaged rows"
          runbook: docs/operating/troubleshooting.md#data-is-damaged

      - alert: RoostDamageUnrepaired
        expr: roost_storage_waiting_rows > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "No replica has repaired {{ $value }} rows of {{ $labels.instance }}"
          runbook: docs/operating/troubleshooting.md#data-is-damaged

      - alert: RoostInternalErrors
        expr: increase(roost_internal_errors_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} logged an internal error"
          runbook: docs/operating/troubleshooting.md#when-something-is-wrong

      - alert: RoostNeedsOperator
        expr: roost_problems > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a problem that it cannot solve: run roost doctor"
          runbook: docs/operating/troubleshooting.md#when-something-is-wrong

      - alert: RoostClockWrong
        expr: abs(roost_clock_skew_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}"
          runbook: docs/operating/troubleshooting.md#a-clock-is-wrong

      - alert: RoostCertificateExpiring
        expr: roost_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.kind }} certificate of {{ $labels.instance }} has less than 14 days left"
          runbook: docs/operating/troubleshooting.md#certificates

      - alert: RoostWebhookPaused
        expr: max by (cluster, hook) (roost_hook_paused) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Webhook {{ $labels.hook }} is paused"
          runbook: docs/operating/troubleshooting.md#a-webhook-is-behind

      - alert: RoostWebhookFailing
        expr: sum by (cluster, hook) (rate(roost_hook_failures_total[5m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Webhook {{ $labels.hook }} keeps failing"
          runbook: docs/operating/troubleshooting.md#a-webhook-is-behind

      - alert: RoostWebhookBehind
        expr: sum by (cluster, hook) (roost_hook_lag_entries) > 10000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Webhook {{ $labels.hook }} is {{ $value | humanize }} log entries behind"
          runbook: docs/operating/troubleshooting.md#a-webhook-is-behind

      - alert: RoostPushFailing
        expr: roost_push_alerts > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "APNs or FCM takes no pushes from {{ $labels.instance }}: run roost doctor"
          runbook: docs/operating/troubleshooting.md#pushes-fail

      - alert: RoostBackupOld
        expr: time() - max by (cluster) (roost_last_backup_timestamp_seconds != 0) > 2 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The last backup is {{ $value | humanizeDuration }} old"
          runbook: docs/operating/troubleshooting.md#the-backup-is-old
