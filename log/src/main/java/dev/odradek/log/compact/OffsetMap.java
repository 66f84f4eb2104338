package dev.odradek.log.compact;

import dev.odradek.base.check.Invariant;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// A fixed-size, off-heap hash table from record key to latest offset:
///
/// ```
/// slot: hash of the key, 16 bytes | offset + 1, 8 bytes; 0 for an empty slot
/// ```
///
/// Collisions are resolved by linear probing. Not thread-safe: each compaction run creates and
/// closes its own map.
final class OffsetMap implements AutoCloseable {
    static final int SLOT_BYTES = 24;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
    // A sparser table would take more memory without being faster.
    private static final double USEFUL_LOAD_MIN = 0.1;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment slots;
    private final long slotCount;
    private final long entriesMax;
    private long entries;

    /// @param slotCount at least `entriesMax + 1`
    /// @param entriesMax the maximum number of keys
    OffsetMap(long slotCount, long entriesMax) {
        Invariant.check(slotCount > entriesMax, "a search needs an empty slot to end at");
        this.slotCount = slotCount;
        this.entriesMax = entriesMax;
        this.slots = arena.allocate(slotCount * SLOT_BYTES, Long.BYTES);
    }

    /// Creates a map that is sized for the expected keys, within a memory limit.
    ///
    /// @param memoryBytes the memory limit
    /// @param loadFactor the maximum fraction of occupied slots; one slot always stays empty
    /// @param keysMax an upper bound on the number of keys
    static OffsetMap within(long memoryBytes, double loadFactor, long keysMax) {
        long slotsMax = Math.min(memoryBytes, Integer.MAX_VALUE) / SLOT_BYTES;
        long entriesMax = Math.min(slotsMax - 1, (long) (slotsMax * loadFactor));
        long entries = Math.max(1, Math.min(keysMax, entriesMax));
        double load = loadFactor > USEFUL_LOAD_MIN ? Math.min(1, loadFactor) : USEFUL_LOAD_MIN;
        long slots = Math.min(slotsMax, (long) (entries / load) + 2);
        return new OffsetMap(Math.max(2, slots), entries);
    }

    /// Whether the map has no room for another key.
    boolean isFull() {
        return entries >= entriesMax;
    }

    long size() {
        return entries;
    }

    /// Returns the fraction of occupied slots.
    double utilization() {
        return (double) entries / slotCount;
    }

    /// Maps the key to `offset`, which must be greater than all earlier offsets. Must not be called
    /// if [#isFull].
    void put(KeyHash key, long offset) {
        long at = find(key);
        if (slots.get(LONG, at + 16) == 0) {
            slots.set(LONG, at, key.first());
            slots.set(LONG, at + 8, key.second());
            entries++;
        }
        slots.set(LONG, at + 16, offset + 1);
    }

    /// Returns the latest offset of the key, or -1 if the key is absent.
    long get(KeyHash key) {
        return slots.get(LONG, find(key) + 16) - 1;
    }

    /// Returns the byte position of the key's slot, or of the empty slot where it would be
    /// inserted.
    private long find(KeyHash key) {
        long first = key.first();
        long second = key.second();
        long slot = Math.unsignedMultiplyHigh(first, slotCount);
        while (true) {
            long at = slot * SLOT_BYTES;
            if (slots.get(LONG, at + 16) == 0
                    || (slots.get(LONG, at) == first && slots.get(LONG, at + 8) == second)) {
                return at;
            }
            slot++;
            if (slot == slotCount) {
                slot = 0;
            }
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
