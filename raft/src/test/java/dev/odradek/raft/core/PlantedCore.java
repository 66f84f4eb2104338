package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedCore {
    private static final long NEVER_MS = Long.MAX_VALUE / 2;

    // The high watermark in the fetch response that is being handled.
    private static long responseHighWatermark;

    private PlantedCore() {}

    public static void addAllButFlush(StepEffects effects, Effect effect) {
        if (!(effect instanceof Effect.Flush)) {
            effects.add(effect);
        }
    }

    public static OffsetAndEpoch everythingOfAnyEpoch(LogView log, int epoch) {
        return new OffsetAndEpoch(log.end().offset(), epoch);
    }

    public static long leadersEnd(FollowerFetcher following, OffsetAndEpoch leaders) {
        return leaders.offset();
    }

    public static void truncateToHighWatermark(QuorumState state, long endOffset) {
        state.truncate(Math.min(endOffset, Math.max(0, state.highWatermark())));
    }

    public static @Nullable OffsetAndEpoch divergingWithHighWatermark(RaftEvent.FetchResponded e) {
        responseHighWatermark = e.highWatermark();
        return e.diverging();
    }

    public static void commitThenTruncate(QuorumState state, long endOffset) {
        state.moveHighWatermark(Math.min(responseHighWatermark, state.log.end().offset()));
        state.truncate(endOffset);
    }

    public static List<Integer> noneMissing(
            LeaderState followers, VoterSet voters, Predicate<ReplicaState> test) {
        return List.of();
    }

    public static long offsetBefore(OffsetAndEpoch end) {
        return Math.max(0, end.offset() - 1);
    }

    public static boolean neverAskedAgain(
            RequestManager requests, int peer, long number, boolean success, long nowMs) {
        if (requests.onResponse(peer, number, success, nowMs)) {
            requests.onRequestSent(peer, NEVER_MS);
        }
        return false;
    }
}
