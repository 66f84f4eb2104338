package dev.odradek.broker.replica;

import java.util.concurrent.atomic.AtomicLong;

/// Limits the records that all leaders together may send to this broker ahead of its appends. No
/// fetcher waits for it: one without a share gets a response at a time. Thread-safe.
final class PipelineBudget {
    /// The budget of fetchers that do not ask for pipelining.
    static final PipelineBudget NONE = new PipelineBudget(0);

    private final boolean isEnabled;
    private final AtomicLong freeBytes;

    PipelineBudget(long limitBytes) {
        this.isEnabled = limitBytes > 0;
        this.freeBytes = new AtomicLong(limitBytes);
    }

    boolean isEnabled() {
        return isEnabled;
    }

    /// Changes a fetcher's share, as far as the others leave room.
    ///
    /// @return the new share
    long resize(long heldBytes, long wantedBytes) {
        long more = wantedBytes - heldBytes;
        if (more == 0) {
            return heldBytes;
        }
        long free = freeBytes.getAndUpdate(before -> before - Math.min(Math.max(0, before), more));
        return heldBytes + Math.min(Math.max(0, free), more);
    }

    /// Counts records that wait for a disk, even beyond the limit. A negative size returns them.
    void charge(long sizeBytes) {
        if (isEnabled) {
            freeBytes.addAndGet(-sizeBytes);
        }
    }

    /// The bytes by which the shares must shrink to make room for those records.
    long overdraftBytes() {
        return Math.max(0, -freeBytes.get());
    }
}
