# Prometheus rules for Odradek. docs/operating/monitoring.md describes how to install them, and alerts-test.yml has their tests.
#
# Every rule joins with odradek_node_info, which only Odradek nodes export. The join leaves out other targets, whatever the jobs are
# called, and adds the labels cluster_id and node_id, which keep clusters apart.
#
# A rolling restart fires no alert if each node is back and in sync within five minutes.
# Times in seconds are written as "minutes * 60", so that a test can shorten them together with the durations.
groups:
  - name: odradek-nodes
    rules:
      # A node that is down exports nothing, so this rule remembers its labels for as long as the target exists. The range bridges a
      # restart of Prometheus, and topk selects the latest node if an address was reused.
      - record: instance:odradek_node_last_seen:timestamp
        expr: |
          timestamp(odradek_node_info)
          or on (job, instance)
          (
            topk by (job, instance) (1, last_over_time(instance:odradek_node_last_seen:timestamp[1h]))
            and on (job, instance) up == 0
          )

      - alert: OdradekNodeDown
        expr: instance:odradek_node_last_seen:timestamp and on (job, instance) up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} at {{ $labels.instance }} cannot be scraped.
          runbook_url: docs/operating/runbook-alerts.md#a-node-is-down

      # This also reports a broker that is no longer a target, such as a pod that cannot be scheduled. State 10 means fenced.
      - alert: OdradekBrokerFenced
        expr: |
          max by (cluster_id, broker) (
            kafka_controller_kafkacontroller_brokerregistrationstate
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) == 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Broker {{ $labels.broker }} is fenced and serves no partitions.
          runbook_url: docs/operating/runbook-alerts.md#a-broker-is-fenced

      # Kubernetes waits up to five minutes between restarts, so a shorter range would miss a crash loop.
      - alert: OdradekNodeRestarting
        expr: |
          changes(process_start_time_seconds[30m])
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 3
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} has restarted {{ $value }} times in 30 minutes.
          runbook_url: docs/operating/runbook-alerts.md#a-node-keeps-restarting

      - alert: OdradekNodeSaturated
        expr: |
          kafka_network_socketserver_networkprocessoravgidle_percent
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          < 0.3
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The event loops of node {{ $labels.node_id }} are idle only {{ $value | humanizePercentage }} of the time.
          runbook_url: docs/operating/runbook-alerts.md#a-node-is-saturated

      - alert: OdradekHeapAlmostFull
        expr: |
          odradek_heap_occupancy_ratio
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 0.85
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} uses {{ $value | humanizePercentage }} of its heap.
          runbook_url: docs/operating/runbook-alerts.md#the-heap-is-almost-full

      - alert: OdradekCoordinatorStateLarge
        expr: |
          (odradek_server_coordinatorstate_usedbytes / odradek_server_coordinatorstate_limitbytes > 0.75)
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} is near its limit for groups and transactional IDs.
          runbook_url: docs/operating/runbook-alerts.md#groups-are-filling-the-heap

      - alert: OdradekCoordinatorStateFull
        expr: |
          (odradek_server_coordinatorstate_usedbytes / odradek_server_coordinatorstate_limitbytes >= 1)
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.node_id }} rejects new groups and transactional IDs.
          runbook_url: docs/operating/runbook-alerts.md#groups-are-filling-the-heap

      - alert: OdradekProducerStateLarge
        expr: |
          (odradek_log_producerstate_usedbytes / odradek_log_producerstate_limitbytes > 0.6)
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} is near its limit for the state of producers.
          runbook_url: docs/operating/runbook-alerts.md#producers-are-filling-the-heap

      - alert: OdradekProducerStateDropped
        expr: |
          (odradek_log_producerstate_allowsduplicates > 0)
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} has dropped the state of active producers, so their retries can cause duplicates.
          runbook_url: docs/operating/runbook-alerts.md#producers-are-filling-the-heap

      - alert: OdradekMinIsrLowered
        expr: |
          max by (cluster_id) (
            odradek_server_config_minisrbelowfile * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A stored min.insync.replicas overrides a higher value in a broker's properties file.
          runbook_url: docs/operating/runbook-alerts.md#the-minimum-isr-is-lower-than-configured

      # An authority that has not issued the node's certificate, and ended long ago, is only a leftover in the truststore. The wait
      # allows for tools that renew exactly 30 days ahead.
      - alert: OdradekCertificateExpiring
        expr: |
          (
            odradek_security_certificate_expirytimestampseconds{role="own"} - time() < 30 * 86400
            or abs(odradek_security_certificate_expirytimestampseconds{role="trusted"} - time()) < 30 * 86400
          )
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The certificate {{ $labels.subject }} of listener {{ $labels.listener }} on node {{ $labels.node_id }} has less than 30 days left.
          runbook_url: docs/operating/runbook-alerts.md#a-certificate-is-expiring

      - alert: OdradekCertificateAlmostExpired
        expr: |
          (
            odradek_security_certificate_expirytimestampseconds{role="own"} - time() < 7 * 86400
            or abs(odradek_security_certificate_expirytimestampseconds{role="trusted"} - time()) < 7 * 86400
          )
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The certificate {{ $labels.subject }} of listener {{ $labels.listener }} on node {{ $labels.node_id }} has less than 7 days left.
          runbook_url: docs/operating/runbook-alerts.md#a-certificate-is-expiring

      - alert: OdradekFileDescriptorsLow
        expr: |
          process_open_fds / process_max_fds
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} uses {{ $value | humanizePercentage }} of its file descriptors.
          runbook_url: docs/operating/runbook-alerts.md#file-descriptors-are-running-out

  - name: odradek-replication
    rules:
      # The range also remembers nodes that are no longer targets, such as pods that cannot be scheduled. An address that responds
      # without the old labels now belongs to another cluster, or to Kafka.
      - record: cluster_id:odradek_down:group
        expr: |
          group by (cluster_id) (
            last_over_time(instance:odradek_node_last_seen:timestamp[24h]) unless on (job, instance) up == 1
          )
          unless on (cluster_id) odradek_node_info

      - alert: OdradekClusterDown
        expr: cluster_id:odradek_down:group
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No node of the cluster can be scraped. Other alerts may have cleared for lack of data.
          runbook_url: docs/operating/runbook-alerts.md#the-cluster-is-down

      # The nodes' own view is used instead of ActiveControllerCount, because the active controller may be a Kafka node or may not
      # be scraped. The second term keeps the alert from clearing when the last node stops.
      - alert: OdradekNoActiveController
        expr: |
          max by (cluster_id) (
            odradek_server_quorum_hasleader
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) == 0
          or cluster_id:odradek_down:group and on (cluster_id) ALERTS{alertname="OdradekNoActiveController"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The cluster has no active controller, so topics, leaders and ISRs cannot change.
          runbook_url: docs/operating/runbook-recovery.md#recover-the-quorum

      # No other rule reports a standby controller that runs but is cut off.
      - alert: OdradekNodeDisconnected
        expr: |
          odradek_server_quorum_hasleader
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} reaches no active controller, so its metadata and metrics may be out of date.
          runbook_url: docs/operating/runbook-alerts.md#a-node-is-disconnected

      - alert: OdradekLeaderIsolated
        expr: |
          (odradek_server_replication_partitionsindoubt > 0)
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} reaches neither a controller nor its followers, and is disconnecting clients.
          runbook_url: docs/operating/runbook-alerts.md#a-leader-is-isolated

      - alert: OdradekPartitionsOffline
        expr: |
          max by (cluster_id) (
            kafka_controller_kafkacontroller_offlinepartitionscount
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Partitions without a leader: {{ $value }}. They can be neither read nor written."
          runbook_url: docs/operating/runbook-recovery.md#recover-a-partition-without-a-leader

      - alert: OdradekPartitionsUnderMinIsr
        expr: |
          sum by (cluster_id) (
            kafka_server_replicamanager_underminisrpartitioncount
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Partitions below min.insync.replicas: {{ $value }}. They reject writes with acks=all."
          runbook_url: docs/operating/runbook-alerts.md#replicas-are-out-of-sync

      # Some partition is under-replicated throughout a rolling restart, which can take hours, so each start of a node restarts the
      # wait. OdradekNodeRestarting reports a node that would suppress this alert forever.
      - alert: OdradekPartitionsUnderReplicated
        expr: |
          sum by (cluster_id) (
            kafka_server_replicamanager_underreplicatedpartitions
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
          unless on (cluster_id)
          time() - process_start_time_seconds * on (job, instance) group_left (cluster_id) odradek_node_info < 2 * 60
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Partitions with replicas out of sync: {{ $value }}."
          runbook_url: docs/operating/runbook-alerts.md#replicas-are-out-of-sync

      - alert: OdradekFollowerSlow
        expr: |
          odradek_server_replication_slowfollowerpartitions
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.node_id }} holds the slow follower {{ $labels.follower }} out of the ISR. Partitions: {{ $value }}."
          runbook_url: docs/operating/runbook-alerts.md#a-follower-is-slow

      # Every controller counts every election.
      - alert: OdradekUncleanLeaderElection
        expr: |
          max by (cluster_id) (
            increase(kafka_controller_controllerstats_uncleanleaderelections_total[5m])
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: An out-of-sync replica became a leader, so acknowledged records may be lost.
          runbook_url: docs/operating/runbook-alerts.md#an-unclean-leader-was-elected

  - name: odradek-storage
    rules:
      - alert: OdradekLogDirectoryOffline
        expr: |
          kafka_log_logmanager_logdirectoryoffline
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 0
        labels:
          severity: critical
        annotations:
          summary: Log directory {{ $labels.logDirectory }} of node {{ $labels.node_id }} is offline.
          runbook_url: docs/operating/runbook-disks.md#replace-a-failed-disk

      - alert: OdradekLogDirectoryStalled
        expr: |
          odradek_log_logmanager_logdirectorystalledms
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.logDirectory }} on node {{ $labels.node_id }} does not respond.
          runbook_url: docs/operating/runbook-disks.md#handle-a-stalled-disk

      - alert: OdradekLogDamaged
        expr: |
          (
            odradek_log_logmanager_damagedlogcount > 0
            or odradek_server_quorum_isdamaged > 0
            or odradek_server_replication_disputedtruncations > 0
          )
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.node_id }} has a damaged log segment.
          runbook_url: docs/operating/runbook-disks.md#replace-a-damaged-replica

      - alert: OdradekTransactionHanging
        expr: |
          (odradek_server_transactions_hangingpartitioncount > 0)
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.node_id }} leads a partition with a transaction that no coordinator will end.
          runbook_url: docs/operating/runbook-recovery.md#end-a-hanging-transaction

      # As in df, reserved blocks are neither used nor free. Earlier releases export only the total size.
      - record: instance:odradek_disk_free:ratio
        expr: |
          (odradek_log_logmanager_logdirectoryusablebytes >= 0)
          / (odradek_log_logmanager_logdirectorycapacitybytes or odradek_log_logmanager_logdirectorytotalbytes)

      # A disk grows until retention begins to delete, so a trend counts only once the disk is more than half full.
      - alert: OdradekDiskFillingUp
        expr: |
          (
            instance:odradek_disk_free:ratio < 0.4
            and predict_linear(odradek_log_logmanager_logdirectoryusablebytes[1h], 360 * 60) < 0
          )
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: At the current rate, the disk of {{ $labels.logDirectory }} on node {{ $labels.node_id }} is full within 6 hours.
          runbook_url: docs/operating/runbook-disks.md#free-space-on-a-full-disk

      - alert: OdradekDiskAlmostFull
        expr: |
          instance:odradek_disk_free:ratio
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          < 0.1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.logDirectory }} on node {{ $labels.node_id }} has {{ $value | humanizePercentage }} free.
          runbook_url: docs/operating/runbook-disks.md#free-space-on-a-full-disk

      # One failed read that is never repeated is reported for five minutes, so the wait is longer than that.
      - alert: OdradekRemoteStorageFailing
        expr: |
          odradek_server_remotestorage_failing
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} cannot use remote storage, so its disks grow and consumers of remote records wait.
          runbook_url: docs/operating/tiered-storage.md#when-the-store-fails

      - alert: OdradekRemoteRecordsMissing
        expr: |
          odradek_server_remotestorage_partitionswithgaps
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.node_id }} cannot find some remote records, so their consumers wait.
          runbook_url: docs/operating/tiered-storage.md#when-the-metadata-is-missing

      - alert: OdradekRemoteSegmentsOrphaned
        expr: |
          odradek_server_remotestorage_orphanedsegments
          * on (job, instance) group_left (cluster_id, node_id) odradek_node_info
          > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node_id }} keeps remote segments that no log refers to.
          runbook_url: docs/operating/tiered-storage.md#orphaned-segments

  - name: odradek-balancer
    rules:
      # The node's labels are dropped, and the range bridges a change of the active controller.
      - alert: OdradekBalancerBlocked
        expr: |
          max by (cluster_id) (
            max_over_time(odradek_controller_balancer_obstaclesneedingoperator[2m])
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The balancer cannot heal, drain or balance the cluster without an operator.
          runbook_url: docs/operating/balancing.md#when-the-balancer-is-blocked

      # The controller has already waited for progress, so the alert fires at once.
      - alert: OdradekMovesStuck
        expr: |
          max by (cluster_id) (
            max_over_time(odradek_controller_balancer_stuckmoves[2m])
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: Reassignments or replica moves make no progress.
          runbook_url: docs/operating/balancing.md#when-a-move-is-stuck

  - name: odradek-schemas
    rules:
      - alert: OdradekSchemasAtRisk
        expr: |
          max by (cluster_id) (
            (odradek_server_schemaregistry_topicmisconfigured + odradek_server_schemaregistry_conflictingversions)
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: The schema registry's topic is misconfigured, or another registry has given one ID to two schemas.
          runbook_url: docs/operating/schema-registry.md#monitor-it

      # A restart resets the gauge, which is no increase.
      - alert: OdradekSchemasLost
        expr: |
          max by (cluster_id) (
            (odradek_server_schemaregistry_topiclosses - min_over_time(odradek_server_schemaregistry_topiclosses[1h]))
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: The schema registry's topic has lost records within the last hour.
          runbook_url: docs/operating/schema-registry.md#monitor-it

  - name: odradek-clients
    rules:
      # The node's labels are dropped, so that the alert continues when the group's coordinator moves.
      - alert: OdradekConsumerGroupLagging
        expr: |
          max by (cluster_id, consumergroup, topic) (
            kafka_consumergroup_lag_seconds
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 5 * 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind on topic {{ $labels.topic }}.
          runbook_url: docs/operating/runbook-alerts.md#a-consumer-group-is-behind

      - alert: OdradekConsumerGroupNotCommitting
        expr: |
          max by (cluster_id, consumergroup, topic) (
            kafka_consumergroup_uncommitted_partitions
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.consumergroup }} lacks committed offsets in topic {{ $labels.topic }}, so its lag is unknown.
          runbook_url: docs/operating/runbook-alerts.md#a-consumer-group-does-not-commit

      # The range is shorter than the wait, so that one burst does not fire the alert.
      - alert: OdradekAuthenticationFailures
        expr: |
          sum by (cluster_id, listener) (
            rate(kafka_server_socket_server_metrics_failed_authentication_total[3m])
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Listener {{ $labels.listener }} rejects {{ $value | humanize }} authentications per second.
          runbook_url: docs/operating/sasl.md#find-failed-authentications

  - name: odradek-mirrors
    rules:
      - alert: OdradekMirrorHalted
        expr: |
          max by (cluster_id, topic) (
            odradek_server_mirror_halted
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: The mirror {{ $labels.topic }} has halted, and copies no more records.
          runbook_url: docs/operating/runbook-alerts.md#a-mirror-has-halted

      # A copier records its catch-up in the topic even while the source is idle, so copiers need not be scraped.
      - alert: OdradekMirrorCopierMissing
        expr: |
          min by (cluster_id, topic) (
            odradek_server_mirror_copieridlems
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) / 1000 > 10 * 60
          unless max by (cluster_id, topic) (
            odradek_server_mirror_halted
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: No copier has made progress on the mirror {{ $labels.topic }} for ten minutes.
          runbook_url: docs/operating/runbook-alerts.md#a-mirror-has-no-copier

      - alert: OdradekMirrorLagging
        expr: |
          min by (cluster_id, topic) (
            odradek_server_mirror_sincecaughtupms
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) / 1000 > 15 * 60
          unless max by (cluster_id, topic) (
            odradek_server_mirror_halted
            * on (job, instance) group_left (cluster_id) odradek_node_info
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: The mirror {{ $labels.topic }} has not caught up with its source for 15 minutes.
          runbook_url: docs/operating/runbook-alerts.md#a-mirror-is-behind

      # Counts the mirrors that have caught up once, and have no recent copy of their offsets. A scrape without the groups' metrics
      # lacks that time, so the last condition requires them.
      - alert: OdradekMirrorOffsetsStale
        expr: |
          count by (cluster_id) (
            max by (cluster_id, topic) (
              odradek_server_mirror_sincecaughtupms
              * on (job, instance) group_left (cluster_id) odradek_node_info
            ) >= 0
            unless time() - max by (cluster_id, topic) (
              odradek_mirror_offsets_copied_timestamp_seconds
              * on (job, instance) group_left (cluster_id) odradek_node_info
            ) <= 10 * 60
            unless max by (cluster_id, topic) (
              odradek_server_mirror_halted
              * on (job, instance) group_left (cluster_id) odradek_node_info
            ) > 0
          )
          and on (cluster_id) odradek_lag_offsets * on (job, instance) group_left (cluster_id) odradek_node_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The group offsets of {{ $value }} mirrors are more than 15 minutes old, or were never copied.
          runbook_url: docs/operating/runbook-alerts.md#the-group-offsets-of-a-mirror-are-stale
