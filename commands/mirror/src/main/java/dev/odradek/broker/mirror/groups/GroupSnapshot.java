package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// All groups of one cluster that the user can list.
///
/// @param protocolTypes has every group; the type is empty if the group never had a member
/// @param offsets each group has either offsets or an error
record GroupSnapshot(
        Map<String, String> protocolTypes,
        Results<String, Map<TopicPartition, Committed>> offsets,
        Map<String, Boolean> hasMembers) {
    private static final Set<String> READING_TYPES =
            Set.of("consumer", "streams", RemoteGroups.SHARE);

    static CompletableFuture<GroupSnapshot> read(RemoteCluster cluster) {
        var reader = new RemoteGroups(cluster);
        return reader.readWithShareGroups(_ -> true)
                .thenCompose(offsets ->
                        reader.haveMembers(offsets.values().keySet())
                                .thenApply(members -> {
                                    offsets.errors().putAll(members.errors());
                                    offsets.values().keySet().removeAll(members.errors().keySet());
                                    return new GroupSnapshot(
                                            reader.protocolTypes(), offsets, members.values());
                                }));
    }

    Map<TopicPartition, Committed> of(String group) {
        return offsets.values().getOrDefault(group, Map.of());
    }

    boolean isActive(String group) {
        return hasMembers.getOrDefault(group, false);
    }

    boolean hasHadMembers(String group) {
        return isActive(group) || !protocolTypes.getOrDefault(group, "").isEmpty();
    }

    boolean isShareGroup(String group) {
        return RemoteGroups.SHARE.equals(protocolTypes.get(group));
    }

    /// Whether the members read topics, unlike the workers of Kafka Connect.
    boolean readsTopics(String group) {
        return READING_TYPES.contains(protocolTypes.getOrDefault(group, ""));
    }
}
