package dev.odradek.broker.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.ClusterClient.Partition;
import dev.odradek.broker.plugin.ClusterClient.Voter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterCheckTest {
    private final List<Finding> found = new ArrayList<>();
    private final FakeCluster cluster = new FakeCluster();

    private static final class FakeCluster implements ClusterClient {
        Map<String, Short> features = Map.of("metadata.version", (short) 21);
        List<Voter> voters =
                List.of(new Voter(1, true, 0), new Voter(2, false, 10), new Voter(3, false, 10));
        Partition partition = new Partition("orders", 0, 1, Set.of(1, 2, 3), Set.of(1, 2, 3));
        Map<String, String> topicSettings = Map.of("min.insync.replicas", "2");
        boolean mayDescribeTopic = true;

        @Override
        public Cluster cluster() {
            return new Cluster("ours", Set.of(1, 2, 3));
        }

        @Override
        public Map<String, Short> finalizedFeatures() {
            return features;
        }

        @Override
        public short maxLevel(int node, String feature) {
            return 21;
        }

        @Override
        public List<Voter> voters() {
            return voters;
        }

        @Override
        public Set<String> topics() {
            return mayDescribeTopic ? Set.of("orders") : Set.of();
        }

        @Override
        public Set<String> topicsOn(int broker) {
            return Set.of("orders");
        }

        @Override
        public List<Partition> partitions(Set<String> topics) {
            if (!topics.isEmpty() && !mayDescribeTopic) {
                throw new RequestFailedException("permission denied");
            }
            return topics.isEmpty() ? List.of() : List.of(partition);
        }

        @Override
        public Map<String, Map<String, String>> topicSettings(Set<String> topics) {
            return topics.isEmpty() ? Map.of() : Map.of("orders", topicSettings);
        }

        @Override
        public StoredSettings storedSettings(int node) {
            return new StoredSettings(Map.of(), Map.of());
        }

        @Override
        public boolean hasMembers(String group, String protocolType) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void readRecords(String topic, Set<Integer> partitions, RecordReceiver receiver) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private Report check(String clusterId) {
        BrokerConfig config =
                BrokerConfig.of(
                        Map.of(
                                "process.roles", "broker,controller",
                                "node.id", "1",
                                "listeners", "PLAINTEXT://localhost:1,CONTROLLER://localhost:2",
                                "controller.listener.names", "CONTROLLER",
                                "controller.quorum.voters", "1@localhost:2"));
        new ClusterCheck(config, cluster, false, new Findings(found::add)).run(clusterId, _ -> {});
        return new Report(found, true);
    }

    private void assertFails(int status, String text) {
        Report report = check("ours");
        assertThat(report.status()).isEqualTo(status);
        assertThat(report.text()).contains(text);
    }

    @Test
    void passesHealthyCluster() {
        assertThat(check("ours").text())
                .contains("Node 3 supports metadata.version up to 3.9-IV0")
                .endsWith("OK: the node will start, and it can be stopped now.");
    }

    @Test
    void rejectsOtherCluster() {
        assertThat(check("theirs").text()).contains("belongs to cluster ours", "FAILED");
    }

    @Test
    void rejectsUnknownFeature() {
        cluster.features = Map.of("metadata.version", (short) 21, "future.version", (short) 1);
        assertFails(Report.FAILED, "The cluster uses future.version=1");
    }

    @Test
    void rejectsClusterWithZooKeeper() {
        cluster.features = Map.of();
        assertFails(Report.FAILED, "ZooKeeper");
    }

    @Test
    void rejectsTieredTopicOnBrokerWithoutTiering() {
        cluster.topicSettings = Map.of("remote.storage.enable", "true");
        assertFails(Report.FAILED, "tiered storage is not enabled: orders");
    }

    @Test
    void reportsTopicThatTheClientMayNotSee() {
        cluster.mayDescribeTopic = false;
        assertFails(Report.FAILED, "Cannot check the partitions of this broker: permission denied");
    }

    @Test
    void waitsForLaggingVoter() {
        cluster.voters =
                List.of(new Voter(1, true, 0), new Voter(2, false, 10), new Voter(3, false, 9_000));
        assertFails(Report.CANNOT_STOP_NOW, "lagging voters have caught up: 3");
    }

    @Test
    void allowsStoppingTheLaggingVoterItself() {
        cluster.voters =
                List.of(new Voter(1, false, 9_000), new Voter(2, true, 0), new Voter(3, false, 10));
        assertThat(check("ours").status()).isEqualTo(Report.PASSED);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, only replica",
        "3, 1, no other replica is in sync",
        "2, 2, no more replicas than min.insync.replicas",
        "3, 2, would fall below min.insync.replicas"
    })
    void waitsForPartitionThatNeedsThisBroker(int replicas, int inSync, String effect) {
        List<Integer> ids = List.of(1, 2, 3);
        cluster.partition =
                new Partition(
                        "orders",
                        0,
                        1,
                        Set.copyOf(ids.subList(0, replicas)),
                        Set.copyOf(ids.subList(0, inSync)));
        assertFails(Report.CANNOT_STOP_NOW, effect);
    }

    @Test
    void allowsStoppingReplicaThatIsOutOfSync() {
        cluster.partition = new Partition("orders", 0, 2, Set.of(1, 2, 3), Set.of(2));
        assertThat(check("ours").status()).isEqualTo(Report.PASSED);
    }
}
