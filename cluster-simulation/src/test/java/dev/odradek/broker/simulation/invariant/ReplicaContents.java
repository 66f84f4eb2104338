package dev.odradek.broker.simulation.invariant;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads all local logs at the end of a run. Checks that the committed data is byte-identical on
/// all replicas, and that each producer's sequence numbers have no gaps. Replicas compact at their
/// own times, so of a compacted log, only the records that two of them have must be equal.
public final class ReplicaContents {
    public static final NamedInvariant LOGS_MATCH = NamedInvariant.of("LogsMatch");

    private static final int READ_BYTES = 64 * 1024;

    private final Durability durability;
    private final Map<Object, Committed> known = new HashMap<>();
    private final Map<TopicPartition, Map<Long, StoredRecord>> compacted = new HashMap<>();

    private record StoredRecord(
            int epoch, long timestampMs, @Nullable ByteBuf key, @Nullable ByteBuf value) {}

    /// @param startOffset the local log start offset, which lies in the first batch
    private record Committed(long startOffset, ByteBuf batches) {
        /// Records may be deleted on one replica before they are on another.
        boolean matches(Committed other) {
            long from = Math.max(startOffset, other.startOffset);
            ByteBuf one = from(from);
            ByteBuf two = other.from(from);
            int both = Math.min(one.readableBytes(), two.readableBytes());
            return one.slice(0, both).equals(two.slice(0, both));
        }

        private ByteBuf from(long offset) {
            int begin = 0;
            var scanner = new BatchScanner().over(batches);
            while (scanner.next() && scanner.batch().nextOffset() <= offset) {
                begin = scanner.batch().endAt();
            }
            return batches.slice(begin, batches.readableBytes() - begin);
        }
    }

    public ReplicaContents(Durability durability) {
        this.durability = durability;
    }

    /// @throws ViolationException if an invariant does not hold
    public void check(List<ClusterNode> nodes) {
        for (ClusterNode node : nodes) {
            for (Partition partition : node.partitions()) {
                if (durability.awaitsReplacement(partition.log())) {
                    continue;
                }
                var content =
                        new Committed(
                                partition.log().localStartOffset(), committed(partition.log()));
                checkSequences(partition, content.batches());
                TransactionEpochs.check(partition.topicPartition(), content.batches());
                AbortIndexCheck.check(node, partition.log(), content.batches());
                Committed other = known.putIfAbsent(partition.topicPartition(), content);
                ViolationException.check(
                        isCompacted(partition)
                                ? recordsMatch(partition.topicPartition(), content.batches())
                                : other == null || content.matches(other),
                        LOGS_MATCH,
                        "%s on %s differs from another replica",
                        partition.topicPartition(),
                        node);
            }
        }
    }

    /// Replicas keep their differences when compaction is switched off.
    private boolean isCompacted(Partition partition) {
        return partition.log().config().compaction().enabled()
                || durability.isCompacted(partition.topicPartition());
    }

    private boolean recordsMatch(TopicPartition partition, ByteBuf batches) {
        Map<Long, StoredRecord> records =
                compacted.computeIfAbsent(partition, _ -> new HashMap<>());
        var scanner = new BatchScanner().over(batches);
        var cursor = new RecordCursor(READ_BYTES);
        while (scanner.next()) {
            cursor.open(scanner.batch());
            while (cursor.next()) {
                var record =
                        new StoredRecord(
                                scanner.batch().partitionLeaderEpoch(),
                                cursor.timestamp(),
                                copy(cursor.key()),
                                copy(cursor.value()));
                if (!records.computeIfAbsent(cursor.offset(), _ -> record).equals(record)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static @Nullable ByteBuf copy(@Nullable ByteBuf bytes) {
        return bytes == null ? null : Unpooled.copiedBuffer(bytes);
    }

    private static ByteBuf committed(PartitionLog log) {
        return read(log, ReadBound.HIGH_WATERMARK, log.highWatermark());
    }

    public static ByteBuf read(PartitionLog log, ReadBound bound, long untilOffset) {
        ByteBuf content = Unpooled.buffer();
        var scanner = new BatchScanner();
        long offset = log.localStartOffset();
        while (offset < untilOffset) {
            LogRead read = log.read(offset, READ_BYTES, bound, true);
            if (!(read instanceof LogSlice slice) || slice.isEmpty()) {
                throw new ViolationException(LOGS_MATCH, "%s ends at %d", log, offset);
            }
            int begin = content.writerIndex();
            int end = begin;
            try {
                slice.readInto(content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                slice.release();
            }
            scanner.over(content.slice(begin, content.writerIndex() - begin));
            while (scanner.next()) {
                offset = scanner.batch().nextOffset();
                end = begin + scanner.batch().endAt();
            }
            // A read may end in the middle of a batch.
            content.writerIndex(end);
        }
        return content;
    }

    private void checkSequences(Partition partition, ByteBuf content) {
        Map<Long, Integer> next = new HashMap<>();
        // Coordinators write batches without sequence numbers.
        boolean isInternal = InternalTopics.isInternal(partition.topicPartition().topic());
        Map<Long, Short> epochs = new HashMap<>();
        Map<Long, Long> lastBaseOffsets = new HashMap<>();
        var scanner = new BatchScanner().over(content);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (batch.producerId() >= 0) {
                short epoch = batch.producerEpoch();
                Short before = epochs.put(batch.producerId(), epoch);
                ViolationException.check(
                        before == null || before <= epoch,
                        TransactionHistory.EPOCHS_MONOTONE,
                        "%s has epoch %d of producer %d at offset %d after epoch %d",
                        partition.topicPartition(),
                        epoch,
                        batch.producerId(),
                        batch.baseOffset(),
                        before);
                if (before != null && before < epoch) {
                    next.remove(batch.producerId());
                }
            }
            if (batch.producerId() >= 0
                    && !batch.isControl()
                    && !isInternal
                    // The source of a mirror may have gaps.
                    && batch.producerId() < TopicMirror.PRODUCER_ID_MIN
                    && !isCompacted(partition)) {
                Integer expected =
                        next.put(batch.producerId(), batch.baseSequence() + batch.recordCount());
                Long previous = lastBaseOffsets.put(batch.producerId(), batch.baseOffset());
                ViolationException.check(
                        expected == null
                                || expected == batch.baseSequence()
                                || Exemption.LAST_BATCH_DAMAGED.appliesIf(
                                        previous != null
                                                && durability
                                                        .of(partition)
                                                        .wasDamagedOnLeader(
                                                                batch.partitionLeaderEpoch(),
                                                                previous::equals)),
                        History.SEQUENCES_GAPLESS,
                        "%s has sequence %d in epoch %d of producer %d at offset %d, but %d was"
                                + " expected",
                        partition.topicPartition(),
                        batch.baseSequence(),
                        batch.producerEpoch(),
                        batch.producerId(),
                        batch.baseOffset(),
                        expected);
            }
        }
    }
}
