package dev.odradek.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.ScenarioTopics;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.coordinator.ConsumerProtocolAssignment;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.coordinator.GroupMetadataValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.SyncGroupRequest;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Upgrades a classic group with members to a consumer group, runs members of both protocols, and
/// downgrades it again. Odradek's and Kafka's coordinators must return the same responses and write
/// the same records. [Seeds] describes the options.
class MixedGroupsAgreeWithKafkaTest {
    private static final int STEPS = 200;
    private static final int JOIN_VERSION = 9;
    private static final int SYNC_VERSION = 5;
    private static final int HEARTBEAT_VERSION = 4;
    private static final int LEAVE_VERSION = 5;
    private static final int SESSION_MS = 10_000;
    private static final List<String> TOPICS = List.of("a", "b", "c");

    @Test
    void mixedProtocolGroupMatchesKafka() {
        var downgrades = new AtomicInteger();
        Seeds.forEach(
                12,
                seed -> {
                    try (var run = new Run(new Random(seed))) {
                        for (int step = 0; step < STEPS && !run.isDowngraded(); step++) {
                            run.step();
                        }
                        if (run.isDowngraded()) {
                            downgrades.incrementAndGet();
                        }
                    }
                });
        assertThat(downgrades.get()).as("downgraded groups").isPositive();
    }

    /// The client-side state of a member.
    private static final class Client {
        private final String memberId;
        private final boolean isClassic;
        private int epoch;
        private boolean needsSync;
        private Map<String, Set<Integer>> owned = new TreeMap<>();

        Client(String memberId, boolean isClassic) {
            this.memberId = memberId;
            this.isClassic = isClassic;
        }
    }

    private static final class Run implements AutoCloseable {
        private final Random random;
        private final GroupScenario scenario;
        private final KafkaShard kafka;
        private final ReplayedGroup ours = new ReplayedGroup();
        private final ReplayedGroup theirs = new ReplayedGroup();
        private final List<Client> clients = new ArrayList<>();
        private final List<String> history = new ArrayList<>();
        private boolean wasConsumer;

        Run(Random random) {
            this.random = random;
            var topics = new ScenarioTopics();
            TOPICS.forEach(topic -> topics.put(topic, 1 + random.nextInt(6)));
            for (int i = 0; i < 1 + random.nextInt(4); i++) {
                var client = newClient(true);
                client.epoch = 7;
                clients.add(client);
            }
            for (String topic : TOPICS) {
                int partitions = topics.view().partitionCount(ScenarioTopics.id(topic));
                for (int p = 0; p < partitions; p++) {
                    clients.get(random.nextInt(clients.size()))
                            .owned
                            .computeIfAbsent(topic, _ -> new HashSet<>())
                            .add(p);
                }
            }
            scenario =
                    new GroupScenario(
                            1000, MigrationPolicy.BIDIRECTIONAL, List.of(classicGroup()), topics);
            kafka = new KafkaShard(scenario, Map.of("group.consumer.assignment.interval.ms", "0"));
        }

        private Client newClient(boolean isClassic) {
            while (true) {
                String memberId = MemberIds.ALL.get(random.nextInt(MemberIds.ALL.size()));
                if (clients.stream().noneMatch(client -> client.memberId.equals(memberId))) {
                    return new Client(memberId, isClassic);
                }
            }
        }

        private CoordinatorRecord classicGroup() {
            var value =
                    new GroupMetadataValue()
                            .protocolType("consumer")
                            .generation(7)
                            .protocol("range")
                            .leader(clients.getFirst().memberId)
                            .currentStateTimestamp(5);
            for (Client client : clients) {
                var assignment = new ConsumerProtocolAssignment();
                client.owned.forEach((topic, partitions) ->
                        assignment
                                .assignedPartitions()
                                .add(
                                        new ConsumerProtocolAssignment.TopicPartition()
                                                .topic(topic)
                                                .partitions(new ArrayList<>(partitions))));
                value.members()
                        .add(
                                new GroupMetadataValue.MemberMetadata()
                                        .memberId(client.memberId)
                                        .clientId("client")
                                        .clientHost("/127.0.0.1")
                                        .rebalanceTimeout(30_000)
                                        .sessionTimeout(SESSION_MS)
                                        .subscription(subscription(client, TOPICS))
                                        .assignment(bytes(assignment)));
            }
            return CoordinatorRecord.of(new GroupMetadataKey().group("g"), value, 3);
        }

        private static byte[] subscription(Client client, List<String> topics) {
            var subscription = new ConsumerProtocolSubscription().topics(topics);
            client.owned.forEach((topic, partitions) ->
                    subscription
                            .ownedPartitions()
                            .add(
                                    new ConsumerProtocolSubscription.TopicPartition()
                                            .topic(topic)
                                            .partitions(new ArrayList<>(partitions))));
            return bytes(subscription);
        }

        private static byte[] bytes(Message message) {
            var writer = new MessageWriter(Unpooled.buffer());
            writer.writeShort((short) 1);
            message.write(writer, (short) 1);
            return ByteBufUtil.getBytes(writer.buffer());
        }

        boolean isDowngraded() {
            return wasConsumer && !scenario.list(List.of(), List.of("classic")).isEmpty();
        }

        void step() {
            scenario.advance(1 + (random.nextInt(20) == 0 ? random.nextInt(9_000) : 0));
            kafka.catchUp();
            if (clients.size() < 7 && random.nextInt(10) == 0) {
                clients.add(newClient(wasConsumer && random.nextBoolean()));
            }
            if (clients.isEmpty()) {
                clients.add(newClient(false));
            }
            Client client = clients.get(random.nextInt(clients.size()));
            history.add(
                    scenario.nowMs()
                            + " "
                            + client.memberId
                            + (client.isClassic ? " classic " : " ")
                            + client.epoch
                            + (client.needsSync ? " syncs " : " ")
                            + client.owned);
            if (random.nextInt(40) == 0 && client.epoch > 0) {
                leave(client);
            } else if (!client.isClassic) {
                consumerHeartbeat(client, client.epoch);
            } else if (client.epoch == 0) {
                join(client);
            } else if (client.needsSync) {
                sync(client);
            } else {
                heartbeat(client);
            }
            wasConsumer |= !scenario.list(List.of(), List.of("consumer")).isEmpty();
            ReplayedGroup.assertSame(
                    ours.state(scenario.log()), theirs.state(kafka.log()), this::recentHistory);
            assertThat(classicGroup(scenario.log()))
                    .as(this::recentHistory)
                    .isEqualTo(classicGroup(kafka.log()));
        }

        /// Returns the last classic group in the log, in a form that ignores member order.
        private static @Nullable Object classicGroup(List<CoordinatorRecord> log) {
            for (CoordinatorRecord record : log.reversed()) {
                if (record.value() instanceof GroupMetadataValue value) {
                    var members = new TreeMap<String, Object>();
                    value.members()
                            .forEach(member -> {
                                var partitions = new TreeMap<String, Set<Integer>>();
                                Objects.requireNonNull(
                                                EmbeddedProtocol.assignment(member.assignment()))
                                        .assignedPartitions()
                                        .forEach(topic ->
                                                partitions.put(
                                                        topic.topic(),
                                                        new HashSet<>(topic.partitions())));
                                members.put(
                                        member.memberId(),
                                        List.of(
                                                partitions,
                                                member.sessionTimeout(),
                                                member.rebalanceTimeout(),
                                                ByteBufUtil.hexDump(member.subscription())));
                            });
                    return List.of(value.generation(), String.valueOf(value.protocol()), members);
                }
            }
            return null;
        }

        private String recentHistory() {
            return String.join(
                    "\n", history.subList(Math.max(0, history.size() - 15), history.size()));
        }

        private void consumerHeartbeat(Client client, int epoch) {
            var request =
                    new ConsumerGroupHeartbeatRequest()
                            .groupId("g")
                            .memberId(client.memberId)
                            .memberEpoch(epoch);
            if (epoch == 0) {
                request.rebalanceTimeoutMs(30_000)
                        .subscribedTopicNames(TOPICS)
                        .topicPartitions(List.of());
            } else {
                var owned = new ArrayList<ConsumerGroupHeartbeatRequest.TopicPartitions>();
                client.owned.forEach((topic, partitions) ->
                        owned.add(
                                new ConsumerGroupHeartbeatRequest.TopicPartitions()
                                        .topicId(ScenarioTopics.id(topic))
                                        .partitions(new ArrayList<>(partitions))));
                request.topicPartitions(owned);
            }
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .consumerGroupHeartbeat(
                                            kafka.context(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1),
                                            KafkaShard.toKafka(
                                                    request,
                                                    1,
                                                    r ->
                                                            new ConsumerGroupHeartbeatRequestData(
                                                                    r, (short) 1))));
            var response = scenario.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, request).get();
            assertThat(response.errorCode())
                    .as(this::recentHistory)
                    .isEqualTo(expected.error().code());
            assertThat(response.errorMessage())
                    .as(this::recentHistory)
                    .isEqualTo(expected.message());
            client.epoch = response.errorCode() == 0 ? response.memberEpoch() : 0;
            if (response.errorCode() != 0) {
                client.owned = new TreeMap<>();
            } else if (response.assignment() != null) {
                client.owned = new TreeMap<>();
                response.assignment()
                        .topicPartitions()
                        .forEach(topic ->
                                client.owned.put(
                                        Objects.requireNonNull(
                                                scenario.topics().view().nameOf(topic.topicId())),
                                        new HashSet<>(topic.partitions())));
            }
        }

        private void join(Client client) {
            if (!scenario.list(List.of("empty"), List.of()).isEmpty()) {
                // Kafka replaces an empty consumer group when a classic member joins it.
                return;
            }
            if (random.nextBoolean()) {
                client.owned = new TreeMap<>();
            }
            var request =
                    new JoinGroupRequest()
                            .groupId("g")
                            .memberId(client.memberId)
                            .protocolType("consumer")
                            .sessionTimeoutMs(SESSION_MS)
                            .rebalanceTimeoutMs(30_000);
            List<String> topics = random.nextInt(5) == 0 ? List.of("a") : TOPICS;
            for (String name : List.of("range", "roundrobin")) {
                request.protocols()
                        .add(
                                new JoinGroupRequest.JoinGroupRequestProtocol()
                                        .name(name)
                                        .metadata(subscription(client, topics)));
            }
            var expected = new CompletableFuture<JoinGroupResponseData>();
            var outcome =
                    kafka.execute(() ->
                            kafka.shard()
                                    .classicGroupJoin(
                                            kafka.context(ApiKeys.JOIN_GROUP, JOIN_VERSION),
                                            KafkaShard.toKafka(
                                                    request,
                                                    JOIN_VERSION,
                                                    r ->
                                                            new JoinGroupRequestData(
                                                                    r, (short) JOIN_VERSION)),
                                            expected,
                                            true));
            var pending = scenario.join(request, JOIN_VERSION);
            if (!wasConsumer) {
                return;
            }
            short error =
                    outcome.error().code() != 0
                            ? outcome.error().code()
                            : expected.getNow(new JoinGroupResponseData()).errorCode();
            assertThat(pending.get().errorCode()).as(this::recentHistory).isEqualTo(error);
            if (error == 0) {
                var response = expected.join();
                assertThat(pending.get().generationId())
                        .as(this::recentHistory)
                        .isEqualTo(response.generationId());
                assertThat(pending.get().protocolName()).isEqualTo(response.protocolName());
                assertThat(pending.get().leader()).isEqualTo(response.leader());
                client.epoch = response.generationId();
                client.needsSync = true;
            }
        }

        private void sync(Client client) {
            var request =
                    new SyncGroupRequest()
                            .groupId("g")
                            .memberId(client.memberId)
                            .generationId(client.epoch)
                            .protocolType("consumer")
                            .protocolName("range");
            var expected = new CompletableFuture<SyncGroupResponseData>();
            var outcome =
                    kafka.execute(() ->
                            kafka.shard()
                                    .classicGroupSync(
                                            kafka.context(ApiKeys.SYNC_GROUP, SYNC_VERSION),
                                            KafkaShard.toKafka(
                                                    request,
                                                    SYNC_VERSION,
                                                    r ->
                                                            new SyncGroupRequestData(
                                                                    r, (short) SYNC_VERSION)),
                                            expected));
            var response = scenario.send(Apis.SYNC_GROUP, SYNC_VERSION, request).get();
            assertThat(response.errorCode())
                    .as(this::recentHistory)
                    .isEqualTo(outcome.error().code());
            client.needsSync = false;
            if (response.errorCode() != 0) {
                client.epoch = 0;
                return;
            }
            client.owned = owned(response.assignment());
            assertThat(client.owned)
                    .as(this::recentHistory)
                    .isEqualTo(owned(expected.join().assignment()));
        }

        private static Map<String, Set<Integer>> owned(byte[] assignment) {
            var owned = new TreeMap<String, Set<Integer>>();
            Objects.requireNonNull(EmbeddedProtocol.assignment(assignment))
                    .assignedPartitions()
                    .forEach(topic -> owned.put(topic.topic(), new HashSet<>(topic.partitions())));
            return owned;
        }

        private void heartbeat(Client client) {
            var request =
                    new HeartbeatRequest()
                            .groupId("g")
                            .memberId(client.memberId)
                            .generationId(client.epoch);
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .classicGroupHeartbeat(
                                            kafka.context(ApiKeys.HEARTBEAT, HEARTBEAT_VERSION),
                                            KafkaShard.toKafka(
                                                    request,
                                                    HEARTBEAT_VERSION,
                                                    r ->
                                                            new HeartbeatRequestData(
                                                                    r,
                                                                    (short) HEARTBEAT_VERSION))));
            var response = scenario.send(Apis.HEARTBEAT, HEARTBEAT_VERSION, request).get();
            short error =
                    expected.response() == null
                            ? expected.error().code()
                            : expected.response().errorCode();
            assertThat(response.errorCode()).as(this::recentHistory).isEqualTo(error);
            if (error != 0) {
                client.epoch = 0;
            }
        }

        private void leave(Client client) {
            clients.remove(client);
            if (!client.isClassic) {
                consumerHeartbeat(client, -1);
                return;
            }
            var request = GroupScenario.leaveRequest(client.memberId, null);
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .classicGroupLeave(
                                            kafka.context(ApiKeys.LEAVE_GROUP, LEAVE_VERSION),
                                            KafkaShard.toKafka(
                                                    request,
                                                    LEAVE_VERSION,
                                                    r ->
                                                            new LeaveGroupRequestData(
                                                                    r, (short) LEAVE_VERSION))));
            var response = scenario.send(Apis.LEAVE_GROUP, LEAVE_VERSION, request).get();
            assertThat(response.members().getFirst().errorCode())
                    .as(this::recentHistory)
                    .isEqualTo(
                            Objects.requireNonNull(expected.response())
                                    .members()
                                    .getFirst()
                                    .errorCode());
        }

        @Override
        public void close() {
            kafka.close();
        }
    }
}
