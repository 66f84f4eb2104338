package dev.odradek.broker.security.acl;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The read permissions of one fetch request. A consumer is authorized per topic, a follower for
/// all partitions or none. Each resource is checked once, regardless of its number of partitions.
final class FetchAccess implements FetchAuthorization {
    private final CheckedRequest<?, ?> request;
    private final int topicIdsSince;
    private final long changes;
    private final @Nullable WorkerPool workers;

    /// The authorization result by resource name: NONE if reading is allowed, otherwise the error.
    private final Map<String, ErrorCode> results = new HashMap<>();

    /// The name of the last resource for which [#authorizationError] threw because its result was
    /// not available yet, or null if there is none.
    private @Nullable String lastUnresolved;

    /// @param topicIdsSince the first version of the request that identifies topics by ID
    /// @param workers run the authorizer calls; null if the authorizer never blocks
    FetchAccess(
            CheckedRequest<?, ?> request,
            int topicIdsSince,
            long changes,
            @Nullable WorkerPool workers) {
        this.topicIdsSince = topicIdsSince;
        this.request = request;
        this.changes = changes;
        this.workers = workers;
    }

    @Override
    public long changeCount() {
        return changes;
    }

    @Override
    public ErrorCode authorizationError(FetchKey partition, boolean isFollower) {
        String name = resource(partition, isFollower);
        if (name == null) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        }
        ErrorCode result = results.get(name);
        if (result == null && workers == null) {
            authorizeAsync(List.of(name), isFollower);
            result = results.get(name);
        }
        if (result == null) {
            lastUnresolved = name;
            throw AuthorizationPendingException.INSTANCE;
        }
        return result;
    }

    @Override
    public void authorizeAsync(List<FetchKey> partitions, boolean isFollower, Runnable onComplete) {
        List<String> names = new ArrayList<>(partitions.size() + 1);
        for (FetchKey partition : partitions) {
            String name = resource(partition, isFollower);
            if (name != null && !results.containsKey(name)) {
                names.add(name);
            }
        }
        if (lastUnresolved != null
                && !results.containsKey(lastUnresolved)
                && !names.contains(lastUnresolved)) {
            names.add(lastUnresolved);
        }
        Runnable task =
                () -> {
                    try {
                        authorizeAsync(names, isFollower);
                    } finally {
                        onComplete.run();
                    }
                };
        if (workers == null) {
            task.run();
        } else {
            workers.tryExecute(task);
        }
    }

    /// Returns the resource on which a fetcher needs permission, or null for an unknown topic ID.
    private @Nullable String resource(FetchKey partition, boolean isFollower) {
        return isFollower
                ? ResourceType.CLUSTER_NAME
                : request.topicName(topicIdsSince, partition.topicId(), partition.topic());
    }

    /// @param names the resource name of each partition
    private void authorizeAsync(List<String> names, boolean isFollower) {
        AclOperation operation = isFollower ? AclOperation.CLUSTER_ACTION : AclOperation.READ;
        ResourceType type = isFollower ? ResourceType.CLUSTER : ResourceType.TOPIC;
        // Store an error first, so that it remains the result if the authorizer fails for any
        // reason.
        names.forEach(name -> results.put(name, ErrorCode.UNKNOWN_SERVER_ERROR));
        try {
            request.preauthorize(operation, type, Action.Purpose.ACCESS, names, name -> name);
            for (String name : new HashSet<>(names)) {
                results.put(
                        name,
                        request.isAllowed(operation, type, name)
                                ? ErrorCode.NONE
                                : ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            }
        } catch (Authorizer.AuthorizerFailedException _) {
            // The cause has already been logged.
        }
    }
}
