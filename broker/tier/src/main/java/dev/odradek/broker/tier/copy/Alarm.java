package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Wakes a tiered partition when its replica changes, and when a time, a size or an offset that it
/// waits for is reached. Each update of the partition clears these conditions and sets them again.
@OwnedBy("the tier queue; the replica calls the listener methods on any thread")
final class Alarm implements PartitionListener {
    private static final long NEVER = Long.MAX_VALUE;

    private final Partition replica;
    private final Deadlines deadlines;
    private final Runnable wake;
    private final AtomicLong committedBytes = new AtomicLong();
    private volatile long wakeAtBytes = NEVER;
    private volatile long wakeAtOffset = NEVER;
    private long bytesAtClear;
    private Deadlines.@Nullable Deadline deadline;

    /// @param wake may be called on any thread
    Alarm(Partition replica, Deadlines deadlines, Runnable wake) {
        this.replica = replica;
        this.deadlines = deadlines;
        this.wake = wake;
    }

    void open() {
        replica.watch(this);
        replica.log().listeners().onRoll(wake);
    }

    void close() {
        clear();
        replica.unwatch(this);
    }

    /// Must be called before the state of the log is read, so that no later append is missed.
    void clear() {
        wakeAtBytes = NEVER;
        wakeAtOffset = NEVER;
        bytesAtClear = committedBytes.get();
        if (deadline != null) {
            deadlines.cancel(deadline);
            deadline = null;
        }
    }

    /// @param atMs the time in epoch ms, or [Long#MAX_VALUE] for never
    void atTime(long atMs) {
        Deadlines.Deadline earlier = deadline;
        if (atMs < (earlier == null ? NEVER : earlier.atMs())) {
            if (earlier != null) {
                deadlines.cancel(earlier);
            }
            deadline = deadlines.add(atMs, wake);
        }
    }

    /// Wakes after about `bytes` more bytes are committed.
    void afterBytes(long bytes) {
        long earlier = wakeAtBytes;
        if (bytes < earlier - bytesAtClear) {
            wakeAtBytes = bytesAtClear + Math.max(1, bytes);
            onProgress(0);
        }
    }

    /// Wakes when the last stable offset reaches `offset`.
    void atStableOffset(long offset) {
        long earlier = wakeAtOffset;
        wakeAtOffset = Math.min(earlier, offset);
        onProgress(0);
    }

    @Override
    public void onProgress(int sizeBytes) {
        long offset = wakeAtOffset;
        if (committedBytes.addAndGet(sizeBytes) >= wakeAtBytes
                || (offset != NEVER && replica.log().lastStableOffset() >= offset)) {
            wake.run();
        }
    }

    /// For a listener to the high watermark, only the log start offset can have changed.
    @Override
    public void onOffsetsChanged() {
        wake.run();
    }

    @Override
    public void onChange() {
        wake.run();
    }
}
