package dev.odradek.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Sends valid and invalid consumer protocol heartbeats to both Odradek's and Kafka's coordinator,
/// and checks that the responses and the logged state match. [Seeds] describes the options.
class ConsumerGroupsAgreeWithKafkaTest {
    private static final int STEPS = 250;
    private static final int VERSION = 1;
    private static final String[] TOPICS = {"a", "b", "c", "d"};
    private static final String[] REGEXES = {"", "a|b", "[b-d]", "nothing"};

    @Test
    void consumerProtocolMatchesKafka() {
        Seeds.forEach(
                6,
                seed -> {
                    try (var run = new Run(new Random(seed))) {
                        for (int step = 0; step < STEPS; step++) {
                            run.step();
                        }
                    }
                });
    }

    /// The client-side state of a member.
    private static final class Client {
        private final String memberId;
        private final @Nullable String instanceId;
        private int epoch;
        private Map<Uuid, Set<Integer>> owned = Map.of();

        Client(String memberId, @Nullable String instanceId) {
            this.memberId = memberId;
            this.instanceId = instanceId;
        }
    }

    private static final class Run implements AutoCloseable {
        private final Random random;
        private final GroupScenario scenario = new GroupScenario();
        private final KafkaShard kafka =
                new KafkaShard(scenario, Map.of("group.consumer.assignment.interval.ms", "0"));
        private final ReplayedGroup ours = new ReplayedGroup();
        private final ReplayedGroup theirs = new ReplayedGroup();
        private final List<Client> clients = new ArrayList<>();
        private final List<String> history = new ArrayList<>();
        private final Set<String> regexSubscribers = new HashSet<>();

        /// All members use the same assignor, because Kafka breaks ties by hash table order.
        private final String assignor;

        Run(Random random) {
            this.random = random;
            assignor = random.nextBoolean() ? "range" : "uniform";
            for (String topic : TOPICS) {
                if (random.nextBoolean()) {
                    scenario.topics().put(topic, 1 + random.nextInt(8));
                }
            }
        }

        void step() {
            scenario.advance(1 + (random.nextInt(30) == 0 ? random.nextInt(60_000) : 0));
            kafka.catchUp();
            if (random.nextInt(40) == 0) {
                String topic = TOPICS[random.nextInt(TOPICS.length)];
                Uuid id = scenario.topics().view().idOf(topic);
                if (!id.isZero() && random.nextInt(3) == 0) {
                    scenario.topics().delete(topic);
                } else {
                    int before = id.isZero() ? 0 : scenario.topics().view().partitionCount(id);
                    scenario.topics().put(topic, before + 1 + random.nextInt(3));
                }
            }
            kafka.catchUp();
            if (random.nextInt(4) == 0) {
                kafka.runTasks();
                scenario.topics().completeLookups();
            }
            if (clients.isEmpty() || (clients.size() < 8 && random.nextInt(12) == 0)) {
                clients.add(newClient());
            }
            Client client = clients.get(random.nextInt(clients.size()));
            ConsumerGroupHeartbeatRequest request = request(client);
            history.add(scenario.nowMs() + " " + request);
            var response = sendToBoth(request);
            handleResponse(client, request, response);
        }

        private String recentHistory() {
            return String.join(
                    "\n", history.subList(Math.max(0, history.size() - 12), history.size()));
        }

        private Client newClient() {
            while (true) {
                int index = random.nextInt(MemberIds.ALL.size());
                String memberId = MemberIds.ALL.get(index);
                if (clients.stream().noneMatch(client -> client.memberId.equals(memberId))) {
                    return new Client(memberId, index < 6 ? "instance-" + index % 3 : null);
                }
            }
        }

        private ConsumerGroupHeartbeatRequest request(Client client) {
            var request =
                    new ConsumerGroupHeartbeatRequest()
                            .groupId("g")
                            .memberId(client.memberId)
                            .instanceId(client.instanceId)
                            .memberEpoch(client.epoch);
            if (client.epoch > 0) {
                int roll = random.nextInt(60);
                if (roll == 0) {
                    return request.memberEpoch(-1);
                } else if (roll == 1 && client.instanceId != null) {
                    return request.memberEpoch(-2);
                } else if (roll == 2) {
                    request.memberEpoch(client.epoch + random.nextInt(3) - 1);
                }
            }
            boolean joins = request.memberEpoch() == 0;
            if (joins || random.nextInt(20) == 0) {
                request.rebalanceTimeoutMs(10_000 + random.nextInt(50_000));
            }
            if (joins || random.nextInt(25) == 0) {
                var names = new HashSet<String>();
                for (String topic : TOPICS) {
                    if (random.nextInt(3) > 0) {
                        names.add(topic);
                    }
                }
                // Kafka would assign the other members' topics to a member that has none.
                if (joins && names.isEmpty() && ours.awaitsAssignment(scenario.log())) {
                    names.add(TOPICS[0]);
                }
                request.subscribedTopicNames(new ArrayList<>(names));
            }
            if (random.nextInt(25) == 0) {
                String regex = REGEXES[random.nextInt(REGEXES.length)];
                if (!isSwitchToNoTopics(client, regex)) {
                    request.subscribedTopicRegex(regex);
                    regexSubscribers.add(client.memberId);
                }
            }
            if (random.nextInt(25) == 0) {
                request.serverAssignor(assignor);
            }
            if (random.nextInt(25) == 0) {
                request.rackId("rack-" + random.nextInt(2));
            }
            if (joins) {
                request.topicPartitions(new ArrayList<>());
            } else if (random.nextInt(3) > 0) {
                var owned = new ArrayList<ConsumerGroupHeartbeatRequest.TopicPartitions>();
                client.owned.forEach((topicId, partitions) ->
                        owned.add(
                                new ConsumerGroupHeartbeatRequest.TopicPartitions()
                                        .topicId(topicId)
                                        .partitions(new ArrayList<>(partitions))));
                request.topicPartitions(owned);
            }
            return request;
        }

        /// Whether the member might replace an expression with one that matches no topic. Kafka
        /// then leaves the member's old partitions unassigned, and Odradek deliberately reassigns
        /// them.
        private boolean isSwitchToNoTopics(Client client, String regex) {
            boolean mayHaveRegex =
                    client.instanceId != null || regexSubscribers.contains(client.memberId);
            return mayHaveRegex
                    && !regex.isEmpty()
                    && Stream.of(TOPICS)
                            .noneMatch(topic ->
                                    topic.matches(regex)
                                            && !scenario.topics().view().idOf(topic).isZero());
        }

        private ConsumerGroupHeartbeatResponse sendToBoth(ConsumerGroupHeartbeatRequest request) {
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .consumerGroupHeartbeat(
                                            kafka.context(
                                                    ApiKeys.CONSUMER_GROUP_HEARTBEAT, VERSION),
                                            KafkaShard.toKafka(
                                                    request,
                                                    VERSION,
                                                    r ->
                                                            new ConsumerGroupHeartbeatRequestData(
                                                                    r, (short) VERSION))));
            var response = scenario.send(Apis.CONSUMER_GROUP_HEARTBEAT, VERSION, request).get();
            ReplayedGroup.assertSame(
                    ours.state(scenario.log()), theirs.state(kafka.log()), this::recentHistory);
            assertThat(response.errorCode())
                    .as(() -> recentHistory())
                    .isEqualTo(expected.error().code());
            assertThat(response.errorMessage())
                    .as(() -> recentHistory())
                    .isEqualTo(expected.message());
            if (expected.response() != null) {
                var expectedResponse =
                        KafkaShard.fromKafka(
                                expected.response(),
                                VERSION,
                                r -> ConsumerGroupHeartbeatResponse.read(r, (short) VERSION));
                assertThat(response.memberEpoch())
                        .as(() -> recentHistory())
                        .isEqualTo(expectedResponse.memberEpoch());
                assertThat(response.heartbeatIntervalMs())
                        .isEqualTo(expectedResponse.heartbeatIntervalMs());
                assertThat(assigned(response))
                        .as(() -> recentHistory())
                        .isEqualTo(assigned(expectedResponse));
            }
            return response;
        }

        private static @Nullable Map<Uuid, Set<Integer>> assigned(
                ConsumerGroupHeartbeatResponse response) {
            if (response.assignment() == null) {
                return null;
            }
            var assigned = new HashMap<Uuid, Set<Integer>>();
            response.assignment()
                    .topicPartitions()
                    .forEach(t -> assigned.put(t.topicId(), new HashSet<>(t.partitions())));
            return assigned;
        }

        private void handleResponse(
                Client client,
                ConsumerGroupHeartbeatRequest request,
                ConsumerGroupHeartbeatResponse response) {
            if (request.memberEpoch() < 0) {
                clients.remove(client);
            } else if (response.errorCode() != 0) {
                client.epoch = 0;
                client.owned = Map.of();
                if (random.nextInt(4) == 0) {
                    clients.remove(client);
                }
            } else if (random.nextInt(15) > 0) {
                client.epoch = response.memberEpoch();
                Map<Uuid, Set<Integer>> assigned = assigned(response);
                client.owned = assigned == null ? client.owned : assigned;
            }
        }

        @Override
        public void close() {
            kafka.close();
        }
    }
}
