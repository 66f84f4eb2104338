package dev.odradek.compat.frameworks;

import dev.odradek.compat.harness.Node;
import dev.odradek.compat.traffic.CopiedOnce;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a Connect worker with `exactly.once.source.support`, on which MirrorMaker's source
/// connector copies a topic in two tasks.
@Tag("long")
class ConnectIT {
    private static final String CONNECTOR =
            """
            {
              "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
              "exactly.once.support": "required",
              "tasks.max": "2",
              "source.cluster.alias": "here",
              "source.cluster.bootstrap.servers": "%1$s",
              "source.consumer.isolation.level": "read_committed",
              "target.cluster.alias": "there",
              "target.cluster.bootstrap.servers": "%1$s",
              "topics": "%2$s",
              "replication.factor": "1",
              "offset-syncs.topic.replication.factor": "1"
            }
            """;

    @Test
    void sourceConnectorWritesEachRecordOnceAcrossKills() {
        try (Node node = Node.create("connect-exactly-once", ConnectWorker.SHORT_SESSIONS)) {
            String connector = CONNECTOR.formatted(node.bootstrap(), CopiedOnce.ORIGINAL);
            var worker = new ConnectWorker(node.directory(), node.bootstrap(), "", connector);
            CopiedOnce.acrossKills(
                    node, Node.Kind.underTest(), "here." + CopiedOnce.ORIGINAL, worker::launch);
        }
    }
}
