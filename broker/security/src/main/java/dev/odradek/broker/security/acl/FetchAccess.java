package dev.odradek.broker.security.acl;

import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.FetchRights;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The read permissions of one fetch request. A consumer is authorized per topic, a follower for
/// all partitions or none. Each resource is checked once, regardless of its number of partitions.
final class FetchAccess implements FetchRights {
    private final CheckedRequest<?, ?> request;
    private final int topicIdsSince;
    private final long changes;
    private final @Nullable Aside aside;

    /// The authorization result by resource name: NONE if reading is allowed, otherwise the error.
    private final Map<String, ErrorCode> known = new HashMap<>();

    /// The last resource that was looked up before its result was available.
    private @Nullable String missing;

    /// @param topicIdsSince the first version of the request that identifies topics by ID
    /// @param aside runs the authorizer calls; null if the authorizer never blocks
    FetchAccess(
            CheckedRequest<?, ?> request, int topicIdsSince, long changes, @Nullable Aside aside) {
        this.topicIdsSince = topicIdsSince;
        this.request = request;
        this.changes = changes;
        this.aside = aside;
    }

    @Override
    public long changes() {
        return changes;
    }

    @Override
    public ErrorCode refusal(FetchKey partition, boolean isFollower) {
        String name = resource(partition, isFollower);
        if (name == null) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        }
        ErrorCode answer = known.get(name);
        if (answer == null && aside == null) {
            ask(List.of(name), isFollower);
            answer = known.get(name);
        }
        if (answer == null) {
            missing = name;
            throw UnknownYetException.INSTANCE;
        }
        return answer;
    }

    @Override
    public void ask(List<FetchKey> partitions, boolean isFollower, Runnable onAnswer) {
        List<String> names = new ArrayList<>(partitions.size() + 1);
        for (FetchKey partition : partitions) {
            String name = resource(partition, isFollower);
            if (name != null && !known.containsKey(name)) {
                names.add(name);
            }
        }
        if (missing != null && !known.containsKey(missing) && !names.contains(missing)) {
            names.add(missing);
        }
        Runnable question =
                () -> {
                    try {
                        ask(names, isFollower);
                    } finally {
                        onAnswer.run();
                    }
                };
        if (aside == null) {
            question.run();
        } else {
            aside.run(question);
        }
    }

    /// Returns the resource on which a fetcher needs permission, or null for an unknown topic ID.
    private @Nullable String resource(FetchKey partition, boolean isFollower) {
        return isFollower
                ? ResourceType.CLUSTER_NAME
                : request.topicName(topicIdsSince, partition.topicId(), partition.topic());
    }

    /// @param names the resource name of each partition
    private void ask(List<String> names, boolean isFollower) {
        AclOperation operation = isFollower ? AclOperation.CLUSTER_ACTION : AclOperation.READ;
        ResourceType type = isFollower ? ResourceType.CLUSTER : ResourceType.TOPIC;
        // This error remains in place if the authorizer fails for any reason.
        names.forEach(name -> known.put(name, ErrorCode.UNKNOWN_SERVER_ERROR));
        try {
            request.foresee(operation, type, Action.Purpose.ACCESS, names, name -> name);
            for (String name : Set.copyOf(names)) {
                known.put(
                        name,
                        request.may(operation, type, name)
                                ? ErrorCode.NONE
                                : ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            }
        } catch (Authorizer.NoAnswerException _) {
            // The cause has already been logged.
        }
    }
}
