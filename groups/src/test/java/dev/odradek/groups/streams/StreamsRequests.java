package dev.odradek.groups.streams;

import dev.odradek.wire.message.StreamsGroupDescribeRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TopicInfo;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Topology;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import java.util.List;

/// Requests of the members of group `g`, which counts the topic `words`.
final class StreamsRequests {
    static final String CHANGELOG = "g-counts-changelog";

    private StreamsRequests() {}

    static Topology counting() {
        var subtopology =
                new Subtopology()
                        .subtopologyId("0")
                        .sourceTopics(List.of("words"))
                        .stateChangelogTopics(List.of(new TopicInfo().name(CHANGELOG)));
        return new Topology().subtopologies(List.of(subtopology));
    }

    static StreamsGroupHeartbeatRequest heartbeat(String memberId, int epoch) {
        return new StreamsGroupHeartbeatRequest()
                .groupId("g")
                .memberId(memberId)
                .memberEpoch(epoch);
    }

    static StreamsGroupHeartbeatRequest joinRequest(String memberId, Topology topology) {
        return heartbeat(memberId, 0)
                .topology(topology)
                .processId(memberId)
                .rebalanceTimeoutMs(30_000)
                .activeTasks(List.of())
                .standbyTasks(List.of())
                .warmupTasks(List.of());
    }

    /// @return "subtopology-partition" for each active task, or "unchanged" if the response has no
    ///   assignment
    static List<String> tasks(StreamsGroupHeartbeatResponse response) {
        return response.activeTasks() == null
                ? List.of("unchanged")
                : response.activeTasks().stream()
                        .flatMap(each ->
                                each.partitions().stream().map(p -> each.subtopologyId() + "-" + p))
                        .toList();
    }

    static TaskIds owned(Integer... partitions) {
        return new TaskIds().subtopologyId("0").partitions(List.of(partitions));
    }

    static StreamsGroupTopologyDescriptionUpdateRequest descriptionUpdate(String memberId) {
        return new StreamsGroupTopologyDescriptionUpdateRequest().groupId("g").memberId(memberId);
    }

    static StreamsGroupDescribeRequest describeRequest() {
        return new StreamsGroupDescribeRequest()
                .groupIds(List.of("g"))
                .includeTopologyDescription(true);
    }
}
