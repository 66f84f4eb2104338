package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.store.AivenPlugin;
import dev.odradek.compat.store.S3Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// A started node with tiered storage in an S3 server of its own. Apache Kafka runs Aiven's plug-in
/// with its chunk cache and prefetching.
record TieredNode(S3Proxy store, Node node) implements AutoCloseable {
    private static final Duration STORE_LATENCY = Duration.ofMillis(30);

    /// The topic configs that copy all closed segments, and then delete them locally.
    static final Map<String, String> REMOTE_ONLY =
            Map.of(
                    "remote.storage.enable", "true",
                    "remote.log.copy.disable", "false",
                    "local.retention.ms", "1");

    static TieredNode start(Peer peer, Map<String, String> overrides) {
        S3Proxy store = S3Proxy.start("bench-store", STORE_LATENCY);
        try {
            Map<String, String> settings = AivenPlugin.settings(store, 1);
            settings.putAll(AivenPlugin.cacheSettings());
            // The server stands in for Amazon S3, which gets no MD5 digests.
            settings.put("rsm.config.storage.s3.legacy.md5.plugin.enabled", "false");
            settings.putAll(overrides);
            settings.put("log.segment.delete.delay.ms", "0");
            settings.put("log.initial.task.delay.ms", "1000");
            settings.put("log.retention.check.interval.ms", "1000");
            Node node = peer.node("bench-" + peer.key(), settings, AivenPlugin.FORMAT_ARGUMENTS);
            AivenPlugin.installKafkaOn(S3Proxy.withoutInstanceMetadata(node));
            try {
                return new TieredNode(store, node.start(peer.kind()));
            } catch (RuntimeException | AssertionError e) {
                node.close();
                throw e;
            }
        } catch (RuntimeException | AssertionError e) {
            store.close();
            throw e;
        }
    }

    /// Waits until all records of the topic are only in the remote tier. Local retention rolls the
    /// active segments.
    static void awaitRemoteOnly(MeasuredBroker broker, Topic topic) {
        long records = broker.records(topic);
        Map<TopicPartition, OffsetSpec> localStarts =
                MeasuredBroker.partitions(topic).stream()
                        .collect(
                                Collectors.toMap(
                                        each -> new TopicPartition(topic.name(), each),
                                        _ -> OffsetSpec.earliestLocal()));
        var _ =
                Await.until(
                        records + " records to leave the disk",
                        () ->
                                MeasuredBroker.get(broker.admin().listOffsets(localStarts).all())
                                        .values()
                                        .stream()
                                        .mapToLong(each -> each.offset())
                                        .sum(),
                        remote -> remote == records);
    }

    @Override
    public void close() {
        try (store) {
            node.close();
        }
    }
}
