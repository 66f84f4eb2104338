package dev.odradek.wire.compress;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// A lock-free pool of a bounded number of reusable objects. Each thread starts its search at its
/// own slot, so busy threads usually get back the object that they returned and share no cache
/// line.
///
/// Thread-safe.
final class ReusePool<T> {
    /// The distance between two slots, in array elements. A cache line holds at most this many
    /// references, so no two slots share a line.
    private static final int STRIDE = 16;

    private final int perProcessor;
    private final int capacity;
    private final AtomicReferenceArray<@Nullable T> slots;

    /// @param perProcessor the number of objects to keep per available processor
    ReusePool(int perProcessor) {
        this.perProcessor = perProcessor;
        this.capacity = perProcessor * Runtime.getRuntime().availableProcessors();
        this.slots = new AtomicReferenceArray<>(capacity * STRIDE);
    }

    /// Removes and returns an object, or returns null if none was found.
    @Nullable T poll() {
        int first = firstSlot();
        for (int i = 0; i < capacity; i++) {
            int index = (first + i) % capacity * STRIDE;
            T pooled = slots.get(index);
            if (pooled != null && slots.compareAndSet(index, pooled, null)) {
                return pooled;
            }
        }
        return null;
    }

    /// Adds an object; returns false if the pool is full.
    boolean offer(T object) {
        int first = firstSlot();
        for (int i = 0; i < capacity; i++) {
            int index = (first + i) % capacity * STRIDE;
            if (slots.get(index) == null && slots.compareAndSet(index, null, object)) {
                return true;
            }
        }
        return false;
    }

    private int firstSlot() {
        return Math.floorMod(Thread.currentThread().threadId() * perProcessor, capacity);
    }
}
