package dev.odradek.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.JoinGroupRequest.JoinGroupRequestProtocol;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.SyncGroupRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Sends one group requests that no regular client sends: members change their protocols, use each
/// other's IDs, and switch between the classic and the consumer protocol. Meanwhile, writes are
/// delayed and fail. No operation may throw, because a failed assertion stops the whole shard, and
/// every request must complete exactly once.
final class OddRequestSchedule {
    private static final List<String> PROTOCOLS = List.of("x", "y", "");
    private static final List<String> INSTANCES = List.of("one", "two", "three");

    /// A subscription to topic `t` in version 0 of the consumer protocol.
    private static final byte[] SUBSCRIPTION = {0, 0, 0, 0, 0, 1, 0, 1, 't', -1, -1, -1, -1};

    private static final int RECENT_MEMBERS = 4;

    private record Member(String id, int generation) {}

    private final Random random;
    private final boolean upgrades;
    private final List<Member> members = new ArrayList<>(List.of(new Member("m", 0)));
    private final List<CapturedResponse<JoinGroupResponse>> joins = new ArrayList<>();
    private final List<CapturedResponse<?>> responses = new ArrayList<>();
    private GroupScenario scenario = GroupScenario.withTopic();

    OddRequestSchedule(Random random) {
        this.random = random;
        upgrades = random.nextBoolean();
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            step();
            collectMembers();
            responses.add(scenario.sendDescribe());
        }
        failover();
        assertThat(responses).filteredOn(response -> response.count() != 1).isEmpty();
    }

    private void step() {
        switch (random.nextInt(27)) {
            case 0, 1, 2, 3, 4 -> join("", instanceId());
            case 5, 6, 7 -> join(member().id(), random.nextInt(4) == 0 ? instanceId() : null);
            case 8, 9, 10, 11 -> sync(member());
            case 12 -> leave("", instanceId());
            case 13 -> leave(member().id(), null);
            case 14, 15 -> {
                if (upgrades) {
                    consumerHeartbeat();
                }
            }
            case 16, 17 -> scenario.advance(random.nextInt(7_000));
            case 18 -> scenario.setAutoCommit(random.nextInt(3) != 0);
            case 19 -> scenario.setAutoAppend(false);
            case 20, 21 -> append();
            case 22, 23, 24 -> joinStableGroupDuringWrite();
            default -> rareStep();
        }
    }

    /// Tries to make the group stable, and then lets members join while a write is incomplete.
    /// Single random steps rarely reach this state.
    private void joinStableGroupDuringWrite() {
        scenario.failAppends(null);
        scenario.setAutoAppend(true);
        scenario.setAutoCommit(true);
        scenario.advance(GroupScenario.INITIAL_DELAY_MS);
        collectMembers();
        recentMembers().forEach(this::sync);
        scenario.setAutoAppend(random.nextBoolean());
        scenario.setAutoCommit(false);
        for (int i = random.nextInt(1, 5); i > 0; i--) {
            join("", instanceId());
        }
        append();
        scenario.setAutoCommit(true);
    }

    private void rareStep() {
        switch (random.nextInt(8)) {
            case 0 -> failover();
            case 1 -> scenario.advance(70_000);
            case 2 -> {
                var request = new DeleteGroupsRequest().groupsNames(List.of("g"));
                responses.add(scenario.send(Apis.DELETE_GROUPS, 2, request));
            }
            case 3 -> scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
            default ->
                    responses.add(scenario.commit(GroupScenario.commitRequest("", -1, 1, null), 8));
        }
    }

    private void append() {
        scenario.failAppends(random.nextBoolean() ? ErrorCode.NOT_ENOUGH_REPLICAS : null);
        scenario.setAutoAppend(true);
        scenario.failAppends(null);
    }

    private void join(String memberId, @Nullable String instanceId) {
        var request = GroupScenario.joinRequest(memberId, instanceId);
        request.protocols().clear();
        for (int i = random.nextInt(4); i > 0; i--) {
            request.protocols()
                    .add(
                            new JoinGroupRequestProtocol()
                                    .name(pick(PROTOCOLS))
                                    .metadata(
                                            random.nextInt(20) == 0 ? new byte[1] : SUBSCRIPTION));
        }
        if (random.nextInt(20) == 0) {
            request.protocolType(pick(List.of("", "connect")));
        }
        request.rebalanceTimeoutMs(pick(List.of(-1, 0, 3_000, 3_000, 60_000)));
        int version = pick(instanceId == null ? List.of(0, 3, 9) : List.of(5, 9));
        var response = scenario.join(request, version);
        joins.add(response);
        responses.add(response);
    }

    private void sync(Member member) {
        var request =
                new SyncGroupRequest()
                        .groupId("g")
                        .memberId(member.id())
                        .generationId(member.generation());
        responses.add(scenario.send(Apis.SYNC_GROUP, 5, request));
    }

    private void leave(String memberId, @Nullable String instanceId) {
        var request = GroupScenario.leaveRequest(memberId, instanceId);
        responses.add(scenario.send(Apis.LEAVE_GROUP, 5, request));
    }

    private void consumerHeartbeat() {
        String instanceId = instanceId();
        var request =
                new ConsumerGroupHeartbeatRequest()
                        .groupId("g")
                        .memberId(random.nextBoolean() ? "m" : member().id())
                        .instanceId(instanceId)
                        .memberEpoch(random.nextInt(instanceId == null ? -1 : -2, 2))
                        .rebalanceTimeoutMs(30_000)
                        .subscribedTopicNames(List.of("t"))
                        .topicPartitions(List.of());
        responses.add(scenario.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, request));
    }

    private void failover() {
        scenario.shard().unload(scenario.nowMs());
        scenario =
                random.nextBoolean()
                        ? scenario.failoverDuringCompaction(
                                random.nextInt(scenario.log().size() + 1))
                        : scenario.failover(random.nextInt(1, 5), MigrationPolicy.BIDIRECTIONAL);
    }

    private void collectMembers() {
        for (var join : joins) {
            if (join.isDone() && !join.isFailed() && !join.get().memberId().isEmpty()) {
                members.add(new Member(join.get().memberId(), join.get().generationId()));
            }
        }
        joins.removeIf(CapturedResponse::isDone);
    }

    private Member member() {
        return pick(recentMembers());
    }

    private List<Member> recentMembers() {
        return members.subList(Math.max(0, members.size() - RECENT_MEMBERS), members.size());
    }

    private @Nullable String instanceId() {
        return random.nextInt(4) == 0 ? null : pick(INSTANCES);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
