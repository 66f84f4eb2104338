package dev.odradek.groups.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.ScenarioShareStates;
import dev.odradek.groups.consumer.KafkaShard;
import dev.odradek.groups.consumer.MemberIds;
import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.groups.heartbeat.GroupEpochs;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupDescribeResponse;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.junit.jupiter.api.Test;

/// Sends valid and invalid share group heartbeats and admin requests to both Odradek's and Kafka's
/// coordinator. Checks that the responses, the requests to the share coordinators and the logged
/// state match. [Seeds] describes the options.
class ShareGroupsAgreeWithKafkaTest {
    private static final int STEPS = 250;
    private static final short VERSION = 1;
    private static final String[] TOPICS = {"a", "b", "c", "d"};

    @Test
    void membersAndOperators() {
        Seeds.forEach(
                5,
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
        private int epoch;

        Client(String memberId) {
            this.memberId = memberId;
        }
    }

    private static final class Run implements AutoCloseable {
        private static final Map<String, String> SETTINGS =
                Map.of(
                        "group.share.assignment.interval.ms",
                        "0",
                        "group.share.max.size",
                        "" + GroupScenario.SHARE_SIZE_MAX);

        private final Random random;
        private GroupScenario scenario = new GroupScenario();
        private KafkaShard kafka = new KafkaShard(scenario, SETTINGS, List.of());
        private ReplayedShareGroup ours = new ReplayedShareGroup();
        private ReplayedShareGroup theirs = new ReplayedShareGroup();
        private final List<InitializeShareGroupStateParameters> asked = new ArrayList<>();
        private final List<Client> clients = new ArrayList<>();
        private final List<String> story = new ArrayList<>();

        Run(Random random) {
            this.random = random;
            for (String topic : TOPICS) {
                if (random.nextBoolean()) {
                    scenario.topics().put(topic, 1 + random.nextInt(8));
                }
            }
        }

        void step() {
            scenario.advance(1 + (random.nextInt(30) == 0 ? random.nextInt(60_000) : 0));
            kafka.follow();
            if (random.nextInt(40) == 0) {
                changeTopics();
            }
            if (random.nextInt(4) == 0) {
                answer(random.nextInt(4) == 0);
            }
            if (random.nextInt(100) == 0) {
                changePlaces();
            }
            if (random.nextInt(80) == 0) {
                for (Client client : List.copyOf(clients)) {
                    var leave = request(client).memberEpoch(-1);
                    learn(client, leave, ask(leave));
                }
            }
            if (clients.isEmpty() && random.nextInt(4) > 0) {
                operate(random.nextInt(5));
                return;
            }
            if (clients.isEmpty() || (clients.size() < 8 && random.nextInt(12) == 0)) {
                clients.add(newClient());
            }
            Client client = clients.get(random.nextInt(clients.size()));
            ShareGroupHeartbeatRequest request = request(client);
            story.add(scenario.nowMs() + " " + request);
            learn(client, request, ask(request));
            describe();
        }

        /// Reloads each coordinator from the other's log.
        private void changePlaces() {
            answer(false);
            List<CoordinatorRecord> ourLog = scenario.log();
            scenario =
                    new GroupScenario(
                            Integer.MAX_VALUE,
                            MigrationPolicy.BIDIRECTIONAL,
                            kafka.log(),
                            scenario.topics());
            kafka.close();
            kafka = new KafkaShard(scenario, SETTINGS, ourLog);
            ours = new ReplayedShareGroup();
            theirs = new ReplayedShareGroup();
            story.add("swapped logs");
            compareLogs();
        }

        private String told() {
            return String.join("\n", story.subList(Math.max(0, story.size() - 12), story.size()));
        }

        /// Completes pending initializations before deleting a topic, because Kafka mishandles that
        /// race.
        private void changeTopics() {
            String topic = TOPICS[random.nextInt(TOPICS.length)];
            Uuid id = scenario.topics().view().idOf(topic);
            if (!id.isZero() && random.nextInt(3) == 0) {
                answer(false);
                scenario.topics().delete(topic);
                scenario.decide(
                        (shard, result) -> shard.onTopicsDeleted(Map.of(topic, id), result));
                kafka.follow();
                kafka.ask(() ->
                        kafka.shard().maybeCleanupShareGroupState(Set.of(KafkaShard.kafkas(id))));
                story.add("deleted " + topic);
            } else {
                int before = id.isZero() ? 0 : scenario.topics().view().partitionCount(id);
                scenario.topics().put(topic, before + 1 + random.nextInt(3));
                kafka.follow();
                story.add("created partitions of " + topic);
            }
            compareLogs();
        }

        /// Completes the pending initialize requests of both coordinators.
        private void answer(boolean isRefused) {
            List<ScenarioShareStates.Question> questions = scenario.shareStates().questions();
            assertThat(questions).as(() -> told()).hasSameSizeAs(asked);
            for (int i = 0; i < asked.size(); i++) {
                compareOffsets(questions.get(i).partitions(), partitions(asked.get(i)));
            }
            story.add((isRefused ? "rejected " : "initialized ") + questions);
            scenario.shareStates().answerAll(error(isRefused));
            for (InitializeShareGroupStateParameters each : asked) {
                var topics = new HashMap<org.apache.kafka.common.Uuid, Set<Integer>>();
                for (var topic : each.groupTopicPartitionData().topicsData()) {
                    var partitions = new HashSet<Integer>();
                    topic.partitions().forEach(p -> partitions.add(p.partition()));
                    topics.put(topic.topicId(), partitions);
                }
                kafka.ask(() ->
                        isRefused
                                ? kafka.shard().uninitializeShareGroupState("g", topics)
                                : kafka.shard().initializeShareGroupState("g", topics));
            }
            asked.clear();
            compareLogs();
        }

        /// Kafka 4.3 leaves every offset to `share.auto.offset.reset`, except those of a reset.
        /// [ShareStateInitializationTest] covers the offsets that differ.
        private void compareOffsets(
                Map<String, Map<Integer, Long>> actual, Map<String, Map<Integer, Long>> expected) {
            var comparable = new TreeMap<String, Map<Integer, Long>>();
            actual.forEach((topic, offsets) -> {
                Map<Integer, Long> kafkas = expected.getOrDefault(topic, Map.of());
                var copy = new TreeMap<>(offsets);
                copy.replaceAll((p, offset) -> kafkas.getOrDefault(p, 0L) == -1 ? -1L : offset);
                comparable.put(topic, copy);
            });
            assertThat(comparable).as(() -> told()).isEqualTo(expected);
        }

        /// Kafka gives consecutive resets the same state epoch.
        private void raiseKafkasEpoch() {
            var epochs =
                    (GroupEpochs) Objects.requireNonNull(theirs.state(kafka.log()).get("epochs"));
            var record =
                    GroupCoordinatorRecordHelpers.newShareGroupEpochRecord(
                            "g", epochs.group() + 1, epochs.metadataHash());
            kafka.ask(() -> new CoordinatorResult<>(List.of(record), true));
        }

        private static Map<String, Map<Integer, Long>> partitions(
                InitializeShareGroupStateParameters parameters) {
            var partitions = new TreeMap<String, Map<Integer, Long>>();
            var group = parameters.groupTopicPartitionData();
            for (var topic : group.topicsData()) {
                var offsets = new TreeMap<Integer, Long>();
                topic.partitions().forEach(p -> offsets.put(p.partition(), p.startOffset()));
                partitions.put(
                        ScenarioShareStates.key(group.groupId(), KafkaShard.ours(topic.topicId())),
                        offsets);
            }
            return partitions;
        }

        private void compareLogs() {
            assertThat(ours.state(scenario.log()))
                    .as(() -> told())
                    .isEqualTo(theirs.state(kafka.log()));
        }

        private Client newClient() {
            while (true) {
                String memberId = MemberIds.ALL.get(random.nextInt(MemberIds.ALL.size()));
                if (clients.stream().noneMatch(client -> client.memberId.equals(memberId))) {
                    return new Client(memberId);
                }
            }
        }

        private ShareGroupHeartbeatRequest request(Client client) {
            var request =
                    new ShareGroupHeartbeatRequest()
                            .groupId("g")
                            .memberId(client.memberId)
                            .memberEpoch(client.epoch);
            if (client.epoch > 0) {
                int whim = random.nextInt(40);
                if (whim == 0) {
                    return request.memberEpoch(-1);
                } else if (whim == 1) {
                    request.memberEpoch(client.epoch + random.nextInt(3) - 1);
                }
            }
            if (request.memberEpoch() == 0 || random.nextInt(25) == 0) {
                var names = new HashSet<String>();
                names.add(TOPICS[random.nextInt(TOPICS.length)]);
                for (String topic : TOPICS) {
                    if (random.nextInt(3) > 0) {
                        names.add(topic);
                    }
                }
                request.subscribedTopicNames(new ArrayList<>(names));
            }
            if (random.nextInt(25) == 0) {
                request.rackId("rack-" + random.nextInt(2));
            }
            return request;
        }

        private ShareGroupHeartbeatResponse ask(ShareGroupHeartbeatRequest request) {
            int ourEnd = scenario.log().size();
            int theirEnd = kafka.log().size();
            var expected =
                    kafka.ask(() ->
                            kafka.shard()
                                    .shareGroupHeartbeat(
                                            kafka.context(ApiKeys.SHARE_GROUP_HEARTBEAT, VERSION),
                                            KafkaShard.kafkas(
                                                    request,
                                                    VERSION,
                                                    r ->
                                                            new ShareGroupHeartbeatRequestData(
                                                                    r, VERSION))));
            var answer = scenario.ask(Apis.SHARE_GROUP_HEARTBEAT, VERSION, request).get();
            compareLogs();
            assertThat(keys(scenario.log(), ourEnd))
                    .as(() -> told())
                    .isEqualTo(keys(kafka.log(), theirEnd));
            assertThat(answer.errorCode()).as(() -> told()).isEqualTo(expected.error().code());
            assertThat(answer.errorMessage()).as(() -> told()).isEqualTo(expected.message());
            if (expected.response() != null) {
                expected.response().getValue().ifPresent(asked::add);
                var expectedAnswer =
                        KafkaShard.ours(
                                expected.response().getKey(),
                                VERSION,
                                r -> ShareGroupHeartbeatResponse.read(r, VERSION));
                assertThat(sorted(answer)).as(() -> told()).isEqualTo(sorted(expectedAnswer));
            }
            return answer;
        }

        private static List<Message> keys(List<CoordinatorRecord> log, int from) {
            return log.subList(from, log.size()).stream().map(CoordinatorRecord::key).toList();
        }

        private static ShareGroupHeartbeatResponse sorted(ShareGroupHeartbeatResponse answer) {
            if (answer.assignment() != null) {
                var topics = new ArrayList<>(answer.assignment().topicPartitions());
                topics.forEach(
                        topic -> topic.partitions(topic.partitions().stream().sorted().toList()));
                topics.sort((one, other) -> one.topicId().compareTo(other.topicId()));
                answer.assignment().topicPartitions(topics);
            }
            return answer;
        }

        private void learn(
                Client client,
                ShareGroupHeartbeatRequest request,
                ShareGroupHeartbeatResponse answer) {
            if (request.memberEpoch() < 0) {
                clients.remove(client);
            } else if (answer.errorCode() != 0) {
                client.epoch = 0;
                if (random.nextInt(4) == 0) {
                    clients.remove(client);
                }
            } else if (random.nextInt(15) > 0) {
                client.epoch = answer.memberEpoch();
            }
        }

        private void describe() {
            var request = new ShareGroupDescribeRequest().groupIds(List.of("g"));
            var answer = scenario.ask(Apis.SHARE_GROUP_DESCRIBE, VERSION, request).get();
            var expected =
                    new ShareGroupDescribeResponseData()
                            .setGroups(
                                    kafka.shard().shareGroupDescribe(List.of("g"), Long.MAX_VALUE));
            assertThat(members(answer))
                    .as(() -> told())
                    .isEqualTo(
                            members(
                                    KafkaShard.ours(
                                            expected,
                                            VERSION,
                                            r -> ShareGroupDescribeResponse.read(r, VERSION))));
        }

        /// Returns the group description in a form that ignores order.
        private static Map<String, Object> members(ShareGroupDescribeResponse answer) {
            var group = answer.groups().getFirst();
            var described = new TreeMap<String, Object>();
            for (var member : group.members()) {
                var assigned = new HashMap<Uuid, Set<Integer>>();
                member.assignment()
                        .topicPartitions()
                        .forEach(t -> assigned.put(t.topicId(), new HashSet<>(t.partitions())));
                described.put(
                        member.memberId(),
                        List.of(
                                member.memberEpoch(),
                                "" + member.rackId(),
                                member.clientHost(),
                                new HashSet<>(member.subscribedTopicNames()),
                                assigned));
            }
            described.put("group", group.members(new ArrayList<>()).toString());
            return described;
        }

        private void operate(int what) {
            if (what <= 2) {
                answer(false);
                boolean isRefused = random.nextInt(4) == 0;
                story.add(scenario.nowMs() + " delete " + what + ", rejected " + isRefused);
                if (what == 0) {
                    deleteGroup(isRefused);
                } else {
                    deleteOffsets(isRefused);
                }
                compareLogs();
            } else {
                alterOffsets();
            }
        }

        private void deleteGroup(boolean isRefused) {
            var ids = List.of("g");
            var reply =
                    scenario.ask(Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(ids));
            List<ScenarioShareStates.Question> questions = scenario.shareStates().questions();
            var requests = kafka.ask(() -> kafka.shard().sharePartitionDeleteRequests(ids));
            var request = Objects.requireNonNull(requests.response()).get("g");
            boolean isAsked = request != null && request.getValue() == Errors.NONE;
            assertThat(questions).as(() -> told()).hasSize(isAsked ? 1 : 0);
            if (request != null && isAsked) {
                assertThat(questions.getFirst().partitions().keySet())
                        .as(() -> told())
                        .isEqualTo(deleted(request.getKey()).keySet());
                scenario.shareStates().answerAll(error(isRefused));
            }
            ErrorCode expected = isRefused ? error(true) : ErrorCode.NONE;
            if (request != null && request.getValue() != Errors.NONE) {
                expected = ErrorCode.of(request.getValue().code());
            } else if (!isAsked || !isRefused) {
                var deletions =
                        kafka.ask(() ->
                                kafka.shard()
                                        .deleteGroups(
                                                kafka.context(ApiKeys.DELETE_GROUPS, 2), ids));
                expected =
                        ErrorCode.of(
                                Objects.requireNonNull(deletions.response()).find("g").errorCode());
            }
            assertThat(ErrorCode.of(reply.get().results().getFirst().errorCode()))
                    .as(() -> told())
                    .isEqualTo(expected);
        }

        private void deleteOffsets(boolean isRefused) {
            String name = TOPICS[random.nextInt(TOPICS.length)];
            var request = new DeleteShareGroupOffsetsRequest().groupId("g");
            request.topics().add(new DeleteShareGroupOffsetsRequestTopic().topicName(name));
            var reply = scenario.ask(Apis.DELETE_SHARE_GROUP_OFFSETS, 0, request);
            var initiated =
                    kafka.ask(() ->
                            kafka.shard()
                                    .initiateDeleteShareGroupOffsets(
                                            "g",
                                            KafkaShard.kafkas(
                                                    request,
                                                    0,
                                                    r ->
                                                            new DeleteShareGroupOffsetsRequestData(
                                                                    r, (short) 0))));
            var holder = Objects.requireNonNull(initiated.response());
            List<ScenarioShareStates.Question> questions = scenario.shareStates().questions();
            boolean isAsked = holder.deleteStateRequestParameters() != null;
            assertThat(questions).as(() -> told()).hasSize(isAsked ? 1 : 0);
            if (isAsked) {
                assertThat(questions.getFirst().partitions())
                        .as(() -> told())
                        .isEqualTo(deleted(holder.deleteStateRequestParameters()));
                scenario.shareStates().answerAll(error(isRefused));
                if (!isRefused) {
                    Uuid id = scenario.topics().view().idOf(name);
                    kafka.ask(() ->
                            kafka.shard()
                                    .completeDeleteShareGroupOffsets(
                                            "g", Map.of(KafkaShard.kafkas(id), name), List.of()));
                }
            }
            assertThat(reply.get().errorCode())
                    .as(() -> told())
                    .isEqualTo(holder.topLevelErrorCode());
            assertThat(reply.get().errorMessage() == null)
                    .isEqualTo(holder.topLevelErrorMessage() == null);
        }

        private static ErrorCode error(boolean isRefused) {
            return isRefused ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.NONE;
        }

        private static Map<String, Map<Integer, Long>> deleted(
                DeleteShareGroupStateParameters parameters) {
            var partitions = new TreeMap<String, Map<Integer, Long>>();
            var group = parameters.groupTopicPartitionData();
            for (var topic : group.topicsData()) {
                var offsets = new TreeMap<Integer, Long>();
                topic.partitions().forEach(p -> offsets.put(p.partition(), -1L));
                partitions.put(
                        ScenarioShareStates.key(group.groupId(), KafkaShard.ours(topic.topicId())),
                        offsets);
            }
            return partitions;
        }

        private void alterOffsets() {
            var topic =
                    new AlterShareGroupOffsetsRequestTopic()
                            .topicName(TOPICS[random.nextInt(TOPICS.length)]);
            topic.partitions()
                    .add(
                            new AlterShareGroupOffsetsRequestPartition()
                                    .partitionIndex(0)
                                    .startOffset(random.nextInt(100)));
            var request = new AlterShareGroupOffsetsRequest().groupId("g");
            request.topics().add(topic);
            story.add(scenario.nowMs() + " " + request);
            var expected =
                    kafka.ask(() ->
                            kafka.shard()
                                    .alterShareGroupOffsets(
                                            "g",
                                            KafkaShard.kafkas(
                                                    request,
                                                    0,
                                                    r ->
                                                            new AlterShareGroupOffsetsRequestData(
                                                                    r, (short) 0))));
            var reply = scenario.ask(Apis.ALTER_SHARE_GROUP_OFFSETS, 0, request);
            var response = expected.response();
            if (response != null
                    && !response.getValue().groupTopicPartitionData().topicsData().isEmpty()) {
                assertThat(reply.isGiven()).isFalse();
                asked.add(response.getValue());
                raiseKafkasEpoch();
            } else {
                assertThat(reply.get().errorCode())
                        .as(() -> told())
                        .isEqualTo(expected.error().code());
            }
            compareLogs();
        }

        @Override
        public void close() {
            kafka.close();
        }
    }
}
