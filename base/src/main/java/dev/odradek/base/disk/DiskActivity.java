package dev.odradek.base.disk;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The file system calls in flight in one directory. [WatchedDisk] records them, and
/// [StallWatchdog] samples them and publishes the result here.
///
/// Recording a call costs one compare-and-set on a cache line that is rarely shared with another
/// thread. It reads no clock and takes no lock.
///
/// Thread-safe.
public final class DiskActivity {
    private static final int SLOTS = 64;

    /// Distance between slots in array elements, so that each has a cache line of its own.
    private static final int STRIDE = 16;

    private static final int NO_SLOT = -1;

    private final Path directory;
    private final AtomicReferenceArray<@Nullable Call> slots =
            new AtomicReferenceArray<>(SLOTS * STRIDE);
    // True while a sample is scheduled. Also true until a watchdog is attached, because there is
    // nothing to wake before then.
    private final AtomicBoolean sampling = new AtomicBoolean(true);
    private volatile Runnable wakeWatchdog = () -> {};
    private volatile @Nullable Stall stall;

    /// A call in flight, closed when it returns. Only the watchdog uses the sample counters.
    final class Call implements AutoCloseable {
        final DiskOperation operation;
        final Path file;
        int samples;
        int samplesAtProgress;
        private int slot = NO_SLOT;

        private Call(DiskOperation operation, Path file) {
            this.operation = operation;
            this.file = file;
        }

        @Override
        public void close() {
            if (slot != NO_SLOT) {
                slots.setRelease(slot, null);
            }
        }
    }

    DiskActivity(Path directory) {
        this.directory = directory;
    }

    public Path directory() {
        return directory;
    }

    /// The current stall, or null while the directory responds.
    public @Nullable Stall stall() {
        return stall;
    }

    /// Returns how long the directory has been stalled, or 0 if it is responsive.
    public long stalledMs() {
        Stall current = stall;
        return current == null ? 0 : current.durationMs();
    }

    /// Records the start of a call. If all slots are taken, the call is not recorded; the older
    /// calls reveal any stall.
    Call begin(DiskOperation operation, Path file) {
        var call = new Call(operation, file);
        long first = Thread.currentThread().threadId();
        for (int i = 0; i < SLOTS && call.slot == NO_SLOT; i++) {
            int slot = (int) ((first + i) % SLOTS) * STRIDE;
            if (slots.compareAndSet(slot, null, call)) {
                call.slot = slot;
            }
        }
        if (!sampling.get() && sampling.compareAndSet(false, true)) {
            wakeWatchdog.run();
        }
        return call;
    }

    List<Call> calls() {
        var calls = new ArrayList<Call>();
        for (int slot = 0; slot < slots.length(); slot += STRIDE) {
            Call call = slots.get(slot);
            if (call != null) {
                calls.add(call);
            }
        }
        return calls;
    }

    /// Sets the task that wakes the watchdog. It runs when the first call begins after [#trySleep].
    void onWake(Runnable task) {
        wakeWatchdog = task;
    }

    /// Suspends sampling until the next call begins.
    ///
    /// @return false if a call is in flight, in which case the watchdog must continue
    boolean trySleep() {
        sampling.set(false);
        return calls().isEmpty() || !sampling.compareAndSet(false, true);
    }

    void publish(@Nullable Stall current) {
        stall = current;
    }
}
