package dev.odradek.groups.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.consumer.KafkaShard;
import dev.odradek.groups.consumer.MemberIds;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.StreamsGroupDescribeRequest;
import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.CopartitionGroup;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.KeyValue;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskOffset;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TopicInfo;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Topology;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Sends valid and invalid streams group requests to both Odradek's and Kafka's coordinator, and
/// checks that the responses and records match. [Seeds] describes the options.
class StreamsGroupsAgreeWithKafkaTest {
    private static final int STEPS = 250;
    private static final String[] SOURCES = {"a", "b"};

    @Test
    void streamsGroupMatchesKafka() {
        Seeds.forEach(
                20,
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
        private final String processId;
        private final @Nullable String instanceId;
        private int epoch;
        private int endpointsEpoch;
        private List<StreamsGroupHeartbeatResponse.TaskIds> active = List.of();
        private List<StreamsGroupHeartbeatResponse.TaskIds> standby = List.of();

        Client(String memberId, String processId, @Nullable String instanceId) {
            this.instanceId = instanceId;
            this.memberId = memberId;
            this.processId = processId;
        }
    }

    private static final class Run implements AutoCloseable {
        private final Random random;
        private GroupScenario scenario = new GroupScenario();
        private KafkaShard kafka = new KafkaShard(scenario, Map.of());
        private final List<Client> clients = new ArrayList<>();
        private final List<String> history = new ArrayList<>();
        private final Topology topology;

        /// Whether members have user endpoints. If so, the topics never change, because Kafka's
        /// coordinator fails when they do not match the topology.
        private final boolean hasEndpoints;

        private final short version;

        /// The number of instance IDs that static members compete for.
        private final int instances;

        private List<String> rackAwareTags = List.of();
        private int standbys;
        private int ourRecordsSeen;
        private int kafkaRecordsSeen;

        Run(Random random) {
            this.random = random;
            hasEndpoints = random.nextInt(3) == 0;
            version = (short) (random.nextInt(4) == 0 ? 0 : 1);
            instances = random.nextInt(5);
            topology = topology(random).epoch(random.nextInt(3));
            int partitions = 1 + random.nextInt(6);
            for (String topic : SOURCES) {
                if (hasEndpoints || random.nextInt(5) > 0) {
                    scenario.topics()
                            .put(
                                    topic,
                                    hasEndpoints || random.nextInt(6) > 0
                                            ? partitions
                                            : 1 + random.nextInt(6));
                }
            }
            configure();
        }

        private static Topology topology(Random random) {
            var between = new TopicInfo().name("g-between-repartition");
            var counts = new TopicInfo().name("g-counts-changelog");
            counts.topicConfigs().add(new KeyValue().key("cleanup.policy").value("compact"));
            counts.replicationFactor((short) random.nextInt(3));
            var first = new Subtopology().subtopologyId("0").sourceTopics(List.of("a"));
            var second = new Subtopology().subtopologyId("1");
            switch (random.nextInt(5)) {
                case 0 -> {
                    return new Topology().subtopologies(List.of(first));
                }
                case 1 -> {
                    first.sourceTopics(List.of("a", "b")).stateChangelogTopics(List.of(counts));
                    return new Topology().subtopologies(List.of(first));
                }
                case 2 -> {
                    first.repartitionSinkTopics(List.of(between.name()));
                    second.repartitionSourceTopics(List.of(between))
                            .stateChangelogTopics(List.of(counts));
                }
                case 3 -> {
                    between.partitions(1 + random.nextInt(3));
                    first.repartitionSinkTopics(List.of(between.name()));
                    second.repartitionSourceTopics(List.of(between))
                            .stateChangelogTopics(List.of(counts));
                }
                default -> {
                    first.repartitionSinkTopics(List.of(between.name()));
                    second.sourceTopics(List.of("b"))
                            .repartitionSourceTopics(List.of(between))
                            .copartitionGroups(
                                    List.of(
                                            new CopartitionGroup()
                                                    .sourceTopics(List.of((short) 0))
                                                    .repartitionSourceTopics(List.of((short) 0))));
                }
            }
            return new Topology().subtopologies(List.of(first, second));
        }

        void step() {
            scenario.advance(
                    random.nextInt(3) == 0
                            ? random.nextInt(2_000)
                            : random.nextInt(60) == 0 ? random.nextInt(60_000) : 1);
            kafka.catchUp();
            assertSameRecords();
            if (random.nextInt(100) == 0) {
                failOver();
            }
            if (random.nextInt(60) == 0) {
                standbys = random.nextInt(3);
                rackAwareTags = List.of("zone", "cell").subList(0, random.nextInt(3));
                configure();
            }
            if (!hasEndpoints && random.nextInt(50) == 0) {
                String topic = SOURCES[random.nextInt(SOURCES.length)];
                scenario.topics().put(topic, 1 + random.nextInt(7));
                kafka.catchUp();
            }
            if (random.nextInt(15) == 0) {
                describe();
            }
            if (clients.isEmpty() || (clients.size() < 8 && random.nextInt(12) == 0)) {
                clients.add(newClient());
            }
            Client client = clients.get(random.nextInt(clients.size()));
            if (client.epoch > 0 && random.nextInt(8) == 0) {
                commit(client.memberId, client.epoch - (random.nextInt(3) == 0 ? 1 : 0));
            } else if (random.nextInt(40) == 0) {
                commit("", -1);
            } else if (random.nextInt(60) == 0) {
                delete();
            }
            StreamsGroupHeartbeatRequest request = request(client);
            if (isRejoinOfHolder(request)) {
                request =
                        new StreamsGroupHeartbeatRequest()
                                .groupId("g")
                                .memberId(client.memberId)
                                .instanceId(client.instanceId)
                                .memberEpoch(-2);
            }
            history.add(scenario.nowMs() + " " + request);
            handleResponse(client, request, sendToBoth(request));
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
                    // A member ID keeps its instance ID, which it shares with other member IDs.
                    String instanceId = index % 6 < instances ? "instance-" + index % 6 : null;
                    return new Client(
                            memberId,
                            "process-"
                                    + (instanceId == null || index % 5 == 0 ? index : index % 6)
                                            % 4,
                            instanceId);
                }
            }
        }

        private StreamsGroupHeartbeatRequest request(Client client) {
            var request =
                    new StreamsGroupHeartbeatRequest()
                            .groupId("g")
                            .memberId(client.memberId)
                            .memberEpoch(client.epoch)
                            .instanceId(client.instanceId)
                            .endpointInformationEpoch(client.endpointsEpoch);
            if (client.epoch > 0) {
                int roll = random.nextInt(60);
                if (roll == 0) {
                    return request.memberEpoch(-1).shutdownApplication(random.nextInt(4) == 0);
                } else if (roll > 54 && client.instanceId != null) {
                    return request.memberEpoch(-2);
                } else if (roll == 1) {
                    request.memberEpoch(client.epoch + random.nextInt(3) - 1);
                }
            }
            boolean joins = request.memberEpoch() == 0;
            if (joins) {
                request.topology(
                                random.nextInt(20) == 0
                                        ? new Topology()
                                                .epoch(random.nextInt(3))
                                                .subtopologies(topology.subtopologies())
                                        : topology)
                        .activeTasks(List.of())
                        .standbyTasks(List.of())
                        .warmupTasks(List.of())
                        .processId(client.processId);
                if (hasEndpoints && random.nextInt(3) > 0) {
                    request.userEndpoint(
                            new StreamsGroupHeartbeatRequest.Endpoint()
                                    .host(client.processId)
                                    .port(80 + random.nextInt(2)));
                }
                if (random.nextInt(3) == 0) {
                    request.clientTags(List.of(new KeyValue().key("zone").value("z")));
                }
            } else if (random.nextInt(3) > 0) {
                request.activeTasks(owned(client.active))
                        .standbyTasks(owned(client.standby))
                        .warmupTasks(random.nextInt(20) == 0 ? owned(client.standby) : List.of());
            }
            if (joins || random.nextInt(40) == 0) {
                request.rebalanceTimeoutMs(10_000 + 1000 * random.nextInt(5));
            }
            if (random.nextInt(4) == 0) {
                request.taskOffsets(offsets());
            }
            if (random.nextInt(8) == 0) {
                request.taskEndOffsets(offsets());
            }
            if (random.nextInt(40) == 0) {
                request.rackId("rack-" + random.nextInt(2));
            }
            return request.shutdownApplication(random.nextInt(300) == 0);
        }

        /// Returns offsets of random tasks, rarely with one task twice.
        private List<TaskOffset> offsets() {
            var offsets = new ArrayList<TaskOffset>();
            for (Subtopology subtopology : topology.subtopologies()) {
                for (int partition = 0; partition < 7; partition++) {
                    if (random.nextInt(3) == 0) {
                        offsets.add(
                                new TaskOffset()
                                        .subtopologyId(subtopology.subtopologyId())
                                        .partition(partition)
                                        .offset(random.nextInt(4)));
                    }
                }
            }
            if (!offsets.isEmpty() && random.nextInt(30) == 0) {
                offsets.add(offsets.getFirst());
            }
            return offsets;
        }

        /// Whether the holder of an instance ID joins again, which Kafka rejects and Odradek
        /// accepts.
        private boolean isRejoinOfHolder(StreamsGroupHeartbeatRequest request) {
            return request.memberEpoch() == 0
                    && request.instanceId() != null
                    && describeOurs().groups().getFirst().members().stream()
                            .anyMatch(member ->
                                    member.memberId().equals(request.memberId())
                                            && member.memberEpoch() != -2);
        }

        private StreamsGroupDescribeResponse describeOurs() {
            var request = new StreamsGroupDescribeRequest().groupIds(List.of("g"));
            return onTheWire(
                    scenario.send(Apis.STREAMS_GROUP_DESCRIBE, version, request).get(),
                    r -> StreamsGroupDescribeResponse.read(r, version));
        }

        /// Drops the fields that the version does not have.
        private <M extends Message> M onTheWire(M message, Function<MessageReader, M> read) {
            var writer = new MessageWriter(Unpooled.buffer());
            message.write(writer, version);
            return read.apply(new MessageReader(writer.buffer()));
        }

        private List<TaskIds> owned(List<StreamsGroupHeartbeatResponse.TaskIds> tasks) {
            if (random.nextInt(60) == 0) {
                return List.of(new TaskIds().subtopologyId("0").partitions(List.of(6)));
            }
            var owned = new ArrayList<TaskIds>();
            tasks.forEach(each ->
                    owned.add(
                            new TaskIds()
                                    .subtopologyId(each.subtopologyId())
                                    .partitions(each.partitions())));
            return owned;
        }

        private StreamsGroupHeartbeatResponse sendToBoth(StreamsGroupHeartbeatRequest request) {
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .streamsGroupHeartbeat(
                                            kafka.context(ApiKeys.STREAMS_GROUP_HEARTBEAT, version),
                                            KafkaShard.toKafka(
                                                    request,
                                                    version,
                                                    r ->
                                                            new StreamsGroupHeartbeatRequestData(
                                                                    r, version))));
            var actual =
                    onTheWire(
                            scenario.send(Apis.STREAMS_GROUP_HEARTBEAT, version, request).get(),
                            r -> StreamsGroupHeartbeatResponse.read(r, version));
            assertSameRecords();
            assertThat(actual.errorCode())
                    .as(this::recentHistory)
                    .isEqualTo(expected.error().code());
            assertThat(actual.errorMessage()).as(this::recentHistory).isEqualTo(expected.message());
            var theirs = expected.response();
            var missing = new TreeMap<String, Integer>();
            List<CreatableTopic> toCreate = scenario.takeMissingTopics();
            toCreate.forEach(topic -> missing.put(topic.name(), topic.numPartitions()));
            if (theirs != null) {
                var kafkaSide =
                        KafkaShard.fromKafka(
                                theirs.data(),
                                version,
                                r -> StreamsGroupHeartbeatResponse.read(r, version));
                boolean isResent = actual.activeTasks() != null && kafkaSide.activeTasks() == null;
                if (isResent) {
                    // Unlike Kafka, Odradek resends the assignment to a member that reports
                    // different tasks.
                    assertThat(request.activeTasks()).as(this::recentHistory).isNotNull();
                    kafkaSide
                            .activeTasks(actual.activeTasks())
                            .standbyTasks(actual.standbyTasks())
                            .warmupTasks(actual.warmupTasks());
                }
                assertThat(sorted(actual)).as(this::recentHistory).isEqualTo(sorted(kafkaSide));
                var expectedMissing = new TreeMap<String, Integer>();
                theirs.creatableTopics()
                        .forEach((name, topic) -> expectedMissing.put(name, topic.numPartitions()));
                assertThat(missing).as(this::recentHistory).isEqualTo(expectedMissing);
            }
            if (!missing.isEmpty() && random.nextInt(3) == 0) {
                missing.forEach(scenario.topics()::put);
                kafka.catchUp();
            }
            return actual;
        }

        /// Checks that both logs received the same new records, in any order.
        private void assertSameRecords() {
            List<CoordinatorRecord> ours = scenario.log();
            List<CoordinatorRecord> kafkaSide = kafka.log();
            assertThat(ours.subList(ourRecordsSeen, ours.size()))
                    .as(this::recentHistory)
                    .containsExactlyInAnyOrderElementsOf(
                            kafkaSide.subList(kafkaRecordsSeen, kafkaSide.size()));
            ourRecordsSeen = ours.size();
            kafkaRecordsSeen = kafkaSide.size();
        }

        private static StreamsGroupHeartbeatResponse sorted(StreamsGroupHeartbeatResponse actual) {
            var endpoints = actual.partitionsByUserEndpoint();
            if (endpoints != null) {
                for (var endpoint : endpoints) {
                    endpoint.activePartitions(inOrder(endpoint.activePartitions()));
                    endpoint.standbyPartitions(inOrder(endpoint.standbyPartitions()));
                }
                var sorted = new ArrayList<>(endpoints);
                sorted.sort(Comparator.comparing(Object::toString));
                actual.partitionsByUserEndpoint(sorted);
            }
            return actual;
        }

        private static List<StreamsGroupHeartbeatResponse.TopicPartition> inOrder(
                List<StreamsGroupHeartbeatResponse.TopicPartition> partitions) {
            var sorted = new ArrayList<>(partitions);
            sorted.forEach(each -> each.partitions(each.partitions().stream().sorted().toList()));
            sorted.sort(Comparator.comparing(StreamsGroupHeartbeatResponse.TopicPartition::topic));
            return sorted;
        }

        /// Reloads both coordinators from Odradek's log.
        private void failOver() {
            history.add("failover");
            kafka.close();
            scenario = scenario.failover();
            kafka = new KafkaShard(scenario, Map.of());
            ourRecordsSeen = scenario.log().size();
            kafkaRecordsSeen = kafka.log().size();
            configure();
        }

        /// Without warm-up replicas, Kafka does not cache assignments by member ID. A rejected
        /// request with another member's instance ID would corrupt that cache.
        private void configure() {
            kafka.configure(
                    Map.of(
                            "streams.num.standby.replicas",
                            Integer.toString(standbys),
                            "streams.num.warmup.replicas",
                            "0",
                            "streams.rack.aware.assignment.tags",
                            String.join(",", rackAwareTags)));
            scenario.streams(
                    GroupScenario.streamsSettings(
                            1_000, 3_000, standbys, TaskAssignor.STICKY, rackAwareTags));
        }

        private void delete() {
            history.add("delete");
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .deleteGroups(
                                            kafka.context(ApiKeys.DELETE_GROUPS, 2), List.of("g")));
            ErrorCode error = scenario.delete("g");
            assertSameRecords();
            var results = expected.response();
            assertThat(error.code())
                    .as(this::recentHistory)
                    .isEqualTo(results == null ? -1 : results.iterator().next().errorCode());
        }

        /// @param memberId empty for a commit from outside the group
        private void commit(String memberId, int epoch) {
            String topic = SOURCES[random.nextInt(SOURCES.length)];
            int partition = random.nextInt(4);
            Uuid topicId = scenario.topics().view().idOf(topic);
            if (topicId.isZero()) {
                return;
            }
            history.add("commit of " + topic + "-" + partition + " by " + memberId + " " + epoch);
            var ours =
                    new OffsetCommitRequest.OffsetCommitRequestTopic().name(topic).topicId(topicId);
            ours.partitions()
                    .add(
                            new OffsetCommitRequest.OffsetCommitRequestPartition()
                                    .partitionIndex(partition)
                                    .committedOffset(17));
            var request =
                    new OffsetCommitRequest()
                            .groupId("g")
                            .memberId(memberId)
                            .generationIdOrMemberEpoch(epoch);
            request.topics().add(ours);
            var kafkaSide =
                    new OffsetCommitRequestData()
                            .setGroupId("g")
                            .setMemberId(memberId)
                            .setGenerationIdOrMemberEpoch(epoch)
                            .setTopics(
                                    List.of(
                                            new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                                    .setName(topic)
                                                    .setTopicId(
                                                            new org.apache.kafka.common.Uuid(
                                                                    topicId.mostSignificantBits(),
                                                                    topicId.leastSignificantBits()))
                                                    .setPartitions(
                                                            List.of(
                                                                    new OffsetCommitRequestData
                                                                                    .OffsetCommitRequestPartition()
                                                                            .setPartitionIndex(
                                                                                    partition)
                                                                            .setCommittedOffset(
                                                                                    17)))));
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .commitOffset(
                                            kafka.context(ApiKeys.OFFSET_COMMIT, 9), kafkaSide));
            var actual = scenario.commit(request, 9);
            assertSameRecords();
            assertThat(actual.isFailed() ? actual.failure().code() : ErrorCode.NONE.code())
                    .as(this::recentHistory)
                    .isEqualTo(expected.error().code());
        }

        private void describe() {
            var ours = describeOurs();
            var kafkaSide =
                    KafkaShard.fromKafka(
                            new StreamsGroupDescribeResponseData()
                                    .setGroups(
                                            kafka.shard()
                                                    .streamsGroupDescribe(
                                                            List.of("g"), Long.MAX_VALUE)
                                                    .describedGroups()),
                            version,
                            r -> StreamsGroupDescribeResponse.read(r, version));
            for (var response : List.of(ours, kafkaSide)) {
                var members = new ArrayList<>(response.groups().getFirst().members());
                members.sort(Comparator.comparing(StreamsGroupDescribeResponse.Member::memberId));
                response.groups().getFirst().members(members);
            }
            assertThat(ours).as(this::recentHistory).isEqualTo(kafkaSide);
        }

        private void handleResponse(
                Client client,
                StreamsGroupHeartbeatRequest request,
                StreamsGroupHeartbeatResponse actual) {
            if (request.memberEpoch() < 0) {
                clients.remove(client);
            } else if (actual.errorCode() != 0) {
                client.epoch = 0;
                client.active = List.of();
                client.standby = List.of();
                if (random.nextInt(4) == 0) {
                    clients.remove(client);
                }
            } else if (random.nextInt(15) > 0) {
                client.epoch = actual.memberEpoch();
                client.endpointsEpoch = actual.endpointInformationEpoch();
                client.active = actual.activeTasks() == null ? client.active : actual.activeTasks();
                client.standby =
                        actual.standbyTasks() == null ? client.standby : actual.standbyTasks();
            }
        }

        @Override
        public void close() {
            kafka.close();
        }
    }
}
