package dev.odradek.broker.simulation.invariant;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Records the acknowledgments and reads of clients, and checks the log invariants. Every value is
/// written once, and encodes its producer and its sequence among that producer's values for the
/// partition.
public final class History implements ValueSink {
    public static final NamedInvariant ACKNOWLEDGED_KEPT =
            NamedInvariant.of("AcknowledgedRecordsKept");
    public static final NamedInvariant WRITTEN_ONCE = NamedInvariant.of("WrittenOnce");
    public static final NamedInvariant OFFSETS_AGREE = NamedInvariant.of("OffsetsAgree");
    static final NamedInvariant ORDER_KEPT = NamedInvariant.of("OrderKept");
    public static final NamedInvariant NO_TRUNCATION_SEEN = NamedInvariant.of("NoTruncationSeen");
    public static final NamedInvariant SEQUENCES_GAPLESS = NamedInvariant.of("SequencesGapless");

    private static final int NUMBER_BITS = 40;

    private final Map<TopicPartition, Partition> partitions = new TreeMap<>();
    private final Set<Long> unorderedProducers = new HashSet<>();
    private final MissingRecords missing;
    private long acknowledged;

    /// @param offset negative if the response had none
    /// @param isCommitted false for `acks=1`
    private record Acknowledgment(long value, long offset, boolean isCommitted) {}

    private static final class Partition {
        // The committed records according to all responses, to producers and to consumers.
        final TreeMap<Long, Long> valueAt = new TreeMap<>();
        final Map<Long, Long> offsetOf = new HashMap<>();
        final List<Acknowledgment> acknowledgments = new ArrayList<>();
        final Set<Long> valuesRead = new HashSet<>();
        // By value: the number of losses before it was first sent.
        final Map<Long, Integer> earlierLosses = new HashMap<>();
        // By offset: MissingRecords.retainedFrom when a client first saw its value.
        final Map<Long, Long> retainedWhenSeen = new HashMap<>();
        long readTo;
    }

    /// Creates the history of partitions that keep all their records.
    public History() {
        this(MissingRecords.NONE);
    }

    public History(MissingRecords missing) {
        this.missing = missing;
    }

    /// @param retainedFrom see [MissingRecords#retainedFrom]
    History(ToLongFunction<TopicPartition> retainedFrom) {
        this(
                new MissingRecords() {
                    @Override
                    public long retainedFrom(TopicPartition partition) {
                        return retainedFrom.applyAsLong(partition);
                    }
                });
    }

    public static long value(int producer, long number) {
        return (long) producer << NUMBER_BITS | number;
    }

    private Partition of(TopicPartition partition) {
        return partitions.computeIfAbsent(partition, _ -> new Partition());
    }

    public MissingRecords missing() {
        return missing;
    }

    /// Records that a producer is not idempotent, so that a request that has timed out can follow a
    /// later one.
    public void allowReordering(int producer) {
        unorderedProducers.add((long) producer);
    }

    /// Records that a value is about to be sent, so that no earlier loss excuses it.
    public void sending(TopicPartition partition, long value) {
        int losses = missing.losses(partition);
        if (losses > 0) {
            of(partition).earlierLosses.put(value, losses);
        }
    }

    /// Records that a value was acknowledged with `acks=all`.
    ///
    /// @param offset negative if the response had no offset
    public void acknowledged(TopicPartition partition, long value, long offset) {
        acknowledged++;
        of(partition).acknowledgments.add(new Acknowledgment(value, offset, true));
        if (offset >= 0) {
            place(partition, value, offset);
        }
    }

    /// Records that a value was acknowledged with `acks=1`.
    public void acknowledgedByLeader(TopicPartition partition, long value, long offset) {
        acknowledged++;
        of(partition).acknowledgments.add(new Acknowledgment(value, offset, false));
    }

    /// Records that a consumer read a value.
    @Override
    public void read(TopicPartition partition, long value, long offset) {
        of(partition).valuesRead.add(value);
        place(partition, value, offset);
    }

    /// Records that a consumer has read everything before `offset`. After a loss it starts again.
    @Override
    public void readTo(TopicPartition partition, long offset) {
        of(partition).readTo = offset;
    }

    /// Returns the offset before which a consumer has read everything.
    public long readTo(TopicPartition partition) {
        return of(partition).readTo;
    }

    /// Whether a committed value may be deleted or lost.
    ///
    /// @param offset negative if unknown
    public boolean mayBeMissing(TopicPartition partition, long value, long offset) {
        return Exemption.DELETED_RECORDS.appliesIf(
                        Math.max(0, offset) < missing.retainedFrom(partition))
                || isExcusedByLoss(partition, value, offset);
    }

    /// Whether a value that was committed in any partition may be deleted or lost.
    public boolean mayBeMissing(long value) {
        return partitions.entrySet().stream()
                .anyMatch(each ->
                        each.getValue().offsetOf.get(value) instanceof Long offset
                                && mayBeMissing(each.getKey(), value, offset));
    }

    /// Whether a consumer must wait for a value. This excuses no check, so no exemption counts it.
    private boolean isAwaited(TopicPartition partition, long value, long offset) {
        return offset >= missing.retainedFrom(partition) && !isLost(partition, value, offset);
    }

    private boolean isExcusedByLoss(TopicPartition partition, long value, long offset) {
        return Exemption.PERMITTED_LOSS.appliesIf(isLost(partition, value, offset));
    }

    private boolean isLost(TopicPartition partition, long value, long offset) {
        int earlier = of(partition).earlierLosses.getOrDefault(value, 0);
        return offset < 0
                ? missing.losses(partition) > earlier
                : missing.isLost(partition, offset, earlier);
    }

    private void place(TopicPartition partition, long value, long offset) {
        Partition known = of(partition);
        Long other = known.valueAt.get(offset);
        if (other == null || (other != value && isExcusedByLoss(partition, other, offset))) {
            known.valueAt.put(offset, value);
            known.retainedWhenSeen.put(offset, missing.retainedFrom(partition));
        } else {
            ViolationException.check(
                    other == value || isExcusedByLoss(partition, value, offset),
                    OFFSETS_AGREE,
                    "%s offset %d has value %x for one client and %x for another",
                    partition,
                    offset,
                    other,
                    value);
        }
        Long elsewhere = known.offsetOf.get(value);
        if (elsewhere == null || elsewhere == offset || mayBeMissing(partition, value, elsewhere)) {
            known.offsetOf.put(value, offset);
        } else {
            ViolationException.check(
                    mayBeMissing(partition, value, offset)
                            || wasDamaged(partition, Math.min(offset, elsewhere)),
                    WRITTEN_ONCE,
                    "%s has value %x at offsets %d and %d",
                    partition,
                    value,
                    elsewhere,
                    offset);
        }
    }

    /// Whether the batch with this offset was damaged on the leader. The values of a batch are
    /// consecutive, so its base offset is not before their run.
    private boolean wasDamaged(TopicPartition partition, long offset) {
        Map<Long, Long> values = of(partition).valueAt;
        return Exemption.LAST_BATCH_DAMAGED.appliesIf(
                missing.wasDamagedOnLeader(
                        partition,
                        base ->
                                base == offset
                                        || (base < offset
                                                && values.get(base) instanceof Long first
                                                && Objects.equals(
                                                        values.get(offset),
                                                        first + offset - base))));
    }

    /// Returns the number of values acknowledged so far.
    public long acknowledged() {
        return acknowledged;
    }

    /// Whether every value known to be in the log has been read.
    public boolean isAllRead() {
        return unread().isEmpty();
    }

    /// Returns the consumer's position in each partition that it has not finished.
    public Map<TopicPartition, Long> unread() {
        return partitions.keySet().stream()
                .filter(each -> !endsBefore(each, readTo(each)) || !isReadSinceLoss(each))
                .collect(Collectors.toMap(each -> each, this::readTo));
    }

    /// The position of a consumer means nothing until it has noticed the last loss.
    private boolean isReadSinceLoss(TopicPartition partition) {
        Partition known = of(partition);
        return missing.losses(partition) == 0
                || known.valueAt.reversed().entrySet().stream()
                        .filter(each -> isAwaited(partition, each.getValue(), each.getKey()))
                        .limit(1)
                        .allMatch(each -> known.valuesRead.contains(each.getValue()));
    }

    /// Whether another reader has read every value known to be in the log.
    ///
    /// @param readTo the offsets before which that reader has read everything
    public boolean isReadBy(Map<TopicPartition, Long> readTo) {
        return partitions.keySet().stream()
                .allMatch(each -> endsBefore(each, readTo.getOrDefault(each, 0L)));
    }

    /// Returns the committed value at an offset, or null if no client has seen one.
    public @Nullable Long valueAt(TopicPartition partition, long offset) {
        return of(partition).valueAt.get(offset);
    }

    public boolean endsBefore(TopicPartition partition, long offset) {
        for (Map.Entry<Long, Long> each : of(partition).valueAt.tailMap(offset).entrySet()) {
            if (isAwaited(partition, each.getValue(), each.getKey())) {
                return false;
            }
        }
        return true;
    }

    /// Checks the complete history. All partitions must have been read from start to end.
    public void check() {
        partitions.forEach((partition, known) -> {
            checkAcknowledged(
                    partition,
                    "the consumers",
                    each -> !each.isCommitted || known.valuesRead.contains(each.value));
            checkOrder(partition, known);
        });
    }

    /// Checks that one replica of the recovered cluster has everything that was acknowledged or
    /// read.
    ///
    /// @param values all values of the replica by offset
    public void checkReplica(TopicPartition partition, String replica, Map<Long, Long> values) {
        if (!partitions.containsKey(partition)) {
            return;
        }
        checkAcknowledged(
                partition,
                replica,
                each ->
                        each.offset < 0
                                ? values.containsValue(each.value)
                                : Objects.equals(values.get(each.offset), each.value));
        values.forEach((offset, value) -> place(partition, value, offset));
        of(partition)
                .valueAt
                .forEach((offset, value) ->
                        ViolationException.check(
                                values.containsKey(offset)
                                        || mayBeMissing(partition, value, offset),
                                NO_TRUNCATION_SEEN,
                                "%s on %s lacks offset %d, which a consumer has read",
                                partition,
                                replica,
                                offset));
    }

    private void checkAcknowledged(
            TopicPartition partition, String source, Predicate<Acknowledgment> isFound) {
        for (Acknowledgment each : of(partition).acknowledgments) {
            ViolationException.check(
                    isFound.test(each)
                            || mayBeMissing(partition, each.value, each.offset)
                            || Exemption.ACKS_ONE_FAILOVER.appliesIf(
                                    !each.isCommitted
                                            && missing.isLostInFailover(partition, each.offset)),
                    ACKNOWLEDGED_KEPT,
                    "%s is missing value %x on %s, acknowledged at offset %d with acks=%s",
                    partition,
                    each.value,
                    source,
                    each.offset,
                    each.isCommitted ? "all" : "1");
        }
    }

    private void checkOrder(TopicPartition partition, Partition known) {
        Map<Long, NavigableMap<Long, Long>> offsetsByProducer = new HashMap<>();
        known.valueAt.forEach((offset, value) -> {
            long producer = value >>> NUMBER_BITS;
            if (unorderedProducers.contains(producer)) {
                return;
            }
            var earlier = offsetsByProducer.computeIfAbsent(producer, _ -> new TreeMap<>());
            // A deletion does not excuse an order that clients have seen before it.
            long retainedFrom = known.retainedWhenSeen.getOrDefault(offset, 0L);
            earlier.tailMap(value)
                    .forEach((overtaking, itsOffset) ->
                            ViolationException.check(
                                    Exemption.DELETED_RECORDS.appliesIf(itsOffset < retainedFrom)
                                            || isExcusedByLoss(partition, overtaking, itsOffset)
                                            || isExcusedByLoss(partition, value, offset)
                                            || wasDamaged(partition, itsOffset),
                                    ORDER_KEPT,
                                    "%s has value %x at offset %d after %x",
                                    partition,
                                    value,
                                    offset,
                                    overtaking));
            earlier.put(value, offset);
        });
    }
}
