package dev.odradek.broker.simulation.workload.compaction;

import static java.util.Objects.requireNonNull;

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
    private long endOffset;

    /// @param value null for a tombstone
    private record Entry(long key, @Nullable Long value) {}

    void append(RecordBatchView batch) {
        endOffset = batch.nextOffset();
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

    long endOffset() {
        return endOffset;
    }

    boolean isAborted(long offset) {
        return aborted.contains(offset);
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
                    Objects.equals(expected.get(each.key), actual.get(each.key)),
                    COMPACTION_KEEPS_LATEST,
                    "%s has value %x for key %d, but the latest committed value is %x",
                    name,
                    actual.get(each.key),
                    each.key,
                    expected.get(each.key));
        }
        var unexpected = new TreeMap<>(copy.visible);
        unexpected.entrySet().removeAll(visible.entrySet());
        unexpected
                .keySet()
                .removeIf(
                        offset -> Exemption.CLEANED_BEFORE_INSPECTION.appliesIf(!contains(offset)));
        ViolationException.check(
                unexpected.isEmpty() && copy.open.equals(open),
                COMPACTION_KEEPS_LATEST,
                "%s has records whose transaction marker is missing or wrong: %s must not be visible, and open are %s instead of %s",
                name,
                unexpected,
                copy.open,
                open);
    }

    private boolean contains(long offset) {
        return visible.containsKey(offset)
                || isAborted(offset)
                || open.values().stream().anyMatch(records -> records.containsKey(offset));
    }

    private Map<Long, Long> table() {
        Map<Long, Long> table = new HashMap<>();
        visible.values().forEach(each -> table.compute(each.key, (_, _) -> each.value));
        return table;
    }
}
