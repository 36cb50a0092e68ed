# Alert rules for Prometheus. docs/operating/alerts.md has the runbook.
#
# Scrape `pawl serve` or the nodes as the job "pawl", and separate programs as jobs whose names
# start with "pawl". If one Prometheus scrapes several clusters, label their targets with "cluster".
groups:
  - name: pawl-cluster
    rules:
      # Machines that are in maintenance or drained. One that is switched off keeps its state. If no
      # scrape has seen that state, the leader knows it.
      - record: pawl:maintenance
        expr: |
          group by (cluster, instance) (
            pawl_serve_maintenance == 1
            or pawl_node_drained == 1
            or up{job="pawl"} == 0 and on (cluster, instance) (
              pawl:maintenance
              or last_over_time(pawl_node_drained[1h])
                and on (cluster, peer) pawl_raft_peer_drained == 1)
            unless on (cluster, instance) (
              last_over_time(pawl_node_drained[5m])
                and on (cluster, peer) pawl_raft_peer_drained == 0))
      # Those that have left the cluster, while it has a leader and misses no other member.
      - record: pawl:planned_outage
        expr: |
          (pawl:maintenance unless on (cluster, instance) pawl_raft_has_leader == 1)
          and on (cluster) pawl_raft_has_leader == 1
          unless on (cluster)
            count by (cluster) (pawl_raft_peer_silent_seconds > 60) > count by (cluster) (
              pawl:maintenance unless on (cluster, instance) pawl_raft_has_leader == 1)
      - alert: PawlAllNodesDown
        expr: max by (cluster) (up{job="pawl"}) == 0 or absent(up{job="pawl"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No pawl node can be scraped
          runbook: docs/operating/alerts.md#pawlallnodesdown
      - alert: PawlNoLeader
        expr: |
          max by (cluster) (up{job="pawl"}) == 1
          unless max by (cluster) (pawl_raft_has_leader) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No running pawl node knows a leader
          runbook: docs/operating/alerts.md#pawlnoleader
      - alert: PawlNodeDown
        expr: |
          up{job="pawl"} == 0 and on (cluster) max by (cluster) (up{job="pawl"}) == 1
          unless on (cluster, instance) pawl:planned_outage
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot be scraped
          runbook: docs/operating/alerts.md#pawlnodedown
      - alert: PawlPeerSilent
        expr: pawl_raft_peer_silent_seconds > 60 unless on (cluster) pawl:planned_outage
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The leader has not heard from node {{ $labels.peer }} for a minute
          runbook: docs/operating/alerts.md#pawlpeersilent
      - alert: PawlFollowerBehind
        expr: pawl_raft_peer_lag_seconds > 30 and pawl_raft_peer_silent_seconds < 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.peer }} answers the leader, but stays behind
          runbook: docs/operating/alerts.md#pawlfollowerbehind
      - alert: PawlStandbyLagging
        expr: max by (cluster, standby) (pawl_standby_lag_seconds) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The standby {{ $labels.standby }} is more than five seconds behind
          runbook: docs/operating/alerts.md#pawlstandbylagging
      - alert: PawlNodeStopped
        expr: pawl_node_stopped == 1
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has stopped and waits for an operator
          runbook: docs/operating/alerts.md#pawlnodestopped
      - alert: PawlClusterPaused
        expr: max by (cluster) (pawl_cluster_paused) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The restored cluster is still paused
          runbook: docs/operating/alerts.md#pawlclusterpaused
      - alert: PawlMaintenanceForgotten
        expr: |
          pawl:maintenance
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has been in maintenance or drained for four hours
          runbook: docs/operating/alerts.md#pawlmaintenanceforgotten
      - alert: PawlUpgradeUnfinished
        expr: |
          max by (cluster) (max_over_time(pawl_cluster_version_supported[10m]))
            > max by (cluster) (max_over_time(pawl_cluster_version[10m]))
          or count by (cluster) (
            count by (cluster, version) (max_over_time(pawl_build_info[10m]))) > 1
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: An upgrade has been unfinished for a week
          runbook: docs/operating/alerts.md#pawlupgradeunfinished
      - alert: PawlDebugLogging
        expr: |
          max_over_time(pawl_log_debug[10m]) == 1
        for: 12h
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has written debug logs for twelve hours
          runbook: docs/operating/alerts.md#pawldebuglogging
      - alert: PawlTooFewVoters
        expr: max by (cluster) (pawl_raft_intended_voters - pawl_raft_voters) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The cluster has fewer voters than intended
          runbook: docs/operating/alerts.md#pawltoofewvoters
      - alert: PawlFrequentLeaderChanges
        expr: |
          max by (cluster) (changes(pawl_raft_term[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: The cluster had more than five elections in 15 minutes
          runbook: docs/operating/alerts.md#pawlfrequentleaderchanges
      - alert: PawlClockSkew
        expr: abs(pawl_clock_ahead_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The clock of {{ $labels.instance }} differs from the quorum by more than a second
          runbook: docs/operating/alerts.md#pawlclockskew
      - alert: PawlConnectionsNearLimit
        expr: pawl_connections / pawl_connections_max > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} uses over 90% of its client connections
          runbook: docs/operating/alerts.md#pawlconnectionsnearlimit

  - name: pawl-storage
    rules:
      - alert: PawlDiskFull
        expr: max by (cluster) (pawl_disk_full) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: New workflows are rejected because disks are full
          runbook: docs/operating/alerts.md#pawldiskfull
      - alert: PawlDiskLow
        expr: pawl_disk_free_bytes < 1e9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has less than 1 GB of free disk space
          runbook: docs/operating/alerts.md#pawldisklow
      - alert: PawlDiskFillingUp
        expr: (pawl_disk_until_full_seconds > 0) / 86400 < 7
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk of {{ $labels.instance }} will be full in {{ $value | printf "%.1f" }} days
          runbook: docs/operating/alerts.md#pawldiskfillingup
      - alert: PawlSlowDisk
        expr: histogram_quantile(0.99, rate(pawl_log_append_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Log writes on {{ $labels.instance }} take more than 100 ms
          runbook: docs/operating/alerts.md#pawlslowdisk
      - alert: PawlStoreCorrupt
        expr: pawl_store_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: The store of {{ $labels.instance }} is corrupt
          runbook: docs/operating/alerts.md#pawlstorecorrupt
      - alert: PawlStoresDiffer
        expr: max by (cluster) (pawl_store_disputed) == 1
        labels: {severity: critical}
        annotations:
          summary: Nodes have different rows, and no majority agrees
          runbook: docs/operating/alerts.md#pawlstoresdiffer
      - alert: PawlBackupMissed
        expr: |
          max by (cluster) (pawl_backup_max_age_seconds)
          unless time() - max by (cluster) (pawl_backup_success_timestamp_seconds)
            <= max by (cluster) (pawl_backup_max_age_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No backup has succeeded in the last {{ $value | humanizeDuration }}
          runbook: docs/operating/alerts.md#pawlbackupmissed
      - alert: PawlBackupFailing
        expr: |
          pawl_part_ready{part="backup"} == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Backups fail on {{ $labels.instance }}
          runbook: docs/operating/alerts.md#pawlbackupfailing
      - alert: PawlFileStoreFull
        expr: |
          max by (cluster, namespace) (
            pawl_files_bytes > ignoring (namespace) group_left 0.8 * pawl_files_limit_bytes)
          or min by (cluster, instance) (pawl_files_disk_available_bytes) < 2 ^ 29
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The file store is nearly full
          runbook: docs/operating/alerts.md#pawlfilestorefull
      - alert: PawlFileSweepFailing
        expr: min by (cluster, namespace) (pawl_files_sweep_failed) == 1
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: Unused files of {{ $labels.namespace }} are not deleted
          runbook: docs/operating/alerts.md#pawlfilesweepfailing

  - name: pawl-workflows
    rules:
      - alert: PawlStepsWaiting
        expr: |
          max by (cluster, namespace, type) (pawl_queue_age_seconds) > 300
          unless max by (cluster, namespace, type) (pawl_gate_shut{by=~"paused|rate"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Steps of {{ $labels.namespace }}/{{ $labels.type }} have waited for over five minutes
          runbook: docs/operating/alerts.md#pawlstepswaiting
      # The terms find a recent rise, one nightly run or batch, and runs that failed between the
      # start of a node and its first scrape.
      - alert: PawlWorkflowsFailing
        expr: |
          sum by (cluster, namespace, definition)
            (rate(pawl_definition_workflows_total{event="faulted"}[10m]))
          / sum by (cluster, namespace, definition)
            (rate(pawl_definition_workflows_total{event=~"faulted|completed"}[10m])) > 0.1
          or sum by (cluster, namespace, definition)
            (rate(pawl_definition_workflows_total{event="faulted"}[1h]))
          / sum by (cluster, namespace, definition)
            (rate(pawl_definition_workflows_total{event=~"faulted|completed"}[1h])) > 0.1
          or sum by (cluster, namespace, definition)
            (pawl_definition_workflows_total{event="faulted"}
             and on (cluster, instance) pawl_uptime_seconds < 3600)
          / sum by (cluster, namespace, definition)
            (pawl_definition_workflows_total{event=~"faulted|completed"}
             and on (cluster, instance) pawl_uptime_seconds < 3600) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Over 10% of the runs of {{ $labels.namespace }}/{{ $labels.definition }} fail
          runbook: docs/operating/alerts.md#pawlworkflowsfailing
      # After an outage, a node counts these before its first scrape.
      - alert: PawlScheduleMissed
        expr: |
          sum by (cluster, namespace, definition) (
            pawl_schedule_omitted_total{event="missed"} > 0
              and on (cluster, instance) pawl_uptime_seconds < 3600
            or increase(pawl_schedule_omitted_total{event="missed"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: Scheduled starts of {{ $labels.namespace }}/{{ $labels.definition }} were missed
          runbook: docs/operating/alerts.md#pawlschedulemissed
      - alert: PawlScheduleBlocked
        expr: |
          sum by (cluster, namespace, definition) (
            pawl_schedule_omitted_total{event="skipped"} > 0
              and on (cluster, instance) pawl_uptime_seconds < 3600
            or increase(pawl_schedule_omitted_total{event="skipped"}[1h])) > 0
          unless sum by (cluster, namespace, definition)
            (increase(pawl_definition_workflows_total{event="started"}[1h])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            An open run blocks the schedule of {{ $labels.namespace }}/{{ $labels.definition }}
          runbook: docs/operating/alerts.md#pawlscheduleblocked
      # The range bridges the restart of a single node.
      - record: pawl:incidents
        expr: |
          max by (cluster, namespace, definition) (max_over_time(pawl_definition_incidents[3m]))
      # The second term is for clusters in which no node has the metric yet.
      - alert: PawlOpenIncidents
        expr: |
          pawl:incidents > 0
          or max by (cluster) (pawl_incidents) > 0 unless on (cluster) pawl:incidents
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Workflows{{ with $labels.namespace }} of {{ . }}/{{ $labels.definition }}{{ end }} have
            open incidents
          runbook: docs/operating/alerts.md#pawlopenincidents
      # PawlOpenIncidents covers the incidents of its first five minutes. This alert reports later
      # ones, but only if that one has lasted, and so cannot fire again.
      - alert: PawlNewIncidents
        expr: |
          max by (cluster, namespace, definition) (
            max_over_time(pawl_definition_incident_timestamp_seconds[3m]))
          - max by (cluster, namespace, definition) (
            max_over_time(pawl_definition_incident_timestamp_seconds[3m] offset 15m)) > 300
          and count_over_time((pawl:incidents > 0)[15m:1m]) >= 15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.definition }} has further incidents'
          runbook: docs/operating/alerts.md#pawlnewincidents
      - alert: PawlPauseForgotten
        expr: |
          max by (cluster, namespace, kind, name) (max_over_time(pawl_paused[3m])) > 0
        for: 12h
        labels: {severity: warning}
        annotations:
          summary: >-
            A pause in {{ $labels.namespace }} has lasted twelve hours
            ({{ $labels.kind }} {{ $labels.name }})
          runbook: docs/operating/alerts.md#pawlpauseforgotten
      - alert: PawlUnknownOutcomes
        expr: increase(pawl_runs_with_unknown_outcomes_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: Runs finished on {{ $labels.instance }} with steps that may have taken effect
          runbook: docs/operating/alerts.md#pawlunknownoutcomes
      - alert: PawlChildStartsRejected
        expr: increase(pawl_child_starts_rejected_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: Independent child workflows could not start on {{ $labels.instance }}
          runbook: docs/operating/alerts.md#pawlchildstartsrejected
      - alert: PawlCompensationsPending
        expr: max by (cluster, namespace) (pawl_unsettled_compensation_runs) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Failed runs in {{ $labels.namespace }} have pending compensations
          runbook: docs/operating/alerts.md#pawlcompensationspending
      - alert: PawlOutcomesUnsettled
        expr: max by (cluster, namespace) (pawl_unsettled_outcome_runs) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Finished runs in {{ $labels.namespace }} have unknown outcomes
          runbook: docs/operating/alerts.md#pawloutcomesunsettled
      - alert: PawlRetriesPostponed
        expr: max by (cluster, namespace) (pawl_postponed_runs) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Workers in {{ $labels.namespace }} have put off retries by over an hour
          runbook: docs/operating/alerts.md#pawlretriespostponed
      - alert: PawlStepRunningLong
        expr: max by (cluster, namespace, type) (pawl_running_step_age_seconds) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A step of {{ $labels.namespace }}/{{ $labels.type }} has run for over an hour
          runbook: docs/operating/alerts.md#pawlsteprunninglong
      - alert: PawlQuotaNearLimit
        expr: max by (cluster, namespace, quota) (pawl_quota_used / pawl_quota_allowed) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Namespace {{ $labels.namespace }} uses over 90% of its {{ $labels.quota }} quota
          runbook: docs/operating/alerts.md#pawlquotanearlimit
      - alert: PawlRunsExpiredWithWork
        expr: increase(pawl_runs_expired_with_work_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: Retention deleted runs that still owed work on {{ $labels.instance }}
          runbook: docs/operating/alerts.md#pawlrunsexpiredwithwork
      - alert: PawlEventBudgetNearLimit
        expr: max by (cluster, namespace) (pawl_events_used_bytes / pawl_events_budget_bytes) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Namespace {{ $labels.namespace }} uses over 90% of its event budget
          runbook: docs/operating/alerts.md#pawleventbudgetnearlimit
      - alert: PawlEngineDefect
        expr: increase(pawl_defects_contained_total[1h]) > 0 or pawl_defects_crashes > 0
        labels: {severity: warning}
        annotations:
          summary: A request or a run hit a defect in the engine on {{ $labels.instance }}
          runbook: docs/operating/alerts.md#pawlenginedefect

  - name: pawl-services
    rules:
      - alert: PawlServiceDown
        expr: up{job=~"pawl.+"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.job }} at {{ $labels.instance }} cannot be scraped'
          runbook: docs/operating/alerts.md#pawlservicedown
      - alert: PawlPartDown
        expr: |
          pawl_part_up == 0 unless on (cluster, instance) pawl:maintenance
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The part {{ $labels.part }} on {{ $labels.instance }} is down
          runbook: docs/operating/alerts.md#pawlpartdown
      # The other parts have alerts of their own.
      - alert: PawlPartNotReady
        expr: |
          pawl_part_ready{part=~"files|gateway"} == 0 unless on (cluster, instance) pawl:maintenance
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The part {{ $labels.part }} on {{ $labels.instance }} is not ready
          runbook: docs/operating/alerts.md#pawlpartnotready
      - alert: PawlArchiveFailing
        expr: |
          pawl_part_ready{part=~"archive(/.*)?"} == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The part {{ $labels.part }} fails or does not finish
          runbook: docs/operating/alerts.md#pawlarchivefailing
      - alert: PawlLogLinesLost
        expr: |
          increase(pawl_log_lines_lost_total[1h]) > 0
          or increase(pawl_gateway_log_lines_lost_total[1h]) > 0
          or increase(pawl_serve_log_lines_lost_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: The log of {{ $labels.instance }} has lost lines
          runbook: docs/operating/alerts.md#pawlloglineslost
      - alert: PawlPartRestarting
        expr: |
          increase(pawl_part_restarts_total[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: The part {{ $labels.part }} on {{ $labels.instance }} keeps restarting
          runbook: docs/operating/alerts.md#pawlpartrestarting
      - alert: PawlReloadRejected
        expr: |
          pawl_serve_reload_rejected == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The last reload of pawl.yaml on {{ $labels.instance }} was rejected
          runbook: docs/operating/alerts.md#pawlreloadrejected
      - alert: PawlFilesDiffer
        expr: |
          pawl_serve_file_differs == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The pawl.yaml on {{ $labels.instance }} is not the revision that is in force
          runbook: docs/operating/alerts.md#pawlfilesdiffer
      # Automatic renewal replaces a short-lived certificate before its last fifth.
      - alert: PawlCertificateExpiring
        expr: |
          pawl_certificate_expiry_timestamp_seconds - time()
          < clamp_max(pawl_certificate_lifetime_seconds / 5, 14 * 86400)
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires soon or has expired
          runbook: docs/operating/alerts.md#pawlcertificateexpiring
      - alert: PawlCredentialExpiring
        expr: |
          min by (cluster, name) (
            pawl_credential_expiry_timestamp_seconds - time()
            < clamp_max((pawl_credential_lifetime_seconds >= 86400) / 5, 14 * 86400))
        labels: {severity: warning}
        annotations:
          summary: The credential {{ $labels.name }} expires soon or has expired
          runbook: docs/operating/alerts.md#pawlcredentialexpiring
      - alert: PawlGatewayErrors
        expr: |
          sum by (cluster, instance)
            (rate(pawl_gateway_requests_total{operation!="getReadiness", status=~"5.."}[5m]))
          / sum by (cluster, instance)
            (rate(pawl_gateway_requests_total{operation!~"get(Liveness|Readiness|Metrics)"}[5m]))
          > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Gateway {{ $labels.instance }} fails over 5% of its requests
          runbook: docs/operating/alerts.md#pawlgatewayerrors
      - alert: PawlGatewayAuthenticationFailures
        expr: rate(pawl_gateway_authentication_failures_total[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Gateway {{ $labels.instance }} rejects more than one token a second
          runbook: docs/operating/alerts.md#pawlgatewayauthenticationfailures
      - alert: PawlSsoFailing
        expr: |
          pawl_sso_issuer_up == 0
          or increase(pawl_sso_exchanges_total{result="failed"}[4m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: pawl sso at {{ $labels.instance }} cannot reach a provider or the cluster
          runbook: docs/operating/alerts.md#pawlssofailing
      - alert: PawlShareExceeded
        expr: |
          increase(pawl_share_rejections_total[5m]) > 0
          or increase(pawl_gateway_share_rejections_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            A credential keeps exceeding its share of {{ $labels.resource }} on
            {{ $labels.instance }}
          runbook: docs/operating/alerts.md#pawlshareexceeded
      - alert: PawlFeedReaderBehind
        expr: pawl_feed_lag_seconds > 300 unless on (cluster, instance) pawl:maintenance
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Feed reader {{ $labels.reader }} is over five minutes behind
          runbook: docs/operating/alerts.md#pawlfeedreaderbehind
      # A reader finds a gap before its first scrape, so increase() alone would miss it.
      - record: pawl:feed_gap
        expr: |
          increase(pawl_feed_gaps_total[5m]) > 0
          or pawl_feed_gaps_total > 0 unless max_over_time(pawl_feed_gaps_total[10m] offset 5m) > 0
      # Each machine exports every span, so one that is current and has no gap has lost none.
      - record: pawl:feed_loss
        expr: |
          pawl:feed_gap
          unless on (cluster, part) (pawl_feed_lag_seconds{part="traces"} < 60 unless pawl:feed_gap)
      - alert: PawlFeedGap
        expr: max_over_time(pawl:feed_loss[55m])
        labels: {severity: warning}
        annotations:
          summary: Feed reader {{ $labels.reader }} may have missed history events
          runbook: docs/operating/alerts.md#pawlfeedgap
      - alert: PawlSpansRejected
        expr: increase(pawl_traces_spans_rejected_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The collector has rejected spans
          runbook: docs/operating/alerts.md#pawlspansrejected
      - alert: PawlOutboxStalled
        expr: |
          max by (cluster, part, resource) (pawl_sql_outbox_oldest_seconds) > 300
          or max by (cluster, part, resource) (pawl_sql_outbox_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Rows in the outbox of {{ $labels.resource }} are not being delivered
          runbook: docs/operating/alerts.md#pawloutboxstalled
      - alert: PawlOutboxRowsRejected
        expr: |
          max by (cluster, part, resource) (pawl_sql_outbox_rejected_rows) > 0
        labels: {severity: warning}
        annotations:
          summary: The outbox of {{ $labels.resource }} has rejected rows
          runbook: docs/operating/alerts.md#pawloutboxrowsrejected
      - alert: PawlKafkaLag
        expr: |
          sum by (cluster, topic) (max by (cluster, topic, partition) (pawl_kafka_consumer_lag))
          > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The bridge is over 10,000 records behind on topic {{ $labels.topic }}
          runbook: docs/operating/alerts.md#pawlkafkalag
      - alert: PawlKafkaDeadLetters
        expr: |
          sum by (cluster, topic) (
            increase(pawl_kafka_dead_letters_total[15m]) > 0
            or pawl_kafka_dead_letters_total > 0
            unless max_over_time(pawl_kafka_dead_letters_total[10m] offset 15m) > 0)
        labels: {severity: warning}
        annotations:
          summary: Records of topic {{ $labels.topic }} went to the dead-letter topic
          runbook: docs/operating/alerts.md#pawlkafkadeadletters
      - alert: PawlKafkaPartitionPaused
        expr: |
          max by (cluster, topic) (pawl_kafka_partition_paused) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A partition of topic {{ $labels.topic }} has been paused for ten minutes
          runbook: docs/operating/alerts.md#pawlkafkapartitionpaused
      - alert: PawlKafkaPartitionStopped
        expr: |
          max by (cluster, topic) (pawl_kafka_partition_stopped) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A partition of topic {{ $labels.topic }} is stopped and needs an operator
          runbook: docs/operating/alerts.md#pawlkafkapartitionstopped
      - alert: PawlKafkaTopicUnread
        expr: |
          sum by (cluster, part, topic) (pawl_kafka_partitions) == 0
          or count by (cluster, part, topic) (
            pawl_kafka_consumer_lag > 0 and changes(pawl_kafka_offset[5m]) == 0
            unless pawl_kafka_partition_paused + pawl_kafka_partition_stopped
              + pawl_kafka_signals_waiting > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The bridge makes no progress on topic {{ $labels.topic }}
          runbook: docs/operating/alerts.md#pawlkafkatopicunread
      - alert: PawlKafkaNotReady
        expr: |
          pawl_kafka_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The Kafka bridge {{ $labels.instance }} is not ready
          runbook: docs/operating/alerts.md#pawlkafkanotready
      - alert: PawlKafkaRecordsLost
        expr: |
          sum by (cluster, topic) (
            increase(pawl_kafka_expired_total[1h]) > 0
            or pawl_kafka_expired_total > 0
            unless max_over_time(pawl_kafka_expired_total[10m] offset 1h) > 0)
          or sum by (cluster, topic) (
            increase(pawl_kafka_offset_resets_total[1h]) > 0
            or pawl_kafka_offset_resets_total > 0
            unless max_over_time(pawl_kafka_offset_resets_total[10m] offset 1h) > 0)
        labels: {severity: critical}
        annotations:
          summary: Records of topic {{ $labels.topic }} were deleted before the bridge read them
          runbook: docs/operating/alerts.md#pawlkafkarecordslost
      - alert: PawlConnectorNotReady
        expr: |
          pawl_connect_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The connector at {{ $labels.instance }} cannot serve all of its step types
          runbook: docs/operating/alerts.md#pawlconnectornotready
      - alert: PawlResourceUnreachable
        expr: |
          min by (cluster, part, type) (pawl_connect_resource_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A connector cannot connect to {{ $labels.type }}
          runbook: docs/operating/alerts.md#pawlresourceunreachable
      - alert: PawlHooksNotReady
        expr: |
          pawl_hooks_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: pawl hooks at {{ $labels.instance }} cannot deliver webhooks
          runbook: docs/operating/alerts.md#pawlhooksnotready
      - alert: PawlWebhooksRejected
        expr: |
          sum by (cluster, path) (increase(pawl_hooks_requests_total{outcome="rejected"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Verified webhooks to {{ $labels.path }} were rejected
          runbook: docs/operating/alerts.md#pawlwebhooksrejected
      - alert: PawlWebhooksDoubtful
        expr: |
          sum by (cluster, path) (increase(pawl_hooks_requests_total{outcome="doubtful"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: A rule for {{ $labels.path }} has deferred a doubtful delivery
          runbook: docs/operating/alerts.md#pawlwebhooksdoubtful
      - alert: PawlWebhooksOversized
        expr: |
          sum by (cluster, path) (increase(pawl_hooks_requests_total{outcome="oversized"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Webhooks to {{ $labels.path }} exceeded the size limit
          runbook: docs/operating/alerts.md#pawlwebhooksoversized
      - alert: PawlWebhooksFailing
        expr: |
          sum by (cluster, path) (
            increase(pawl_hooks_requests_total{outcome=~"unverified|deferred"}[30m])) > 0
          unless sum by (cluster, path) (
            increase(pawl_hooks_requests_total{outcome=~"accepted|skipped"}[30m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Every recent request to {{ $labels.path }} has failed
          runbook: docs/operating/alerts.md#pawlwebhooksfailing
      - alert: PawlDatabaseDown
        expr: |
          pawl_sql_database_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: pawl sql at {{ $labels.instance }} cannot reach {{ $labels.resource }}
          runbook: docs/operating/alerts.md#pawldatabasedown
