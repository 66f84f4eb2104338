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

/// Keeps the writes to each share partition in order, whatever has to be tried again: one is under
/// way, and those that come meanwhile become one write.
///
/// Threads: any; its monitor guards the table.
final class WaitingWrites {
    /// What several callers want written.
    record Write(
            SharePartitionKey key,
            Part<PartitionData> part,
            List<Consumer<Part<PartitionResult>>> callers) {}

    private final Map<SharePartitionKey, ArrayDeque<Write>> waiting = new HashMap<>();

    /// @return `write`, when it may go now
    synchronized @Nullable Write add(Write write) {
        ArrayDeque<Write> before = waiting.get(write.key());
        if (before == null) {
            waiting.put(write.key(), new ArrayDeque<>(1));
            return write;
        }
        Write last = before.peekLast();
        if (last != null && isOfSameEpochs(last, write)) {
            before.removeLast();
            before.add(join(last, write));
        } else {
            before.add(write);
        }
        return null;
    }

    /// The write that was under way is done with.
    ///
    /// @return the one that may go now
    synchronized @Nullable Write next(SharePartitionKey key) {
        ArrayDeque<Write> left = waiting.get(key);
        Write next = left == null ? null : left.poll();
        if (next == null) {
            waiting.remove(key);
        }
        return next;
    }

    /// One of them may be fenced when the other is not.
    private static boolean isOfSameEpochs(Write one, Write other) {
        PartitionData first = one.part().content();
        PartitionData second = other.part().content();
        return first.leaderEpoch() == second.leaderEpoch()
                && first.stateEpoch() == second.stateEpoch();
    }

    /// The coordinator lays the batches over each other.
    private static Write join(Write earlier, Write later) {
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
