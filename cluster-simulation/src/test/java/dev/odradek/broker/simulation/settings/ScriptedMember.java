package dev.odradek.broker.simulation.settings;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import java.util.List;
import java.util.function.UnaryOperator;

/// A member of [SettingsFixture#GROUP] that sends a heartbeat only when a test calls for one. Node
/// 1 is its coordinator.
final class ScriptedMember {
    enum Protocol {
        CONSUMER,
        SHARE,
        STREAMS
    }

    /// The fields that the responses of all protocols have.
    record Beat(short errorCode, int epoch, int intervalMs) {}

    private final SettingsFixture test;
    private final Protocol protocol;
    private final String id;
    private int epoch;

    ScriptedMember(SettingsFixture test, Protocol protocol, String id) {
        this.test = test;
        this.protocol = protocol;
        this.id = id;
    }

    /// Sends a heartbeat. The first one joins the group.
    Beat beat() {
        return switch (protocol) {
            case CONSUMER -> {
                var response =
                        consumerBeat(request ->
                                request.subscribedTopicNames(List.of(SettingsFixture.TOPIC)));
                yield new Beat(response.errorCode(), epoch, response.heartbeatIntervalMs());
            }
            case SHARE -> {
                var response = shareBeat();
                yield new Beat(response.errorCode(), epoch, response.heartbeatIntervalMs());
            }
            case STREAMS -> {
                var response = streamsBeat();
                yield new Beat(response.errorCode(), epoch, response.heartbeatIntervalMs());
            }
        };
    }

    ConsumerGroupHeartbeatResponse consumerBeat(
            UnaryOperator<ConsumerGroupHeartbeatRequest> subscribe) {
        var request =
                new ConsumerGroupHeartbeatRequest()
                        .groupId(SettingsFixture.GROUP)
                        .memberId(id)
                        .memberEpoch(epoch);
        if (epoch == 0) {
            request.rebalanceTimeoutMs(300_000).topicPartitions(List.of());
        }
        var response = test.call(1, Apis.CONSUMER_GROUP_HEARTBEAT, subscribe.apply(request));
        epoch = response.memberEpoch();
        return response;
    }

    ShareGroupHeartbeatResponse shareBeat() {
        var response =
                test.call(
                        1,
                        Apis.SHARE_GROUP_HEARTBEAT,
                        new ShareGroupHeartbeatRequest()
                                .groupId(SettingsFixture.GROUP)
                                .memberId(id)
                                .memberEpoch(epoch)
                                .subscribedTopicNames(List.of(SettingsFixture.TOPIC)));
        epoch = response.memberEpoch();
        return response;
    }

    /// The topology has one stateful task, whose changelog is the topic `changelog`.
    StreamsGroupHeartbeatResponse streamsBeat() {
        var request =
                new StreamsGroupHeartbeatRequest()
                        .groupId(SettingsFixture.GROUP)
                        .memberId(id)
                        .memberEpoch(epoch);
        if (epoch == 0) {
            var subtopology =
                    new StreamsGroupHeartbeatRequest.Subtopology()
                            .subtopologyId("0")
                            .sourceTopics(List.of(SettingsFixture.TOPIC))
                            .stateChangelogTopics(
                                    List.of(
                                            new StreamsGroupHeartbeatRequest.TopicInfo()
                                                    .name("changelog")));
            request.rebalanceTimeoutMs(300_000)
                    .processId(id)
                    .topology(
                            new StreamsGroupHeartbeatRequest.Topology()
                                    .subtopologies(List.of(subtopology)))
                    .activeTasks(List.of())
                    .standbyTasks(List.of())
                    .warmupTasks(List.of());
        }
        var response = test.call(1, Apis.STREAMS_GROUP_HEARTBEAT, request);
        epoch = response.memberEpoch();
        return response;
    }
}
