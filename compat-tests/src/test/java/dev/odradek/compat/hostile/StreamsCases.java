package dev.odradek.compat.hostile;

import static dev.odradek.compat.hostile.Case.better;
import static dev.odradek.compat.hostile.Case.same;
import static dev.odradek.compat.hostile.Wire.frame;

import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.ApiKeys;

/// Invalid requests of streams group members, and invalid topologies.
final class StreamsCases {
    private StreamsCases() {}

    static List<Case> all() {
        return List.of(
                same(
                        "StreamsGroupHeartbeat with epoch -5",
                        "42",
                        heartbeat("s1", it -> it.setMemberEpoch(-5))),
                same("StreamsGroupHeartbeat with an empty group ID", "42", heartbeat("", _ -> {})),
                same(
                        "StreamsGroupHeartbeat with an empty instance ID",
                        "42",
                        heartbeat("s2", it -> it.setInstanceId(""))),
                same(
                        "StreamsGroupHeartbeat of an unknown member",
                        "0 25",
                        heartbeat("s3", _ -> {}),
                        heartbeat(
                                "s3",
                                it -> it.setMemberId("ghost").setMemberEpoch(9).setTopology(null))),
                same(
                        "StreamsGroupHeartbeat with a regular expression",
                        "42",
                        reading("s4", it -> it.setSourceTopicRegex(List.of(".*")))),
                same(
                        "StreamsGroupHeartbeat that reads __consumer_offsets",
                        "130",
                        reading("s5", it -> it.setSourceTopics(List.of("__consumer_offsets")))),
                same(
                        "StreamsGroupHeartbeat with a topic that cannot exist",
                        "130",
                        reading("s6", it -> it.setSourceTopics(List.of("a/b")))),
                same(
                        "StreamsGroupHeartbeat of a topology that reads what it writes",
                        "130",
                        reading(
                                "s7",
                                it ->
                                        it.setSourceTopics(List.of())
                                                .setRepartitionSinkTopics(List.of("loop"))
                                                .setRepartitionSourceTopics(
                                                        List.of(new TopicInfo().setName("loop"))))),
                better(
                        "StreamsGroupHeartbeat with a copartition index out of range",
                        "-1",
                        "130",
                        reading(
                                "s8",
                                it ->
                                        it.setCopartitionGroups(
                                                List.of(
                                                        new CopartitionGroup()
                                                                .setSourceTopics(
                                                                        List.of((short) 7)))))),
                better(
                        "StreamsGroupHeartbeat with a negative topology epoch",
                        "-1",
                        "130",
                        heartbeat("s9", it -> it.topology().setEpoch(-1))),
                better(
                        "StreamsGroupHeartbeat with an endpoint, but without its source topic",
                        "-1",
                        "0",
                        heartbeat(
                                "s10",
                                it -> {
                                    it.setUserEndpoint(new Endpoint().setHost("h").setPort(1));
                                    it.topology()
                                            .subtopologies()
                                            .getFirst()
                                            .setSourceTopics(List.of("not-there"));
                                })));
    }

    private static byte[] reading(String groupId, Consumer<Subtopology> change) {
        return heartbeat(groupId, it -> change.accept(it.topology().subtopologies().getFirst()));
    }

    private static byte[] heartbeat(
            String groupId, Consumer<StreamsGroupHeartbeatRequestData> change) {
        var subtopology =
                new Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of(HostileInput.EMPTY));
        var request =
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(groupId)
                        .setMemberId("AAAAAAAAAAAAAAAAAAAAAQ")
                        .setRebalanceTimeoutMs(30_000)
                        .setProcessId("process")
                        .setActiveTasks(List.of())
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of())
                        .setTopology(new Topology().setSubtopologies(List.of(subtopology)));
        change.accept(request);
        return frame(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, request);
    }
}
