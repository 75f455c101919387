# For `promtool test rules`. Each rule waits its time, and then fires once: a
# second series, where there is one, is a follower's or just short of the threshold.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: HoldfastNoMajority
    interval: 1m
    input_series:
      - &up {series: 'up{job="holdfast",instance="n1"}', values: 1+0x20}
      - {series: 'holdfast_ready{job="holdfast",instance="n1"}', values: 0+0x20}
      - {series: 'up{job="holdfast",instance="n2"}', values: 0+0x20}
    promql_expr_test:
      - expr: &fired count by (alertname, severity) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 0m
      - {expr: *fired, eval_time: 1m, exp_samples: [{labels: '{alertname="HoldfastNoMajority",severity="critical"}', value: 1}]}

  - name: HoldfastAbsent
    interval: 1m
    promql_expr_test:
      - {expr: *fired, eval_time: 4m}
      - {expr: *fired, eval_time: 5m, exp_samples: [{labels: '{alertname="HoldfastAbsent",severity="critical"}', value: 1}]}

  - name: HoldfastSendsHeld
    interval: 1m
    input_series:
      - *up
      - {series: 'holdfast_sends_held{job="holdfast",instance="n1",reason="disk"}', values: 1+0x20}
      - {series: 'holdfast_sends_held{job="holdfast",instance="n2",reason="memory"}', values: 1+0x20}
      - &ready {series: 'holdfast_ready{job="holdfast",instance="n1"}', values: 1+0x20}
      - {series: 'holdfast_ready{job="holdfast",instance="n2"}', values: 0+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastSendsHeld",severity="critical"}', value: 1}]}

  - name: HoldfastNodeNotReady
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_ready{job="holdfast",instance="n2"}', values: 0+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m}
      - {expr: *fired, eval_time: 5m, exp_samples: [{labels: '{alertname="HoldfastNodeNotReady",severity="warning"}', value: 1}]}

  - name: HoldfastMemberDown
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_member_up{job="holdfast",instance="n1",member="n3"}', values: 0+0x20}
      - {series: 'holdfast_member_up{job="holdfast",instance="n1",member="n2"}', values: 1+0x20}
      - {series: 'holdfast_member_up{job="holdfast",instance="n3",member="n1"}', values: 0+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m}
      - {expr: *fired, eval_time: 5m, exp_samples: [{labels: '{alertname="HoldfastMemberDown",severity="warning"}', value: 1}]}

  - name: HoldfastMemberLags
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_member_lag_entries{job="holdfast",instance="n1",member="n2"}', values: 10001+0x20}
      - {series: 'holdfast_member_lag_entries{job="holdfast",instance="n1",member="n3"}', values: 10000+0x20}
      - {series: 'holdfast_member_lag_entries{job="holdfast",instance="n1",member="s1"}', values: 10001+0x20}
      - {series: 'holdfast_member_up{job="holdfast",instance="n1",member="s1"}', values: 1+0x20}
      - {series: 'holdfast_standby_lag_seconds{job="holdfast",instance="n1",member="s1"}', values: 2+0x20}
      - {series: 'holdfast_member_up{job="holdfast",instance="n1",member="n2"}', values: 1+0x20}
      - {series: 'holdfast_member_up{job="holdfast",instance="n1",member="n3"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 9m}
      - {expr: *fired, eval_time: 10m, exp_samples: [{labels: '{alertname="HoldfastMemberLags",severity="warning"}', value: 1}]}

  - name: HoldfastStandbyLags
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_standby_lag_seconds{job="holdfast",instance="n1",member="s1"}', values: 31 91 stale}
      - {series: 'holdfast_standby_lag_seconds{job="holdfast",instance="n2",member="s1"}', values: _ _ 151+60x5}
      - {series: 'holdfast_standby_lag_seconds{job="holdfast",instance="n2",member="s2"}', values: 30+0x7}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastStandbyLags",severity="warning"}', value: 1}]}

  - name: HoldfastLeaderChanges
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_raft_leader_changes_total{job="holdfast",instance="n1"}', values: 0+4x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 10m}
      - {expr: *fired, eval_time: 11m, exp_samples: [{labels: '{alertname="HoldfastLeaderChanges",severity="warning"}', value: 1}]}

  - name: HoldfastNearLimit
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_near_limit{job="holdfast",instance="n1",limit="disk"}', values: 1+0x20}
      - {series: 'holdfast_near_limit{job="holdfast",instance="n2",limit="disk"}', values: 0+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m}
      - {expr: *fired, eval_time: 5m, exp_samples: [{labels: '{alertname="HoldfastNearLimit",severity="warning"}', value: 1}]}

  - name: HoldfastNearCapacity
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_near_capacity{job="holdfast",instance="n1",stage="apply"}', values: 1+0x20}
      - {series: 'holdfast_near_capacity{job="holdfast",instance="n2",stage="apply"}', values: 1+0x20}
      - {series: 'holdfast_near_capacity{job="holdfast",instance="n1",stage="commit"}', values: 0+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 14m}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="HoldfastNearCapacity",severity="warning"}', value: 1}]}

  - name: HoldfastCertificateExpires
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_certificate_not_after_seconds{job="holdfast",instance="n1",certificate="peer"}', values: 1209599+0x20}
      - {series: 'holdfast_certificate_not_after_seconds{job="holdfast",instance="n2",certificate="peer"}', values: 1211000+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m}
      - {expr: *fired, eval_time: 5m, exp_samples: [{labels: '{alertname="HoldfastCertificateExpires",severity="warning"}', value: 1}]}

  - name: HoldfastClockOffset
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_clock_offset_seconds{job="holdfast",instance="n1"}', values: -3+0x20}
      - {series: 'holdfast_clock_offset_seconds{job="holdfast",instance="n2"}', values: 2+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 9m}
      - {expr: *fired, eval_time: 10m, exp_samples: [{labels: '{alertname="HoldfastClockOffset",severity="warning"}', value: 1}]}

  - name: HoldfastBackupFailed
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_backup_failures_total{job="holdfast",instance="n1"}', values: 0 1+0x20}
      - {series: 'holdfast_backup_failures_total{job="holdfast",instance="n2"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastBackupFailed",severity="warning"}', value: 1}]}

  - name: HoldfastAuditFailing
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_audit_failing{job="holdfast",instance="n1"}', values: 1+0x20}
      - {series: 'holdfast_audit_failing{job="holdfast",instance="n2"}', values: 0+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m}
      - {expr: *fired, eval_time: 5m, exp_samples: [{labels: '{alertname="HoldfastAuditFailing",severity="warning"}', value: 1}]}

  - name: HoldfastDeadLetters
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="dead-letters"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="dead-letters"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastDeadLetters",severity="warning"}', value: 1}]}

  - name: HoldfastQueueLate
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="late"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="late"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastQueueLate",severity="warning"}', value: 1}]}

  - name: HoldfastQueueUnread
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="unread"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="unread"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastQueueUnread",severity="warning"}', value: 1}]}

  - name: HoldfastInFlightLimit
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="in-flight-limit"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="in-flight-limit"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastInFlightLimit",severity="warning"}', value: 1}]}

  - name: HoldfastQueueQuota
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="storage-quota-near"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="storage-quota-near"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastQueueQuota",severity="warning"}', value: 1}]}

  - name: HoldfastAccountQuota
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_account_stored_messages{job="holdfast",instance="n1",account="1"}', values: 80+0x20}
      - {series: 'holdfast_account_stored_messages{job="holdfast",instance="n1",account="2"}', values: 79+0x20}
      - {series: 'holdfast_storage_quota_messages{job="holdfast",instance="n1",account="1",scope="account"}', values: 100+0x20}
      - {series: 'holdfast_storage_quota_messages{job="holdfast",instance="n1",account="2",scope="account"}', values: 100+0x20}
      - {series: 'holdfast_storage_quota_messages{job="holdfast",instance="n1",account="1",scope="queue"}', values: 1000+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastAccountQuota",severity="warning"}', value: 1}]}

  - name: HoldfastMessagesExpiring
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="expiring"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="expiring"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastMessagesExpiring",severity="critical"}', value: 1}]}

  - name: HoldfastMessagesLost
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="expired"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="expired"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastMessagesLost",severity="critical"}', value: 1}]}

  - name: HoldfastDataDamaged
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_damaged_files{job="holdfast",instance="n1"}', values: 1+0x20}
      - {series: 'holdfast_damaged_files{job="holdfast",instance="n2"}', values: 1 1 0+0x18}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m}
      - {expr: *fired, eval_time: 5m, exp_samples: [{labels: '{alertname="HoldfastDataDamaged",severity="critical"}', value: 1}]}

  - name: HoldfastQueueDamaged
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="damaged"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="damaged"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastQueueDamaged",severity="critical"}', value: 1}]}

  - name: HoldfastQueueTrouble
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="poison"}', values: 1+0x20}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="b",role="follower",kind="poison"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastQueueTrouble",severity="warning"}', value: 1}]}

  - name: HoldfastTopicCannotDeliver
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sns_findings{job="holdfast",instance="n1",account="1",topic="a",kind="topic-kept-out"}', values: 1+0x20}
      - {series: 'holdfast_sns_findings{job="holdfast",instance="n2",account="1",topic="b",role="follower",kind="topic-kept-out"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastTopicCannotDeliver",severity="critical"}', value: 1}]}

  - name: HoldfastDeliveriesLost
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sns_findings{job="holdfast",instance="n1",account="1",topic="a",kind="deliveries-lost"}', values: 1+0x20}
      - {series: 'holdfast_sns_findings{job="holdfast",instance="n2",account="1",topic="b",role="follower",kind="deliveries-lost"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastDeliveriesLost",severity="critical"}', value: 1}]}

  - name: HoldfastTopicTrouble
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sns_findings{job="holdfast",instance="n1",account="1",topic="a",kind="circuit-breaker-open"}', values: 1+0x20}
      - {series: 'holdfast_sns_findings{job="holdfast",instance="n2",account="1",topic="b",role="follower",kind="circuit-breaker-open"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastTopicTrouble",severity="warning"}', value: 1}]}

  - name: HoldfastDeliveriesFailed
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sns_number_of_notifications_failed_total{job="holdfast",instance="n1",account="1",topic="a",protocol="https"}', values: 0 1+0x20}
      - {series: 'holdfast_sns_number_of_notifications_failed_total{job="holdfast",instance="n2",account="1",topic="b",role="follower",protocol="https"}', values: 0 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastDeliveriesFailed",severity="warning"}', value: 1}]}

  - name: HoldfastTargetCannotDeliver
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_events_findings{job="holdfast",instance="n1",account="1",resource="default/a",kind="target-denied"}', values: 1+0x20}
      - {series: 'holdfast_scheduler_findings{job="holdfast",instance="n1",account="1",resource="default/b",kind="target-gone"}', values: 1+0x20}
      - {series: 'holdfast_scheduler_findings{job="holdfast",instance="n1",account="1",resource="default/c",kind="target-denied"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastTargetCannotDeliver",severity="critical"}', value: 3}]}

  - name: HoldfastTargetTrouble
    interval: 1m
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_events_findings{job="holdfast",instance="n1",account="1",resource="default/a",kind="target-paused"}', values: 1+0x20}
      - {series: 'holdfast_scheduler_findings{job="holdfast",instance="n1",account="1",resource="default/b",kind="schedule-overdue"}', values: 1+0x20}
      - {series: 'holdfast_lambda_findings{job="holdfast",instance="n1",account="1",resource="f",kind="function-throttled"}', values: 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 1m}
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastTargetTrouble",severity="warning"}', value: 3}]}

  - name: an election is silent, even if a scrape finds no node ready
    interval: 1m
    input_series:
      - *up
      - {series: 'holdfast_ready{job="holdfast",instance="n1"}', values: 1 1 0 1+0x20}
      - {series: 'holdfast_ready{job="holdfast",instance="n2"}', values: 1 1 0 1+0x20}
      - {series: 'holdfast_raft_leader_changes_total{job="holdfast",instance="n1"}', values: 1 1 1 2+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 20m}

  - name: a rolling restart is silent
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast",instance="n1"}', values: 1+0x1 0 0 1+0x20}
      - {series: 'holdfast_ready{job="holdfast",instance="n1"}', values: 1+0x1 stale _ 0 1+0x20}
      - {series: 'holdfast_member_up{job="holdfast",instance="n2",member="n1"}', values: 1+0x1 0 0 1+0x20}
      - {series: 'up{job="holdfast",instance="n2"}', values: 1+0x4 0 0 1+0x20}
      - {series: 'holdfast_ready{job="holdfast",instance="n2"}', values: 1+0x4 stale _ 0 1+0x20}
      - {series: 'holdfast_member_up{job="holdfast",instance="n3",member="n2"}', values: 1+0x4 0 0 1+0x20}
      - {series: 'up{job="holdfast",instance="n3"}', values: 1+0x7 0 0 1+0x20}
      - {series: 'holdfast_ready{job="holdfast",instance="n3"}', values: 1+0x7 stale _ 0 1+0x20}
      - {series: 'holdfast_member_up{job="holdfast",instance="n1",member="n3"}', values: 1+0x7 0 0 1+0x20}
      - {series: 'holdfast_raft_leader_changes_total{job="holdfast",instance="n3"}', values: 1 1 2 2 2 3 3 3 stale _ 0 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 20m}

  - name: a last node that keeps crashing pages
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast",instance="n1"}', values: 1 0 1 0}
      - {series: 'holdfast_ready{job="holdfast",instance="n1"}', values: 0 stale 0 stale}
    promql_expr_test:
      - {expr: *fired, eval_time: 3m, exp_samples: [{labels: '{alertname="HoldfastNoMajority",severity="critical"}', value: 1}]}

  - name: a finding outlasts an election
    interval: 15s
    input_series:
      - *up
      - *ready
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n1",account="1",queue="a",kind="late"}', values: 1 1 1 1 stale}
      - {series: 'holdfast_sqs_findings{job="holdfast",instance="n2",account="1",queue="a",kind="late"}', values: _ _ _ _ _ 1+0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastQueueLate",severity="warning"}', value: 1}]}
