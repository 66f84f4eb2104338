package org.example;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionPermanentFailureException;
import org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.streams.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignorException;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;

/// Plug-ins for streams groups.
public final class UserStreamsPlugins {
    private UserStreamsPlugins() {}

    /// Gives each member the tasks of subtopology 0 for which it reports offsets, and the standbys
    /// that it has. Fails if a member lacks a rack-aware tag.
    public static class ByOffsets implements TaskAssignor {
        @Override
        public String name() {
            return "offsets";
        }

        @Override
        public GroupAssignment assign(GroupSpec group, TopologyDescriber topology) {
            var members = new HashMap<String, MemberAssignment>();
            for (String memberId : group.memberIds()) {
                if (!group.memberMetadata(memberId)
                        .clientTags()
                        .keySet()
                        .containsAll(group.configs().rackAwareAssignmentTags())) {
                    throw new TaskAssignorException("A tag is missing");
                }
                var state = group.memberAssignmentState(memberId);
                members.put(
                        memberId,
                        new MemberAssignment(
                                Map.of(
                                        "0",
                                        state.taskOffsets().getOrDefault("0", Map.of()).keySet()),
                                state.standbyTasks()));
            }
            return new GroupAssignment(members);
        }
    }

    /// Has the same name as its superclass.
    public static class Namesake extends ByOffsets {}

    /// Has the name of the built-in assignor.
    public static class Reserved extends ByOffsets {
        @Override
        public String name() {
            return "sticky";
        }
    }

    /// Fails in the way that the group ID names.
    public static class FailingStore implements StreamsGroupTopologyDescriptionPlugin {
        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public CompletableFuture<Void> setTopology(
                String groupId, int epoch, StreamsGroupTopologyDescription description) {
            return failure(groupId);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(String groupId) {
            return failure(groupId);
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescription> getTopology(
                String groupId, int epoch) {
            return failure(groupId);
        }

        private static <T> CompletableFuture<T> failure(String groupId) {
            return CompletableFuture.failedFuture(
                    switch (groupId) {
                        case "permanent" ->
                                new StreamsTopologyDescriptionPermanentFailureException(
                                        "too large");
                        case "transient" -> new IllegalStateException("try later");
                        default -> throw new IllegalStateException("a bug");
                    });
        }

        @Override
        public void close() {}
    }
}
