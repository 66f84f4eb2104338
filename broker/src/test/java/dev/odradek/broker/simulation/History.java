package dev.odradek.broker.simulation;

import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Records the acknowledgments and reads of clients, and checks the log invariants. Every value is
/// written once, and encodes its producer and its sequence among that producer's values for the
/// partition.
final class History implements PartitionReader.Sink {
    static final String ACKNOWLEDGED_KEPT = "AcknowledgedRecordsKept";
    static final String WRITTEN_ONCE = "WrittenOnce";
    static final String OFFSETS_AGREE = "OffsetsAgree";
    static final String ORDER_KEPT = "OrderKept";

    private static final int NUMBER_BITS = 40;

    private final Map<TopicPartition, Partition> partitions = new TreeMap<>();
    private final ToLongFunction<TopicPartition> retainedFrom;
    private long acknowledged;

    private static final class Partition {
        final TreeMap<Long, Long> valueAt = new TreeMap<>();
        final Map<Long, Long> offsetOf = new HashMap<>();
        final Map<Long, Long> acknowledged = new HashMap<>();
        long readTo;
    }

    /// Creates the history of partitions whose records never expire.
    History() {
        this(_ -> 0);
    }

    /// @param retainedFrom returns the offset before which records have expired. A replica that
    ///   never saw a record cannot recognize its retry, so such a value may be written again
    History(ToLongFunction<TopicPartition> retainedFrom) {
        this.retainedFrom = retainedFrom;
    }

    static long value(int producer, long number) {
        return (long) producer << NUMBER_BITS | number;
    }

    private Partition of(TopicPartition partition) {
        return partitions.computeIfAbsent(partition, _ -> new Partition());
    }

    /// Records that a value was acknowledged to a producer.
    ///
    /// @param offset negative if the response had no offset
    void acknowledged(TopicPartition partition, long value, long offset) {
        acknowledged++;
        of(partition).acknowledged.put(value, offset);
        if (offset >= 0) {
            place(partition, value, offset);
        }
    }

    /// Records that a consumer read a value.
    @Override
    public void read(TopicPartition partition, long value, long offset) {
        place(partition, value, offset);
    }

    /// Records that a consumer has read everything before `offset`.
    @Override
    public void readTo(TopicPartition partition, long offset) {
        Partition known = of(partition);
        known.readTo = Math.max(known.readTo, offset);
    }

    /// Returns the offset before which a consumer has read everything.
    long readTo(TopicPartition partition) {
        return of(partition).readTo;
    }

    /// Whether a partition has expired records, and with them possibly the state of a producer.
    boolean hasExpiredRecords(TopicPartition partition) {
        return retainedFrom.applyAsLong(partition) > 0;
    }

    private void place(TopicPartition partition, long value, long offset) {
        Partition known = of(partition);
        Long other = known.valueAt.putIfAbsent(offset, value);
        ViolationException.check(
                other == null || other == value,
                OFFSETS_AGREE,
                "%s offset %d has value %x for one client and %x for another",
                partition,
                offset,
                other,
                value);
        Long elsewhere = known.offsetOf.putIfAbsent(value, offset);
        ViolationException.check(
                elsewhere == null
                        || elsewhere == offset
                        || Math.min(elsewhere, offset) < retainedFrom.applyAsLong(partition),
                WRITTEN_ONCE,
                "%s has value %x at offsets %d and %d",
                partition,
                value,
                elsewhere,
                offset);
    }

    /// Returns the number of values acknowledged so far.
    long acknowledged() {
        return acknowledged;
    }

    /// Whether every value known to be in the log has been read.
    boolean isAllRead() {
        return partitions.values().stream()
                .allMatch(p -> p.valueAt.isEmpty() || p.valueAt.lastKey() < p.readTo);
    }

    /// Whether another reader has read every value known to be in the log.
    ///
    /// @param readTo the offsets before which that reader has read everything
    boolean isReadBy(Map<TopicPartition, Long> readTo) {
        return partitions.entrySet().stream()
                .allMatch(each -> {
                    TreeMap<Long, Long> valueAt = each.getValue().valueAt;
                    return valueAt.isEmpty()
                            || valueAt.lastKey() < readTo.getOrDefault(each.getKey(), 0L);
                });
    }

    /// Checks the complete history. All partitions must have been read from start to end.
    void check() {
        partitions.forEach((partition, known) -> {
            known.acknowledged.forEach((value, offset) ->
                    ViolationException.check(
                            known.offsetOf.containsKey(value),
                            ACKNOWLEDGED_KEPT,
                            "%s is missing value %x, acknowledged at offset %d",
                            partition,
                            value,
                            offset));
            checkOrder(partition, known);
        });
    }

    private void checkOrder(TopicPartition partition, Partition known) {
        long expiredBefore = retainedFrom.applyAsLong(partition);
        Map<Long, Map.Entry<Long, Long>> last = new HashMap<>();
        for (Map.Entry<Long, Long> each : known.valueAt.entrySet()) {
            Map.Entry<Long, Long> before = last.put(each.getValue() >>> NUMBER_BITS, each);
            if (before != null && before.getKey() >= expiredBefore) {
                ViolationException.check(
                        before.getValue() < each.getValue(),
                        ORDER_KEPT,
                        "%s has value %x at offset %d after %x",
                        partition,
                        each.getValue(),
                        each.getKey(),
                        before.getValue());
            }
        }
    }
}
