package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tiers to MinIO and SeaweedFS, and restores from them.
@Tag("long")
class ObjectServersIT {
    private static final int PART_BYTES = 5 << 20;

    /// Enough for two segments of two parts each.
    private static final int RECORDS = 150_000;

    @ParameterizedTest
    @CsvSource({
        "MINIO, true, false",
        "MINIO, false, true",
        "SEAWEEDFS, true, false",
        "SEAWEEDFS, false, true"
    })
    void copiesReadsAndDeletesSegments(
            ObjectServer.Software software, boolean sendsMd5, boolean compresses)
            throws IOException {
        try (var server = ObjectServer.start("objects-" + software, software)) {
            Map<String, String> settings = LostCluster.settings(server.settings());
            settings.put("rsm.config.storage.s3.multipart.upload.part.size", "" + PART_BYTES);
            settings.put("rsm.config.storage.s3.legacy.md5.plugin.enabled", "" + sendsMd5);
            settings.put("rsm.config.compression.enabled", "" + compresses);
            try (Node node = start("objects-node-" + software, settings)) {
                var topics = new Topics(node.bootstrap());
                var topic = new NumberedTopic(node.bootstrap(), "events", 1, RECORDS);
                topics.create(
                        topic.name(),
                        1,
                        Map.of(
                                "remote.storage.enable", "true",
                                "segment.bytes", "" + (PART_BYTES + (1 << 20)),
                                "local.retention.ms", "1"));
                topic.write();
                Await.until(
                        "records leave the disk",
                        () -> topics.localStart(topic.name(), 0) > RECORDS / 2);
                node.kill().start(Kind.ODRADEK);

                topic.checkCommitted();

                assertThat(server.keys()).anyMatch(key -> key.endsWith(".log"));
                topics.delete(topic.name());
                var _ = Await.until("an empty bucket", server::keys, List::isEmpty);
            }
        }
    }

    /// These servers store a key without its surplus slashes.
    @ParameterizedTest
    @CsvSource({"MINIO, /kafka/", "SEAWEEDFS, /kafka//eu/"})
    void restoresLostCluster(ObjectServer.Software software, String prefix) throws IOException {
        try (var server = ObjectServer.start("objects-lost-" + software, software)) {
            Map<String, String> settings = LostCluster.settings(server.settings());
            settings.put("rsm.config.key.prefix", prefix);
            List<LostCluster.Entry> orders = LostCluster.fill("objects-old-" + software, settings);

            try (Node node = start("objects-new-" + software, settings)) {
                Child.Ended restore = LostCluster.restoreCommitted(node, node.bootstrap());

                assertThat(restore.out()).as(restore.err()).contains("2 of 2 topics restored");
                LostCluster.checkRestored(node.bootstrap(), orders);
            }
        }
    }

    private static Node start(String name, Map<String, String> settings) {
        return S3Proxy.withoutInstanceMetadata(Node.create(name, settings))
                .format(Kind.ODRADEK)
                .start(Kind.ODRADEK);
    }
}
