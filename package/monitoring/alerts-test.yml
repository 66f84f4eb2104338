# Tests of alerts.yml: promtool test rules alerts-test.yml
#
# Cluster a has the nodes a1, a2 and a3, in two jobs. Cluster b has the node b1, and stays healthy. The target "foreign" is not an
# Odradek node, and has the same faults as cluster a. Samples are one minute apart.
rule_files:
  - alerts.yml
evaluation_interval: 1m

tests:
  - name: a node is down, for longer than the range of the recording rule
    interval: 1m
    input_series:
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1 1 stale _x147 1x5
      - &b1
        series: odradek_node_info{job="kafka", instance="b1", cluster_id="b", node_id="1"}
        values: 1x180
      - series: up{job="kafka", instance="a1"}
        values: 1 1 0x147 1x5
      - series: up{job="kafka", instance="b1"}
        values: 1x160
      - series: up{job="kafka", instance="foreign"}
        values: 1 1 0x147 1x5
    alert_rule_test:
      - {eval_time: 6m, alertname: OdradekNodeDown, exp_alerts: []}
      - eval_time: 7m
        alertname: OdradekNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 at a1 cannot be scraped.
              runbook_url: docs/operating/runbook-alerts.md#a-node-is-down
      - eval_time: 149m
        alertname: OdradekNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 at a1 cannot be scraped.
              runbook_url: docs/operating/runbook-alerts.md#a-node-is-down
      - {eval_time: 150m, alertname: OdradekNodeDown, exp_alerts: []}

  - name: a node that is removed from the targets is forgotten
    interval: 1m
    input_series:
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1 1 stale
      - series: up{job="kafka", instance="a1"}
        values: 1 1 0x7 stale
    alert_rule_test:
      - eval_time: 9m
        alertname: OdradekNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 at a1 cannot be scraped.
              runbook_url: docs/operating/runbook-alerts.md#a-node-is-down
      - {eval_time: 10m, alertname: OdradekNodeDown, exp_alerts: []}

  - name: an address that another cluster used before is reported once
    interval: 1m
    input_series:
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="b", node_id="7"}
        values: 1 1 stale
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: _ _ 1 1 stale
      - series: up{job="kafka", instance="a1"}
        values: 1x3 0x10
    alert_rule_test:
      - eval_time: 10m
        alertname: OdradekNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 at a1 cannot be scraped.
              runbook_url: docs/operating/runbook-alerts.md#a-node-is-down

  - name: a broker is fenced
    interval: 1m
    input_series:
      - &a1
        series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1x180
      - *b1
      - series: kafka_controller_kafkacontroller_brokerregistrationstate{job="kafka", instance="a1", broker="2"}
        values: 30 20 10x7 30
      - series: kafka_controller_kafkacontroller_brokerregistrationstate{job="kafka", instance="b1", broker="2"}
        values: 30x10
      - series: kafka_controller_kafkacontroller_brokerregistrationstate{job="kafka", instance="foreign", broker="2"}
        values: 30 20 10x7 30
      - &a3
        series: odradek_node_info{job="controllers", instance="a3", cluster_id="a", node_id="3"}
        values: 1x180
      - series: kafka_controller_kafkacontroller_brokerregistrationstate{job="controllers", instance="a3", broker="2"}
        values: 30 20 10x7 30
    alert_rule_test:
      - {eval_time: 6m, alertname: OdradekBrokerFenced, exp_alerts: []}
      - eval_time: 7m
        alertname: OdradekBrokerFenced
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, broker: "2"}
            exp_annotations:
              summary: Broker 2 is fenced and serves no partitions.
              runbook_url: docs/operating/runbook-alerts.md#a-broker-is-fenced
      - {eval_time: 10m, alertname: OdradekBrokerFenced, exp_alerts: []}

  - name: a node keeps restarting
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: process_start_time_seconds{job="kafka", instance="a1"}
        values: 0 50 110 170 230x30
      - series: process_start_time_seconds{job="kafka", instance="b1"}
        values: 0 50x30
      - series: process_start_time_seconds{job="kafka", instance="foreign"}
        values: 0 50 110 170 230x30
    alert_rule_test:
      - {eval_time: 3m, alertname: OdradekNodeRestarting, exp_alerts: []}
      - eval_time: 4m
        alertname: OdradekNodeRestarting
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 has restarted 4 times in 30 minutes.
              runbook_url: docs/operating/runbook-alerts.md#a-node-keeps-restarting
      - {eval_time: 33m, alertname: OdradekNodeRestarting, exp_alerts: []}

  - name: a node is saturated
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: kafka_network_socketserver_networkprocessoravgidle_percent{job="kafka", instance="a1"}
        values: 0.9 0.2x10 0.9
      - series: kafka_network_socketserver_networkprocessoravgidle_percent{job="kafka", instance="b1"}
        values: 0.4x12
      - series: kafka_network_socketserver_networkprocessoravgidle_percent{job="kafka", instance="foreign"}
        values: 0.9 0.2x10 0.9
    alert_rule_test:
      - {eval_time: 10m, alertname: OdradekNodeSaturated, exp_alerts: []}
      - eval_time: 11m
        alertname: OdradekNodeSaturated
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: The event loops of node 1 are idle only 20% of the time.
              runbook_url: docs/operating/runbook-alerts.md#a-node-is-saturated
      - {eval_time: 12m, alertname: OdradekNodeSaturated, exp_alerts: []}

  - name: the heap is almost full
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: odradek_heap_occupancy_ratio{job="kafka", instance="a1"}
        values: 0.5 0.9x5 0.5
      - series: odradek_heap_occupancy_ratio{job="kafka", instance="b1"}
        values: 0.9x2 0.4 0.9x3
    alert_rule_test:
      - {eval_time: 5m, alertname: OdradekHeapAlmostFull, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekHeapAlmostFull
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 uses 90% of its heap.
              runbook_url: docs/operating/runbook-alerts.md#the-heap-is-almost-full
      - {eval_time: 7m, alertname: OdradekHeapAlmostFull, exp_alerts: []}

  - name: the minimum ISR is lowered
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: odradek_server_config_minisrbelowfile{job="kafka", instance="a1"}
        values: 0 1 1 0
      - series: odradek_server_config_minisrbelowfile{job="kafka", instance="b1"}
        values: 0x3
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekMinIsrLowered, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekMinIsrLowered
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a}
            exp_annotations:
              summary: A stored min.insync.replicas overrides a higher value in a broker's properties file.
              runbook_url: docs/operating/runbook-alerts.md#the-minimum-isr-is-lower-than-configured
      - {eval_time: 3m, alertname: OdradekMinIsrLowered, exp_alerts: []}

  - name: a follower is slow
    interval: 1m
    input_series:
      - *a1
      - series: odradek_server_replication_slowfollowerpartitions{job="kafka", instance="a1", follower="3"}
        values: 12x5 stale
    alert_rule_test:
      - {eval_time: 4m, alertname: OdradekFollowerSlow, exp_alerts: []}
      - eval_time: 5m
        alertname: OdradekFollowerSlow
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: 1, job: kafka, instance: a1, follower: 3}
            exp_annotations:
              summary: "Node 1 holds the slow follower 3 out of the ISR. Partitions: 12."
              runbook_url: docs/operating/runbook-alerts.md#a-follower-is-slow
      - {eval_time: 6m, alertname: OdradekFollowerSlow, exp_alerts: []}

  - name: a certificate ends in 5 days and is renewed, an authority ends in 20, and another ended long ago
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: odradek_security_certificate_expirytimestampseconds{job="kafka", instance="a1", listener="SSL", role="own", subject="CN=node"}
        values: 432000x11 9000000x2
      - series: odradek_security_certificate_expirytimestampseconds{job="kafka", instance="a1", listener="SSL", role="trusted", subject="CN=clients"}
        values: 1728000x11 9000000x2
      - series: odradek_security_certificate_expirytimestampseconds{job="kafka", instance="a1", listener="SSL", role="trusted", subject="CN=old"}
        values: -9000000x14
      - series: odradek_security_certificate_expirytimestampseconds{job="kafka", instance="b1", listener="SSL", role="own", subject="CN=node"}
        values: 9000000x14
      - series: odradek_security_certificate_expirytimestampseconds{job="kafka", instance="foreign", listener="SSL", role="own", subject="CN=node"}
        values: 0x14
    alert_rule_test:
      - {eval_time: 9m, alertname: OdradekCertificateExpiring, exp_alerts: []}
      - eval_time: 10m
        alertname: OdradekCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1, listener: SSL, role: own, subject: CN=node}
            exp_annotations:
              summary: The certificate CN=node of listener SSL on node 1 has less than 30 days left.
              runbook_url: docs/operating/runbook-alerts.md#a-certificate-is-expiring
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1, listener: SSL, role: trusted, subject: CN=clients}
            exp_annotations:
              summary: The certificate CN=clients of listener SSL on node 1 has less than 30 days left.
              runbook_url: docs/operating/runbook-alerts.md#a-certificate-is-expiring
      - eval_time: 10m
        alertname: OdradekCertificateAlmostExpired
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a, node_id: "1", job: kafka, instance: a1, listener: SSL, role: own, subject: CN=node}
            exp_annotations:
              summary: The certificate CN=node of listener SSL on node 1 has less than 7 days left.
              runbook_url: docs/operating/runbook-alerts.md#a-certificate-is-expiring
      - {eval_time: 12m, alertname: OdradekCertificateAlmostExpired, exp_alerts: []}

  - name: file descriptors are running out
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: process_open_fds{job="kafka", instance="a1"}
        values: 100 900x5 100
      - series: process_open_fds{job="kafka", instance="b1"}
        values: 700x7
      - series: process_open_fds{job="kafka", instance="foreign"}
        values: 100 900x5 100
      - series: process_max_fds{job="kafka", instance="a1"}
        values: 1000x7
      - series: process_max_fds{job="kafka", instance="b1"}
        values: 1000x7
      - series: process_max_fds{job="kafka", instance="foreign"}
        values: 1000x7
    alert_rule_test:
      - {eval_time: 5m, alertname: OdradekFileDescriptorsLow, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekFileDescriptorsLow
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 uses 90% of its file descriptors.
              runbook_url: docs/operating/runbook-alerts.md#file-descriptors-are-running-out
      - {eval_time: 7m, alertname: OdradekFileDescriptorsLow, exp_alerts: []}

  - name: a cluster has no active controller, after one node alone had lost it
    interval: 1m
    input_series:
      - *a1
      - *a3
      - *b1
      - series: odradek_server_quorum_hasleader{job="kafka", instance="a1"}
        values: 1 0x6 1
      - series: odradek_server_quorum_hasleader{job="controllers", instance="a3"}
        values: 1x4 0x2 1
      - series: odradek_server_quorum_hasleader{job="kafka", instance="b1"}
        values: 1x8
    alert_rule_test:
      - {eval_time: 5m, alertname: OdradekNoActiveController, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekNoActiveController
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a}
            exp_annotations:
              summary: The cluster has no active controller, so topics, leaders and ISRs cannot change.
              runbook_url: docs/operating/runbook-recovery.md#recover-the-quorum
      - {eval_time: 8m, alertname: OdradekNoActiveController, exp_alerts: []}

  # The nodes stop at minutes 10, 20 and 30, and all return at minute 40.
  - name: one, two and all three nodes are down
    interval: 1m
    input_series:
      - *b1
      - series: up{job="kafka", instance="a1"}
        values: 1x9 0x29 1x5
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1x9 stale _x29 1x5
      - series: odradek_server_quorum_hasleader{job="kafka", instance="a1"}
        values: 1x9 stale _x29 1x5
      - series: up{job="kafka", instance="a2"}
        values: 1x19 0x19 1x5
      - series: odradek_node_info{job="kafka", instance="a2", cluster_id="a", node_id="2"}
        values: 1x19 stale _x19 1x5
      - series: odradek_server_quorum_hasleader{job="kafka", instance="a2"}
        values: 1x19 stale _x19 1x5
      - series: up{job="kafka", instance="a3"}
        values: 1x29 0x9 1x5
      - series: odradek_node_info{job="kafka", instance="a3", cluster_id="a", node_id="3"}
        values: 1x29 stale _x9 1x5
      - series: odradek_server_quorum_hasleader{job="kafka", instance="a3"}
        values: 1x19 0x9 stale _x9 1x5
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="OdradekNodeDown"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples:
          - {labels: '{alertname="OdradekNodeDown"}', value: 2}
          - {labels: '{alertname="OdradekNoActiveController"}', value: 1}
          - {labels: '{alertname="OdradekNodeDisconnected"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="OdradekNodeDown"}', value: 2}
          - {labels: '{alertname="OdradekNoActiveController"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 39m
        exp_samples:
          - {labels: '{alertname="OdradekNodeDown"}', value: 3}
          - {labels: '{alertname="OdradekNoActiveController"}', value: 1}
          - {labels: '{alertname="OdradekClusterDown"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: []

  - name: all nodes disappear from the targets
    interval: 1m
    input_series:
      - *b1
      - series: up{job="kafka", instance="a1"}
        values: 1 1 stale
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1 1 stale
    alert_rule_test:
      - {eval_time: 2m, alertname: OdradekClusterDown, exp_alerts: []}
      - eval_time: 170m
        alertname: OdradekClusterDown
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a}
            exp_annotations:
              summary: No node of the cluster can be scraped. Other alerts may have cleared for lack of data.
              runbook_url: docs/operating/runbook-alerts.md#the-cluster-is-down

  - name: Kafka has replaced all nodes
    interval: 1m
    input_series:
      - series: up{job="kafka", instance="a1"}
        values: 1x10
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1 1 stale
    alert_rule_test:
      - {eval_time: 10m, alertname: OdradekClusterDown, exp_alerts: []}

  - name: a standby controller is cut off
    interval: 1m
    input_series:
      - *a1
      - *a3
      - series: odradek_server_quorum_hasleader{job="kafka", instance="a1"}
        values: 1x7
      - series: odradek_server_quorum_hasleader{job="controllers", instance="a3"}
        values: 1 0x5 1
    alert_rule_test:
      - eval_time: 6m
        alertname: OdradekNodeDisconnected
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "3", job: controllers, instance: a3}
            exp_annotations:
              summary: Node 3 reaches no active controller, so its metadata and metrics may be out of date.
              runbook_url: docs/operating/runbook-alerts.md#a-node-is-disconnected
      - {eval_time: 7m, alertname: OdradekNodeDisconnected, exp_alerts: []}

  - name: a consumer is stuck on its first record
    interval: 1m
    input_series:
      - *a1
      - series: kafka_consumergroup_uncommitted_partitions{job="kafka", instance="a1", consumergroup="billing", topic="orders"}
        values: 1x10 stale
    alert_rule_test:
      - {eval_time: 9m, alertname: OdradekConsumerGroupNotCommitting, exp_alerts: []}
      - eval_time: 10m
        alertname: OdradekConsumerGroupNotCommitting
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, consumergroup: billing, topic: orders}
            exp_annotations:
              summary: Group billing lacks committed offsets in topic orders, so its lag is unknown.
              runbook_url: docs/operating/runbook-alerts.md#a-consumer-group-does-not-commit
      - {eval_time: 11m, alertname: OdradekConsumerGroupNotCommitting, exp_alerts: []}

  - name: reserved blocks do not count as used
    interval: 1m
    input_series:
      - *a1
      - series: odradek_log_logmanager_logdirectoryusablebytes{job="kafka", instance="a1", logDirectory="/data"}
        values: 90x3
      - series: odradek_log_logmanager_logdirectorycapacitybytes{job="kafka", instance="a1", logDirectory="/data"}
        values: 400x3
      - series: odradek_log_logmanager_logdirectorytotalbytes{job="kafka", instance="a1", logDirectory="/data"}
        values: 1000x3
    alert_rule_test:
      - {eval_time: 3m, alertname: OdradekDiskAlmostFull, exp_alerts: []}

  - name: partitions are offline, and two controllers report them
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="kafka", instance="a1"}
        values: 0 4 4 0
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="kafka", instance="b1"}
        values: 0x3
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="kafka", instance="foreign"}
        values: 0 4 4 0
      - *a3
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="controllers", instance="a3"}
        values: 0 4 4 0
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekPartitionsOffline, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekPartitionsOffline
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a}
            exp_annotations:
              summary: "Partitions without a leader: 4. They can be neither read nor written."
              runbook_url: docs/operating/runbook-recovery.md#recover-a-partition-without-a-leader
      - {eval_time: 3m, alertname: OdradekPartitionsOffline, exp_alerts: []}

  - name: partitions of two leaders are below min.insync.replicas
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: kafka_server_replicamanager_underminisrpartitioncount{job="kafka", instance="a1"}
        values: 0 4 4 0
      - series: kafka_server_replicamanager_underminisrpartitioncount{job="kafka", instance="b1"}
        values: 0x3
      - series: kafka_server_replicamanager_underminisrpartitioncount{job="kafka", instance="foreign"}
        values: 0 4 4 0
      - &a2
        series: odradek_node_info{job="kafka", instance="a2", cluster_id="a", node_id="2"}
        values: 1x180
      - series: kafka_server_replicamanager_underminisrpartitioncount{job="kafka", instance="a2"}
        values: 0 1 1 0
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekPartitionsUnderMinIsr, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekPartitionsUnderMinIsr
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a}
            exp_annotations:
              summary: "Partitions below min.insync.replicas: 5. They reject writes with acks=all."
              runbook_url: docs/operating/runbook-alerts.md#replicas-are-out-of-sync
      - {eval_time: 3m, alertname: OdradekPartitionsUnderMinIsr, exp_alerts: []}

  - name: partitions are under-replicated while another cluster restarts
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="kafka", instance="a1"}
        values: 0x4 3x10 0
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="kafka", instance="b1"}
        values: 0x16
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="kafka", instance="foreign"}
        values: 0x4 3x10 0
      - series: process_start_time_seconds{job="kafka", instance="a1"}
        values: 0x16
      - series: process_start_time_seconds{job="kafka", instance="b1"}
        values: 0+60x16
    alert_rule_test:
      - {eval_time: 14m, alertname: OdradekPartitionsUnderReplicated, exp_alerts: []}
      - eval_time: 15m
        alertname: OdradekPartitionsUnderReplicated
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a}
            exp_annotations:
              summary: "Partitions with replicas out of sync: 3."
              runbook_url: docs/operating/runbook-alerts.md#replicas-are-out-of-sync
      - {eval_time: 16m, alertname: OdradekPartitionsUnderReplicated, exp_alerts: []}

  - name: an unclean leader is elected, and the controller restarts later
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{job="kafka", instance="a1"}
        values: 0 0 1x9 0x5
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{job="kafka", instance="b1"}
        values: 2x17
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{job="kafka", instance="foreign"}
        values: 0 0 1x9 0x5
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekUncleanLeaderElection, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekUncleanLeaderElection
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a}
            exp_annotations:
              summary: An out-of-sync replica became a leader, so acknowledged records may be lost.
              runbook_url: docs/operating/runbook-alerts.md#an-unclean-leader-was-elected
      - {eval_time: 8m, alertname: OdradekUncleanLeaderElection, exp_alerts: []}
      - {eval_time: 13m, alertname: OdradekUncleanLeaderElection, exp_alerts: []}

  - name: a log directory is offline
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: kafka_log_logmanager_logdirectoryoffline{job="kafka", instance="a1", logDirectory="/data"}
        values: 0 1 0
      - series: kafka_log_logmanager_logdirectoryoffline{job="kafka", instance="b1", logDirectory="/data"}
        values: 0x2
      - series: kafka_log_logmanager_logdirectoryoffline{job="kafka", instance="foreign", logDirectory="/data"}
        values: 0 1 0
    alert_rule_test:
      - {eval_time: 0m, alertname: OdradekLogDirectoryOffline, exp_alerts: []}
      - eval_time: 1m
        alertname: OdradekLogDirectoryOffline
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a, node_id: "1", job: kafka, instance: a1, logDirectory: /data}
            exp_annotations:
              summary: Log directory /data of node 1 is offline.
              runbook_url: docs/operating/runbook-disks.md#replace-a-failed-disk
      - {eval_time: 2m, alertname: OdradekLogDirectoryOffline, exp_alerts: []}

  - name: a segment is damaged
    interval: 1m
    input_series:
      - *a1
      - series: odradek_log_logmanager_damagedlogcount{job="kafka", instance="a1"}
        values: 0 1 0 0
      - series: odradek_server_quorum_isdamaged{job="kafka", instance="a1"}
        values: 0 0 0 1 0
      - series: odradek_server_replication_disputedtruncations{job="kafka", instance="a1"}
        values: 0 0 0 0 1
    alert_rule_test:
      - eval_time: 1m
        alertname: OdradekLogDamaged
        exp_alerts:
          - &damaged
            exp_labels: {severity: critical, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 has a damaged log segment.
              runbook_url: docs/operating/runbook-disks.md#replace-a-damaged-replica
      - {eval_time: 2m, alertname: OdradekLogDamaged, exp_alerts: []}
      - {eval_time: 3m, alertname: OdradekLogDamaged, exp_alerts: [*damaged]}
      - {eval_time: 4m, alertname: OdradekLogDamaged, exp_alerts: [*damaged]}

  - name: a leader is isolated
    interval: 1m
    input_series:
      - *a1
      - series: odradek_server_replication_partitionsindoubt{job="kafka", instance="a1"}
        values: 0 12 12 0
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekLeaderIsolated, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekLeaderIsolated
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 reaches neither a controller nor its followers, and is disconnecting clients.
              runbook_url: docs/operating/runbook-alerts.md#a-leader-is-isolated
      - {eval_time: 3m, alertname: OdradekLeaderIsolated, exp_alerts: []}

  - name: groups fill their limit
    interval: 1m
    input_series:
      - *a1
      - series: odradek_server_coordinatorstate_usedbytes{job="kafka", instance="a1"}
        values: 75 80 80 80 99 100 100 70
      - series: odradek_server_coordinatorstate_limitbytes{job="kafka", instance="a1"}
        values: 100x7
    alert_rule_test:
      - {eval_time: 5m, alertname: OdradekCoordinatorStateLarge, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekCoordinatorStateLarge
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 is near its limit for groups and transactional IDs.
              runbook_url: docs/operating/runbook-alerts.md#groups-are-filling-the-heap
      - {eval_time: 7m, alertname: OdradekCoordinatorStateLarge, exp_alerts: []}
      - {eval_time: 5m, alertname: OdradekCoordinatorStateFull, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekCoordinatorStateFull
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 rejects new groups and transactional IDs.
              runbook_url: docs/operating/runbook-alerts.md#groups-are-filling-the-heap
      - {eval_time: 7m, alertname: OdradekCoordinatorStateFull, exp_alerts: []}

  - name: producers fill their limit
    interval: 1m
    input_series:
      - *a1
      - series: odradek_log_producerstate_usedbytes{job="kafka", instance="a1"}
        values: 60 75 63 70 90 100 90 50
      - series: odradek_log_producerstate_limitbytes{job="kafka", instance="a1"}
        values: 100x7
      - series: odradek_log_producerstate_allowsduplicates{job="kafka", instance="a1"}
        values: 0 0 0 0 0 0 1 0
    alert_rule_test:
      - {eval_time: 5m, alertname: OdradekProducerStateLarge, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekProducerStateLarge
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 is near its limit for the state of producers.
              runbook_url: docs/operating/runbook-alerts.md#producers-are-filling-the-heap
      - {eval_time: 7m, alertname: OdradekProducerStateLarge, exp_alerts: []}
      - {eval_time: 5m, alertname: OdradekProducerStateDropped, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekProducerStateDropped
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 has dropped the state of active producers, so their retries can cause duplicates.
              runbook_url: docs/operating/runbook-alerts.md#producers-are-filling-the-heap
      - {eval_time: 7m, alertname: OdradekProducerStateDropped, exp_alerts: []}

  - name: a transaction is hanging
    interval: 1m
    input_series:
      - *a1
      - series: odradek_server_transactions_hangingpartitioncount{job="kafka", instance="a1"}
        values: 1 1 1 0
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekTransactionHanging, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekTransactionHanging
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 leads a partition with a transaction that no coordinator will end.
              runbook_url: docs/operating/runbook-recovery.md#end-a-hanging-transaction
      - {eval_time: 3m, alertname: OdradekTransactionHanging, exp_alerts: []}

  - name: a disk is stalled
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: odradek_log_logmanager_logdirectorystalledms{job="kafka", instance="a1", logDirectory="/data"}
        values: 0 5000 65000 0
      - series: odradek_log_logmanager_logdirectorystalledms{job="kafka", instance="b1", logDirectory="/data"}
        values: 0 5000 0 0
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekLogDirectoryStalled, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekLogDirectoryStalled
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a, node_id: "1", job: kafka, instance: a1, logDirectory: /data}
            exp_annotations:
              summary: The disk of /data on node 1 does not respond.
              runbook_url: docs/operating/runbook-disks.md#handle-a-stalled-disk
      - {eval_time: 3m, alertname: OdradekLogDirectoryStalled, exp_alerts: []}

  - name: a disk fills up, while one is mostly empty and one grows slowly
    interval: 1m
    input_series:
      - *a1
      - series: odradek_log_logmanager_logdirectoryusablebytes{job="kafka", instance="a1", logDirectory="/data"}
        values: 420-2x40 900x5
      - series: odradek_log_logmanager_logdirectorytotalbytes{job="kafka", instance="a1", logDirectory="/data"}
        values: 1000x46
      - *a2
      - series: odradek_log_logmanager_logdirectoryusablebytes{job="kafka", instance="a2", logDirectory="/data"}
        values: 900-5x46
      - series: odradek_log_logmanager_logdirectorytotalbytes{job="kafka", instance="a2", logDirectory="/data"}
        values: 1000x46
      - *b1
      - series: odradek_log_logmanager_logdirectoryusablebytes{job="kafka", instance="b1", logDirectory="/data"}
        values: 300-0.1x46
      - series: odradek_log_logmanager_logdirectorytotalbytes{job="kafka", instance="b1", logDirectory="/data"}
        values: 1000x46
    alert_rule_test:
      - {eval_time: 25m, alertname: OdradekDiskFillingUp, exp_alerts: []}
      - eval_time: 26m
        alertname: OdradekDiskFillingUp
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1, logDirectory: /data}
            exp_annotations:
              summary: At the current rate, the disk of /data on node 1 is full within 6 hours.
              runbook_url: docs/operating/runbook-disks.md#free-space-on-a-full-disk
      - {eval_time: 41m, alertname: OdradekDiskFillingUp, exp_alerts: []}

  - name: a disk is almost full, while the size of another is unknown
    interval: 1m
    input_series:
      - *a1
      - series: odradek_log_logmanager_logdirectoryusablebytes{job="kafka", instance="a1", logDirectory="/data"}
        values: 500 50 50 500
      - series: odradek_log_logmanager_logdirectorytotalbytes{job="kafka", instance="a1", logDirectory="/data"}
        values: 1000x3
      - *a2
      - series: odradek_log_logmanager_logdirectoryusablebytes{job="kafka", instance="a2", logDirectory="/data"}
        values: -1x3
      - series: odradek_log_logmanager_logdirectorytotalbytes{job="kafka", instance="a2", logDirectory="/data"}
        values: -1x3
      - *b1
      - series: odradek_log_logmanager_logdirectoryusablebytes{job="kafka", instance="b1", logDirectory="/data"}
        values: 150x3
      - series: odradek_log_logmanager_logdirectorytotalbytes{job="kafka", instance="b1", logDirectory="/data"}
        values: 1000x3
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekDiskAlmostFull, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekDiskAlmostFull
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a, node_id: "1", job: kafka, instance: a1, logDirectory: /data}
            exp_annotations:
              summary: The disk of /data on node 1 has 5% free.
              runbook_url: docs/operating/runbook-disks.md#free-space-on-a-full-disk
      - {eval_time: 3m, alertname: OdradekDiskAlmostFull, exp_alerts: []}

  - name: remote storage fails, while one read fails in another cluster
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: odradek_server_remotestorage_failing{job="kafka", instance="a1"}
        values: 0 1x10 0
      - series: odradek_server_remotestorage_failing{job="kafka", instance="b1"}
        values: 0x5 1x5 0
    alert_rule_test:
      - {eval_time: 10m, alertname: OdradekRemoteStorageFailing, exp_alerts: []}
      - eval_time: 11m
        alertname: OdradekRemoteStorageFailing
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 cannot use remote storage, so its disks grow and consumers of remote records wait.
              runbook_url: docs/operating/tiered-storage.md#when-the-store-fails
      - {eval_time: 12m, alertname: OdradekRemoteStorageFailing, exp_alerts: []}

  - name: a node cannot find some remote records
    interval: 1m
    input_series:
      - *a1
      - series: odradek_server_remotestorage_partitionswithgaps{job="kafka", instance="a1"}
        values: 0 2x5 0
    alert_rule_test:
      - {eval_time: 5m, alertname: OdradekRemoteRecordsMissing, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekRemoteRecordsMissing
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 cannot find some remote records, so their consumers wait.
              runbook_url: docs/operating/tiered-storage.md#when-the-metadata-is-missing
      - {eval_time: 7m, alertname: OdradekRemoteRecordsMissing, exp_alerts: []}

  - name: a node keeps remote segments that no log refers to
    interval: 1m
    input_series:
      - *a1
      - series: odradek_server_remotestorage_orphanedsegments{job="kafka", instance="a1"}
        values: 0 2x5 0
    alert_rule_test:
      - {eval_time: 5m, alertname: OdradekRemoteSegmentsOrphaned, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekRemoteSegmentsOrphaned
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, node_id: "1", job: kafka, instance: a1}
            exp_annotations:
              summary: Node 1 keeps remote segments that no log refers to.
              runbook_url: docs/operating/tiered-storage.md#orphaned-segments
      - {eval_time: 7m, alertname: OdradekRemoteSegmentsOrphaned, exp_alerts: []}

  - name: a group is behind, and its coordinator moves
    interval: 1m
    input_series:
      - *a1
      - *a2
      - *b1
      - series: kafka_consumergroup_lag_seconds{job="kafka", instance="a1", consumergroup="billing", topic="orders", partition="0"}
        values: 0 400 460 stale
      - series: kafka_consumergroup_lag_seconds{job="kafka", instance="a2", consumergroup="billing", topic="orders", partition="0"}
        values: _x3 520+60x3 0
      - series: kafka_consumergroup_lag_seconds{job="kafka", instance="b1", consumergroup="billing", topic="orders", partition="0"}
        values: 200x7
      - series: kafka_consumergroup_lag_seconds{job="kafka", instance="foreign", consumergroup="billing", topic="orders", partition="0"}
        values: 400x7
    alert_rule_test:
      - {eval_time: 5m, alertname: OdradekConsumerGroupLagging, exp_alerts: []}
      - eval_time: 6m
        alertname: OdradekConsumerGroupLagging
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, consumergroup: billing, topic: orders}
            exp_annotations:
              summary: Group billing is 11m 40s behind on topic orders.
              runbook_url: docs/operating/runbook-alerts.md#a-consumer-group-is-behind
      - {eval_time: 7m, alertname: OdradekConsumerGroupLagging, exp_alerts: []}

  - name: authentications keep failing, while another cluster has one burst
    interval: 1m
    input_series:
      - *a1
      - *b1
      - series: kafka_server_socket_server_metrics_failed_authentication_total{job="kafka", instance="a1", listener="CLIENTS"}
        values: 0x4 120+120x9 1200x5
      - series: kafka_server_socket_server_metrics_failed_authentication_total{job="kafka", instance="b1", listener="CLIENTS"}
        values: 0x6 9000x14
      - series: kafka_server_socket_server_metrics_failed_authentication_total{job="kafka", instance="foreign", listener="CLIENTS"}
        values: 0x4 120+120x9 1200x5
    alert_rule_test:
      - {eval_time: 9m, alertname: OdradekAuthenticationFailures, exp_alerts: []}
      - eval_time: 12m
        alertname: OdradekAuthenticationFailures
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, listener: CLIENTS}
            exp_annotations:
              summary: Listener CLIENTS rejects 2 authentications per second.
              runbook_url: docs/operating/sasl.md#find-failed-authentications
      - {eval_time: 18m, alertname: OdradekAuthenticationFailures, exp_alerts: []}

  - name: the balancer is blocked, and the active controller changes meanwhile
    interval: 1m
    input_series:
      - *a1
      - *a3
      - *b1
      - series: odradek_controller_balancer_obstaclesneedingoperator{job="kafka", instance="a1"}
        values: 0 2x7 0x21
      - series: odradek_controller_balancer_obstaclesneedingoperator{job="controllers", instance="a3"}
        values: 0x9 2x9 0x10
      - series: odradek_controller_balancer_obstaclesneedingoperator{job="kafka", instance="b1"}
        values: 0 1x5 0x23
    alert_rule_test:
      - {eval_time: 15m, alertname: OdradekBalancerBlocked, exp_alerts: []}
      - eval_time: 16m
        alertname: OdradekBalancerBlocked
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a}
            exp_annotations:
              summary: The balancer cannot heal, drain or balance the cluster without an operator.
              runbook_url: docs/operating/balancing.md#when-the-balancer-is-blocked
      - {eval_time: 22m, alertname: OdradekBalancerBlocked, exp_alerts: []}

  - name: moves are stuck under two successive controllers
    interval: 1m
    input_series:
      - *a1
      - *a3
      - series: odradek_controller_balancer_stuckmoves{job="kafka", instance="a1"}
        values: 0 0 4 4 0x8
      - series: odradek_controller_balancer_stuckmoves{job="controllers", instance="a3"}
        values: 0x4 4 4 0x5
    alert_rule_test:
      - {eval_time: 1m, alertname: OdradekMovesStuck, exp_alerts: []}
      - eval_time: 2m
        alertname: OdradekMovesStuck
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a}
            exp_annotations:
              summary: Reassignments or replica moves make no progress.
              runbook_url: docs/operating/balancing.md#when-a-move-is-stuck
      - {eval_time: 9m, alertname: OdradekMovesStuck, exp_alerts: []}

  - name: the schema registry's topic is misconfigured, and later loses records
    interval: 1m
    input_series:
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1x80
      - series: odradek_server_schemaregistry_topicmisconfigured{job="kafka", instance="a1"}
        values: 0 1 0x78
      - series: odradek_server_schemaregistry_conflictingversions{job="kafka", instance="a1"}
        values: 0x80
      - series: odradek_server_schemaregistry_topiclosses{job="kafka", instance="a1"}
        values: 0x4 1x75
    alert_rule_test:
      - eval_time: 1m
        alertname: OdradekSchemasAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a}
            exp_annotations:
              summary: The schema registry's topic is misconfigured, or another registry has given one ID to two schemas.
              runbook_url: docs/operating/schema-registry.md#monitor-it
      - {eval_time: 2m, alertname: OdradekSchemasAtRisk, exp_alerts: []}
      - {eval_time: 4m, alertname: OdradekSchemasLost, exp_alerts: []}
      - eval_time: 5m
        alertname: OdradekSchemasLost
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a}
            exp_annotations:
              summary: The schema registry's topic has lost records within the last hour.
              runbook_url: docs/operating/schema-registry.md#monitor-it
      - {eval_time: 70m, alertname: OdradekSchemasLost, exp_alerts: []}

  # The nodes stop at minutes 5, 10 and 15, each for four minutes. Partitions are under-replicated without a break, and the
  # last node is in sync at minute 20. The controller changes at minute 15.
  - name: a rolling restart fires no alert
    interval: 1m
    input_series:
      - series: up{job="kafka", instance="a1"}
        values: 1x4 0x3 1x21
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1x4 stale _x3 1x21
      - series: process_start_time_seconds{job="kafka", instance="a1"}
        values: -9000x4 stale _x3 530x21
      - series: up{job="kafka", instance="a2"}
        values: 1x9 0x3 1x16
      - series: odradek_node_info{job="kafka", instance="a2", cluster_id="a", node_id="2"}
        values: 1x9 stale _x3 1x16
      - series: process_start_time_seconds{job="kafka", instance="a2"}
        values: -9000x9 stale _x3 830x16
      - series: up{job="controllers", instance="a3"}
        values: 1x14 0x3 1x11
      - series: odradek_node_info{job="controllers", instance="a3", cluster_id="a", node_id="3"}
        values: 1x14 stale _x3 1x11
      - series: process_start_time_seconds{job="controllers", instance="a3"}
        values: -9000x14 stale _x3 1130x11
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="kafka", instance="a1"}
        values: 0x4 stale _x3 0 8x9 0x10
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="kafka", instance="a2"}
        values: 0x4 8x4 stale _x3 0 8x4 0x10
      - series: kafka_controller_kafkacontroller_brokerregistrationstate{job="controllers", instance="a3", broker="1"}
        values: 30x4 10x3 30x5 stale _x3 30x11
      - series: odradek_server_quorum_hasleader{job="kafka", instance="a1"}
        values: 1x4 stale _x3 1x5 0 1x14
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 30m
        exp_samples: []
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="pending"}[30m]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="OdradekNodeDown"}', value: 1}
          - {labels: '{alertname="OdradekBrokerFenced"}', value: 1}
          - {labels: '{alertname="OdradekNodeDisconnected"}', value: 1}
          - {labels: '{alertname="OdradekNoActiveController"}', value: 1}
          - {labels: '{alertname="OdradekPartitionsUnderReplicated"}', value: 1}

  - name: mirrors
    interval: 1m
    input_series:
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1x30
      - series: odradek_server_mirror_halted{job="kafka", instance="a1", topic="orders"}
        values: 0x19 1x10
      - series: odradek_server_mirror_copieridlems{job="kafka", instance="a1", topic="orders"}
        values: 0+60000x30
      - series: odradek_server_mirror_sincecaughtupms{job="kafka", instance="a1", topic="orders"}
        values: 0+60000x30
    alert_rule_test:
      - {eval_time: 19m, alertname: OdradekMirrorHalted, exp_alerts: []}
      - eval_time: 20m
        alertname: OdradekMirrorHalted
        exp_alerts:
          - exp_labels: {severity: critical, cluster_id: a, topic: orders}
            exp_annotations:
              summary: The mirror orders has halted, and copies no more records.
              runbook_url: docs/operating/runbook-alerts.md#a-mirror-has-halted
      - {eval_time: 10m, alertname: OdradekMirrorCopierMissing, exp_alerts: []}
      - eval_time: 11m
        alertname: OdradekMirrorCopierMissing
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, topic: orders}
            exp_annotations:
              summary: No copier has made progress on the mirror orders for ten minutes.
              runbook_url: docs/operating/runbook-alerts.md#a-mirror-has-no-copier
      - {eval_time: 20m, alertname: OdradekMirrorCopierMissing, exp_alerts: []}
      - {eval_time: 15m, alertname: OdradekMirrorLagging, exp_alerts: []}
      - eval_time: 16m
        alertname: OdradekMirrorLagging
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a, topic: orders}
            exp_annotations:
              summary: The mirror orders has not caught up with its source for 15 minutes.
              runbook_url: docs/operating/runbook-alerts.md#a-mirror-is-behind
      - {eval_time: 20m, alertname: OdradekMirrorLagging, exp_alerts: []}
      - {eval_time: 19m, alertname: OdradekMirrorOffsetsStale, exp_alerts: []}

  # The offsets of "orders" are copied until 5m, and those of "bills" from 10m on. "first" has never caught up, and "halted" has halted.
  - name: group offsets of mirrors
    interval: 1m
    input_series:
      - series: odradek_node_info{job="kafka", instance="a1", cluster_id="a", node_id="1"}
        values: 1x30
      - series: odradek_lag_offsets{job="kafka", instance="a1"}
        values: 0x30
      - series: odradek_server_mirror_sincecaughtupms{job="kafka", instance="a1", topic="orders"}
        values: 0x30
      - series: odradek_server_mirror_sincecaughtupms{job="kafka", instance="a1", topic="bills"}
        values: 0x30
      - series: odradek_server_mirror_sincecaughtupms{job="kafka", instance="a1", topic="first"}
        values: -1x30
      - series: odradek_server_mirror_sincecaughtupms{job="kafka", instance="a1", topic="halted"}
        values: 0x30
      - series: odradek_server_mirror_halted{job="kafka", instance="a1", topic="halted"}
        values: 1x30
      - series: odradek_mirror_offsets_copied_timestamp_seconds{job="kafka", instance="a1", topic="orders"}
        values: 0+60x5 300x24
      - series: odradek_mirror_offsets_copied_timestamp_seconds{job="kafka", instance="a1", topic="bills"}
        values: _x10 600+60x20
    alert_rule_test:
      - {eval_time: 4m, alertname: OdradekMirrorOffsetsStale, exp_alerts: []}
      - eval_time: 5m
        alertname: OdradekMirrorOffsetsStale
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a}
            exp_annotations:
              summary: The group offsets of 1 mirrors are more than 15 minutes old, or were never copied.
              runbook_url: docs/operating/runbook-alerts.md#the-group-offsets-of-a-mirror-are-stale
      - {eval_time: 20m, alertname: OdradekMirrorOffsetsStale, exp_alerts: []}
      - eval_time: 21m
        alertname: OdradekMirrorOffsetsStale
        exp_alerts:
          - exp_labels: {severity: warning, cluster_id: a}
            exp_annotations:
              summary: The group offsets of 1 mirrors are more than 15 minutes old, or were never copied.
              runbook_url: docs/operating/runbook-alerts.md#the-group-offsets-of-a-mirror-are-stale
