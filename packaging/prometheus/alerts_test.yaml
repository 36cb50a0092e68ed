# promtool test rules alerts_test.yaml
#
# Each test lists all firing alerts, so a series that is just within its threshold must fire none.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: all nodes are down
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1 0x5}
      - {series: 'up{job="pawl", instance="b"}', values: 1 0x5}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1 stale}
    promql_expr_test:
      - {expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m}
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="PawlAllNodesDown"}', value: 1}]
    alert_rule_test:
      - alertname: PawlAllNodesDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No pawl node can be scraped
              runbook: docs/operating/alerts.md#pawlallnodesdown

  - name: one backup becomes too old, one has never succeeded, and one is repeated
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x90}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x90}
      - {series: 'pawl_backup_max_age_seconds{cluster="old"}', values: 3600x90}
      - {series: 'pawl_backup_success_timestamp_seconds{cluster="old"}', values: 60x90}
      - {series: 'pawl_backup_max_age_seconds{cluster="never"}', values: 3600x90}
      - {series: 'pawl_backup_max_age_seconds{cluster="good"}', values: 3600x90}
      - {series: 'pawl_backup_success_timestamp_seconds{cluster="good"}', values: 60x50 3000x40}
      - {series: 'pawl_backup_max_age_seconds{cluster="good", instance="b"}', values: 3600x90}
      - series: pawl_backup_success_timestamp_seconds{cluster="good", instance="b"}
        values: 0x90
    promql_expr_test:
      - expr: *firing
        eval_time: 75m
        exp_samples: [{labels: '{alertname="PawlBackupMissed"}', value: 1}]
      - expr: *firing
        eval_time: 80m
        exp_samples: [{labels: '{alertname="PawlBackupMissed"}', value: 2}]

  - name: one follower stays behind, one catches up, one is busy, and one is down
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x20}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x20}
      - {series: 'pawl_raft_peer_lag_seconds{peer="2"}', values: 0+60x20}
      - {series: 'pawl_raft_peer_silent_seconds{peer="2"}', values: 0x20}
      - {series: 'pawl_raft_peer_lag_seconds{peer="3"}', values: 0+60x4 0x15}
      - {series: 'pawl_raft_peer_silent_seconds{peer="3"}', values: 0x20}
      - {series: 'pawl_raft_peer_lag_seconds{peer="4"}', values: 30x20}
      - {series: 'pawl_raft_peer_silent_seconds{peer="4"}', values: 0x20}
      - {series: 'pawl_raft_peer_lag_seconds{peer="5"}', values: 0+60x20}
      - {series: 'pawl_raft_peer_silent_seconds{peer="5"}', values: 0+60x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="PawlPeerSilent"}', value: 1}]
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PawlFollowerBehind"}', value: 1}
          - {labels: '{alertname="PawlPeerSilent"}', value: 1}
    alert_rule_test:
      - alertname: PawlFollowerBehind
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, peer: "2"}
            exp_annotations:
              summary: Node 2 answers the leader, but stays behind
              runbook: docs/operating/alerts.md#pawlfollowerbehind

  - name: service discovery has lost all nodes
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1 stale}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples: [{labels: '{alertname="PawlAllNodesDown"}', value: 1}]

  - name: three clusters, of which one is down and one has lost its majority
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", cluster="down", instance="a"}', values: 0x5}
      - {series: 'up{job="pawl", cluster="minority", instance="b"}', values: 1x5}
      - {series: 'up{job="pawl", cluster="minority", instance="c"}', values: 0x5}
      - {series: 'pawl_raft_has_leader{cluster="minority", instance="b"}', values: 0x5}
      - {series: 'up{job="pawl", cluster="healthy", instance="d"}', values: 1x5}
      - {series: 'pawl_raft_has_leader{cluster="healthy", instance="d"}', values: 1x5}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="PawlAllNodesDown", cluster="down"}', value: 1}
          - {labels: '{alertname="PawlNoLeader", cluster="minority"}', value: 1}
          - {labels: '{alertname="PawlNodeDown", cluster="minority"}', value: 1}

  - name: running nodes that have no cluster
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="PawlNoLeader"}', value: 1}]

  - name: a restart with a failover fires nothing
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1 1 0 1x5}
      - {series: 'up{job="pawl", instance="b"}', values: 1x8}
      - {series: 'pawl_raft_has_leader{instance="b"}', values: 1 1 0 1x5}
      - {series: 'pawl_raft_term{instance="b"}', values: 7 7 8 9x5}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])', eval_time: 8m}

  # In the remaining tests, whatever is called "bad" must fire, and nothing else may.
  - name: nodes
    interval: 1m
    input_series:
      - &up {series: 'up{job="pawl", instance="good"}', values: 1x30}
      - &led {series: 'pawl_raft_has_leader{instance="good"}', values: 1x30}
      - {series: 'pawl_raft_peer_silent_seconds{peer="bad"}', values: 0+60x30}
      - {series: 'pawl_raft_peer_silent_seconds{peer="good"}', values: 1x30}
      - {series: 'pawl_raft_term{cluster="bad"}', values: 1+1x30}
      - {series: 'pawl_raft_term{cluster="good", instance="old"}', values: 90x30}
      - {series: 'pawl_raft_term{cluster="good", instance="new"}', values: _x20 0 90x8}
      - {series: 'pawl_raft_term{cluster="restored"}', values: 2x20 1002 1003x8}
      - {series: 'pawl_raft_voters{cluster="bad"}', values: 1x30}
      - {series: 'pawl_raft_voters{cluster="good"}', values: 3x18 1x8 3x3}
      - {series: 'pawl_raft_intended_voters{cluster="bad"}', values: 3x30}
      - {series: 'pawl_raft_intended_voters{cluster="good"}', values: 3x30}
      - {series: 'pawl_clock_ahead_seconds{instance="bad"}', values: -2x30}
      - {series: 'pawl_clock_ahead_seconds{instance="good"}', values: 0.9x30}
      - {series: 'pawl_connections{instance="bad"}', values: 95x30}
      - {series: 'pawl_connections{instance="good"}', values: 85x30}
      - {series: 'pawl_connections_max{instance="bad"}', values: 100x30}
      - {series: 'pawl_connections_max{instance="good"}', values: 100x30}
      - {series: 'pawl_standby_lag_seconds{standby="bad"}', values: 6x30}
      - {series: 'pawl_standby_lag_seconds{standby="good"}', values: 4x30}
      - {series: 'pawl_node_stopped{instance="bad"}', values: 1x30}
      - {series: 'pawl_node_stopped{instance="good"}', values: 0x30}
      - {series: 'pawl_cluster_paused{cluster="bad"}', values: 1x30}
      - {series: 'pawl_cluster_paused{cluster="good"}', values: 0x30}
    promql_expr_test:
      - expr: &labelled count without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlPeerSilent", peer="bad"}', value: 1}
          - {labels: '{alertname="PawlStandbyLagging", standby="bad"}', value: 1}
          - {labels: '{alertname="PawlNodeStopped", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlClusterPaused", cluster="bad"}', value: 1}
          - {labels: '{alertname="PawlFrequentLeaderChanges", cluster="bad"}', value: 1}
          - {labels: '{alertname="PawlTooFewVoters", cluster="bad"}', value: 1}
          - {labels: '{alertname="PawlClockSkew", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlConnectionsNearLimit", instance="bad"}', value: 1}

  - name: storage
    interval: 1m
    input_series:
      - *up
      - *led
      - {series: 'pawl_disk_full{cluster="bad"}', values: 1x30}
      - {series: 'pawl_disk_full{cluster="good"}', values: 0x30}
      - {series: 'pawl_disk_free_bytes{instance="bad"}', values: 900000000x30}
      - {series: 'pawl_disk_free_bytes{instance="good"}', values: 1100000000x30}
      - {series: 'pawl_disk_until_full_seconds{instance="bad"}', values: 561600x30}
      - {series: 'pawl_disk_until_full_seconds{instance="good"}', values: 610000x30}
      - {series: 'pawl_disk_until_full_seconds{instance="steady"}', values: -1+0x30}
      - {series: 'pawl_log_append_seconds_bucket{instance="bad", le="0.065"}', values: 0+90x30}
      - {series: 'pawl_log_append_seconds_bucket{instance="bad", le="0.262"}', values: 0+100x30}
      - {series: 'pawl_log_append_seconds_bucket{instance="bad", le="+Inf"}', values: 0+100x30}
      - {series: 'pawl_log_append_seconds_bucket{instance="good", le="0.065"}', values: 0+995x30}
      - {series: 'pawl_log_append_seconds_bucket{instance="good", le="0.262"}', values: 0+999x30}
      - {series: 'pawl_log_append_seconds_bucket{instance="good", le="+Inf"}', values: 0+999x30}
      - {series: 'pawl_store_damaged{instance="bad"}', values: 1x30}
      - {series: 'pawl_store_damaged{instance="good"}', values: 0x30}
      - {series: 'pawl_store_disputed{cluster="bad"}', values: 1x30}
      - {series: 'pawl_store_disputed{cluster="good"}', values: 0x30}
    promql_expr_test:
      - expr: *labelled
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlDiskFull", cluster="bad"}', value: 1}
          - {labels: '{alertname="PawlDiskLow", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlDiskFillingUp", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlSlowDisk", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlStoreCorrupt", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlStoresDiffer", cluster="bad"}', value: 1}
    alert_rule_test:
      - alertname: PawlDiskFillingUp
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: The disk of bad will be full in 6.5 days
              runbook: docs/operating/alerts.md#pawldiskfillingup

  - name: workflows
    interval: 1m
    input_series:
      - *up
      - *led
      - {series: 'pawl_queue_age_seconds{type="bad"}', values: 0+60x30}
      - {series: 'pawl_gate_shut{type="bad", by="breaker"}', values: 1x30}
      - {series: 'pawl_queue_age_seconds{type="good"}', values: 290x30}
      - {series: 'pawl_queue_age_seconds{type="paused"}', values: 0+60x30}
      - {series: 'pawl_gate_shut{type="paused", by="paused"}', values: 1x30}
      - series: pawl_definition_workflows_total{definition="bad", event="faulted"}
        values: 0+2x30
      - series: pawl_definition_workflows_total{definition="bad", event="completed"}
        values: 0+10x30
      - series: pawl_definition_workflows_total{definition="good", event="faulted"}
        values: 0+1x30
      - series: pawl_definition_workflows_total{definition="good", event="completed"}
        values: 0+10x30
      - series: pawl_definition_workflows_total{definition="idle", event="faulted"}
        values: 3x30
      - {series: 'pawl_incidents{cluster="bad"}', values: 1x30}
      - {series: 'pawl_incidents{cluster="good"}', values: 0x30}
      - {series: 'pawl_quota_used{quota="bad"}', values: 95x30}
      - {series: 'pawl_quota_allowed{quota="bad"}', values: 100x30}
      - {series: 'pawl_quota_used{quota="unlimited"}', values: 95x30}
      - {series: 'pawl_events_used_bytes{namespace="bad"}', values: 95x30}
      - {series: 'pawl_events_budget_bytes{namespace="bad"}', values: 100x30}
      - {series: 'pawl_events_used_bytes{namespace="good"}', values: 85x30}
      - {series: 'pawl_events_budget_bytes{namespace="good"}', values: 100x30}
      - {series: 'pawl_runs_with_unknown_outcomes_total{instance="bad"}', values: 0x10 1x20}
      - {series: 'pawl_runs_with_unknown_outcomes_total{instance="good"}', values: 1x30}
      - {series: 'pawl_child_starts_rejected_total{instance="bad"}', values: 0x10 1x20}
      - {series: 'pawl_child_starts_rejected_total{instance="good"}', values: 1x30}
      - {series: 'pawl_unsettled_compensation_runs{namespace="bad"}', values: 1x30}
      - {series: 'pawl_unsettled_compensation_runs{namespace="good"}', values: 0x30}
      - {series: 'pawl_unsettled_outcome_runs{namespace="bad"}', values: 1x30}
      - {series: 'pawl_unsettled_outcome_runs{namespace="good"}', values: 0x30}
      - {series: 'pawl_postponed_runs{namespace="bad"}', values: 1x30}
      - {series: 'pawl_postponed_runs{namespace="good"}', values: 0x30}
      - {series: 'pawl_running_step_age_seconds{namespace="bad"}', values: 3601x30}
      - {series: 'pawl_running_step_age_seconds{namespace="good"}', values: 3600x30}
      - {series: 'pawl_runs_expired_with_work_total{instance="bad"}', values: 0x10 1x20}
      - {series: 'pawl_runs_expired_with_work_total{instance="good"}', values: 1x30}
      - {series: 'pawl_defects_contained_total{instance="bad"}', values: 0x10 1x20}
      - {series: 'pawl_defects_contained_total{instance="good"}', values: 1x30}
      - {series: 'pawl_defects_crashes{instance="bad too"}', values: 1x30}
    promql_expr_test:
      - expr: *labelled
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlStepsWaiting", type="bad"}', value: 1}
          - {labels: '{alertname="PawlWorkflowsFailing", definition="bad"}', value: 1}
          - {labels: '{alertname="PawlOpenIncidents", cluster="bad"}', value: 1}
          - {labels: '{alertname="PawlQuotaNearLimit", quota="bad"}', value: 1}
          - {labels: '{alertname="PawlUnknownOutcomes", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlChildStartsRejected", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlCompensationsPending", namespace="bad"}', value: 1}
          - {labels: '{alertname="PawlOutcomesUnsettled", namespace="bad"}', value: 1}
          - {labels: '{alertname="PawlRetriesPostponed", namespace="bad"}', value: 1}
          - {labels: '{alertname="PawlStepRunningLong", namespace="bad"}', value: 1}
          - {labels: '{alertname="PawlRunsExpiredWithWork", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlEventBudgetNearLimit", namespace="bad"}', value: 1}
          - {labels: '{alertname="PawlEngineDefect", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlEngineDefect", instance="bad too"}', value: 1}

  - name: gateways, feed readers and Kafka
    interval: 1m
    input_series:
      - *up
      - *led
      - {series: 'up{job="pawl-gateway", instance="bad"}', values: 0x30}
      - {series: 'up{job="pawl-traces", instance="good"}', values: 1x30}
      - {series: 'up{job="unrelated"}', values: 0x30}
      - {series: 'pawl_gateway_requests_total{instance="bad", status="503"}', values: 0+1x30}
      - {series: 'pawl_gateway_requests_total{instance="bad", status="201"}', values: 0+10x30}
      - series: pawl_gateway_requests_total{instance="bad", operation="getLiveness", status="200"}
        values: 0+100x30
      - {series: 'pawl_gateway_requests_total{instance="good", status="404"}', values: 0+10x30}
      - series: pawl_gateway_requests_total{instance="good", operation="getReadiness", status="503"}
        values: 0+10x30
      - {series: 'pawl_gateway_authentication_failures_total{instance="bad"}', values: 0+70x30}
      - {series: 'pawl_gateway_authentication_failures_total{instance="good"}', values: 0+50x30}
      - {series: 'pawl_sso_issuer_up{issuer="bad"}', values: 0x30}
      - {series: 'pawl_sso_issuer_up{issuer="good"}', values: 1x22 0x8}
      - {series: 'pawl_sso_exchanges_total{result="failed"}', values: 0+1x30}
      - {series: 'pawl_sso_exchanges_total{result="rejected"}', values: 0+1x30}
      - {series: 'pawl_feed_lag_seconds{reader="bad"}', values: 0+60x30}
      - {series: 'pawl_feed_lag_seconds{reader="good"}', values: 290x30}
      - {series: 'pawl_feed_gaps_total{reader="bad"}', values: 0x10 1x20}
      - {series: 'pawl_feed_gaps_total{reader="good"}', values: 0x30}
      - {series: 'pawl_traces_spans_rejected_total{instance="bad"}', values: 0x20 5x10}
      - {series: 'pawl_traces_spans_rejected_total{instance="good"}', values: 0 5x30}
      - {series: 'pawl_kafka_consumer_lag{topic="bad", partition="0"}', values: 6000x30}
      - {series: 'pawl_kafka_consumer_lag{topic="bad", partition="1"}', values: 6000x30}
      - {series: 'pawl_kafka_consumer_lag{topic="good", instance="a"}', values: 6000x30}
      - {series: 'pawl_kafka_consumer_lag{topic="good", instance="b"}', values: 6000x30}
      - {series: 'pawl_kafka_dead_letters_total{topic="bad"}', values: 0x20 1x10}
      - {series: 'pawl_kafka_dead_letters_total{topic="good"}', values: 0x30}
    promql_expr_test:
      - expr: count without (alertstate, severity, job) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlServiceDown", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlGatewayErrors", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlGatewayAuthenticationFailures", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlSsoFailing", issuer="bad"}', value: 1}
          - {labels: '{alertname="PawlSsoFailing", result="failed"}', value: 1}
          - {labels: '{alertname="PawlFeedReaderBehind", reader="bad"}', value: 1}
          - {labels: '{alertname="PawlFeedGap", reader="bad"}', value: 1}
          - {labels: '{alertname="PawlSpansRejected", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlKafkaLag", topic="bad"}', value: 1}
          - {labels: '{alertname="PawlKafkaDeadLetters", topic="bad"}', value: 1}

  - name: Kafka records that are not read
    interval: 1m
    input_series:
      - *up
      - *led
      - {series: 'pawl_kafka_consumer_lag{topic="paused"}', values: 500x30}
      - {series: 'pawl_kafka_offset{topic="paused"}', values: 7x30}
      - {series: 'pawl_kafka_partition_paused{topic="paused"}', values: 1x30}
      - {series: 'pawl_kafka_partition_stopped{topic="paused"}', values: 0x30}
      - {series: 'pawl_kafka_signals_waiting{topic="paused"}', values: 0x30}
      - {series: 'pawl_kafka_consumer_lag{topic="stopped"}', values: 5x30}
      - {series: 'pawl_kafka_offset{topic="stopped"}', values: 7x30}
      - {series: 'pawl_kafka_partition_paused{topic="stopped"}', values: 0x30}
      - {series: 'pawl_kafka_partition_stopped{topic="stopped"}', values: 1x30}
      - {series: 'pawl_kafka_signals_waiting{topic="stopped"}', values: 0x30}
      - {series: 'pawl_kafka_consumer_lag{topic="stalled"}', values: 5x30}
      - {series: 'pawl_kafka_offset{topic="stalled"}', values: 7x30}
      - {series: 'pawl_kafka_partition_paused{topic="stalled"}', values: 0x30}
      - {series: 'pawl_kafka_partition_stopped{topic="stalled"}', values: 0x30}
      - {series: 'pawl_kafka_signals_waiting{topic="stalled"}', values: 0x30}
      - {series: 'pawl_kafka_consumer_lag{topic="waiting"}', values: 5x30}
      - {series: 'pawl_kafka_offset{topic="waiting"}', values: 7x30}
      - {series: 'pawl_kafka_partition_paused{topic="waiting"}', values: 0x30}
      - {series: 'pawl_kafka_partition_stopped{topic="waiting"}', values: 0x30}
      - {series: 'pawl_kafka_signals_waiting{topic="waiting"}', values: 2x30}
      - {series: 'pawl_kafka_consumer_lag{topic="busy"}', values: 5x30}
      - {series: 'pawl_kafka_offset{topic="busy"}', values: 7+1x30}
      - {series: 'pawl_kafka_partition_paused{topic="busy"}', values: 0x19 1x10}
      - {series: 'pawl_kafka_partition_stopped{topic="busy"}', values: 0x30}
      - {series: 'pawl_kafka_signals_waiting{topic="busy"}', values: 0x30}
      - {series: 'pawl_kafka_consumer_lag{topic="idle"}', values: 0x30}
      - {series: 'pawl_kafka_offset{topic="idle"}', values: 7x30}
      - {series: 'pawl_kafka_partition_paused{topic="idle"}', values: 0x30}
      - {series: 'pawl_kafka_partition_stopped{topic="idle"}', values: 0x30}
      - {series: 'pawl_kafka_signals_waiting{topic="idle"}', values: 0x30}
      - {series: 'pawl_kafka_partitions{topic="missing"}', values: 0x30}
      - {series: 'pawl_kafka_partitions{topic="idle", instance="a"}', values: 0x30}
      - {series: 'pawl_kafka_partitions{topic="idle", instance="b"}', values: 1x30}
      - {series: 'pawl_kafka_ready{instance="bad"}', values: 0x30}
      - {series: 'pawl_kafka_ready{instance="good"}', values: 1x22 0x8}
      - {series: 'pawl_kafka_expired_total{topic="expired"}', values: _x10 80x20}
      - {series: 'pawl_kafka_expired_total{topic="idle"}', values: 0x30}
      - {series: 'pawl_kafka_offset_resets_total{topic="recreated"}', values: 0x20 1x10}
      - {series: 'pawl_kafka_offset_resets_total{topic="idle"}', values: 0x30}
    promql_expr_test:
      - expr: count without (alertstate, severity, job) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlKafkaPartitionPaused", topic="paused"}', value: 1}
          - {labels: '{alertname="PawlKafkaPartitionStopped", topic="stopped"}', value: 1}
          - {labels: '{alertname="PawlKafkaTopicUnread", topic="stalled"}', value: 1}
          - {labels: '{alertname="PawlKafkaTopicUnread", topic="missing"}', value: 1}
          - {labels: '{alertname="PawlKafkaNotReady", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlKafkaRecordsLost", topic="expired"}', value: 1}
          - {labels: '{alertname="PawlKafkaRecordsLost", topic="recreated"}', value: 1}

  - name: outboxes are stalled, unreadable, and have rejected rows
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x30}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x30}
      - {series: 'pawl_sql_outbox_oldest_seconds{resource="old"}', values: 0+60x30}
      - {series: 'pawl_sql_outbox_oldest_seconds{resource="busy"}', values: 300x30}
      - {series: 'pawl_sql_outbox_up{resource="missing"}', values: 0x30}
      - {series: 'pawl_sql_outbox_up{resource="busy", instance="a"}', values: 0x30}
      - {series: 'pawl_sql_outbox_up{resource="busy", instance="b"}', values: 1x30}
      - {series: 'pawl_sql_outbox_rejected_rows{resource="bad"}', values: 1x30}
      - {series: 'pawl_sql_outbox_rejected_rows{resource="busy"}', values: 1x10 0x20}
    promql_expr_test:
      - expr: count by (alertname, resource) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PawlOutboxStalled", resource="old"}', value: 1}
          - {labels: '{alertname="PawlOutboxStalled", resource="missing"}', value: 1}
          - {labels: '{alertname="PawlOutboxRowsRejected", resource="bad"}', value: 1}

  - name: a reader counts a gap and a dead letter before its first scrape
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x80}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x80}
      - {series: 'pawl_feed_gaps_total{reader="stats"}', values: _x10 1x70}
      - {series: 'pawl_kafka_dead_letters_total{topic="orders"}', values: _x10 1x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="PawlFeedGap"}', value: 1}
          - {labels: '{alertname="PawlKafkaDeadLetters"}', value: 1}
      - {expr: *firing, eval_time: 75m}

  - name: shares are exceeded on a node and on a gateway, and once elsewhere
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x30}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x30}
      - {series: 'pawl_share_rejections_total{resource="reads"}', values: 0+1x30}
      - {series: 'pawl_share_rejections_total{resource="sessions"}', values: 0x17 9x13}
      - {series: 'pawl_gateway_share_rejections_total{resource="body_bytes"}', values: 0+1x30}
      - {series: 'pawl_gateway_share_rejections_total{resource="connections"}', values: 5x30}
    promql_expr_test:
      - expr: count by (alertname, resource) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PawlShareExceeded", resource="reads"}', value: 1}
          - {labels: '{alertname="PawlShareExceeded", resource="body_bytes"}', value: 1}

  - name: a listener and a database fail, and others only briefly
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x30}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x30}
      - {series: 'pawl_connect_ready{instance="bad"}', values: 0x30}
      - {series: 'pawl_hooks_ready{instance="bad"}', values: 0x30}
      - {series: 'pawl_hooks_ready{instance="good"}', values: 1x22 0x8}
      - {series: 'pawl_hooks_requests_total{path="/a", outcome="rejected"}', values: 0x20 1x10}
      - {series: 'pawl_hooks_requests_total{path="/b", outcome="unverified"}', values: 0+1x30}
      - {series: 'pawl_hooks_requests_total{path="/b", outcome="accepted"}', values: 0+1x30}
      - {series: 'pawl_hooks_requests_total{path="/c", outcome="unverified"}', values: 0x5 1x25}
      - {series: 'pawl_hooks_requests_total{path="/c", outcome="accepted"}', values: 7x30}
      - {series: 'pawl_hooks_requests_total{path="/d", outcome="oversized"}', values: 0x20 1x10}
      - {series: 'pawl_hooks_requests_total{path="/e", outcome="doubtful"}', values: 0x20 1x10}
      - {series: 'pawl_sql_database_up{resource="bad"}', values: 0x30}
      - {series: 'pawl_sql_database_up{resource="good"}', values: 1x22 0x8}
    promql_expr_test:
      - expr: count without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlConnectorNotReady", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlHooksNotReady", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlWebhooksRejected", path="/a"}', value: 1}
          - {labels: '{alertname="PawlWebhooksFailing", path="/c"}', value: 1}
          - {labels: '{alertname="PawlWebhooksOversized", path="/d"}', value: 1}
          - {labels: '{alertname="PawlWebhooksDoubtful", path="/e"}', value: 1}
          - {labels: '{alertname="PawlDatabaseDown", resource="bad"}', value: 1}

  - name: rare runs and schedules
    interval: 1m
    input_series:
      - *up
      - *led
      - {series: 'pawl_uptime_seconds{instance="new"}', values: 0+60x30}
      - {series: 'pawl_schedule_omitted_total{definition="bad", event="missed"}', values: 0x5 1x25}
      - series: pawl_schedule_omitted_total{definition="early", event="missed", instance="new"}
        values: 1x30
      - {series: 'pawl_schedule_omitted_total{definition="old", event="missed"}', values: 1x30}
      - {series: 'pawl_schedule_omitted_total{definition="bad", event="skipped"}', values: 0x5 1x25}
      - {series: 'pawl_schedule_omitted_total{definition="busy", event="skipped"}', values: 0+1x30}
      - series: pawl_definition_workflows_total{definition="busy", event="started"}
        values: 0+1x30
      - series: pawl_definition_workflows_total{definition="bad", event="faulted"}
        values: 0x5 1x25
      - series: pawl_definition_workflows_total{definition="early", event="faulted", instance="new"}
        values: 1x30
    promql_expr_test:
      - expr: *labelled
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlScheduleMissed", definition="bad"}', value: 1}
          - {labels: '{alertname="PawlScheduleMissed", definition="early"}', value: 1}
          - {labels: '{alertname="PawlScheduleBlocked", definition="bad"}', value: 1}
          - {labels: '{alertname="PawlWorkflowsFailing", definition="bad"}', value: 1}
          - {labels: '{alertname="PawlWorkflowsFailing", definition="early"}', value: 1}

  - name: expiry
    interval: 1m
    input_series:
      - *up
      - *led
      - {series: 'pawl_certificate_expiry_timestamp_seconds{name="bad"}', values: 1123200x30}
      - {series: 'pawl_certificate_lifetime_seconds{name="bad"}', values: 7776000x30}
      - {series: 'pawl_certificate_expiry_timestamp_seconds{name="good"}', values: 1296000x30}
      - {series: 'pawl_certificate_lifetime_seconds{name="good"}', values: 7776000x30}
      - {series: 'pawl_certificate_expiry_timestamp_seconds{name="short"}', values: 172800x30}
      - {series: 'pawl_certificate_lifetime_seconds{name="short"}', values: 518400x30}
      - {series: 'pawl_credential_expiry_timestamp_seconds{name="bad"}', values: 1123200x30}
      - {series: 'pawl_credential_lifetime_seconds{name="bad"}', values: 31536000x30}
      - {series: 'pawl_credential_expiry_timestamp_seconds{name="good"}', values: 1296000x30}
      - {series: 'pawl_credential_lifetime_seconds{name="good"}', values: 31536000x30}
      - {series: 'pawl_credential_expiry_timestamp_seconds{name="short"}', values: 1728x30}
      - {series: 'pawl_credential_lifetime_seconds{name="short"}', values: 43200x30}
    promql_expr_test:
      - expr: *labelled
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlCertificateExpiring", name="bad"}', value: 1}
          - {labels: '{alertname="PawlCredentialExpiring", name="bad"}', value: 1}

  - name: the parts of pawl serve
    interval: 1m
    input_series:
      - *up
      - *led
      - {series: 'pawl_part_up{part="bad"}', values: 0x30}
      - {series: 'pawl_part_up{part="good"}', values: 1x23 0 0 1x5}
      - {series: 'pawl_part_ready{part="files"}', values: 0x30}
      - {series: 'pawl_part_ready{part="gateway"}', values: 1x22 0x8}
      - {series: 'pawl_part_ready{part="archive/bad"}', values: 0x30}
      - {series: 'pawl_part_ready{part="archive"}', values: 1x14 0x16}
      - {series: 'pawl_log_lines_lost_total{part="node"}', values: 0x20 9x10}
      - {series: 'pawl_log_lines_lost_total{part="good"}', values: 9x30}
      - {series: 'pawl_gateway_log_lines_lost_total{part="gateway"}', values: 0x20 9x10}
      - {series: 'pawl_serve_log_lines_lost_total{part="bad"}', values: 0x20 9x10}
      - {series: 'pawl_part_ready{part="backup"}', values: 0x30}
      - {series: 'pawl_part_restarts_total{part="bad"}', values: 0+1x30}
      - {series: 'pawl_part_restarts_total{part="good"}', values: 0x20 2x10}
      - {series: 'pawl_serve_reload_rejected{part="bad"}', values: 1x30}
      - {series: 'pawl_serve_reload_rejected{part="good"}', values: 0x22 1x8}
      - {series: 'pawl_serve_file_differs{part="bad"}', values: 1x30}
      - {series: 'pawl_serve_file_differs{part="good"}', values: 0x14 1x16}
      - {series: 'pawl_sql_outbox_up{part="bad"}', values: 0x30}
      - {series: 'pawl_sql_outbox_up{part="good"}', values: 1x30}
    promql_expr_test:
      - expr: *labelled
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PawlPartDown", part="bad"}', value: 1}
          - {labels: '{alertname="PawlPartNotReady", part="files"}', value: 1}
          - {labels: '{alertname="PawlBackupFailing", part="backup"}', value: 1}
          - {labels: '{alertname="PawlArchiveFailing", part="archive/bad"}', value: 1}
          - {labels: '{alertname="PawlLogLinesLost", part="node"}', value: 1}
          - {labels: '{alertname="PawlLogLinesLost", part="gateway"}', value: 1}
          - {labels: '{alertname="PawlLogLinesLost", part="bad"}', value: 1}
          - {labels: '{alertname="PawlPartRestarting", part="bad"}', value: 1}
          - {labels: '{alertname="PawlReloadRejected", part="bad"}', value: 1}
          - {labels: '{alertname="PawlFilesDiffer", part="bad"}', value: 1}
          - {labels: '{alertname="PawlOutboxStalled", part="bad"}', value: 1}

  - name: the file store
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x370}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x370}
      - {series: 'pawl_files_limit_bytes{instance="a"}', values: 1000x370}
      - {series: 'pawl_files_bytes{instance="a", namespace="bad"}', values: 801x370}
      - {series: 'pawl_files_bytes{instance="a", namespace="good"}', values: 800x370}
      - {series: 'pawl_files_disk_available_bytes{instance="bad"}', values: 500000000x370}
      - {series: 'pawl_files_disk_available_bytes{instance="good"}', values: 600000000x370}
      - {series: 'pawl_files_sweep_failed{namespace="bad"}', values: 1x370}
      - {series: 'pawl_files_sweep_failed{namespace="good"}', values: 0x20 1x350}
    promql_expr_test:
      - expr: *labelled
        eval_time: 370m
        exp_samples:
          - {labels: '{alertname="PawlFileStoreFull", namespace="bad"}', value: 1}
          - {labels: '{alertname="PawlFileStoreFull", instance="bad"}', value: 1}
          - {labels: '{alertname="PawlFileSweepFailing", namespace="bad"}', value: 1}

  - name: an incident beside an old one, across a restart
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x90}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x90}
      - {series: 'pawl_incidents{instance="a"}', values: 1x90}
      - series: pawl_definition_incidents{namespace="n", definition="old", instance="a"}
        values: 1x19 stale _ 1x17 2x50
      - series: pawl_definition_incident_timestamp_seconds{namespace="n", definition="old"}
        values: 0x19 stale _ 0x17 2400x50
    promql_expr_test:
      - expr: *labelled
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="old"}', value: 1}
      - expr: *labelled
        eval_time: 21m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="old"}', value: 1}
      - expr: *labelled
        eval_time: 23m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="old"}', value: 1}
      - expr: *labelled
        eval_time: 39m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="old"}', value: 1}
      - expr: *labelled
        eval_time: 46m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="old"}', value: 1}
          - {labels: '{alertname="PawlNewIncidents", namespace="n", definition="old"}', value: 1}
      - expr: *labelled
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="old"}', value: 1}

  - name: one burst of incidents, and an incident after the others were resolved
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x60}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x60}
      - series: pawl_definition_incidents{namespace="n", definition="burst", instance="a"}
        values: 1 2 3 4x60
      - series: pawl_definition_incident_timestamp_seconds{namespace="n", definition="burst"}
        values: 0 60 120 180x60
      - series: pawl_definition_incidents{namespace="n", definition="again", instance="a"}
        values: 1x19 stale _x6 1x30
      - series: pawl_definition_incident_timestamp_seconds{namespace="n", definition="again"}
        values: 0x19 stale _x6 1620x30
      - series: pawl_definition_incidents{namespace="n", definition="swap", instance="a"}
        values: 1x19 stale 1x40
      - series: pawl_definition_incident_timestamp_seconds{namespace="n", definition="swap"}
        values: 0x19 stale 1260x40
    promql_expr_test:
      - expr: *labelled
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="burst"}', value: 1}
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="again"}', value: 1}
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="swap"}', value: 1}
      - expr: *labelled
        eval_time: 28m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="burst"}', value: 1}
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="swap"}', value: 1}
          - {labels: '{alertname="PawlNewIncidents", namespace="n", definition="swap"}', value: 1}
      - expr: *labelled
        eval_time: 33m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="burst"}', value: 1}
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="again"}', value: 1}
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="swap"}', value: 1}
          - {labels: '{alertname="PawlNewIncidents", namespace="n", definition="swap"}', value: 1}
      - expr: *labelled
        eval_time: 43m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="burst"}', value: 1}
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="again"}', value: 1}
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="swap"}', value: 1}

  - name: incidents during an upgrade, where an older node also counts resolved ones
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x60}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x60}
      - {series: 'pawl_incidents{instance="b"}', values: 7x60}
      - {series: 'pawl_definition_incidents{definition="other", instance="a"}', values: _x10 0x50}
      - series: pawl_definition_incidents{namespace="n", definition="d", instance="a"}
        values: _x10 1x19 stale
      - series: pawl_definition_incident_timestamp_seconds{namespace="n", definition="d"}
        values: _x10 0x19 stale
    promql_expr_test:
      - expr: *labelled
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents"}', value: 1}
      - expr: *labelled
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PawlOpenIncidents", namespace="n", definition="d"}', value: 1}
      - {expr: *labelled, eval_time: 40m}

  - name: a machine is switched off in maintenance, and forgotten
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x300}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x300}
      - {series: 'up{job="pawl", instance="b"}', values: 1x4 0x295}
      - {series: 'pawl_raft_peer_silent_seconds{peer="2"}', values: 0x4 60+60x295}
      - {series: 'pawl_serve_maintenance{instance="b"}', values: 0 1x3 stale}
    promql_expr_test:
      - {expr: *labelled, eval_time: 3h}
      - expr: *labelled
        eval_time: 250m
        exp_samples:
          - {labels: '{alertname="PawlMaintenanceForgotten", instance="b"}', value: 1}

  - name: only the leader has seen the drain, and then loses its role
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x300}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x300}
      - {series: 'up{job="pawl", instance="b"}', values: 1x4 0x295}
      - {series: 'pawl_raft_peer_silent_seconds{peer="2"}', values: 0x4 60+60x295}
      - {series: 'pawl_node_drained{instance="b", peer="2"}', values: 0x4 stale}
      - {series: 'pawl_raft_peer_drained{peer="2"}', values: 0x4 1x5 stale}
    promql_expr_test:
      - {expr: *labelled, eval_time: 9m}
      - {expr: *labelled, eval_time: 2h}

  - name: a machine fails just after its maintenance
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x300}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x300}
      - {series: 'up{job="pawl", instance="b"}', values: 1x4 0x295}
      - {series: 'pawl_raft_peer_silent_seconds{peer="2"}', values: 0x4 60+60x295}
      - {series: 'pawl_node_drained{instance="b", peer="2"}', values: 1x4 stale}
      - {series: 'pawl_raft_peer_drained{peer="2"}', values: 1x4 0x30}
    promql_expr_test:
      - expr: *labelled
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PawlNodeDown", job="pawl", instance="b"}', value: 1}
          - {labels: '{alertname="PawlPeerSilent", peer="2"}', value: 1}

  - name: a second member and then the leader are lost during a maintenance
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x300}
      - {series: 'up{job="pawl", instance="b"}', values: 1x4 0x295}
      - {series: 'pawl_raft_peer_silent_seconds{peer="2"}', values: 0x4 60+60x295}
      - {series: 'pawl_serve_maintenance{instance="b"}', values: 1x4 stale}
      - {series: 'pawl_raft_peer_silent_seconds{peer="3"}', values: 0x9 90x9 0x30}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x29 0x20}
    promql_expr_test:
      - expr: *labelled
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PawlNodeDown", job="pawl", instance="b"}', value: 1}
          - {labels: '{alertname="PawlPeerSilent", peer="2"}', value: 1}
          - {labels: '{alertname="PawlPeerSilent", peer="3"}', value: 1}
      - {expr: *labelled, eval_time: 25m}
      - expr: *labelled
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="PawlNoLeader"}', value: 1}
          - {labels: '{alertname="PawlNodeDown", job="pawl", instance="b"}', value: 1}
          - {labels: '{alertname="PawlPeerSilent", peer="2"}', value: 1}

  - name: a maintenance does not excuse another member
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x30}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x30}
      - {series: 'pawl_serve_maintenance{instance="b"}', values: 1x30}
      - {series: 'pawl_raft_has_leader{instance="b"}', values: 1x30}
      - {series: 'pawl_part_up{instance="b", part="stats"}', values: 0x30}
      - {series: 'pawl_raft_peer_silent_seconds{peer="3"}', values: 90x30}
    promql_expr_test:
      - expr: *labelled
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PawlPeerSilent", peer="3"}', value: 1}

  - name: other states that were left behind
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x800}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x800}
      - {series: 'pawl_paused{namespace="n", kind="limit", name="pay"}', values: 1x800}
      - {series: 'pawl_paused{namespace="n", kind="wf", name="order"}', values: 1x600 stale}
      - {series: 'pawl_log_debug{instance="a"}', values: 1x800}
      - {series: 'pawl_connect_resource_up{type="api.crm", instance="a"}', values: 1x700 0x100}
      - {series: 'pawl_connect_resource_up{type="api.crm", instance="b"}', values: 1x700 0x100}
    promql_expr_test:
      - {expr: *labelled, eval_time: 11h}
      - expr: *labelled
        eval_time: 13h
        exp_samples:
          - labels: '{alertname="PawlPauseForgotten", namespace="n", kind="limit", name="pay"}'
            value: 1
          - {labels: '{alertname="PawlDebugLogging", instance="a"}', value: 1}
          - {labels: '{alertname="PawlResourceUnreachable", type="api.crm"}', value: 1}

  - name: a gap in the spans counts unless another machine was current
    interval: 1m
    input_series:
      - {series: 'up{job="pawl", instance="a"}', values: 1x40}
      - {series: 'pawl_raft_has_leader{instance="a"}', values: 1x40}
      - series: pawl_feed_gaps_total{cluster="kept", instance="a", part="traces"}
        values: _x10 1x30
      - series: pawl_feed_lag_seconds{cluster="kept", instance="a", part="traces"}
        values: _x10 1x30
      - series: pawl_feed_gaps_total{cluster="kept", instance="b", part="traces"}
        values: 0x19 1x20
      - {series: 'pawl_feed_lag_seconds{cluster="kept", instance="b", part="traces"}', values: 1x40}
      - {series: 'pawl_feed_gaps_total{cluster="kept", instance="c", part="traces"}', values: 0x40}
      - {series: 'pawl_feed_lag_seconds{cluster="kept", instance="c", part="traces"}', values: 1x40}
      - series: pawl_feed_gaps_total{cluster="lost", instance="a", part="traces"}
        values: 0x9 1x30
      - {series: 'pawl_feed_lag_seconds{cluster="lost", instance="a", part="traces"}', values: 1x40}
      - series: pawl_feed_gaps_total{cluster="lost", instance="b", part="traces"}
        values: 0x9 stale
      - series: pawl_feed_lag_seconds{cluster="lost", instance="b", part="traces"}
        values: 200x9 stale
    promql_expr_test:
      - expr: *labelled
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="PawlFeedGap", cluster="lost", instance="a", part="traces"}'
            value: 1
