package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeClusterRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningClusterTest {
    private static final String TOPIC = "replicated";

    @TempDir Path root;

    private static int brokers(RunningNode node) throws IOException {
        var request = new DescribeClusterRequest().endpointType((byte) 1);
        return node.call(Apis.DESCRIBE_CLUSTER, 2, request).brokers().size();
    }

    @Test
    void threeNodesElectControllerAndDiscoverEachOther() throws Exception {
        try (var cluster = new RunningCluster(root, 3).start()) {
            for (int id = 1; id <= 3; id++) {
                RunningNode node = cluster.node(id);
                RunningCluster.await(
                        "node " + id + " reports three brokers", () -> brokers(node) == 3);
            }
        }
    }

    @Test
    void nextLeaderServesRecordsProducedWithAcksAll() throws Exception {
        try (var cluster = new RunningCluster(root, 3).start()) {
            cluster.createTopic(TOPIC, 1, 3);
            int leader = cluster.leader(TOPIC, 0);
            for (int i = 0; i < 20; i++) {
                assertThat(cluster.node(leader).produce(TOPIC, 0, i, null, new byte[] {(byte) i}))
                        .extracting(
                                response -> response.errorCode(), response -> response.baseOffset())
                        .containsExactly((short) 0, (long) i);
            }

            cluster.node(leader).stop();

            int next = cluster.leader(TOPIC, 0);
            assertThat(next).isNotEqualTo(leader);
            assertThat(cluster.node(next).fetch(TOPIC, 0, 0).highWatermark()).isEqualTo(20);
            assertThat(cluster.node(next).produce(TOPIC, 0, 20, null, new byte[1]).baseOffset())
                    .isEqualTo(20);
        }
    }
}
