package dev.odradek.compat.tiering;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/// The objects that `__remote_log_metadata` accounts for, as Apache Kafka's own classes read it.
final class CatalogedObjects {
    private static final String TOPIC = "__remote_log_metadata";
    private static final List<String> SUFFIXES = List.of(".log", ".indexes", ".rsm-manifest");

    private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> segments = new HashMap<>();

    private CatalogedObjects() {}

    /// Returns the keys of the objects of all segments whose copy has finished and whose deletion
    /// has not started.
    static Set<String> read(String bootstrap) {
        var catalog = new CatalogedObjects();
        var serde = new RemoteLogMetadataSerde();
        try (var consumer = Clients.of(bootstrap).with("max.poll.records", 100_000).consumer()) {
            List<TopicPartition> partitions =
                    consumer.partitionsFor(TOPIC).stream()
                            .map(each -> new TopicPartition(TOPIC, each.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            var _ =
                    Await.until(
                            "the end of " + TOPIC,
                            () -> {
                                for (var record : consumer.poll(Duration.ofMillis(100))) {
                                    catalog.apply(serde.deserialize(record.value()));
                                }
                                return ends.entrySet().stream()
                                        .filter(end ->
                                                consumer.position(end.getKey()) < end.getValue())
                                        .toList();
                            },
                            List::isEmpty);
        }
        return catalog.keys();
    }

    private void apply(Object event) {
        switch (event) {
            case RemoteLogSegmentMetadata added ->
                    segments.putIfAbsent(added.remoteLogSegmentId(), added);
            case RemoteLogSegmentMetadataUpdate update -> {
                RemoteLogSegmentMetadata before = segments.get(update.remoteLogSegmentId());
                if (before == null) {
                    throw new AssertionError("An update precedes its segment: " + update);
                }
                if (RemoteLogSegmentState.isValidTransition(before.state(), update.state())) {
                    segments.put(update.remoteLogSegmentId(), before.createWithUpdates(update));
                }
            }
            default -> {}
        }
    }

    private Set<String> keys() {
        var keys = new TreeSet<String>();
        for (RemoteLogSegmentMetadata segment : segments.values()) {
            if (segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED) {
                TopicIdPartition partition = segment.topicIdPartition();
                String stem =
                        "%s-%s/%d/%020d-%s"
                                .formatted(
                                        partition.topic(),
                                        partition.topicId(),
                                        partition.partition(),
                                        segment.startOffset(),
                                        segment.remoteLogSegmentId().id());
                SUFFIXES.forEach(suffix -> keys.add(stem + suffix));
            }
        }
        return keys;
    }
}
