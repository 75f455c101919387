# Alerts for Holdfast (docs/alarms.md). A cluster is one job, with "holdfast" in its name.
# Only "critical" is meant to page.
groups:
  - name: holdfast-nodes
    rules:
      - alert: HoldfastNoMajority
        expr: max by (job) (holdfast_ready or 0 * up{job=~".*holdfast.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: no majority, requests are refused (or no node can be scraped)"
          runbook: docs/alarms.md#holdfastnomajority

      - alert: HoldfastAbsent
        expr: absent(up{job=~".*holdfast.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus knows of no Holdfast node"
          runbook: docs/alarms.md#holdfastabsent

      - alert: HoldfastSendsHeld
        expr: holdfast_sends_held == 1 and on (job, instance) holdfast_ready == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses sends: {{ $labels.reason }}"
          runbook: docs/alarms.md#holdfastsendsheld

      - alert: HoldfastNodeNotReady
        expr: (holdfast_ready or 0 * up{job=~".*holdfast.*"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready, or cannot be scraped"
          runbook: docs/alarms.md#holdfastnodenotready

      - alert: HoldfastMemberDown
        expr: min by (job, member) (holdfast_member_up and on (job, instance) holdfast_ready == 1) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: member {{ $labels.member }} does not answer"
          runbook: docs/alarms.md#holdfastmemberdown

      - alert: HoldfastMemberLags
        expr: max by (job, member) (holdfast_member_lag_entries and holdfast_member_up == 1) > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: member {{ $labels.member }} does not keep up"
          runbook: docs/alarms.md#holdfastmemberlags

      - alert: HoldfastLeaderChanges
        expr: max by (job) (increase(holdfast_raft_leader_changes_total[10m])) > 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} keeps changing its leader"
          runbook: docs/alarms.md#holdfastleaderchanges

      - alert: HoldfastNearLimit
        expr: holdfast_near_limit == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of {{ $labels.limit }}"
          runbook: docs/alarms.md#holdfastnearlimit

      - alert: HoldfastCertificateExpires
        expr: holdfast_certificate_not_after_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Certificate {{ $labels.certificate }} of {{ $labels.instance }} has less than 14 days left"
          runbook: docs/alarms.md#holdfastcertificateexpires

      - alert: HoldfastClockOffset
        expr: abs(holdfast_clock_offset_seconds) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is off cluster time"
          runbook: docs/alarms.md#holdfastclockoffset

      - alert: HoldfastBackupFailed
        expr: increase(holdfast_backup_failures_total[1h]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A backup of {{ $labels.instance }} has failed"
          runbook: docs/alarms.md#holdfastbackupfailed

      - alert: HoldfastAuditFailing
        expr: holdfast_audit_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log"
          runbook: docs/alarms.md#holdfastauditfailing

  # Findings come from the leader. Looking back a minute carries an alert over an election.
  - name: holdfast-queues-and-topics
    rules:
      - alert: HoldfastDeadLetters
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="dead-letters"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} holds dead letters"
          runbook: docs/alarms.md#holdfastdeadletters

      - alert: HoldfastQueueLate
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="late"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} is more than two minutes behind"
          runbook: docs/alarms.md#holdfastqueuelate

      - alert: HoldfastQueueUnread
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="unread"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} has messages, and nobody receives them"
          runbook: docs/alarms.md#holdfastqueueunread

      - alert: HoldfastInFlightLimit
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="in-flight-limit"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} is near its limit of messages in flight"
          runbook: docs/alarms.md#holdfastinflightlimit

      - alert: HoldfastMessagesExpiring
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="expiring"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} is about to lose messages to retention"
          runbook: docs/alarms.md#holdfastmessagesexpiring

      - alert: HoldfastMessagesLost
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind=~"lost|expired"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} has lost messages: {{ $labels.kind }}"
          runbook: docs/alarms.md#holdfastmessageslost

      - alert: HoldfastQueueDamaged
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind="damaged"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} was closed by a fault of the broker"
          runbook: docs/alarms.md#holdfastqueuedamaged

      - alert: HoldfastQueueTrouble
        expr: max by (job, account, queue, kind) (max_over_time(holdfast_sqs_findings{role="", kind=~"poison|dead-letter-queue-gone|move-task-failed"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.account }}/{{ $labels.queue }} has the finding {{ $labels.kind }}"
          runbook: docs/alarms.md#holdfastqueuetrouble

      - alert: HoldfastTopicCannotDeliver
        expr: max by (job, account, topic, kind) (max_over_time(holdfast_sns_findings{role="", kind=~"topic-kept-out|subscribed-queue-gone|damaged"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Topic {{ $labels.account }}/{{ $labels.topic }} cannot deliver: {{ $labels.kind }}"
          runbook: docs/alarms.md#holdfasttopiccannotdeliver

      - alert: HoldfastDeliveriesLost
        expr: max by (job, account, topic, kind) (max_over_time(holdfast_sns_findings{role="", kind=~"deliveries-lost|replay-skipped"}[1m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Topic {{ $labels.account }}/{{ $labels.topic }} has lost deliveries: {{ $labels.kind }}"
          runbook: docs/alarms.md#holdfastdeliverieslost

      - alert: HoldfastTopicTrouble
        expr: max by (job, account, topic, kind) (max_over_time(holdfast_sns_findings{role="", kind=~"circuit-breaker-open|subscription-paused|deliveries-discarded|deliveries-deduplicated|sms-not-sent|dead-letter-queue-gone"}[1m]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Topic {{ $labels.account }}/{{ $labels.topic }} has the finding {{ $labels.kind }}"
          runbook: docs/alarms.md#holdfasttopictrouble

      - alert: HoldfastDeliveriesFailed
        expr: max by (job, account, topic, protocol) (increase(holdfast_sns_number_of_notifications_failed_total{role=""}[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Topic {{ $labels.account }}/{{ $labels.topic }} has given up deliveries by {{ $labels.protocol }}"
          runbook: docs/alarms.md#holdfastdeliveriesfailed
