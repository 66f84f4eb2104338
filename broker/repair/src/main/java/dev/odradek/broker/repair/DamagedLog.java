package dev.odradek.broker.repair;

import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The time in which a log is damaged: when to try again, what to log, and whether to lead.
///
/// A leader change disturbs all clients of the partition, and most repairs take less time. The
/// broker therefore resigns only if offsets stay unavailable, and another replica may serve them. A
/// follower stays in the ISR, because damage in different places must not stop the writes.
///
/// Thread-safe.
final class DamagedLog {
    private static final Logger log = LoggerFactory.getLogger(DamagedLog.class);

    private static final long RETRY_MS_MIN = 250;
    private static final long RETRY_MS_MAX = 30_000;
    private static final long COPY_PAUSE_MS_MAX = 60 * 60_000;
    private static final long REMINDER_MS = 10 * 60_000;
    private static final int LINES_MAX = 20;

    /// The pause after a failed copy of the whole log, as a multiple of the time that it took.
    private static final int COPY_PAUSE_FACTOR = 10;

    private static final long LEADERSHIP_CHECK_MS = 3_000;

    /// Limits the leader changes if no replica turns out to be better.
    private static final long RESIGNATION_GAP_MS = 60_000;

    /// A log whose repair has failed an assertion, and the failures to report for it.
    private record Abandoned(PartitionLog log, List<RepairResult.Failed> failures) {}

    private final RepairContext context;
    private final DirectoryIo io;
    private final TopicPartition partition;
    private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS_MIN, RETRY_MS_MAX);
    // The lines since `loggedMs`.
    private final Set<String> logged = new HashSet<>();
    private long loggedMs;
    private long attemptMs;
    private long copyDueMs = Long.MIN_VALUE;
    private @Nullable Abandoned abandoned;
    private boolean wasUnavailable = true;
    private volatile boolean areOthersDamaged;
    private volatile boolean hasEnded;

    DamagedLog(RepairContext context, DirectoryIo io, TopicPartition partition) {
        this.context = context;
        this.io = io;
        this.partition = partition;
        this.loggedMs = context.clock.monotonicMs();
    }

    TopicPartition partition() {
        return partition;
    }

    /// Returns the result that takes the place of an attempt if the repair of this log was
    /// abandoned, or null. A replica that was created again is another log.
    synchronized RepairAttempt.@Nullable Result abandonedResult(PartitionLog damaged) {
        return abandoned != null && abandoned.log().equals(damaged)
                ? new RepairAttempt.Result(0, abandoned.failures())
                : null;
    }

    /// Located damage is read again ever more rarely: a read error may have passed, or an operator
    /// may have restored a file.
    synchronized RepairAttempt.Effort beginAttempt() {
        attemptMs = context.clock.monotonicMs();
        return new RepairAttempt.Effort(
                Integer.bitCount(backoff.failures()) <= 1, attemptMs >= copyDueMs);
    }

    /// @return the time until the next attempt, in ms
    synchronized long onAttempt(PartitionLog damaged, RepairAttempt.Result result) {
        abandoned =
                result.has(RepairResult.Obstacle.FAILED_ASSERTION)
                        ? new Abandoned(damaged, result.failures())
                        : null;
        areOthersDamaged = result.has(RepairResult.Obstacle.NO_INTACT_COPY);
        if (result.repairs() > 0) {
            backoff.onSuccess();
        }
        long nowMs = context.clock.monotonicMs();
        if (attemptMs >= copyDueMs && result.has(RepairResult.Obstacle.DIFFERENT_BATCHES)) {
            copyDueMs =
                    nowMs + Math.min(COPY_PAUSE_FACTOR * (nowMs - attemptMs), COPY_PAUSE_MS_MAX);
        }
        if (nowMs - loggedMs >= REMINDER_MS) {
            logged.clear();
            loggedMs = nowMs;
        }
        for (RepairResult.Failed failure : result.failures()) {
            if (logged.size() < LINES_MAX && logged.add(failure.line())) {
                log.error(failure.line());
            }
        }
        return backoff.onFailure();
    }

    void watchLeadership() {
        io.schedule(LEADERSHIP_CHECK_MS, this::checkLeadership);
    }

    private void checkLeadership() {
        if (hasEnded) {
            return;
        }
        PartitionLog damaged = context.logIn(io, partition);
        boolean isUnavailable = damaged != null && !damaged.repair().unavailable().isEmpty();
        boolean resigns =
                damaged != null
                        && isUnavailable
                        && wasUnavailable
                        && !areOthersDamaged
                        && context.replicas.resign(damaged);
        wasUnavailable = isUnavailable;
        if (resigns) {
            log.warn(
                    "Giving up the leadership of {}, because its damaged records are not repaired yet",
                    partition);
        }
        io.schedule(resigns ? RESIGNATION_GAP_MS : LEADERSHIP_CHECK_MS, this::checkLeadership);
    }

    void end() {
        hasEnded = true;
    }
}
