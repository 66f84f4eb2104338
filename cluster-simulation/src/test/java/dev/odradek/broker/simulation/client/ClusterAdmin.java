package dev.odradek.broker.simulation.client;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.invariant.Durability;
import dev.odradek.broker.simulation.invariant.PartitionDurability;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest.AlterReplicaLogDir;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.ElectLeadersRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates topics and then changes them at random, as an operator would: it adds partitions,
/// reassigns replicas, elects preferred leaders, alters configs, and creates and deletes temporary
/// topics.
public final class ClusterAdmin {
    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_PARTITIONS = 6;
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte SET = 0;
    private static final byte PREFERRED = 0;
    private static final byte UNCLEAN = 1;

    public final RequestedMoves requested = new RequestedMoves();

    private final ClusterClient client;
    private final ClusterPlan plan;
    private final SplittableRandom random;
    private final Durability durability;
    private final Consumer<TopicPartition> onPartition;
    private final Map<String, Integer> partitionCounts = new TreeMap<>();
    private final Map<String, Integer> requestedCounts = new TreeMap<>();
    private Consumer<String> notes = _ -> {};
    private Consumer<TopicPartition> onLeaderMove = _ -> {};
    private boolean stopped;
    private int temporaryTopics;

    /// @param onPartition called for each partition once it exists
    public ClusterAdmin(
            ClusterClient client,
            ClusterPlan plan,
            SplittableRandom random,
            Durability durability,
            Consumer<TopicPartition> onPartition) {
        this.client = client;
        this.plan = plan;
        this.random = random;
        this.durability = durability;
        this.onPartition = onPartition;
    }

    /// Sets the consumer that receives a trace line for each later change.
    public void notes(Consumer<String> lines) {
        notes = lines;
    }

    /// Returns the number of topics created.
    public int topics() {
        return partitionCounts.size();
    }

    /// An upper bound of a topic's partition count: a request without a response may have
    /// succeeded.
    public int partitionsRequested(String name) {
        return requestedCounts.getOrDefault(name, 0);
    }

    /// Creates a topic, retrying until it succeeds.
    public void createTopic(String name, int partitionCount) {
        createTopic(name, partitionCount, Map.of());
    }

    /// Creates a topic with configs, retrying until it succeeds.
    public void createTopic(String name, int partitionCount, Map<String, String> configs) {
        requestedCounts.merge(name, partitionCount, Math::max);
        var topic =
                new CreateTopicsRequest.CreatableTopic()
                        .name(name)
                        .numPartitions(partitionCount)
                        .replicationFactor((short) -1);
        addConfigs(topic, configs);
        create(topic, partitionCount);
    }

    /// Creates a topic with the given replicas of each partition, retrying until it succeeds.
    public void createTopic(String name, List<List<Integer>> replicas) {
        createTopic(name, replicas, Map.of());
    }

    public void createTopic(
            String name, List<List<Integer>> replicas, Map<String, String> configs) {
        requestedCounts.merge(name, replicas.size(), Math::max);
        var topic =
                new CreateTopicsRequest.CreatableTopic()
                        .name(name)
                        .numPartitions(-1)
                        .replicationFactor((short) -1);
        for (int index = 0; index < replicas.size(); index++) {
            topic.assignments()
                    .add(
                            new CreateTopicsRequest.CreatableReplicaAssignment()
                                    .partitionIndex(index)
                                    .brokerIds(replicas.get(index)));
        }
        addConfigs(topic, configs);
        create(topic, replicas.size());
    }

    private static void addConfigs(
            CreateTopicsRequest.CreatableTopic topic, Map<String, String> configs) {
        new TreeMap<>(configs)
                .forEach((key, value) ->
                        topic.configs()
                                .add(
                                        new CreateTopicsRequest.CreatableTopicConfig()
                                                .name(key)
                                                .value(value)));
    }

    private void create(CreateTopicsRequest.CreatableTopic topic, int partitionCount) {
        client.send(
                client.anyBroker(),
                Apis.CREATE_TOPICS,
                _ -> new CreateTopicsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic)),
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<CreateTopicsResponse> responded
                            && exists(responded.response().topics().getFirst().errorCode())) {
                        onPartitionsCreated(topic.name(), partitionCount);
                    } else {
                        later(() -> create(topic, partitionCount));
                    }
                });
    }

    private static boolean exists(short error) {
        return error == ErrorCode.NONE.code()
                || error == ErrorCode.TOPIC_ALREADY_EXISTS.code()
                || error == ErrorCode.INVALID_PARTITIONS.code();
    }

    private void later(Runnable task) {
        client.loop().schedule(ClusterClient.BACKOFF_MS, task);
    }

    /// Announces the partitions that were added by requests whose responses were lost.
    public void findAddedPartitions(ClusterImage image) {
        for (String name : ClusterPlan.TOPICS) {
            if (image.topics().topic(name) instanceof TopicImage topic
                    && partitionCounts.get(name) instanceof Integer known
                    && known < topic.partitions().size()) {
                onPartitionsCreated(name, topic.partitions().size());
            }
        }
    }

    private void onPartitionsCreated(String name, int partitionCount) {
        Integer before = partitionCounts.put(name, partitionCount);
        for (int index = before == null ? 0 : before; index < partitionCount; index++) {
            onPartition.accept(new TopicPartition(name, index));
        }
    }

    /// Starts making changes at random intervals.
    public void begin(long meanGapMs, List<Path> logDirs) {
        client.loop()
                .schedule(
                        random.nextLong(2 * meanGapMs),
                        () -> {
                            if (!stopped) {
                                if (!partitionCounts.isEmpty()) {
                                    change(logDirs);
                                }
                                begin(meanGapMs, logDirs);
                            }
                        });
    }

    /// Stops making changes.
    public void end() {
        stopped = true;
    }

    private void change(List<Path> logDirs) {
        List<String> names = new ArrayList<>(partitionCounts.keySet());
        String name = names.get(random.nextInt(names.size()));
        int index = random.nextInt(requireNonNull(partitionCounts.get(name)));
        switch (random.nextInt(logDirs.size() > 1 ? 8 : 6)) {
            case 0 -> grow(name);
            case 1, 2 -> reassign(name, index);
            case 3 -> elect(name, index);
            case 4 -> alterMinIsr(name);
            case 6, 7 ->
                    move(
                            new TopicPartition(name, index),
                            plan.brokerIds().get(random.nextInt(plan.brokers())),
                            logDirs.get(random.nextInt(logDirs.size())));
            default -> {
                String other = "passing" + temporaryTopics++;
                if (random.nextBoolean()) {
                    createEmptyTopic(other, 1);
                } else {
                    createTwice(other);
                }
                client.loop().schedule(random.nextLong(2_000), () -> deleteTopic(other));
            }
        }
    }

    /// Creates, deletes and creates a topic on one connection without waiting, as librdkafka can.
    private void createTwice(String name) {
        PeerAddress broker = client.anyBroker();
        send(broker, Apis.CREATE_TOPICS, creation(name, 1));
        send(broker, Apis.DELETE_TOPICS, deletion(name));
        send(broker, Apis.CREATE_TOPICS, creation(name, 1));
    }

    /// Requests the creation of a topic that no client uses, once.
    public void createEmptyTopic(String name, int partitionCount) {
        send(Apis.CREATE_TOPICS, creation(name, partitionCount));
    }

    private static CreateTopicsRequest creation(String name, int partitionCount) {
        var topic =
                new CreateTopicsRequest.CreatableTopic()
                        .name(name)
                        .numPartitions(partitionCount)
                        .replicationFactor((short) -1);
        return new CreateTopicsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic));
    }

    /// Requests the deletion of a topic, once.
    public void deleteTopic(String name) {
        send(Apis.DELETE_TOPICS, deletion(name));
    }

    private static DeleteTopicsRequest deletion(String name) {
        var topic = new DeleteTopicsRequest.DeleteTopicState().name(name);
        return new DeleteTopicsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic));
    }

    /// Requests a preferred leader election, once.
    public void elect(String name, int index) {
        elect(name, index, TIMEOUT_MS);
    }

    public void elect(String name, int index, int timeoutMs) {
        var partition = new TopicPartition(name, index);
        durability.onPreferredElection(partition, timeoutMs);
        onLeaderMove.accept(partition);
        send(Apis.ELECT_LEADERS, election(name, index).timeoutMs(timeoutMs));
    }

    /// Requests, once, that the first of a partition's replicas leads it, without a handover.
    ///
    /// @param replicas the current replicas in a new order
    public void forceLeader(TopicPartition partition, List<Integer> replicas) {
        PeerAddress broker = ClusterPlan.brokerAddress(replicas.getFirst());
        notes.accept("admin: force the leader of " + partition + " with " + replicas);
        requested.onReassignment(partition, replicas);
        client.send(
                broker,
                Apis.ALTER_PARTITION_REASSIGNMENTS,
                _ -> reassignment(partition.topic(), partition.partition(), replicas),
                _ -> {
                    durability.onPreferredElection(partition, 0);
                    client.send(
                            broker,
                            Apis.ELECT_LEADERS,
                            _ -> election(partition.topic(), partition.partition()).timeoutMs(0),
                            _ -> {});
                });
    }

    /// Requests an unclean leader election, once.
    public void electUncleanly(TopicPartition partition) {
        durability.of(partition).ifPresent(PartitionDurability::onUncleanElectionRequested);
        send(
                Apis.ELECT_LEADERS,
                election(partition.topic(), partition.partition()).electionType(UNCLEAN));
    }

    /// Requests the removal of a broker's registration, once.
    public void unregister(int brokerId) {
        send(Apis.UNREGISTER_BROKER, new UnregisterBrokerRequest().brokerId(brokerId));
    }

    /// Sets the listener that is called with each request for an election or a reassignment.
    public void onLeaderMove(Consumer<TopicPartition> listener) {
        onLeaderMove = listener;
    }

    /// Requests a change of topic configs, once.
    public void alter(String name, Map<String, String> configs) {
        alter(TOPIC, name, configs);
    }

    /// Requests a change of the configs of all brokers, once.
    public void alterCluster(Map<String, String> configs) {
        alter(BROKER, "", configs);
    }

    private void alter(byte resourceType, String name, Map<String, String> configs) {
        var resource =
                new IncrementalAlterConfigsRequest.AlterConfigsResource()
                        .resourceType(resourceType)
                        .resourceName(name);
        new TreeMap<>(configs)
                .forEach((key, value) ->
                        resource.configs()
                                .add(
                                        new IncrementalAlterConfigsRequest.AlterableConfig()
                                                .name(key)
                                                .configOperation(SET)
                                                .value(value)));
        send(
                Apis.INCREMENTAL_ALTER_CONFIGS,
                new IncrementalAlterConfigsRequest().resources(List.of(resource)));
    }

    private <Q extends Message, R extends Message> void send(Api<Q, R> api, Q request) {
        send(client.anyBroker(), api, request);
    }

    private <Q extends Message, R extends Message> void send(
            PeerAddress broker, Api<Q, R> api, Q request) {
        notes.accept("admin: " + request);
        client.send(
                broker, api, _ -> request, outcome -> notes.accept("admin receives " + outcome));
    }

    private void grow(String name) {
        int count = requireNonNull(partitionCounts.get(name)) + 1;
        if (count > MAX_PARTITIONS || !ClusterPlan.TOPICS.contains(name)) {
            return;
        }
        requestedCounts.merge(name, count, Math::max);
        notes.accept("admin: increase " + name + " to " + count + " partitions");
        client.send(
                client.anyBroker(),
                Apis.CREATE_PARTITIONS,
                _ ->
                        new CreatePartitionsRequest()
                                .timeoutMs(TIMEOUT_MS)
                                .topics(
                                        List.of(
                                                new CreatePartitionsRequest.CreatePartitionsTopic()
                                                        .name(name)
                                                        .count(count)
                                                        .assignments(null))),
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<CreatePartitionsResponse> responded
                            && exists(responded.response().results().getFirst().errorCode())
                            && partitionCounts.get(name) < count) {
                        onPartitionsCreated(name, count);
                    }
                });
    }

    /// Requests a reassignment to random brokers, once.
    public void reassign(String name, int index) {

        List<Integer> replicas = new ArrayList<>(plan.brokerIds());
        Collections.shuffle(replicas, new java.util.Random(random.nextLong()));
        int count = Math.min(replicas.size(), 1 + random.nextInt(3));
        reassign(name, index, List.copyOf(replicas.subList(0, count)));
    }

    /// Requests a reassignment, once.
    ///
    /// @param target null to cancel the reassignment in progress
    public void reassign(String name, int index, @Nullable List<Integer> target) {
        requested.onReassignment(new TopicPartition(name, index), target);
        onLeaderMove.accept(new TopicPartition(name, index));
        send(Apis.ALTER_PARTITION_REASSIGNMENTS, reassignment(name, index, target));
    }

    private static AlterPartitionReassignmentsRequest reassignment(
            String name, int index, @Nullable List<Integer> target) {
        var topic = new AlterPartitionReassignmentsRequest.ReassignableTopic().name(name);
        topic.partitions()
                .add(
                        new AlterPartitionReassignmentsRequest.ReassignablePartition()
                                .partitionIndex(index)
                                .replicas(target));
        return new AlterPartitionReassignmentsRequest()
                .timeoutMs(TIMEOUT_MS)
                .topics(List.of(topic));
    }

    /// Requests a move to another log directory, once.
    public void move(TopicPartition partition, int brokerId, Path target) {
        requested.onDirectoryMove(partition, brokerId, target);
        notes.accept("admin: move " + partition + " to " + target + " of broker " + brokerId);
        var topic =
                new AlterReplicaLogDirTopic()
                        .name(partition.topic())
                        .partitions(List.of(partition.partition()));
        var directory = new AlterReplicaLogDir().path(target.toString()).topics(List.of(topic));
        client.send(
                ClusterPlan.brokerAddress(brokerId),
                Apis.ALTER_REPLICA_LOG_DIRS,
                _ -> new AlterReplicaLogDirsRequest().dirs(List.of(directory)),
                _ -> {});
    }

    private static ElectLeadersRequest election(String name, int index) {
        return new ElectLeadersRequest()
                .timeoutMs(TIMEOUT_MS)
                .electionType(PREFERRED)
                .topicPartitions(
                        List.of(
                                new ElectLeadersRequest.TopicPartitions()
                                        .topic(name)
                                        .partitions(List.of(index))));
    }

    private void alterMinIsr(String name) {
        int wanted = 1 + random.nextInt(plan.replicas());
        alter(name, Map.of("min.insync.replicas", Integer.toString(wanted)));
    }
}
