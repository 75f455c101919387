# Alert rules for Holdfast (docs/metrics.md). Scrape each cluster as one job whose name contains "holdfast".
# Only "critical" alerts are meant to page.
groups:
  - name: holdfast-nodes
    rules:
      - alert: HoldfastNoMajority
        expr: max by (job) (holdfast_ready or 0 * up{job=~".*holdfast.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the cluster has no quorum and rejects requests, or no node can be scraped"
          runbook: docs/metrics.md#holdfastnomajority

      - alert: HoldfastAbsent
        expr: absent(up{job=~".*holdfast.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no Holdfast scrape targets"
          runbook: docs/metrics.md#holdfastabsent

      - alert: HoldfastSendsHeld
        expr: holdfast_sends_held == 1 and on (job, instance) holdfast_ready == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is throttling sends: {{ $labels.reason }}"
          runbook: docs/metrics.md#holdfastsendsheld

      - alert: HoldfastNodeNotReady
        expr: (holdfast_ready or 0 * up{job=~".*holdfast.*"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready or cannot be scraped"
          runbook: docs/metrics.md#holdfastnodenotready

      - alert: HoldfastMemberDown
        expr: min by (job, member) (holdfast_member_up and on (job, instance) holdfast_ready == 1) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: member {{ $labels.member }} is unreachable"
          runbook: docs/metrics.md#holdfastmemberdown

      - alert: HoldfastMemberLags
        expr: max by (job, member) (holdfast_member_lag_entries and holdfast_member_up == 1) > 10000 unless on (job, member) holdfast_standby_lag_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: member {{ $labels.member }} is more than 10,000 log entries behind"
          runbook: docs/metrics.md#holdfastmemberlags

      # Only the leader reports the lag. The one-minute range keeps the alert active during an election.
      - alert: HoldfastStandbyLags
        expr: max by (job, member) (max_over_time(holdfast_standby_lag_seconds[1m])) > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: standby {{ $labels.member }} is more than 30 seconds behind"
          runbook: docs/metrics.md#holdfaststandbylags

      - alert: HoldfastLeaderChanges
        expr: max by (job) (increase(holdfast_raft_leader_changes_total[10m])) > 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has frequent leader changes"
          runbook: docs/metrics.md#holdfastleaderchanges

      - alert: HoldfastNearLimit
        expr: holdfast_near_limit == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of {{ $labels.limit }}"
          runbook: docs/metrics.md#holdfastnearlimit

      # The gauge covers the last ten minutes, so a shorter wait would not filter out a single pause.
      - alert: HoldfastNearCapacity
        expr: max by (job, stage) (holdfast_near_capacity) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} is near its throughput limit in the stage {{ $labels.stage }}"
          runbook: docs/metrics.md#holdfastnearcapacity

      - alert: HoldfastCertificateExpires
        expr: holdfast_certificate_not_after_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Certificate {{ $labels.certificate }} of {{ $labels.instance }} expires in less than 14 days"
          runbook: docs/metrics.md#holdfastcertificateexpires

      - alert: HoldfastClockOffset
        expr: abs(holdfast_clock_offset_seconds) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from cluster time by more than 2 seconds"
          runbook: docs/metrics.md#holdfastclockoffset

      - alert: HoldfastBackupFailed
        expr: increase(holdfast_backup_failures_total[1h]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A scheduled backup of {{ $labels.instance }} has failed"
          runbook: docs/metrics.md#holdfastbackupfailed

      - alert: HoldfastAuditFailing
        expr: holdfast_audit_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log"
          runbook: docs/metrics.md#holdfastauditfailing

  # Only the leader reports findings. The one-minute range keeps an alert active during an election.
  - name: holdfast-queues-and-topics
    rules:
      - alert: HoldfastDeadLetters
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="dead-letters"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} contains dead letters"
          runbook: docs/metrics.md#holdfastdeadletters

      - alert: HoldfastQueueLate
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="late"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} has messages that have waited for more than two minutes"
          runbook: docs/metrics.md#holdfastqueuelate

      - alert: HoldfastQueueUnread
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="unread"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} has messages, but no consumer is receiving them"
          runbook: docs/metrics.md#holdfastqueueunread

      - alert: HoldfastInFlightLimit
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="in-flight-limit"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} is near its in-flight message limit"
          runbook: docs/metrics.md#holdfastinflightlimit

      - alert: HoldfastQueueQuota
        expr: max by (job, account, queue) (max_over_time(holdfast_sqs_findings{role="", kind=~"storage-quota-.+"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} is near or at its storage quota"
          runbook: docs/metrics.md#holdfastqueuequota

      - alert: HoldfastAccountQuota
        expr: >-
          max by (job, account) (max_over_time(holdfast_account_stored_messages[1m]))
          >= 0.8 * max by (job, account) (max_over_time(holdfast_storage_quota_messages{scope="account"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Account {{ $labels.account }} is near or at its storage quota"
          runbook: docs/metrics.md#holdfastaccountquota

      - alert: HoldfastMessagesExpiring
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="expiring"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} has messages near the end of their retention period"
          runbook: docs/metrics.md#holdfastmessagesexpiring

      - alert: HoldfastMessagesLost
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind=~"lost|expired"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} has lost messages: {{ $labels.kind }}"
          runbook: docs/metrics.md#holdfastmessageslost

      - alert: HoldfastDataDamaged
        expr: holdfast_damaged_files > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged files that it cannot repair"
          runbook: docs/metrics.md#holdfastdatadamaged

      - alert: HoldfastQueueDamaged
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="damaged"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} is out of service after an internal broker error"
          runbook: docs/metrics.md#holdfastqueuedamaged

      - alert: HoldfastQueueTrouble
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind=~"paused|parked-groups|mapping-stalled|poison|dead-letter-queue-gone|move-task-failed"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} has a problem: {{ $labels.kind }}"
          runbook: docs/metrics.md#holdfastqueuetrouble

      - alert: HoldfastTopicCannotDeliver
        expr: max by (job, account, topic, kind) (max_over_time(holdfast_sns_findings{role="", kind=~"topic-kept-out|invocation-denied|subscribed-queue-gone|damaged"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Topic {{ $labels.account }}/{{ $labels.topic }} cannot deliver: {{ $labels.kind }}"
          runbook: docs/metrics.md#holdfasttopiccannotdeliver

      - alert: HoldfastDeliveriesLost
        expr: max by (job, account, topic, kind) (max_over_time(holdfast_sns_findings{role="", kind=~"deliveries-lost|replay-skipped"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Topic {{ $labels.account }}/{{ $labels.topic }} has lost deliveries: {{ $labels.kind }}"
          runbook: docs/metrics.md#holdfastdeliverieslost

      - alert: HoldfastTopicTrouble
        expr: max by (job, account, topic, kind) (max_over_time(holdfast_sns_findings{role="", kind=~"circuit-breaker-open|subscription-paused|fan-out-waiting|deliveries-discarded|deliveries-deduplicated|sms-not-sent|dead-letter-queue-gone"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Topic {{ $labels.account }}/{{ $labels.topic }} has a problem: {{ $labels.kind }}"
          runbook: docs/metrics.md#holdfasttopictrouble

      - alert: HoldfastDeliveriesFailed
        expr: max by (job, account, topic, protocol) (increase(holdfast_sns_number_of_notifications_failed_total{role=""}[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Topic {{ $labels.account }}/{{ $labels.topic }} has permanently failed {{ $labels.protocol }} deliveries"
          runbook: docs/metrics.md#holdfastdeliveriesfailed
      - alert: HoldfastTargetCannotDeliver
        expr: >-
          max by (job, account, resource, kind) (
          max_over_time(holdfast_events_findings{kind=~"target-denied|target-gone|deliveries-lost"}[1m])
          or max_over_time(holdfast_scheduler_findings{kind=~"target-denied|target-gone|deliveries-lost"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A rule or schedule cannot deliver: {{ $labels.kind }} on {{ $labels.account }}/{{ $labels.resource }}"
          runbook: docs/metrics.md#holdfasttargetcannotdeliver
      - alert: HoldfastTargetTrouble
        expr: >-
          max by (job, account, resource, kind) (
          max_over_time(holdfast_events_findings{kind!~"target-denied|target-gone|deliveries-lost"}[1m])
          or max_over_time(holdfast_scheduler_findings{kind!~"target-denied|target-gone|deliveries-lost"}[1m])
          or max_over_time(holdfast_lambda_findings[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A rule, schedule or function has a problem: {{ $labels.kind }} on {{ $labels.account }}/{{ $labels.resource }}"
          runbook: docs/metrics.md#holdfasttargettrouble
