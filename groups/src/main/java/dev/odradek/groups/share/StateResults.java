package dev.odradek.groups.share;

import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The outcome of a request to the share coordinators.
///
/// @param errors the error of each partition, in request order; [ErrorCode#NONE] for success
record StateResults(Map<SharePartitionKey, ErrorCode> errors) {
    /// Returns the first error of the selected partitions, or [ErrorCode#NONE].
    ErrorCode firstError(Predicate<SharePartitionKey> selected) {
        return errors.entrySet().stream()
                .filter(each -> each.getValue() != ErrorCode.NONE && selected.test(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(ErrorCode.NONE);
    }

    /// Returns the selected partitions that succeeded, by topic.
    Map<Uuid, Set<Integer>> succeeded(Predicate<SharePartitionKey> selected) {
        return byTopic(selected.and(key -> errors.get(key) == ErrorCode.NONE));
    }

    /// Returns the selected partitions that failed, by topic.
    Map<Uuid, Set<Integer>> failed(Predicate<SharePartitionKey> selected) {
        return byTopic(selected.and(key -> errors.get(key) != ErrorCode.NONE));
    }

    private Map<Uuid, Set<Integer>> byTopic(Predicate<SharePartitionKey> selected) {
        var topics = new HashMap<Uuid, Set<Integer>>();
        for (SharePartitionKey key : errors.keySet()) {
            if (selected.test(key)) {
                topics.computeIfAbsent(key.topicId(), _ -> new HashSet<>()).add(key.partition());
            }
        }
        return topics;
    }
}
