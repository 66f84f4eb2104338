package dev.odradek.broker.simulation.workload.tier;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.workload.tier.TierLedger.Replica;
import dev.odradek.broker.tier.topic.CatalogRecord;
import dev.odradek.broker.tier.topic.CatalogRecords;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.log.remote.TierCoverage;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// Replays the leaders' copies of `__remote_log_metadata`, without the brokers' readers.
final class CatalogReplay {
    private static final int RECORD_BYTES_MAX = 64 * 1024;

    private final Map<RemotePartitionId, RemoteSegments> partitions = new LinkedHashMap<>();
    private final List<Deletion> deletions = new ArrayList<>();
    private final RecordCursor cursor = new RecordCursor(RECORD_BYTES_MAX);

    /// The start of the deletion of a finished copy that no other has replaced.
    record Deletion(RemoteSegment segment, long atMs) {}

    CatalogReplay(ClusterState cluster) {
        for (ClusterNode node : cluster.nodes()) {
            for (Partition each : node.partitions()) {
                if (each.isLeader()
                        && each.topicPartition()
                                .topic()
                                .equals(InternalTopics.REMOTE_LOG_METADATA)) {
                    ReplicaFiles.scan(
                            node.machine.disk(),
                            each.log(),
                            each.log().logStartOffset(),
                            each.log().highWatermark(),
                            this::apply);
                }
            }
        }
    }

    private void apply(RecordBatchView batch) {
        cursor.open(batch);
        while (cursor.next()) {
            CatalogRecord record =
                    requireNonNull(CatalogRecords.decode(requireNonNull(cursor.value()), id -> id));
            RemoteSegments before = segmentsOf(record.partition());
            if (record instanceof CatalogRecord.SegmentUpdated update
                    && update.state() == SegmentState.DELETE_STARTED
                    && before.get(update.id()) instanceof RemoteSegment segment
                    && segment.state() == SegmentState.COPY_FINISHED
                    && !isReplaced(segment, before)) {
                deletions.add(new Deletion(segment, update.eventTimestampMs()));
            }
            partitions.put(record.partition(), record.applyTo(before));
        }
    }

    /// A late completion can overtake the deletion of a copy that a later leader has replaced.
    private static boolean isReplaced(RemoteSegment copy, RemoteSegments all) {
        return LongStream.rangeClosed(copy.startOffset(), copy.endOffset())
                .allMatch(offset ->
                        all.all().stream()
                                .anyMatch(other ->
                                        !other.id().equals(copy.id())
                                                && other.state() == SegmentState.COPY_FINISHED
                                                && epochAt(other, offset)
                                                        == epochAt(copy, offset)));
    }

    /// Returns -1 for an offset outside the segment.
    private static int epochAt(RemoteSegment segment, long offset) {
        return segment.epochs().stream()
                .filter(each -> each.startOffset() <= offset && offset <= segment.endOffset())
                .mapToInt(EpochEntry::epoch)
                .max()
                .orElse(-1);
    }

    private RemoteSegments segmentsOf(RemotePartitionId partition) {
        return partitions.getOrDefault(partition, RemoteSegments.EMPTY);
    }

    List<RemoteSegment> segments() {
        return partitions.values().stream().flatMap(each -> each.all().stream()).toList();
    }

    List<Deletion> deletions() {
        return deletions;
    }

    TierCoverage coverageOf(Replica replica) {
        PartitionLog log = replica.log();
        return new TierCoverage(
                segmentsOf(replica.partition().id),
                log.epochs(),
                log.logStartOffset(),
                log.localStartOffset(),
                log.logEndOffset());
    }
}
