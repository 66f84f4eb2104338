package dev.odradek.log.producer;

import dev.odradek.log.ActiveProducer;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The producer entries of one log, and their part of the [ProducerBudget]. The rules of
/// [ProducerStates] for threads apply.
final class ProducerTable {
    /// A table below this part of the limit is not the cause of an overflow.
    private static final int SMALL_DIVISOR = 32;

    /// The entries that remain after an early expiry.
    record Remainder(EntryKind droppedKind, int droppedCount, Map<Long, ProducerEntry> entries) {}

    private final ProducerBudget budget;
    private Map<Long, ProducerEntry> entries = Map.of();
    private @Nullable AppendAges ages;
    private long sizeBytes;
    private boolean isCharged;
    // Keeps a table of mostly open transactions from being searched again for each new entry.
    private long unshrinkableBytes;

    ProducerTable(ProducerBudget budget) {
        this.budget = budget;
    }

    @Nullable ProducerEntry get(long producerId) {
        return entries.get(producerId);
    }

    Collection<ProducerEntry> values() {
        return entries.values();
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    int size() {
        return entries.size();
    }

    void put(ProducerEntry entry) {
        if (entries.isEmpty()) {
            entries = new HashMap<>();
        }
        ProducerEntry before = entries.put(entry.producerId(), entry);
        int addedBytes = entry.heapBytes() - (before == null ? 0 : before.heapBytes());
        if (addedBytes != 0) {
            resize(sizeBytes + addedBytes);
            shrinkIfOverflowing();
        }
    }

    void removeIf(Predicate<ProducerEntry> isRemoved) {
        if (!entries.isEmpty() && entries.values().removeIf(isRemoved)) {
            replace(entries);
        }
    }

    void copyFrom(ProducerTable other) {
        replace(new HashMap<>(other.entries));
    }

    /// Removes all entries, before those of the batches below `offset` are added again.
    void clear(long offset, long endOffset) {
        replace(Map.of());
        if (ages != null) {
            ages.advance(budget.nowMs(), endOffset);
            ages.truncateTo(offset);
        }
    }

    private void replace(Map<Long, ProducerEntry> replacement) {
        entries = replacement.isEmpty() ? Map.of() : replacement;
        resize(entries.values().stream().mapToLong(ProducerEntry::heapBytes).sum());
    }

    private void resize(long newBytes) {
        if (isCharged && newBytes != sizeBytes) {
            budget.add(newBytes - sizeBytes);
        }
        sizeBytes = newBytes;
    }

    void setCharged(boolean charged) {
        if (charged != isCharged && sizeBytes > 0) {
            budget.add(charged ? sizeBytes : -sizeBytes);
        }
        isCharged = charged;
    }

    /// See [AppendAges#advance].
    void age(long endOffset) {
        long nowMs = budget.nowMs();
        if (ages == null) {
            ages = new AppendAges(nowMs);
        }
        ages.advance(nowMs, endOffset);
    }

    AppendAges.Cutoffs cutoffs() {
        return ages == null ? AppendAges.Cutoffs.NONE : ages.cutoffs();
    }

    /// Returns the sizes by the ordinal of [EntryKind].
    long[] bytesByKind(AppendAges.Cutoffs cutoffs) {
        long[] bytes = new long[EntryKind.values().length];
        for (ProducerEntry entry : entries.values()) {
            bytes[EntryKind.of(entry, cutoffs).ordinal()] += entry.heapBytes();
        }
        return bytes;
    }

    /// Selects all entries except the longest idle ones of a kind. They are copied, because a hash
    /// table never shrinks.
    ///
    /// @param keptBytes the approximate size of the entries of that kind that remain
    Remainder without(EntryKind kind, long keptBytes, AppendAges.Cutoffs cutoffs) {
        Predicate<ProducerEntry> isOfKind = entry -> EntryKind.of(entry, cutoffs) == kind;
        long kindBytes = bytesByKind(cutoffs)[kind.ordinal()];
        if (kindBytes <= keptBytes) {
            return new Remainder(kind, 0, entries);
        }
        long[] offsets =
                values().stream().filter(isOfKind).mapToLong(ProducerEntry::appendOffset).toArray();
        Arrays.sort(offsets);
        int count = offsets.length - (int) ((double) keptBytes / kindBytes * offsets.length);
        long lastOffset = offsets[count - 1];
        Map<Long, ProducerEntry> kept = HashMap.newHashMap(entries.size() - count);
        long droppedUntilMs = -1;
        for (ProducerEntry entry : entries.values()) {
            if (entry.appendOffset() > lastOffset || !isOfKind.test(entry)) {
                kept.put(entry.producerId(), entry);
            } else {
                droppedUntilMs = Math.max(droppedUntilMs, entry.lastTimestampMs());
            }
        }
        int droppedCount = entries.size() - kept.size();
        if (kind.isTransactional()) {
            addPlaceholder(kept, droppedUntilMs);
        }
        return new Remainder(kind, droppedCount, kept);
    }

    private static void addPlaceholder(Map<Long, ProducerEntry> kept, long timestampMs) {
        long id = ActiveProducer.PLACEHOLDER_ID;
        kept.merge(
                id,
                new ProducerEntry(id, (short) 0, -1, timestampMs, -1),
                (earlier, added) -> earlier.lastTimestampMs() > timestampMs ? earlier : added);
    }

    void retain(Remainder remainder) {
        if (remainder.droppedCount() > 0) {
            budget.onDropped(remainder.droppedKind(), remainder.droppedCount());
            replace(remainder.entries());
        }
    }

    /// A snapshot, a replay or a follower that catches up can add entries faster than a background
    /// task removes them. Such a table gives up a quarter of its entries itself.
    private void shrinkIfOverflowing() {
        long usedBytes = budget.usedBytes() + (isCharged ? 0 : sizeBytes);
        if (usedBytes <= budget.eighths(10)
                || sizeBytes <= Math.max(budget.limitBytes() / SMALL_DIVISOR, unshrinkableBytes)) {
            return;
        }
        AppendAges.Cutoffs cutoffs = cutoffs();
        long[] bytes = bytesByKind(cutoffs);
        long excessBytes = sizeBytes / 4;
        for (EntryKind kind : EnumSet.range(EntryKind.COPIED, EntryKind.RECENT_TRANSACTIONAL)) {
            long droppedBytes = Math.min(excessBytes, bytes[kind.ordinal()]);
            if (droppedBytes > 0) {
                retain(without(kind, bytes[kind.ordinal()] - droppedBytes, cutoffs));
                excessBytes -= droppedBytes;
            }
        }
        unshrinkableBytes = 2 * bytes[EntryKind.PINNED.ordinal()];
    }
}
