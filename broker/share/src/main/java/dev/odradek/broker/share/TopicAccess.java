package dev.odradek.broker.share;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.FetchRights;
import dev.odradek.broker.share.ShareSession.Shared;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A member's read authorization for the topics in its request or session.
final class TopicAccess {
    private final Map<Uuid, ErrorCode> refusals;

    private TopicAccess(Map<Uuid, ErrorCode> refusals) {
        this.refusals = refusals;
    }

    /// Authorizes the topics of `partitions`.
    ///
    /// @param then called on `loop`; before this method returns, unless a blocking authorizer has
    ///   to be consulted
    static void find(
            FetchRights rights,
            List<Shared> partitions,
            TaskQueue loop,
            Consumer<TopicAccess> then) {
        var refusals = new HashMap<Uuid, ErrorCode>();
        if (!rights.equals(FetchRights.ALL)) {
            try {
                for (Shared each : partitions) {
                    if (!refusals.containsKey(each.topicId())) {
                        refusals.put(each.topicId(), rights.refusal(key(each), false));
                    }
                }
            } catch (FetchRights.UnknownYetException _) {
                rights.ask(
                        partitions.stream().map(TopicAccess::key).toList(),
                        false,
                        () -> loop.execute(() -> find(rights, partitions, loop, then)));
                return;
            }
        }
        then.accept(new TopicAccess(refusals));
    }

    private static FetchKey key(Shared partition) {
        return new FetchKey(partition.topicId(), "", partition.partition());
    }

    /// Returns the error that denies access to a partition, or NONE if reading is allowed.
    ErrorCode refusal(Shared partition) {
        return refusals.getOrDefault(partition.topicId(), ErrorCode.NONE);
    }
}
