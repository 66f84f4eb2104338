package dev.odradek.broker.restore;

import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.RestoreClient;
import dev.odradek.broker.tier.restore.TopicPlan;
import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.broker.tier.topic.CatalogRecord;
import dev.odradek.broker.tier.topic.CatalogRecords;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.Unpooled;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The segments that `__remote_log_metadata` has for some topics, and the records that change them.
final class RecordedSegments {
    private final int metadataPartitions;
    private final Predicate<Uuid> topicIds;
    private final Map<RemotePartitionId, RemoteSegments> partitions = new HashMap<>();

    /// The metadata partition with the existing records, which stay there if the topic grows.
    private final Map<RemotePartitionId, Integer> homes = new HashMap<>();

    private RecordedSegments(int metadataPartitions, Predicate<Uuid> topicIds) {
        this.metadataPartitions = metadataPartitions;
        this.topicIds = topicIds;
    }

    static RecordedSegments read(
            RestoreClient client, int metadataPartitions, Predicate<Uuid> topicIds) {
        var recorded = new RecordedSegments(metadataPartitions, topicIds);
        client.read(
                InternalTopics.REMOTE_LOG_METADATA,
                IntStream.range(0, metadataPartitions).boxed().collect(Collectors.toSet()),
                recorded::apply);
        return recorded;
    }

    private void apply(RestoreClient.Value value) {
        CatalogRecord record;
        try {
            record =
                    CatalogRecords.decode(
                            Unpooled.wrappedBuffer(value.bytes()), UnaryOperator.identity());
        } catch (MalformedMessageException _) {
            // Brokers skip such a record too, and log it.
            return;
        } catch (UnsupportedVersionException e) {
            throw new ClusterClient.RequestFailedException(
                    "a later release wrote "
                            + InternalTopics.REMOTE_LOG_METADATA
                            + ": "
                            + e.getMessage());
        }
        if (record != null && topicIds.test(record.partition().topicId())) {
            homes.put(record.partition(), value.partition());
            partitions.put(record.partition(), record.applyTo(of(record.partition())));
        }
    }

    /// Returns the partitions that have segments, ordered by name.
    List<RemotePartitionId> partitions() {
        return partitions.keySet().stream()
                .filter(each -> !of(each).isEmpty())
                .sorted(
                        Comparator.comparing(RemotePartitionId::topicPartition)
                                .thenComparing(RemotePartitionId::topicId))
                .toList();
    }

    RemoteSegments of(RemotePartitionId partition) {
        return partitions.getOrDefault(partition, RemoteSegments.EMPTY);
    }

    boolean isDeleting(TopicPlan plan) {
        return plan.partitions().values().stream()
                .flatMap(each -> of(each.partition()).unfinished().stream())
                .anyMatch(each -> each.state() == SegmentState.DELETE_STARTED);
    }

    /// Returns the records that bring all segments of a plan to the state COPY_FINISHED.
    Stream<RestoreClient.Value> missing(TopicPlan plan, Ownership ownership) {
        return plan.segments()
                .map(ownership::applyTo)
                .flatMap(segment -> {
                    RemoteSegment known = of(segment.partition()).get(segment.id());

                    return Stream.of(SegmentState.COPY_STARTED, SegmentState.COPY_FINISHED)
                            .filter(state -> known == null || known.state().compareTo(state) < 0)
                            .map(state ->
                                    segment.withState(
                                            state, segment.brokerId(), segment.eventTimestampMs()))
                            .map(this::recordOf);
                });
    }

    /// Returns the records that transfer the borrowed segments to the cluster. They repeat a state,
    /// so they have no effect on a segment whose deletion starts meanwhile.
    List<RestoreClient.Value> transfers() {
        return partitions.values().stream()
                .flatMap(segments -> segments.all().stream())
                .filter(segment -> segment.state() == SegmentState.COPY_FINISHED)
                .filter(segment -> Ownership.of(segment) == Ownership.BORROWED)
                .map(Ownership.OWNED::applyTo)
                .map(this::recordOf)
                .toList();
    }

    RestoreClient.Value recordOf(RemoteSegment change) {
        return new RestoreClient.Value(
                homes.getOrDefault(
                        change.partition(),
                        CatalogRecords.partitionOf(change.partition(), metadataPartitions)),
                CatalogRecords.encode(change));
    }
}
