package dev.odradek.broker.share;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A member's read authorization for the topics in its request or session.
final class TopicAccess {
    private final Map<Uuid, ErrorCode> errors;

    private TopicAccess(Map<Uuid, ErrorCode> errors) {
        this.errors = errors;
    }

    /// Authorizes the topics of `partitions`.
    ///
    /// @param callback called on `loop`; before this method returns, unless a blocking authorizer
    ///   has to be consulted. Never called if `loop` shuts down in the meantime
    static void authorize(
            FetchAuthorization authorization,
            List<PartitionId> partitions,
            TaskQueue loop,
            Consumer<TopicAccess> callback) {
        var errors = new HashMap<Uuid, ErrorCode>();
        if (!authorization.equals(FetchAuthorization.ALLOW_ALL)) {
            try {
                for (PartitionId each : partitions) {
                    if (!errors.containsKey(each.topicId())) {
                        errors.put(
                                each.topicId(), authorization.authorizationError(key(each), false));
                    }
                }
            } catch (FetchAuthorization.AuthorizationPendingException _) {
                authorization.authorizeAsync(
                        partitions.stream().map(TopicAccess::key).toList(),
                        false,
                        () ->
                                loop.tryExecute(() ->
                                        authorize(authorization, partitions, loop, callback)));
                return;
            }
        }
        callback.accept(new TopicAccess(errors));
    }

    private static FetchKey key(PartitionId partition) {
        return new FetchKey(partition.topicId(), "", partition.partition());
    }

    /// Returns the error that denies access to a partition, or NONE if reading is allowed.
    ErrorCode errorFor(PartitionId partition) {
        return errors.getOrDefault(partition.topicId(), ErrorCode.NONE);
    }
}
