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
    void heartbeatsAndAdminRequestsMatchKafka() {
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
        private final List<InitializeShareGroupStateParameters> kafkaInitializations =
                new ArrayList<>();
        private final List<Client> clients = new ArrayList<>();
        private final List<String> history = new ArrayList<>();

        /// The partitions whose initialization was requested and has not succeeded.
        private final Set<String> attempted = new HashSet<>();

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
            kafka.catchUp();
            if (random.nextInt(40) == 0) {
                changeTopics();
            }
            if (random.nextInt(4) == 0) {
                completeInitializations(random.nextInt(4) == 0);
            }
            if (random.nextInt(100) == 0) {
                swapLogs();
            }
            if (random.nextInt(80) == 0) {
                for (Client client : List.copyOf(clients)) {
                    var leave = request(client).memberEpoch(-1);
                    handleResponse(client, leave, sendToBoth(leave));
                }
            }
            if (clients.isEmpty() && random.nextInt(4) > 0) {
                runAdminOperation(random.nextInt(5));
                return;
            }
            if (clients.isEmpty() || (clients.size() < 8 && random.nextInt(12) == 0)) {
                clients.add(newClient());
            }
            Client client = clients.get(random.nextInt(clients.size()));
            ShareGroupHeartbeatRequest request = request(client);
            history.add(scenario.nowMs() + " " + request);
            handleResponse(client, request, sendToBoth(request));
            describe();
        }

        /// Reloads each coordinator from the other's log.
        private void swapLogs() {
            completeInitializations(false);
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
            history.add("swapped logs");
            compareLogs();
        }

        private String recentHistory() {
            return String.join(
                    "\n", history.subList(Math.max(0, history.size() - 12), history.size()));
        }

        /// Completes pending initializations before deleting a topic, because Kafka mishandles that
        /// race.
        private void changeTopics() {
            String topic = TOPICS[random.nextInt(TOPICS.length)];
            Uuid id = scenario.topics().view().idOf(topic);
            if (!id.isZero() && random.nextInt(3) == 0) {
                completeInitializations(false);
                scenario.topics().delete(topic);
                scenario.decide(
                        (shard, result) -> shard.onTopicsDeleted(Map.of(topic, id), result));
                kafka.catchUp();
                kafka.execute(() ->
                        kafka.shard().maybeCleanupShareGroupState(Set.of(KafkaShard.toKafka(id))));
                history.add("deleted " + topic);
            } else {
                int before = id.isZero() ? 0 : scenario.topics().view().partitionCount(id);
                scenario.topics().put(topic, before + 1 + random.nextInt(3));
                kafka.catchUp();
                history.add("created partitions of " + topic);
            }
            compareLogs();
        }

        /// Completes the pending initialize requests of both coordinators.
        private void completeInitializations(boolean isRejected) {
            List<ScenarioShareStates.PendingStateRequest> stateRequests =
                    scenario.shareStates().pendingRequests();
            assertThat(stateRequests).as(() -> recentHistory()).hasSameSizeAs(kafkaInitializations);
            var inFlight = new HashMap<String, Long>();
            for (int i = 0; i < kafkaInitializations.size(); i++) {
                compareOffsets(
                        stateRequests.get(i).partitions(),
                        partitions(kafkaInitializations.get(i)),
                        inFlight);
            }
            if (!isRejected) {
                for (var request : stateRequests) {
                    request.partitions()
                            .forEach((topic, offsets) ->
                                    offsets.keySet()
                                            .forEach(p -> attempted.remove(topic + "/" + p)));
                }
            }
            history.add((isRejected ? "rejected " : "initialized ") + stateRequests);
            scenario.shareStates().respondToAll(error(isRejected));
            for (InitializeShareGroupStateParameters each : kafkaInitializations) {
                var topics = new HashMap<org.apache.kafka.common.Uuid, Set<Integer>>();
                for (var topic : each.groupTopicPartitionData().topicsData()) {
                    var partitions = new HashSet<Integer>();
                    topic.partitions().forEach(p -> partitions.add(p.partition()));
                    topics.put(topic.topicId(), partitions);
                }
                kafka.execute(() ->
                        isRejected
                                ? kafka.shard().uninitializeShareGroupState("g", topics)
                                : kafka.shard().initializeShareGroupState("g", topics));
            }
            kafkaInitializations.clear();
            compareLogs();
        }

        /// A retry repeats the start offset of the first attempt, also that of a reset in flight,
        /// whereas Kafka chooses again between 0 and `share.auto.offset.reset`.
        /// [ShareStateInitializationTest] covers retries.
        ///
        /// @param inFlight the start offsets of the earlier requests that have no response yet
        private void compareOffsets(
                Map<String, Map<Integer, Long>> actual,
                Map<String, Map<Integer, Long>> expected,
                Map<String, Long> inFlight) {
            var comparable = new TreeMap<String, Map<Integer, Long>>();
            actual.forEach((topic, offsets) -> {
                Map<Integer, Long> kafkaOffsets = expected.getOrDefault(topic, Map.of());
                var copy = new TreeMap<>(offsets);
                copy.replaceAll((p, offset) -> {
                    boolean isRetry = !attempted.add(topic + "/" + p);
                    long kafkaOffset = kafkaOffsets.getOrDefault(p, offset);
                    boolean isRepeated = offset.equals(inFlight.put(topic + "/" + p, offset));
                    boolean mayDiffer = isRepeated || (isRetry && offset <= 0);
                    return mayDiffer && kafkaOffset <= 0 ? kafkaOffset : offset;
                });
                comparable.put(topic, copy);
            });
            assertThat(comparable).as(() -> recentHistory()).isEqualTo(expected);
        }

        /// Kafka gives consecutive resets the same state epoch.
        private void bumpKafkaEpoch() {
            var epochs =
                    (GroupEpochs) Objects.requireNonNull(theirs.state(kafka.log()).get("epochs"));
            var record =
                    GroupCoordinatorRecordHelpers.newShareGroupEpochRecord(
                            "g", epochs.group() + 1, epochs.metadataHash());
            kafka.execute(() -> new CoordinatorResult<>(List.of(record), true));
        }

        private static Map<String, Map<Integer, Long>> partitions(
                InitializeShareGroupStateParameters parameters) {
            var partitions = new TreeMap<String, Map<Integer, Long>>();
            var group = parameters.groupTopicPartitionData();
            for (var topic : group.topicsData()) {
                var offsets = new TreeMap<Integer, Long>();
                topic.partitions().forEach(p -> offsets.put(p.partition(), p.startOffset()));
                partitions.put(
                        ScenarioShareStates.key(
                                group.groupId(), KafkaShard.fromKafka(topic.topicId())),
                        offsets);
            }
            return partitions;
        }

        private void compareLogs() {
            assertThat(ours.state(scenario.log()))
                    .as(() -> recentHistory())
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
                int roll = random.nextInt(40);
                if (roll == 0) {
                    return request.memberEpoch(-1);
                } else if (roll == 1) {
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

        private ShareGroupHeartbeatResponse sendToBoth(ShareGroupHeartbeatRequest request) {
            int ourEnd = scenario.log().size();
            int theirEnd = kafka.log().size();
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .shareGroupHeartbeat(
                                            kafka.context(ApiKeys.SHARE_GROUP_HEARTBEAT, VERSION),
                                            KafkaShard.toKafka(
                                                    request,
                                                    VERSION,
                                                    r ->
                                                            new ShareGroupHeartbeatRequestData(
                                                                    r, VERSION))));
            var response = scenario.send(Apis.SHARE_GROUP_HEARTBEAT, VERSION, request).get();
            compareLogs();
            assertThat(keys(scenario.log(), ourEnd))
                    .as(() -> recentHistory())
                    .isEqualTo(keys(kafka.log(), theirEnd));
            assertThat(response.errorCode())
                    .as(() -> recentHistory())
                    .isEqualTo(expected.error().code());
            assertThat(response.errorMessage())
                    .as(() -> recentHistory())
                    .isEqualTo(expected.message());
            if (expected.response() != null) {
                expected.response().getValue().ifPresent(kafkaInitializations::add);
                var expectedResponse =
                        KafkaShard.fromKafka(
                                expected.response().getKey(),
                                VERSION,
                                r -> ShareGroupHeartbeatResponse.read(r, VERSION));
                assertThat(sorted(response))
                        .as(() -> recentHistory())
                        .isEqualTo(sorted(expectedResponse));
            }
            return response;
        }

        private static List<Message> keys(List<CoordinatorRecord> log, int from) {
            return log.subList(from, log.size()).stream().map(CoordinatorRecord::key).toList();
        }

        private static ShareGroupHeartbeatResponse sorted(ShareGroupHeartbeatResponse response) {
            if (response.assignment() != null) {
                var topics = new ArrayList<>(response.assignment().topicPartitions());
                topics.forEach(
                        topic -> topic.partitions(topic.partitions().stream().sorted().toList()));
                topics.sort((one, other) -> one.topicId().compareTo(other.topicId()));
                response.assignment().topicPartitions(topics);
            }
            return response;
        }

        private void handleResponse(
                Client client,
                ShareGroupHeartbeatRequest request,
                ShareGroupHeartbeatResponse response) {
            if (request.memberEpoch() < 0) {
                clients.remove(client);
            } else if (response.errorCode() != 0) {
                client.epoch = 0;
                if (random.nextInt(4) == 0) {
                    clients.remove(client);
                }
            } else if (random.nextInt(15) > 0) {
                client.epoch = response.memberEpoch();
            }
        }

        private void describe() {
            var request = new ShareGroupDescribeRequest().groupIds(List.of("g"));
            var response = scenario.send(Apis.SHARE_GROUP_DESCRIBE, VERSION, request).get();
            var expected =
                    new ShareGroupDescribeResponseData()
                            .setGroups(
                                    kafka.shard().shareGroupDescribe(List.of("g"), Long.MAX_VALUE));
            assertThat(members(response))
                    .as(() -> recentHistory())
                    .isEqualTo(
                            members(
                                    KafkaShard.fromKafka(
                                            expected,
                                            VERSION,
                                            r -> ShareGroupDescribeResponse.read(r, VERSION))));
        }

        /// Returns the group description in a form that ignores order.
        private static Map<String, Object> members(ShareGroupDescribeResponse response) {
            var group = response.groups().getFirst();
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

        private void runAdminOperation(int kind) {
            if (kind <= 2) {
                completeInitializations(false);
                boolean isRejected = random.nextInt(4) == 0;
                history.add(scenario.nowMs() + " delete " + kind + ", rejected " + isRejected);
                if (kind == 0) {
                    deleteGroup(isRejected);
                } else {
                    deleteOffsets(isRejected);
                }
                compareLogs();
            } else {
                alterOffsets();
            }
        }

        private void deleteGroup(boolean isRejected) {
            var ids = List.of("g");
            var pending =
                    scenario.send(
                            Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(ids));
            List<ScenarioShareStates.PendingStateRequest> stateRequests =
                    scenario.shareStates().pendingRequests();
            var requests = kafka.execute(() -> kafka.shard().sharePartitionDeleteRequests(ids));
            var request = Objects.requireNonNull(requests.response()).get("g");
            boolean isRequested = request != null && request.getValue() == Errors.NONE;
            assertThat(stateRequests).as(() -> recentHistory()).hasSize(isRequested ? 1 : 0);
            if (request != null && isRequested) {
                assertThat(stateRequests.getFirst().partitions().keySet())
                        .as(() -> recentHistory())
                        .isEqualTo(deleted(request.getKey()).keySet());
                scenario.shareStates().respondToAll(error(isRejected));
            }
            ErrorCode expected = isRejected ? error(true) : ErrorCode.NONE;
            if (request != null && request.getValue() != Errors.NONE) {
                expected = ErrorCode.of(request.getValue().code());
            } else if (!isRequested || !isRejected) {
                var deletions =
                        kafka.execute(() ->
                                kafka.shard()
                                        .deleteGroups(
                                                kafka.context(ApiKeys.DELETE_GROUPS, 2), ids));
                expected =
                        ErrorCode.of(
                                Objects.requireNonNull(deletions.response()).find("g").errorCode());
            }
            assertThat(ErrorCode.of(pending.get().results().getFirst().errorCode()))
                    .as(() -> recentHistory())
                    .isEqualTo(expected);
        }

        private void deleteOffsets(boolean isRejected) {
            String name = TOPICS[random.nextInt(TOPICS.length)];
            var request = new DeleteShareGroupOffsetsRequest().groupId("g");
            request.topics().add(new DeleteShareGroupOffsetsRequestTopic().topicName(name));
            var pending = scenario.send(Apis.DELETE_SHARE_GROUP_OFFSETS, 0, request);
            var initiated =
                    kafka.execute(() ->
                            kafka.shard()
                                    .initiateDeleteShareGroupOffsets(
                                            "g",
                                            KafkaShard.toKafka(
                                                    request,
                                                    0,
                                                    r ->
                                                            new DeleteShareGroupOffsetsRequestData(
                                                                    r, (short) 0))));
            var holder = Objects.requireNonNull(initiated.response());
            List<ScenarioShareStates.PendingStateRequest> stateRequests =
                    scenario.shareStates().pendingRequests();
            boolean isRequested = holder.deleteStateRequestParameters() != null;
            assertThat(stateRequests).as(() -> recentHistory()).hasSize(isRequested ? 1 : 0);
            if (isRequested) {
                assertThat(stateRequests.getFirst().partitions())
                        .as(() -> recentHistory())
                        .isEqualTo(deleted(holder.deleteStateRequestParameters()));
                scenario.shareStates().respondToAll(error(isRejected));
                if (!isRejected) {
                    Uuid id = scenario.topics().view().idOf(name);
                    kafka.execute(() ->
                            kafka.shard()
                                    .completeDeleteShareGroupOffsets(
                                            "g", Map.of(KafkaShard.toKafka(id), name), List.of()));
                }
            }
            assertThat(pending.get().errorCode())
                    .as(() -> recentHistory())
                    .isEqualTo(holder.topLevelErrorCode());
            assertThat(pending.get().errorMessage() == null)
                    .isEqualTo(holder.topLevelErrorMessage() == null);
        }

        private static ErrorCode error(boolean isRejected) {
            return isRejected ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.NONE;
        }

        private static Map<String, Map<Integer, Long>> deleted(
                DeleteShareGroupStateParameters parameters) {
            var partitions = new TreeMap<String, Map<Integer, Long>>();
            var group = parameters.groupTopicPartitionData();
            for (var topic : group.topicsData()) {
                var offsets = new TreeMap<Integer, Long>();
                topic.partitions().forEach(p -> offsets.put(p.partition(), -1L));
                partitions.put(
                        ScenarioShareStates.key(
                                group.groupId(), KafkaShard.fromKafka(topic.topicId())),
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
            history.add(scenario.nowMs() + " " + request);
            var expected =
                    kafka.execute(() ->
                            kafka.shard()
                                    .alterShareGroupOffsets(
                                            "g",
                                            KafkaShard.toKafka(
                                                    request,
                                                    0,
                                                    r ->
                                                            new AlterShareGroupOffsetsRequestData(
                                                                    r, (short) 0))));
            var pending = scenario.send(Apis.ALTER_SHARE_GROUP_OFFSETS, 0, request);
            var response = expected.response();
            if (response != null
                    && !response.getValue().groupTopicPartitionData().topicsData().isEmpty()) {
                assertThat(pending.isDone()).isFalse();
                kafkaInitializations.add(response.getValue());
                bumpKafkaEpoch();
            } else {
                assertThat(pending.get().errorCode())
                        .as(() -> recentHistory())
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
