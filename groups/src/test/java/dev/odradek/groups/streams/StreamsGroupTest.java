package dev.odradek.groups.streams;

import static dev.odradek.groups.GroupScenario.INITIAL_DELAY_MS;
import static dev.odradek.groups.GroupScenario.commitRequest;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.CopartitionGroup;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TopicInfo;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Topology;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests streams groups from the members' point of view. [StreamsGroupsAgreeWithKafkaTest] compares
/// the behavior with Kafka's.
class StreamsGroupTest {
    private static final String CHANGELOG = "g-counts-changelog";

    private final GroupScenario scenario = new GroupScenario();

    StreamsGroupTest() {
        scenario.topics().put("words", 2);
        scenario.streams(new StreamsSettings.PerGroup(45_000, 5_000, 0, 0, 0));
    }

    private static Topology counting() {
        var subtopology =
                new Subtopology()
                        .subtopologyId("0")
                        .sourceTopics(List.of("words"))
                        .stateChangelogTopics(List.of(new TopicInfo().name(CHANGELOG)));
        return new Topology().subtopologies(List.of(subtopology));
    }

    private static StreamsGroupHeartbeatRequest heartbeat(String memberId, int epoch) {
        return new StreamsGroupHeartbeatRequest()
                .groupId("g")
                .memberId(memberId)
                .memberEpoch(epoch);
    }

    private static StreamsGroupHeartbeatRequest joining(String memberId, Topology topology) {
        return heartbeat(memberId, 0)
                .topology(topology)
                .processId(memberId)
                .rebalanceTimeoutMs(30_000)
                .activeTasks(List.of())
                .standbyTasks(List.of())
                .warmupTasks(List.of());
    }

    private StreamsGroupHeartbeatResponse ask(StreamsGroupHeartbeatRequest request) {
        return scenario.ask(Apis.STREAMS_GROUP_HEARTBEAT, 0, request).get();
    }

    /// @return "subtopology-partition" for each active task, or "unchanged" if the response has no
    ///   assignment
    private static List<String> tasks(StreamsGroupHeartbeatResponse response) {
        return response.activeTasks() == null
                ? List.of("unchanged")
                : response.activeTasks().stream()
                        .flatMap(each ->
                                each.partitions().stream().map(p -> each.subtopologyId() + "-" + p))
                        .toList();
    }

    private static TaskIds owned(Integer... partitions) {
        return new TaskIds().subtopologyId("0").partitions(List.of(partitions));
    }

    @Test
    void endpointsListOnlyPartitionsThatExist() {
        scenario.topics().put("small", 1);
        scenario.streams(GroupScenario.STREAMS);
        var both = new Subtopology().subtopologyId("0").sourceTopics(List.of("words", "small"));
        var topology = new Topology().subtopologies(List.of(both));
        var endpoint = new StreamsGroupHeartbeatRequest.Endpoint().host("localhost");
        int a = ask(joining("a", topology).userEndpoint(endpoint)).memberEpoch();
        int b = ask(joining("b", topology).userEndpoint(endpoint)).memberEpoch();
        scenario.advance(GroupScenario.INITIAL_DELAY_MS);
        ask(heartbeat("a", a));

        var endpoints = ask(heartbeat("b", b)).partitionsByUserEndpoint();

        assertThat(endpoints)
                .flatExtracting(each -> each.activePartitions())
                .extracting(each -> each.topic() + each.partitions())
                .containsExactlyInAnyOrder("words[0]", "words[1]", "small[0]");
    }

    @Test
    void knownMemberRejoinsAFullGroup() {
        ask(joining("a", counting()));
        GroupScenario full = scenario.failover(1, MigrationPolicy.DISABLED);

        var known = full.ask(Apis.STREAMS_GROUP_HEARTBEAT, 0, joining("a", counting()));
        var other = full.ask(Apis.STREAMS_GROUP_HEARTBEAT, 0, joining("b", counting()));

        assertThat(known.get().errorCode()).isZero();
        assertThat(other.get().errorCode()).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED.code());
    }

    @Test
    void thereAreTasksOnceTheInternalTopicsAreThere() {
        StreamsGroupHeartbeatResponse first = ask(joining("a", counting()));

        assertThat(tasks(first)).isEmpty();
        assertThat(first.status())
                .singleElement()
                .satisfies(status -> {
                    assertThat(status.statusCode())
                            .isEqualTo(StatusCode.MISSING_INTERNAL_TOPICS.code());
                    assertThat(status.statusDetail()).contains(CHANGELOG);
                });
        assertThat(scenario.takeMissingTopics())
                .containsExactly(
                        new CreatableTopic()
                                .name(CHANGELOG)
                                .numPartitions(2)
                                .replicationFactor((short) -1));

        scenario.topics().put(CHANGELOG, 2);
        assertThat(tasks(ask(heartbeat("a", first.memberEpoch())))).containsExactly("0-0", "0-1");
        assertThat(scenario.takeMissingTopics()).isEmpty();
    }

    @Test
    void aTaskGoesToANewMemberWhenTheOldOneHasGivenItUp() {
        scenario.topics().put(CHANGELOG, 2);
        StreamsGroupHeartbeatResponse first = ask(joining("a", counting()));
        assertThat(tasks(first)).containsExactly("0-0", "0-1");

        StreamsGroupHeartbeatResponse second = ask(joining("b", counting()));
        assertThat(tasks(second)).isEmpty();

        StreamsGroupHeartbeatResponse told =
                ask(
                        heartbeat("a", first.memberEpoch())
                                .activeTasks(List.of(owned(0, 1)))
                                .standbyTasks(List.of())
                                .warmupTasks(List.of()));
        assertThat(tasks(told)).containsExactly("0-0");
        assertThat(tasks(ask(heartbeat("b", second.memberEpoch())))).containsExactly("unchanged");
        ask(
                heartbeat("a", told.memberEpoch())
                        .activeTasks(List.of(owned(0)))
                        .standbyTasks(List.of())
                        .warmupTasks(List.of()));
        assertThat(tasks(ask(heartbeat("b", second.memberEpoch())))).containsExactly("0-1");
    }

    @Test
    void theFirstAssignmentWaitsForMoreMembers() {
        scenario.topics().put(CHANGELOG, 2);
        scenario.streams(new StreamsSettings.PerGroup(45_000, 5_000, 0, INITIAL_DELAY_MS, 0));

        StreamsGroupHeartbeatResponse first = ask(joining("a", counting()));
        StreamsGroupHeartbeatResponse second = ask(joining("b", counting()));
        assertThat(tasks(first)).isEmpty();
        assertThat(tasks(second)).isEmpty();

        scenario.advance(INITIAL_DELAY_MS);
        assertThat(tasks(ask(heartbeat("a", first.memberEpoch())))).hasSize(1);
        assertThat(tasks(ask(heartbeat("b", second.memberEpoch())))).hasSize(1);
    }

    @Test
    void anotherCoordinatorGoesOnWithTheGroup() {
        scenario.topics().put(CHANGELOG, 2);
        int epoch = ask(joining("a", counting())).memberEpoch();

        GroupScenario next = scenario.failover();

        var answer = next.ask(Apis.STREAMS_GROUP_HEARTBEAT, 0, heartbeat("a", epoch)).get();
        assertThat(answer.errorCode()).isZero();
        assertThat(answer.memberEpoch()).isEqualTo(epoch);
        next.advance(45_000);
        assertThat(next.news())
                .containsExactly(
                        "Member a in group g has failed and was removed (host /127.0.0.1): no" + " heartbeat within the session timeout");
        assertThat(next.list(List.of("empty"), List.of("streams"))).hasSize(1);
    }

    @Test
    void whatDoesNotReachTheLogHasNotHappened() {
        scenario.topics().put(CHANGELOG, 2);
        int epoch = ask(joining("a", counting())).memberEpoch();

        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        var lost = scenario.ask(Apis.STREAMS_GROUP_HEARTBEAT, 0, joining("b", counting()));
        assertThat(lost.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        var stays = scenario.ask(Apis.STREAMS_GROUP_HEARTBEAT, 0, heartbeat("a", -1));
        assertThat(stays.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        scenario.failAppends(null);

        assertThat(tasks(ask(heartbeat("a", epoch)))).containsExactly("unchanged");
        scenario.advance(45_000);
        assertThat(scenario.news()).hasSize(1);
    }

    /// Only an empty group can change its protocol, and it keeps its offsets.
    @Test
    void aGroupChangesItsProtocol() {
        scenario.topics().put(CHANGELOG, 2);
        scenario.commit(commitRequest("", -1, 17, ""), 9).get();

        ask(joining("a", counting()));
        assertThat(ErrorCode.of(scenario.join("").get().errorCode()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        ask(heartbeat("a", -1));
        assertThat(scenario.committedOffset()).isEqualTo(17);

        String memberId = scenario.join("").get().memberId();
        scenario.join(memberId, "range");
        scenario.advance(INITIAL_DELAY_MS);
        assertThat(scenario.list(List.of(), List.of("classic"))).hasSize(1);
        assertThat(scenario.committedOffset()).isEqualTo(17);
        assertThat(ErrorCode.of(ask(joining("a", counting())).errorCode()))
                .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    }

    /// Kafka's coordinator accepts such a topology and may take a long time to process it.
    @Test
    void aTopologyOfVeryManyPartsIsRefused() {
        var topology = new Topology().subtopologies(Collections.nCopies(2_001, new Subtopology()));

        StreamsGroupHeartbeatResponse answer =
                requireNonNull(StreamsGroupHeartbeat.checkRequest(joining("a", topology)));

        assertThat(ErrorCode.of(answer.errorCode())).isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY);
        assertThat(answer.errorMessage())
                .isEqualTo(
                        "The topology has 2001 subtopologies, and must not have more than 2000.");
    }

    /// Kafka's coordinator fails on such a topology.
    @Test
    void aTopologyThatRefersToNothingIsRefused() {
        Topology topology = counting();
        topology.subtopologies()
                .getFirst()
                .copartitionGroups(
                        List.of(new CopartitionGroup().sourceTopics(List.of((short) 7))));

        StreamsGroupHeartbeatResponse answer = ask(joining("a", topology));

        assertThat(ErrorCode.of(answer.errorCode())).isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY);
        assertThat(answer.errorMessage()).contains("subtopology 0");
        assertThat(scenario.log()).isEmpty();
    }
}
