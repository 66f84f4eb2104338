package dev.odradek.broker.coordinator;

import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.wire.message.WriteShareGroupStateRequest.PartitionData;
import dev.odradek.wire.message.WriteShareGroupStateResponse.PartitionResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the writes to each share partition in order, even across retries. At most one write per
/// partition is in flight, and writes that arrive in the meantime are merged.
///
/// Thread-safe: the monitor guards the map.
final class ShareStateWriteQueue {
    /// A write on behalf of one or more callers.
    record Write(
            SharePartitionKey key,
            Part<PartitionData> part,
            List<Consumer<Part<PartitionResult>>> callers) {}

    private final Map<SharePartitionKey, ArrayDeque<Write>> waiting = new HashMap<>();

    /// @return `write` if it may be sent now, or null if it was queued
    synchronized @Nullable Write add(Write write) {
        ArrayDeque<Write> before = waiting.get(write.key());
        if (before == null) {
            waiting.put(write.key(), new ArrayDeque<>(1));
            return write;
        }
        Write last = before.peekLast();
        if (last != null && haveSameEpochs(last, write)) {
            before.removeLast();
            before.add(merge(last, write));
        } else {
            before.add(write);
        }
        return null;
    }

    /// Completes the in-flight write of a partition.
    ///
    /// @return the next write to send, or null if none is queued
    synchronized @Nullable Write next(SharePartitionKey key) {
        ArrayDeque<Write> left = waiting.get(key);
        Write next = left == null ? null : left.poll();
        if (next == null) {
            waiting.remove(key);
        }
        return next;
    }

    /// Writes with different epochs cannot be merged, because the coordinator may fence one of them
    /// and accept the other.
    private static boolean haveSameEpochs(Write one, Write other) {
        PartitionData first = one.part().content();
        PartitionData second = other.part().content();
        return first.leaderEpoch() == second.leaderEpoch()
                && first.stateEpoch() == second.stateEpoch();
    }

    /// Merges two writes by concatenating their batches, which the coordinator combines.
    private static Write merge(Write earlier, Write later) {
        PartitionData first = earlier.part().content();
        PartitionData second = later.part().content();
        var batches = new ArrayList<>(first.stateBatches());
        batches.addAll(second.stateBatches());
        var callers = new ArrayList<>(earlier.callers());
        callers.addAll(later.callers());
        PartitionData ahead =
                second.startOffset() == -1 || second.startOffset() >= first.startOffset()
                        ? second
                        : first;
        var both =
                new PartitionData()
                        .partition(second.partition())
                        .leaderEpoch(second.leaderEpoch())
                        .stateEpoch(second.stateEpoch())
                        .startOffset(Math.max(first.startOffset(), second.startOffset()))
                        .deliveryCompleteCount(ahead.deliveryCompleteCount())
                        .stateBatches(batches);
        return new Write(later.key(), new Part<>(later.part().topicId(), both), callers);
    }
}
