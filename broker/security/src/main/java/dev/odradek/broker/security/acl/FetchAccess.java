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

/// What one fetch may read: consumers the topics that they may read, followers everything or
/// nothing. Each is asked once, however many partitions it has.
final class FetchAccess implements FetchRights {
    private final CheckedRequest<?, ?> request;
    private final int topicIdsSince;
    private final long changes;
    private final @Nullable Aside aside;

    /// Why a resource must not be read, by its name.
    private final Map<String, ErrorCode> known = new HashMap<>();

    /// What was to be known last, and is not.
    private @Nullable String missing;

    /// @param topicIdsSince first version of the request that identifies topics by id
    /// @param aside asks the authorizer; null when that answers at once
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

    /// The resource on which a fetcher needs permission; null for an unknown topic id.
    private @Nullable String resource(FetchKey partition, boolean isFollower) {
        return isFollower
                ? ResourceType.CLUSTER_NAME
                : request.topicName(topicIdsSince, partition.topicId(), partition.topic());
    }

    /// @param names one for each partition
    private void ask(List<String> names, boolean isFollower) {
        AclOperation operation = isFollower ? AclOperation.CLUSTER_ACTION : AclOperation.READ;
        ResourceType type = isFollower ? ResourceType.CLUSTER : ResourceType.TOPIC;
        // Stays where there is no answer, whatever the reason.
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
            // Its reason is in the log.
        }
    }
}
