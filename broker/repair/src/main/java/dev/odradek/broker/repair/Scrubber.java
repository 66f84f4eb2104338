package dev.odradek.broker.repair;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.SegmentCheck;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all files of one log directory from the device, once per interval, to find damage before a
/// second copy has it too. Each broker takes the logs in another order, so the copies of a record
/// are verified at different times.
@OwnedBy("its steps, which run one at a time on the directory's workers")
final class Scrubber {
    private static final Logger log = LoggerFactory.getLogger(Scrubber.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    private static final int STEP_BYTES = 2 * 1024 * 1024;
    private static final long SAVE_INTERVAL_MS = 60_000;

    /// Bounds the time until a new setting or a jump of the clock takes effect.
    private static final long IDLE_MS_MAX = 10_000;

    private static final long YIELD_MS = 1_000;

    private final RepairContext context;
    private final DirectoryIo io;
    private final ReadBudget budget;
    // Null until the file has been read.
    private volatile @Nullable ScrubProgress progress;
    // The logs that remain in this scrub, or null before they are listed.
    private @Nullable Queue<TopicPartition> remaining;
    private @Nullable SegmentCheck check;
    private long savedMs;

    @GuardedBy("this")
    private State state = State.NEW;

    private enum State {
        NEW,
        DISABLED,
        SCHEDULED
    }

    Scrubber(RepairContext context, DirectoryIo io, ReadBudget budget) {
        this.context = context;
        this.io = io;
        this.budget = budget;
    }

    synchronized void start(long delayMs) {
        state = budget.settings().isEnabled() ? State.SCHEDULED : State.DISABLED;
        if (state == State.SCHEDULED) {
            io.schedule(delayMs, this::run);
        }
    }

    synchronized void onConfigured() {
        if (state == State.DISABLED) {
            start(0);
        }
    }

    /// Returns the time since the last complete scrub ended, or -1 if none is known.
    long lastScrubAgeMs() {
        ScrubProgress known = progress;
        return known == null || known.completedMs() == ScrubProgress.NEVER
                ? -1
                : Math.max(0, context.clock.wallMs() - known.completedMs());
    }

    private void run() {
        if (context.isStopped() || io.health().failure() != null) {
            return;
        }
        long pauseMs = IDLE_MS_MAX;
        try {
            if (budget.settings().isEnabled()) {
                pauseMs = io.health().isStalled() || io.isOverloaded() ? YIELD_MS : step();
            }
        } finally {
            start(pauseMs);
        }
    }

    /// @return the pause before the next step, in ms
    private long step() {
        ScrubProgress now = progress != null ? progress : load();
        long nowMs = context.clock.wallMs();
        long dueInMs = now.dueInMs(nowMs, budget.settings().intervalMs());
        if (dueInMs > 0) {
            progress = now;
            return Math.min(dueInMs, IDLE_MS_MAX);
        }
        now = now.isRunning() ? now : now.startedAt(nowMs);
        if (remaining == null) {
            remaining = logsFrom(now.rank());
        }
        TopicPartition partition = remaining.peek();
        if (partition == null) {
            remaining = null;
            scrubCheckpoints();
            save(now.completedAt(nowMs));
            log.debug("Scrubbed {} in {} ms", io.path(), nowMs - now.startMs());
            return 1;
        }
        return scrub(partition, now.rank() == rank(partition) ? now : now.at(rank(partition), 0));
    }

    private long scrub(TopicPartition partition, ScrubProgress now) {
        long startNanos = budget.nowNanos();
        SegmentCheck current = check;
        long readBefore = current == null ? 0 : current.readBytes();
        check = null;
        try {
            PartitionLog scrubbed = context.logIn(io, partition);
            if (current == null && scrubbed != null) {
                current = scrubbed.repair().scrub(now.offset());
            }
            check = current != null && current.step(stepBytes()) ? current : null;
            if (current != null && check == null && scrubbed != null) {
                context.repairs.mark(scrubbed.repair().scrubStateFiles(current.baseOffset()));
            }
        } catch (IOException e) {
            failures.warn(
                    io.path(),
                    () ->
                            "Failed to scrub a segment of %s in %s, skipping it: %s"
                                    .formatted(partition, io.path(), e));
        }
        if (current == null) {
            Objects.requireNonNull(remaining).remove();
            progress = now.at(now.rank(), 0);
        } else {
            progress = check != null ? now : now.at(now.rank(), current.baseOffset() + 1);
        }
        if (context.clock.monotonicMs() - savedMs >= SAVE_INTERVAL_MS) {
            save(progress);
        }
        long readBytes = current == null ? 0 : current.readBytes() - readBefore;
        context.scrubbedBytes.mark(readBytes);
        return current == null ? 0 : budget.spend(readBytes, startNanos);
    }

    private void scrubCheckpoints() {
        try {
            context.scrubCheckpoints(io);
        } catch (IOException e) {
            failures.warn(
                    io.path(),
                    () ->
                            "Failed to scrub the checkpoints of %s, skipping them: %s"
                                    .formatted(io.path(), e));
        }
    }

    /// Keeps the bursts of a low rate below a second's worth.
    private int stepBytes() {
        return Math.clamp(budget.settings().bytesPerSecond(), 1, STEP_BYTES);
    }

    private Queue<TopicPartition> logsFrom(long rank) {
        return context.logsIn(io)
                .map(PartitionLog::topicPartition)
                .filter(each -> rank(each) >= rank)
                .sorted(
                        Comparator.comparingLong(this::rank)
                                .thenComparing(Comparator.naturalOrder()))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /// Returns a hash of 48 bits that is the same after a restart, and differs between brokers.
    private long rank(TopicPartition partition) {
        long hash = ((long) partition.topic().hashCode() << 32) + partition.partition();
        hash = (hash ^ (context.brokerId * 0x9E3779B97F4A7C15L)) * 0xBF58476D1CE4E5B9L;
        return ((hash ^ (hash >>> 31)) * 0x94D049BB133111EBL) >>> 16;
    }

    private ScrubProgress load() {
        savedMs = context.clock.monotonicMs();
        try {
            return ScrubProgress.read(context.disk, io.path());
        } catch (IOException e) {
            log.warn(
                    "Failed to read the progress of the scrub of {}, starting over: {}",
                    io.path(),
                    e.toString());
            return ScrubProgress.NONE;
        }
    }

    private void save(ScrubProgress reached) {
        progress = reached;
        savedMs = context.clock.monotonicMs();
        try {
            reached.write(context.disk, io.path());
        } catch (IOException e) {
            failures.warn(
                    io.path(),
                    () ->
                            "Failed to save the progress of the scrub of %s, so a restart repeats some of it: %s"
                                    .formatted(io.path(), e));
        }
    }
}
