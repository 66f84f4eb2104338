package dev.odradek.compat.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.DiskFaults;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.Vitals;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A real Prometheus fires each shipped alert when its fault is caused, clears it when the fault
/// ends, and has data for every query of the dashboard. The rules differ from the shipped ones only
/// in their durations.
///
/// The machine must be quiet, because these durations leave a node 15 seconds to restart.
@Tag("alone")
@Tag("long")
class AlertsIT {
    private static final int SECONDS_PER_MINUTE = 3;

    @Test
    void alertsFollowFaultsAndDashboardHasData() throws Exception {
        Requirement.program("prometheus", "prometheus");
        Requirement.program("prlimit", "util-linux");
        Requirement.program(DiskFaults.COMPILER, "gcc libc6-dev");
        AlertRules rules = AlertRules.read();
        try (var cluster = new AlertsCluster();
                var prometheus =
                        new Prometheus(
                                "alerts-prometheus",
                                rules.withMinuteOf(SECONDS_PER_MINUTE),
                                jobs(cluster))) {
            cluster.start();
            var scenario = new Scenario(cluster, prometheus);

            scenario.crashLoop();
            scenario.lostSchemas();
            scenario.loweredMinIsr();
            scenario.endingCertificate();
            scenario.slowFollower();
            scenario.damagedSegment();
            scenario.stuckConsumer();
            scenario.abandonedMirror();
            scenario.simultaneousFaults();
            scenario.lostQuorum();
            scenario.isolatedLeader();
            scenario.lostTieredLog();
            scenario.stuckMove();
            scenario.impossibleDrain();
            scenario.overload();
            scenario.awaitNoAlerts();
            scenario.rollingRestart();
            assertDashboardHasData(prometheus, scenario.start);
            scenario.totalOutage();

            assertThat(scenario.fired)
                    .containsExactlyInAnyOrderElementsOf(
                            rules.alerts().stream().map(AlertRules.Alert::name).toList());
            assertThat(prometheus.querySince(scenario.start, "ALERTS{job='other'}")).isEmpty();
            assertThat(prometheus.log()).doesNotContain("Evaluating rule failed");
        }
    }

    /// The cluster is split into two jobs, and a third has a target that is always down.
    private static Map<String, List<String>> jobs(AlertsCluster cluster) {
        return Map.of(
                "combined",
                List.of(cluster.httpAddress(1), cluster.httpAddress(2), cluster.httpAddress(3)),
                "brokers",
                List.of(cluster.httpAddress(4)),
                "other",
                List.of("127.0.0.1:" + Ports.free()));
    }

    private static void assertDashboardHasData(Prometheus prometheus, Instant start)
            throws IOException {
        List<Dashboard.Query> queries = Dashboard.read().queries(Node.CLUSTER_ID, "10s");
        assertThat(queries)
                .isNotEmpty()
                .allSatisfy(query -> {
                    List<JsonNode> series =
                            query.isInstant()
                                    ? prometheus.query(query.expression())
                                    : prometheus.querySince(start, query.expression());
                    // Sample values are quoted, and may be NaN or infinite.
                    assertThat(series).anyMatch(each -> each.toString().matches(".*\\d,\"\\d.*"));
                });
        System.out.println("All " + queries.size() + " queries of the dashboard returned data");
    }

    private static final class Scenario {
        private final AlertsCluster cluster;
        private final Prometheus prometheus;
        private final Instant start = Instant.now();
        private final Set<String> fired = new TreeSet<>();

        Scenario(AlertsCluster cluster, Prometheus prometheus) {
            this.cluster = cluster;
            this.prometheus = prometheus;
        }

        /// Runs first, so that its alert expires during the other faults.
        void crashLoop() throws Exception {
            awaitScrapes();
            awaitNoAlerts();
            leakedGroups();
            leakedProducers();
            fullHeap();
            for (int i = 0; i < 4; i++) {
                cluster.node(4).stop().start();
                awaitScrapes();
            }
            awaitFiring("OdradekNodeRestarting", "node_id='4'");
        }

        private void leakedGroups() {
            cluster.setOn(1, "odradek.coordinator.state.max.bytes", 1);
            awaitFiring("OdradekCoordinatorStateFull", "node_id='1'");
            awaitFiring("OdradekCoordinatorStateLarge", "node_id='1'");
            cluster.setOn(1, "odradek.coordinator.state.max.bytes", 0);
        }

        /// The next restart ends the time in which duplicates are possible.
        private void leakedProducers() throws Exception {
            cluster.addProducerEntry();
            cluster.setOn(4, "odradek.producer.state.max.bytes", 200);
            awaitFiring("OdradekProducerStateLarge", "node_id='4'");
            cluster.setOn(4, "odradek.producer.state.max.bytes", 1);
            awaitFiring("OdradekProducerStateDropped", "node_id='4'");
            cluster.setOn(4, "odradek.producer.state.max.bytes", -1);
            cluster.deleteProducerEntry();
        }

        /// The old generation is smaller than the live data. The next restart ends that.
        private void fullHeap() {
            cluster.node(4)
                    .node()
                    .environment("KAFKA_HEAP_OPTS", "-XX:+UseSerialGC -Xms256m -Xmx256m -Xmn252m");
            cluster.node(4).stop().start();
            cluster.node(4).node().environment("KAFKA_HEAP_OPTS", "");
            Vitals.of(cluster.node(4).pid()).jcmd("GC.run");
            awaitFiring("OdradekHeapAlmostFull", "node_id='4'");
        }

        /// Runs early for the same reason.
        void lostSchemas() throws Exception {
            cluster.misconfigureSchemas();
            awaitFiring("OdradekSchemasAtRisk", "");
            cluster.loseSchemas();
            awaitFiring("OdradekSchemasLost", "");
            cluster.rescueSchemas();
        }

        void loweredMinIsr() {
            cluster.setMinIsr(1);
            awaitFiring("OdradekMinIsrLowered", "");
            cluster.setMinIsr(2);
        }

        void endingCertificate() {
            cluster.issueCertificate(5);
            awaitFiring("OdradekCertificateAlmostExpired", "node_id='1', listener='TLS'");
            awaitFiring("OdradekCertificateExpiring", "node_id='1', listener='TLS'");
            cluster.issueCertificate(90);
        }

        void slowFollower() throws Exception {
            cluster.freezeFollowerBriefly();
            awaitFiring("OdradekFollowerSlow", "node_id='1', follower='4'");
            cluster.deleteTopicOfFrozenFollower();
        }

        void damagedSegment() throws Exception {
            cluster.loseSegmentAndMarker();
            awaitFiring("OdradekLogDamaged", "node_id='4'");
            awaitFiring("OdradekTransactionHanging", "node_id='4'");
            cluster.deleteDamagedTopic();
        }

        void abandonedMirror() {
            cluster.createMirror();
            awaitFiring("OdradekMirrorLagging", "topic='mirrored'");
            awaitFiring("OdradekMirrorCopierMissing", "topic='mirrored'");
            awaitFiring("OdradekMirrorOffsetsStale", "");
            cluster.haltMirror();
            awaitFiring("OdradekMirrorHalted", "topic='mirrored'");
            cluster.deleteMirror();
        }

        void stuckConsumer() {
            try (var _ = cluster.consumerThatNeverCommits()) {
                awaitFiring("OdradekConsumerGroupNotCommitting", "consumergroup='stuck'");
            }
        }

        void simultaneousFaults() throws Exception {
            cluster.leaveGroupBehind();
            cluster.breakStore();
            cluster.fillDisk(0.3);
            cluster.failDisk();
            awaitFiring("OdradekLogDirectoryOffline", "node_id='4', logDirectory=~'.*/failing'");
            cluster.stallDisk();
            cluster.node(3).stop();
            try (var _ = cluster.useUpDescriptors(1);
                    var _ = cluster.clientWithWrongPassword(1)) {
                awaitFiring("OdradekPartitionsOffline", "");
                awaitFiring("OdradekPartitionsUnderMinIsr", "");
                awaitFiring(
                        "OdradekLogDirectoryStalled", "node_id='4', logDirectory=~'.*/stalling'");
                awaitFiring("OdradekNodeDown", "node_id='3'");
                awaitFiring("OdradekBrokerFenced", "broker='3'");
                awaitFiring("OdradekFileDescriptorsLow", "node_id='1'");
                awaitFiring("OdradekAuthenticationFailures", "listener='SASL'");
                awaitFiring("OdradekConsumerGroupLagging", "consumergroup='billing'");
                awaitFiring("OdradekRemoteStorageFailing", "node_id='1'");
                awaitFiring("OdradekPartitionsUnderReplicated", "");
                awaitFiring("OdradekDiskFillingUp", "node_id='4', logDirectory=~'.*/data'");
                cluster.fillDisk(0.05);
                awaitFiring("OdradekDiskAlmostFull", "node_id='4', logDirectory=~'.*/data'");
            }
            cluster.catchUpGroup();
            cluster.repairStore();
            cluster.freeDisk();
            cluster.resumeDisk();
            // The restart that the failed disk needs would also reset these.
            awaitCleared("Odradek(LogDirectoryStalled|Disk.*|RemoteStorageFailing|NodeRestarting)");
            cluster.repairDisk();
        }

        void lostTieredLog() throws Exception {
            cluster.damageTieredLogs();
            awaitFiring("OdradekRemoteRecordsMissing", "node_id='4'");
            awaitFiring("OdradekRemoteSegmentsOrphaned", "node_id='4'");
            cluster.deleteDamagedLogs();
            awaitCleared("OdradekRemote.*");
        }

        /// Node 3 is still stopped, so node 2 has the only in-sync replica of a partition.
        void lostQuorum() throws Exception {
            cluster.node(2).kill();
            awaitFiring("OdradekNoActiveController", "");
            awaitFiring("OdradekNodeDisconnected", "node_id='1'");
            cluster.node(3).start();
            awaitFiring("OdradekBrokerFenced", "broker='2'");
            cluster.electUncleanLeader();
            awaitFiring("OdradekUncleanLeaderElection", "");
            cluster.node(2).start();
            cluster.awaitInSync();
        }

        /// Node 1 leads partitions of the internal topics. Frozen voters refuse no connections, so
        /// it cannot tell that they have elected no other leader.
        void isolatedLeader() {
            List<Member> others = List.of(cluster.node(2), cluster.node(3));
            others.forEach(Member::pause);
            try {
                awaitFiring("OdradekLeaderIsolated", "node_id='1'");
            } finally {
                others.forEach(Member::resume);
            }
            awaitCleared("OdradekLeaderIsolated");
            cluster.awaitInSync();
        }

        void stuckMove() throws Exception {
            cluster.setBalancer("heal", "");
            cluster.node(3).stop();
            cluster.addReplicaOn(3);
            awaitFiring("OdradekMovesStuck", "");
            cluster.node(3).start();
            cluster.awaitInSync();
        }

        void impossibleDrain() throws Exception {
            cluster.setBalancer("heal", "99");
            awaitFiring("OdradekBalancerBlocked", "");
            cluster.setBalancer("off", "");
        }

        /// Runs alone, because on a small machine the load delays the scrapes of all nodes.
        void overload() throws IOException {
            try (var _ = cluster.saturate(4)) {
                awaitFiring("OdradekNodeSaturated", "node_id='4'");
            }
        }

        /// The controllers read the unclean election again, which must not count as a new one.
        void rollingRestart() {
            cluster.deleteTopicsWithoutSpareReplica();
            Instant begin = Instant.now();
            for (int id = 1; id <= AlertsCluster.NODES; id++) {
                cluster.node(id).stop();
                report("Stopped node " + id);
                cluster.node(id).start();
                report("Started node " + id);
                cluster.awaitInSync();
                awaitScrapes();
            }
            assertThat(prometheus.querySince(begin, "ALERTS{alertstate='firing'}")).isEmpty();
            report("Restarted all nodes without an alert");
        }

        void totalOutage() {
            for (int id = 1; id <= AlertsCluster.NODES; id++) {
                cluster.node(id).kill();
            }
            awaitFiring("OdradekClusterDown", "");
        }

        void awaitNoAlerts() {
            awaitCleared(".+");
        }

        private void awaitCleared(String namePattern) {
            String query = "ALERTS{alertname=~'%s'}".formatted(namePattern);
            var _ = Await.until(query + " to clear", () -> prometheus.query(query), List::isEmpty);
            report("Cleared " + namePattern);
        }

        private void awaitFiring(String name, String labels) {
            String query =
                    "ALERTS{alertstate='firing', alertname='%s', cluster_id='%s', %s}"
                            .formatted(name, Node.CLUSTER_ID, labels);
            var _ = Await.until(query, () -> prometheus.query(query), alerts -> alerts.size() == 1);
            fired.add(name);
            report("Fired " + name);
        }

        /// Waits until each node has been scraped again.
        private void awaitScrapes() {
            String query =
                    "timestamp(odradek_build_info) > " + System.currentTimeMillis() + " / 1000";
            var _ =
                    Await.until(
                            "a scrape of each node",
                            () -> prometheus.query(query),
                            nodes -> nodes.size() == AlertsCluster.NODES);
        }

        private void report(String event) {
            System.out.println(
                    event + " after " + Duration.between(start, Instant.now()).toSeconds() + " s");
        }
    }
}
