package dev.odradek.broker.simulation.workload.compaction;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.invariant.Lineage;
import dev.odradek.broker.simulation.invariant.LogBranches;
import dev.odradek.broker.simulation.invariant.PartitionDurability;
import dev.odradek.broker.simulation.invariant.TransactionHistory;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replays the batches of a compacted partition, and knows the table that a `read_committed`
/// consumer would build from them.
public final class KeyValueLog {
    public static final NamedInvariant COMPACTION_KEEPS_LATEST =
            NamedInvariant.of("CompactionKeepsLatestValues");

    private static final int BATCH_BYTES_MAX = 1024;

    private final RecordCursor cursor = new RecordCursor(BATCH_BYTES_MAX);
    private final TreeMap<Long, Entry> visible = new TreeMap<>();
    // The records of open transactions, by producer ID and offset.
    private final Map<Long, Map<Long, Entry>> open = new TreeMap<>();
    private final Set<Long> aborted = new HashSet<>();
    // The keys that the cleaner may have judged by a lost record or a lost marker.
    private final Set<Long> lostKeys = new HashSet<>();

    /// @param value null for a tombstone
    private record Entry(long key, @Nullable Long value) {}

    /// Replays the committed batches of the newest leader's branch, and notes what losses have
    /// touched.
    static KeyValueLog of(LogBranches committed, PartitionDurability partition) {
        var log = new KeyValueLog();
        Lineage lineage = partition.lineage;
        for (RecordBatchView batch : committed.all().toList()) {
            long offset = batch.baseOffset();
            boolean isKept =
                    offset < lineage.committed()
                            && lineage.epochAt(offset) == batch.partitionLeaderEpoch();
            if (!isKept || lineage.hasReturned(offset)) {
                log.onLost(batch);
            }
            if (isKept) {
                log.append(batch);
            }
        }
        return log;
    }

    /// Notes a lost batch, which followed those appended so far.
    void onLost(RecordBatchView batch) {
        if (batch.isControl()) {
            open.getOrDefault(batch.producerId(), Map.of())
                    .values()
                    .forEach(each -> lostKeys.add(each.key));
            return;
        }
        cursor.open(batch);
        while (cursor.next()) {
            lostKeys.add(requireNonNull(cursor.key()).readLong());
        }
    }

    void append(RecordBatchView batch) {
        cursor.open(batch);
        while (cursor.next()) {
            if (batch.isControl()) {
                endTransaction(
                        batch.producerId(),
                        requireNonNull(ControlRecords.endTxnMarker(cursor)).committed());
            } else {
                Map<Long, Entry> target =
                        batch.isTransactional()
                                ? open.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>())
                                : visible;
                target.put(
                        cursor.offset(),
                        new Entry(
                                requireNonNull(cursor.key()).readLong(),
                                cursor.hasValue()
                                        ? cursor.buffer().getLong(cursor.valueAt())
                                        : null));
            }
        }
    }

    private void endTransaction(long producerId, boolean isCommitted) {
        Map<Long, Entry> records = Objects.requireNonNullElse(open.remove(producerId), Map.of());
        if (isCommitted) {
            visible.putAll(records);
        } else {
            aborted.addAll(records.keySet());
        }
    }

    /// Returns the first offset of an open transaction, or [Long#MAX_VALUE].
    long firstOpenOffset() {
        return openRecords().keySet().stream().reduce(Long.MAX_VALUE, Math::min);
    }

    /// Checks a record that a `read_committed` consumer has received.
    void checkVisible(long offset, long key, String name) {
        ViolationException.check(
                !aborted.contains(offset) || isLost(key),
                TransactionHistory.ABORTED_UNREAD,
                "%s exposes the aborted record at offset %d",
                name,
                offset);
    }

    private boolean isLost(long key) {
        return Exemption.COMPACTED_RECORDS_LOST.appliesIf(lostKeys.contains(key));
    }

    long tombstones() {
        return visible.values().stream().filter(each -> each.value == null).count();
    }

    /// Checks that a compacted copy of this log yields the same table.
    void checkCopy(KeyValueLog copy, String name) {
        Map<Long, Long> expected = table();
        Map<Long, Long> actual = copy.table();
        for (Entry each : visible.values()) {
            ViolationException.check(
                    Objects.equals(expected.get(each.key), actual.get(each.key))
                            || isLost(each.key),
                    COMPACTION_KEEPS_LATEST,
                    "%s has value %x for key %d, but the latest committed value is %x",
                    name,
                    actual.get(each.key),
                    each.key,
                    expected.get(each.key));
        }
        copy.visible.forEach((offset, entry) ->
                ViolationException.check(
                        entry.equals(visible.get(offset))
                                || Exemption.CLEANED_BEFORE_INSPECTION.appliesIf(!contains(offset))
                                || isLost(entry.key),
                        COMPACTION_KEEPS_LATEST,
                        "%s shows %s at offset %d, whose transaction marker is missing or wrong",
                        name,
                        entry,
                        offset));
        checkOpenIn(copy, this, name);
        checkOpenIn(this, copy, name);
    }

    /// Checks that the open records of one log are open in the other.
    private void checkOpenIn(KeyValueLog one, KeyValueLog other, String name) {
        Map<Long, Entry> others = other.openRecords();
        one.openRecords()
                .forEach((offset, entry) ->
                        ViolationException.check(
                                entry.equals(others.get(offset)) || isLost(entry.key),
                                COMPACTION_KEEPS_LATEST,
                                "%s and the committed log disagree on whether %s at offset %d is in an open transaction",
                                name,
                                entry,
                                offset));
    }

    private Map<Long, Entry> openRecords() {
        Map<Long, Entry> records = new TreeMap<>();
        open.values().forEach(records::putAll);
        return records;
    }

    private boolean contains(long offset) {
        return visible.containsKey(offset)
                || aborted.contains(offset)
                || open.values().stream().anyMatch(records -> records.containsKey(offset));
    }

    private Map<Long, Long> table() {
        Map<Long, Long> table = new HashMap<>();
        visible.values().forEach(each -> table.compute(each.key, (_, _) -> each.value));
        return table;
    }
}
