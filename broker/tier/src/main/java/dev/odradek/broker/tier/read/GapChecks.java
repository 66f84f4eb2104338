package dev.odradek.broker.tier.read;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Distinguishes a gap between remote segments from a segment that this broker's catalog has not
/// received yet. A gap is reported only after [SegmentCatalog#latest] has shown it too.
///
/// Thread-safe.
final class GapChecks {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(GapChecks.class));

    private static final long RETRY_MS = 1_000;

    /// How long a result is kept. A reader that needs it later causes another check.
    private static final long RESULT_MS = 30_000;

    private final SegmentCatalog catalog;
    private final TaskQueue timers;
    private final Map<RemotePartitionId, RemoteWait> inFlight = new ConcurrentHashMap<>();
    private final Map<RemotePartitionId, Result> results = new ConcurrentHashMap<>();

    /// @param segments all segments that had been copied when the check started
    /// @param localStartOffset the local log start offset before the check started
    record Result(RemoteSegments segments, long localStartOffset) {}

    GapChecks(SegmentCatalog catalog, TaskQueue timers) {
        this.catalog = catalog;
        this.timers = timers;
    }

    /// Returns the result of a recent check, or null.
    @Nullable Result result(RemotePartitionId partition) {
        return results.get(partition);
    }

    /// Starts a check unless one is in flight.
    ///
    /// @return a wait that is signaled when there is a result, or when a failed check may be
    ///   repeated
    RemoteWait check(RemoteLog log) {
        RemotePartitionId partition = log.partition();
        var done = new RemoteWait();
        RemoteWait running = inFlight.putIfAbsent(partition, done);
        if (running != null) {
            return running;
        }
        var _ =
                catalog.latest(partition)
                        .whenComplete((segments, failure) ->
                                timers.tryExecute(() -> {
                                    if (failure == null) {
                                        onResult(partition, segments, log.localStartOffset());
                                    } else {
                                        onFailure(partition, failure);
                                    }
                                }));
        return done;
    }

    private void onResult(
            RemotePartitionId partition, RemoteSegments segments, long localStartOffset) {
        var result = new Result(segments, localStartOffset);
        results.put(partition, result);
        timers.schedule(RESULT_MS, () -> results.remove(partition, result));
        end(partition);
    }

    private void onFailure(RemotePartitionId partition, Throwable failure) {
        failures.warn(
                partition,
                () ->
                        ("The remote log metadata of %s has a gap and could not be refreshed: %s."
                                        + " Fetches that depend on the gap fail with"
                                        + " REPLICA_NOT_AVAILABLE until a retry succeeds")
                                .formatted(partition, failure.getMessage()));
        timers.schedule(RETRY_MS, () -> end(partition));
    }

    private void end(RemotePartitionId partition) {
        RemoteWait done = inFlight.remove(partition);
        if (done != null) {
            done.signal();
        }
    }
}
