package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.RemoteLookups;
import dev.odradek.broker.partition.RemoteLookups.LogState;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// One attempt to obtain the state of the leader's log at, or shortly after, an offset below which
/// all records are in remote storage.
///
/// After an unclean leader election, remote storage also holds records that the leader does not
/// have. Two logs that have the same epoch at an offset are equal up to that offset, so the leader
/// is queried for the end of the epochs of each candidate segment.
@OwnedBy("the fetcher's event loop")
final class RemoteStateDownload {
    private static final BugLog bugs =
            new BugLog(LoggerFactory.getLogger(RemoteStateDownload.class));

    /// Rebuilding a state within a segment may download the whole segment.
    private static final long REPLAY_TIMEOUT_MS = 10 * 60_000;

    private final FollowedPartition partition;
    private final long offset;
    private final RemoteLookups lookups;
    private final TaskQueue loop;
    private final LeaderOffsetLookup leader;
    private final long timeoutMs;
    private final Consumer<LogState> onSuccess;
    private final Consumer<String> onFailure;
    // The leader's end offset of each queried epoch.
    private final Map<Integer, CompletableFuture<Long>> epochEnds = new TreeMap<>();
    // The step in progress, or null if there is none.
    private @Nullable Step step;

    private record Step(CompletableFuture<?> result, ScheduledTask timer) {}

    /// @param offset the first offset that the follower must not need from remote storage
    /// @param timeoutMs the timeout of each step
    /// @param onFailure receives the reason. Exactly one callback runs, unless [#cancel] is called
    RemoteStateDownload(
            FollowedPartition partition,
            long offset,
            TaskQueue loop,
            LeaderOffsetLookup leader,
            long timeoutMs,
            Consumer<LogState> onSuccess,
            Consumer<String> onFailure) {
        this.partition = partition;
        this.offset = offset;
        this.lookups = partition.partition().remote().lookups();
        this.loop = loop;
        this.leader = leader;
        this.timeoutMs = timeoutMs;
        this.onSuccess = onSuccess;
        this.onFailure = onFailure;
    }

    void start() {
        var id =
                new RemotePartitionId(
                        partition.key().topicId(), partition.partition().topicPartition());
        await(
                "loading the remote log metadata",
                timeoutMs,
                lookups.segmentsAt(id, offset),
                this::queryEpochs);
    }

    void cancel() {
        Step current = step;
        if (current != null) {
            step = null;
            current.timer().cancel();
            current.result().cancel(false);
        }
    }

    private void queryEpochs(List<RemoteSegment> segments) {
        for (RemoteSegment segment : segments) {
            queryEpochAt(segment, segment.endOffset());
            queryEpochAt(segment, offset - 1);
        }
        await(
                "querying the leader's epochs",
                timeoutMs,
                CompletableFuture.allOf(epochEnds.values().toArray(CompletableFuture<?>[]::new))
                        .thenApply(_ -> segments),
                this::download);
    }

    private void queryEpochAt(RemoteSegment segment, long at) {
        int epoch = epochAt(segment, at);
        if (epoch >= 0) {
            var _ = epochEnds.computeIfAbsent(epoch, _ -> leader.endOfEpoch(partition, epoch));
        }
    }

    /// Prefers the state at the end of a segment, which is stored with it. The lowest end leaves
    /// the follower with the most local records.
    private void download(List<RemoteSegment> segments) {
        RemoteSegment whole =
                segments.stream()
                        .filter(segment -> matchesLeader(segment, segment.endOffset()))
                        .min(Comparator.comparingLong(RemoteSegment::endOffset))
                        .orElse(null);
        if (whole != null) {
            download(whole, whole.endOffset() + 1, timeoutMs);
            return;
        }
        for (RemoteSegment segment : segments) {
            if (matchesLeader(segment, offset - 1)) {
                download(segment, offset, Math.max(timeoutMs, REPLAY_TIMEOUT_MS));
                return;
            }
        }
        onFailure.accept(
                "the remote log metadata lists no segment with the leader's offset "
                        + (offset - 1));
    }

    private void download(RemoteSegment segment, long nextOffset, long limitMs) {
        await(
                "downloading the state of " + segment,
                limitMs,
                lookups.stateAt(segment, nextOffset),
                onSuccess);
    }

    /// Whether the segment's records up to and including `at` are the leader's.
    private boolean matchesLeader(RemoteSegment segment, long at) {
        CompletableFuture<Long> end = epochEnds.get(epochAt(segment, at));
        return end != null && at < end.resultNow();
    }

    private static int epochAt(RemoteSegment segment, long at) {
        return LeaderEpochs.of(segment.epochs()).epochForOffset(at);
    }

    /// Continues with `next` on the event loop, or fails the attempt.
    private <T> void await(
            String activity, long limitMs, CompletableFuture<T> result, Consumer<T> next) {
        Runnable expire =
                () -> {
                    cancel();
                    onFailure.accept(activity + " timed out after " + limitMs + " ms");
                };
        step = new Step(result, loop.schedule(limitMs, expire));
        // If the event loop has shut down, so has the fetcher.
        var _ = result.handle((value, failure) -> loop.tryExecute(() -> end(value, failure, next)));
    }

    private <T> void end(T value, @Nullable Throwable failure, Consumer<T> next) {
        if (step == null) {
            return;
        }
        step.timer().cancel();
        step = null;
        if (failure != null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            onFailure.accept(String.valueOf(cause == null ? failure : cause.getMessage()));
            return;
        }
        try {
            next.accept(value);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("replicating " + partition, bug);
            onFailure.accept(bug.toString());
        }
    }
}
