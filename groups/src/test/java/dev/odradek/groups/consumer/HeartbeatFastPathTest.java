package dev.odradek.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest.TopicPartitions;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Runs the same members twice, and compares the responses. In one run, each heartbeat repeats its
/// rebalance timeout, which changes nothing but bypasses the fast path. [Seeds] describes the
/// options.
class HeartbeatFastPathTest {
    private static final String TOPIC = "t";
    private static final int MEMBERS = 3;
    private static final int STEPS = 400;
    private static final int REBALANCE_TIMEOUT_MS = 300_000;

    @Test
    void respondsAsTheShardDoes() {
        Seeds.forEach(
                5, seed -> assertThat(responses(seed, false)).isEqualTo(responses(seed, true)));
    }

    private static List<String> responses(long seed, boolean bypassesFastPath) {
        var random = new Random(seed);
        var scenario = new GroupScenario();
        List<Member> members =
                IntStream.range(0, MEMBERS).mapToObj(i -> new Member("member-" + i)).toList();
        List<String> responses = new ArrayList<>();
        int partitions = 1;
        scenario.topics().put(TOPIC, partitions);
        for (int step = 0; step < STEPS; step++) {
            // A long pause expires some of the members.
            scenario.advance(random.nextInt(random.nextInt(50) == 0 ? 50_000 : 2_000));
            if (random.nextInt(40) == 0) {
                scenario.topics().put(TOPIC, ++partitions);
            }
            Member member = members.get(random.nextInt(MEMBERS));
            ConsumerGroupHeartbeatRequest request = member.request(random.nextInt(50) == 0);
            if (bypassesFastPath) {
                request.rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS);
            }
            var response = scenario.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, request).get();
            member.onResponse(response);
            responses.add(response.toString());
        }
        return responses;
    }

    /// A member that reports only what has changed, as Kafka's consumer does.
    private static final class Member {
        private final String id;
        private int epoch;
        private @Nullable List<TopicPartitions> unreported;

        Member(String id) {
            this.id = id;
        }

        ConsumerGroupHeartbeatRequest request(boolean leaves) {
            var request = new ConsumerGroupHeartbeatRequest().groupId("g").memberId(id);
            return epoch == 0
                    ? request.rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                            .subscribedTopicNames(List.of(TOPIC))
                            .topicPartitions(List.of())
                    : request.memberEpoch(leaves ? -1 : epoch).topicPartitions(unreported);
        }

        void onResponse(ConsumerGroupHeartbeatResponse response) {
            epoch = response.errorCode() == 0 ? Math.max(0, response.memberEpoch()) : 0;
            var assignment = response.assignment();
            unreported =
                    assignment == null
                            ? null
                            : assignment.topicPartitions().stream()
                                    .map(each ->
                                            new TopicPartitions()
                                                    .topicId(each.topicId())
                                                    .partitions(each.partitions()))
                                    .toList();
        }
    }
}
