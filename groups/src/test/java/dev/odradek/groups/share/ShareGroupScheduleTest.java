package dev.odradek.groups.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.ScenarioShareStates;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Runs share group members that join, pause, crash and leave in random order. Meanwhile topics
/// gain partitions, the log is slow, fails, or moves to another node, and share coordinators fail,
/// respond late, or never respond. [Seeds] describes the options.
///
/// - No partition is assigned before a share coordinator has initialized its state.
/// - Every request completes exactly once.
/// - Within [#SETTLE_MS] after the last fault, all partitions are assigned.
class ShareGroupScheduleTest {
    private static final int SESSION_MS = GroupScenario.CONSUMER_TIMES.sessionTimeoutMs();
    private static final int HEARTBEAT_MS = GroupScenario.CONSUMER_TIMES.heartbeatIntervalMs();
    private static final int SETTLE_MS = 2 * SESSION_MS;

    @Test
    void invariantsHoldUnderRandomSchedules() {
        Seeds.forEach(50, seed -> new Schedule(new Random(seed)).run());
    }

    private static final class Member {
        final String memberId;
        int epoch;

        /// Whether a response was lost, so that the next heartbeat must be a full one.
        boolean needsFullHeartbeat;

        Set<String> assigned = Set.of();
        @Nullable CapturedResponse<ShareGroupHeartbeatResponse> heartbeat;

        Member(String memberId) {
            this.memberId = memberId;
        }

        void reset() {
            epoch = 0;
            assigned = Set.of();
            heartbeat = null;
        }
    }

    private static final class Schedule {
        private final Random random;
        private GroupScenario scenario = new GroupScenario();
        private final List<Member> members = new ArrayList<>();
        private final List<CapturedResponse<?>> responses = new ArrayList<>();

        /// The partitions whose state the share coordinators have initialized, by topic.
        private final Map<String, Set<Integer>> initialized = new HashMap<>();

        Schedule(Random random) {
            this.random = random;
            for (int i = 0; i < 4; i++) {
                members.add(new Member("member-" + i));
            }
            scenario.topics().put("a", 3);
            scenario.topics().put("b", 2);
        }

        void run() {
            for (int i = 0; i < 300; i++) {
                step();
                members.forEach(this::handleResponse);
            }
            settle();
            scenario.shard().unload(scenario.nowMs());
            assertThat(responses)
                    .allMatch(pending -> pending.count() == 1, "completed exactly once");
        }

        private void step() {
            Member member = members.get(random.nextInt(members.size()));
            switch (random.nextInt(30)) {
                case 0 -> scenario.advance(random.nextInt(60_000));
                case 1, 2, 3, 4 -> scenario.advance(random.nextInt(HEARTBEAT_MS));
                case 5 -> leave(member);
                case 6 -> member.reset();
                case 7 -> scenario.setAutoCommit(random.nextInt(3) != 0);
                case 8 ->
                        scenario.failAppends(
                                random.nextInt(4) == 0 ? ErrorCode.NOT_ENOUGH_REPLICAS : null);
                case 9 -> scenario.failAppends(null);
                case 10 -> {
                    if (random.nextInt(4) == 0) {
                        failover();
                    }
                }
                case 11 -> {
                    if (random.nextInt(5) == 0) {
                        grow(random.nextBoolean() ? "a" : "b");
                    }
                }
                case 12, 13, 14, 15, 16 -> handleOneStateRequest();
                default -> sendHeartbeat(member);
            }
        }

        private void grow(String topic) {
            var view = scenario.topics().view();
            scenario.topics().put(topic, view.partitionCount(view.idOf(topic)) + 1);
        }

        /// Applies or rejects a random pending share state request. The response may be lost.
        private void handleOneStateRequest() {
            List<ScenarioShareStates.PendingStateRequest> stateRequests =
                    scenario.shareStates().pendingRequests();
            if (stateRequests.isEmpty()) {
                return;
            }
            var stateRequest = stateRequests.remove(random.nextInt(stateRequests.size()));
            boolean isRejected = random.nextInt(4) == 0;
            if (!isRejected) {
                initialize(stateRequest);
            }
            if (random.nextInt(6) > 0) {
                stateRequest.respond(
                        isRejected ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.NONE);
            }
        }

        private void initialize(ScenarioShareStates.PendingStateRequest stateRequest) {
            stateRequest
                    .partitions()
                    .forEach((topic, offsets) ->
                            initialized
                                    .computeIfAbsent(topic, _ -> new HashSet<>())
                                    .addAll(offsets.keySet()));
        }

        private void sendHeartbeat(Member member) {
            if (member.heartbeat == null) {
                boolean isFull = member.epoch == 0 || member.needsFullHeartbeat;
                member.heartbeat =
                        send(
                                new ShareGroupHeartbeatRequest()
                                        .memberId(member.memberId)
                                        .memberEpoch(member.epoch)
                                        .subscribedTopicNames(isFull ? List.of("a", "b") : null));
            }
        }

        private CapturedResponse<ShareGroupHeartbeatResponse> send(
                ShareGroupHeartbeatRequest request) {
            var pending = scenario.send(Apis.SHARE_GROUP_HEARTBEAT, 1, request.groupId("g"));
            responses.add(pending);
            return pending;
        }

        private void handleResponse(Member member) {
            CapturedResponse<ShareGroupHeartbeatResponse> pending = member.heartbeat;
            if (pending == null || !pending.isDone()) {
                return;
            }
            member.heartbeat = null;
            member.needsFullHeartbeat = pending.isFailed();
            if (pending.isFailed()) {
                return;
            }
            ShareGroupHeartbeatResponse response = pending.get();
            if (response.errorCode() != 0) {
                member.reset();
                return;
            }
            member.epoch = response.memberEpoch();
            if (response.assignment() != null) {
                var assigned = new HashSet<String>();
                eachPartition(
                        response.assignment(),
                        (topic, partition) -> {
                            assertThat(initialized.getOrDefault(topic, Set.of()))
                                    .contains(partition);
                            assigned.add(topic + "-" + partition);
                        });
                member.assigned = assigned;
            }
        }

        private static void eachPartition(
                ShareGroupHeartbeatResponse.Assignment assignment,
                BiConsumer<String, Integer> action) {
            for (var topic : assignment.topicPartitions()) {
                String key = ScenarioShareStates.key("g", topic.topicId());
                topic.partitions().forEach(partition -> action.accept(key, partition));
            }
        }

        private void leave(Member member) {
            if (member.epoch > 0 && member.heartbeat == null) {
                send(
                        new ShareGroupHeartbeatRequest()
                                .memberId(member.memberId)
                                .memberEpoch(MemberEpochs.LEAVING));
            }
            member.reset();
        }

        /// Moves the shard. Pending requests of the old coordinator may still be applied.
        private void failover() {
            scenario.shard().unload(scenario.nowMs());
            for (var stateRequest : scenario.shareStates().pendingRequests()) {
                if (random.nextBoolean()) {
                    initialize(stateRequest);
                }
            }
            scenario = scenario.failover();
            for (Member member : members) {
                member.needsFullHeartbeat |= member.heartbeat != null;
                member.heartbeat = null;
            }
        }

        private void settle() {
            scenario.failAppends(null);
            scenario.setAutoCommit(true);
            for (int ms = 0; ms < SETTLE_MS; ms += HEARTBEAT_MS) {
                scenario.advance(HEARTBEAT_MS);
                for (Member member : members) {
                    handleResponse(member);
                    sendHeartbeat(member);
                    handleResponse(member);
                }
                scenario.shareStates().pendingRequests().forEach(this::initialize);
                scenario.shareStates().respondToAll(ErrorCode.NONE);
            }
            var read = new HashSet<String>();
            members.forEach(member -> read.addAll(member.assigned));
            var all = new HashSet<String>();
            var view = scenario.topics().view();
            for (String name : view.names()) {
                for (int p = 0; p < view.partitionCount(view.idOf(name)); p++) {
                    all.add(ScenarioShareStates.key("g", view.idOf(name)) + "-" + p);
                }
            }
            assertThat(read).isEqualTo(all);
        }
    }
}
