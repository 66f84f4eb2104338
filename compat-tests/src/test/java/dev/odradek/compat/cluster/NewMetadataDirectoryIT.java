package dev.odradek.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.MetadataLog;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/// A broker that has lost its metadata log needs several fetches to catch up. It must not judge its
/// logs by the metadata of the first fetch, which is older than they are.
class NewMetadataDirectoryIT {
    private static final int RECORDS = 10;

    @Test
    void brokerKeepsTopicsThatAreNewerThanItsFirstFetch() throws Exception {
        try (var cluster = Cluster.create("new-metadata-directory", Shape.apart(1, 1), Map.of())) {
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            topics.create("older", 1, Map.of());
            writeTenMegabytesOfMetadata(cluster, "older");
            topics.create("newer", 1, Map.of());
            new NumberedTopic(cluster.bootstrap(), "newer", 1, RECORDS).write();

            Member broker = cluster.member(2).stop();
            MetadataLog.of(broker).deleteLogAndSnapshots();
            broker.start();

            assertThat(topics.end("newer", 0)).isEqualTo(RECORDS);
        }
    }

    private static void writeTenMegabytesOfMetadata(Cluster cluster, String topic)
            throws ExecutionException, InterruptedException {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = Clients.of(cluster.bootstrap()).admin()) {
            for (int i = 0; i < 340; i++) {
                var entry =
                        new ConfigEntry(
                                "leader.replication.throttled.replicas",
                                "0".repeat(30_000) + ":" + i);
                var change = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
            }
        }
    }
}
