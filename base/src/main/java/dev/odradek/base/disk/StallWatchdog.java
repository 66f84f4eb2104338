package dev.odradek.base.disk;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that a directory is stalled: a call has made no progress for [DiskThresholds#STALL_MS].
///
/// Time is counted in samples and not read from a clock, so a pause of the process (by the garbage
/// collector or the virtual machine, for example) counts as only one sample. No samples are taken
/// while no call is in flight.
///
/// A flush or a deletion can take a long time merely because it is large. While such a call is in
/// flight, the watchdog probes the directory by writing, flushing and deleting a tiny file, and
/// counts a completed probe as progress.
@OwnedBy("its queue")
public final class StallWatchdog {
    static final long SAMPLE_MS = 500;

    private static final Logger log = LoggerFactory.getLogger(StallWatchdog.class);
    private static final long PROBE_AFTER_MS = 1_000;
    private static final String PROBE_FILE = ".odradek-probe";

    private final Disk disk;
    private final DiskActivity activity;
    private final TaskQueue queue;
    private final WorkerPool prober;
    private final Consumer<@Nullable Stall> listener;
    private boolean probing;

    private StallWatchdog(
            Disk disk,
            DiskActivity activity,
            TaskQueue queue,
            WorkerPool prober,
            Consumer<@Nullable Stall> listener) {
        this.disk = disk;
        this.activity = activity;
        this.queue = queue;
        this.prober = prober;
        this.listener = listener;
    }

    /// Watches a directory of a [WatchedDisk] until `queue` is closed.
    ///
    /// @param queue a queue whose tasks never block on a disk
    /// @param prober a pool with a thread for each watched directory
    /// @param listener called on `queue` after each sample of a stall, and with null when the stall
    ///   ends
    public static void start(
            Disk disk,
            Path directory,
            TaskQueue queue,
            WorkerPool prober,
            Consumer<@Nullable Stall> listener) {
        var watchdog = new StallWatchdog(disk, disk.activity(directory), queue, prober, listener);
        watchdog.activity.onWake(watchdog::scheduleSample);
        watchdog.scheduleSample();
    }

    private void scheduleSample() {
        queue.schedule(SAMPLE_MS, this::sample);
    }

    private void sample() {
        List<DiskActivity.Call> calls = activity.calls();
        Stall longest = null;
        boolean needsProbe = false;
        for (DiskActivity.Call call : calls) {
            long blockedMs = (call.samples++ - call.samplesAtProgress) * SAMPLE_MS;
            needsProbe |= blockedMs >= PROBE_AFTER_MS && mayBeLarge(call);
            if (blockedMs
                    >= (longest == null ? DiskThresholds.STALL_MS : longest.durationMs() + 1)) {
                longest = new Stall(call.operation, call.file, blockedMs);
            }
        }
        boolean wasStalled = activity.stall() != null;
        activity.publish(longest);
        if (!calls.isEmpty() || !activity.trySleep()) {
            scheduleSample();
        }
        if (longest != null || wasStalled) {
            listener.accept(longest);
        }
        if (needsProbe && !probing) {
            if (prober.tryExecute(this::probe)) {
                probing = true;
            } else {
                log.debug("Skipped the probe of {} during shutdown", activity.directory());
            }
        }
    }

    private static boolean mayBeLarge(DiskActivity.Call call) {
        return call.operation.mayBeLarge()
                && call.samples * SAMPLE_MS < DiskThresholds.LARGE_CALL_MS_MAX;
    }

    /// Runs on the `prober` pool.
    private void probe() {
        DiskProbe.run(disk, activity.directory(), PROBE_FILE);
        if (!queue.tryExecute(this::onProbed)) {
            log.debug("The probe of {} returned after shutdown", activity.directory());
        }
    }

    private void onProbed() {
        probing = false;
        for (DiskActivity.Call call : activity.calls()) {
            if (mayBeLarge(call)) {
                call.samplesAtProgress = call.samples;
            }
        }
    }
}
