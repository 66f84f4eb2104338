package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.AlterPartitionResponse;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.AssignReplicasToDirsResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Brokers 1 to 3, which replicate one topic in virtual time. The test drives the controller.
final class ReplicaCluster {
    static final String TOPIC = "orders";
    static final Uuid TOPIC_ID = new Uuid(11, 12);
    static final String LISTENER = "INTERNAL";

    final SimClock clock = new SimClock();
    final SimTasks tasks;
    final Map<Integer, ReplicaNode> nodes = new TreeMap<>();

    /// The brokers that are cut off from the network.
    final Set<Integer> unreachable = new HashSet<>();

    /// Whether leaders read the next request on a connection only after responding to the previous
    /// one, and ignore private tags, as Kafka does.
    boolean oneRequestAtATime;

    /// The highest version of ListOffsets that leaders support.
    short listOffsetsVersion = 9;

    /// The ListOffsets requests that leaders have received.
    final List<ListOffsetsRequest> listOffsetsRequests = new ArrayList<>();

    /// Corrupts the records that leaders send.
    Consumer<ByteBuf> corruption = _ -> {};

    /// Sends records as `sendfile` does. If null, they are copied.
    @Nullable ZeroCopyLinks zeroCopy;

    /// Whether leaders deny the fetches of consumers, as without Read permission.
    boolean deniesConsumers;

    /// Whether the fetches of consumers fail as they do at a damaged batch.
    boolean failsConsumerReads;

    /// The time that a message takes between two brokers.
    long delayMs = 1;

    /// Delays the next response once, so that it arrives together with those behind it.
    long holdsResponsesMs;

    /// The rate at which a connection carries records.
    long bytesPerMs = Long.MAX_VALUE;

    final FetchTraffic traffic = new FetchTraffic();

    private final List<TestChannel> channels = new ArrayList<>();
    private final Map<Integer, Long> epochs = new HashMap<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private Uuid topicId = TOPIC_ID;

    ReplicaCluster(long seed) throws IOException {
        this(seed, _ -> RemoteTier.NONE);
    }

    /// @param tiers returns the tiered storage of a broker
    ReplicaCluster(long seed, IntFunction<RemoteTier> tiers) throws IOException {
        this(seed, tiers, _ -> ReplicaNode.Fetching.DEFAULTS);
    }

    ReplicaCluster(
            long seed, IntFunction<RemoteTier> tiers, IntFunction<ReplicaNode.Fetching> fetching)
            throws IOException {
        tasks = new SimTasks(clock, new Random(seed));
        for (int id = 1; id <= 3; id++) {
            nodes.put(
                    id,
                    new ReplicaNode(id, clock, tasks, this, tiers.apply(id), fetching.apply(id)));
        }
        publish(broker(1), broker(2), broker(3), new TopicRecord().name(TOPIC).topicId(TOPIC_ID));
    }

    private RegisterBrokerRecord broker(int id) {
        var record =
                new RegisterBrokerRecord()
                        .brokerId(id)
                        .brokerEpoch(epoch(id))
                        .rack("rack-" + id)
                        .fenced(false);
        record.endPoints()
                .add(
                        new RegisterBrokerRecord.BrokerEndpoint()
                                .name(LISTENER)
                                .host("broker")
                                .port(id));
        return record;
    }

    long epoch(int brokerId) {
        return epochs.getOrDefault(brokerId, 100L + brokerId);
    }

    /// Expires the broker's session, which removes it from the ISR of the partition.
    void fence(int id, int partition) {
        List<Integer> isr = new ArrayList<>(registration(partition).isr());
        isr.remove((Integer) id);
        publish(broker(id).fenced(true), isr(partition, isr.toArray(Integer[]::new)));
    }

    /// Registers a fenced broker again with a new epoch, without restarting its process.
    void reregister(int id) {
        epochs.merge(id, 1_000L + id, (before, _) -> before + 1_000);
        publish(broker(id));
    }

    ReplicaNode node(int id) {
        return java.util.Objects.requireNonNull(nodes.get(id));
    }

    Partition replica(int id, int partition) {
        return node(id).partition(partition);
    }

    PeerChannel channel(ReplicaNode from, PeerAddress address) {
        var channel = new TestChannel(this, from, node(address.port()));
        channels.add(channel);
        return channel;
    }

    /// Resets the connections from a broker, which loses their messages in flight.
    void disconnect(int broker) {
        channels.stream()
                .filter(channel -> channel.isOpenFrom(node(broker)))
                .forEach(TestChannel::reset);
    }

    /// Returns the number of open connections from a broker to other brokers.
    long connections(int broker) {
        return channels.stream().filter(channel -> channel.isOpenFrom(node(broker))).count();
    }

    // --- Controller ------------------------------------------------------------------------------

    void publish(Message... records) {
        publish(nodes.keySet(), records);
    }

    /// Publishes the records to the given brokers only.
    void publish(Set<Integer> listeners, Message... records) {
        var delta = new ImageDelta(image);
        for (Message record : records) {
            delta.replay(VersionedRecord.of(record, 0));
        }
        image = delta.apply(Provenance.NONE);
        for (int listener : listeners) {
            node(listener).apply(delta, image);
        }
    }

    /// Returns the current ID of the topic.
    Uuid topicId() {
        return topicId;
    }

    /// Deletes the topic and creates another with the same name and one partition, led by broker 1.
    void recreate() {
        var removal = new RemoveTopicRecord().topicId(topicId);
        topicId = new Uuid(21, 22);
        publish(removal, new TopicRecord().name(TOPIC).topicId(topicId), partition(0, 1, 1, 2, 3));
    }

    private PartitionRecord partition(int partition, int leader, Integer... isr) {
        return new PartitionRecord()
                .topicId(topicId)
                .partitionId(partition)
                .leaderEpoch(0)
                .partitionEpoch(0)
                .leader(leader)
                .replicas(List.of(1, 2, 3))
                .isr(List.of(isr));
    }

    /// Creates a partition with a replica on every broker, led by `leader`.
    void create(int partition, int leader, Integer... isr) {
        publish(partition(partition, leader, isr));
        tasks.runDue();
    }

    /// Sets a topic config.
    void throttle(String setting, String value) {
        publish(
                new ConfigRecord()
                        .resourceType(ConfigResource.Type.TOPIC.code())
                        .resourceName(TOPIC)
                        .name(setting)
                        .value(value));
        tasks.runDue();
    }

    void elect(int partition, int leader, Integer... isr) {
        publish(change(partition, leader, isr));
    }

    static PartitionChangeRecord change(int partition, int leader, Integer... isr) {
        return new PartitionChangeRecord()
                .topicId(TOPIC_ID)
                .partitionId(partition)
                .leader(leader)
                .isr(List.of(isr));
    }

    /// Returns a record that changes the ISR but not the leader.
    static PartitionChangeRecord isr(int partition, Integer... isr) {
        return new PartitionChangeRecord()
                .topicId(TOPIC_ID)
                .partitionId(partition)
                .isr(List.of(isr));
    }

    PartitionRegistration registration(int partition) {
        return java.util.Objects.requireNonNull(image.topics().partition(TOPIC, partition));
    }

    void alter(AlterPartitionRequest request, Consumer<AlterPartitionResponse> result) {
        var response = new AlterPartitionResponse();
        for (var topic : request.topics()) {
            var topicResponse = new AlterPartitionResponse.TopicData().topicId(topic.topicId());
            response.topics().add(topicResponse);
            for (var partition : topic.partitions()) {
                topicResponse.partitions().add(alter(partition));
            }
        }
        result.accept(response);
    }

    private AlterPartitionResponse.PartitionData alter(
            AlterPartitionRequest.PartitionData requested) {
        var result =
                new AlterPartitionResponse.PartitionData()
                        .partitionIndex(requested.partitionIndex());
        PartitionRegistration known = registration(requested.partitionIndex());
        if (known.leaderEpoch() != requested.leaderEpoch()) {
            return result.errorCode(ErrorCode.FENCED_LEADER_EPOCH.code());
        }
        if (known.partitionEpoch() != requested.partitionEpoch()) {
            return result.errorCode(ErrorCode.INVALID_UPDATE_VERSION.code());
        }
        boolean eligible =
                requested.newIsrWithEpochs().stream()
                        .allMatch(member -> member.brokerEpoch() == epoch(member.brokerId()));
        if (!eligible) {
            return result.errorCode(ErrorCode.INELIGIBLE_REPLICA.code());
        }
        List<Integer> isr =
                requested.newIsrWithEpochs().stream()
                        .map(AlterPartitionRequest.BrokerState::brokerId)
                        .toList();
        publish(
                new PartitionChangeRecord()
                        .topicId(TOPIC_ID)
                        .partitionId(requested.partitionIndex())
                        .isr(isr));
        return result.leaderId(known.leader())
                .leaderEpoch(known.leaderEpoch())
                .partitionEpoch(known.partitionEpoch() + 1)
                .isr(isr);
    }

    /// Handles AssignReplicasToDirs. A replica in a lost directory leaves the ISR and loses
    /// leadership.
    void assign(
            AssignReplicasToDirsRequest request, Consumer<AssignReplicasToDirsResponse> result) {
        for (var directory : request.directories()) {
            for (var topic : directory.topics()) {
                for (var requested : topic.partitions()) {
                    place(request.brokerId(), requested.partitionIndex(), directory.id());
                }
            }
        }
        result.accept(new AssignReplicasToDirsResponse());
    }

    private void place(int brokerId, int partition, Uuid directory) {
        PartitionRegistration known = registration(partition);
        if (!DirectoryId.LOST.equals(directory)
                && !DirectoryId.LOST.equals(known.directory(brokerId))) {
            return;
        }
        List<Uuid> directories = new ArrayList<>(known.directories());
        directories.set(known.replicas().indexOf(brokerId), directory);
        PartitionChangeRecord placed =
                new PartitionChangeRecord()
                        .topicId(TOPIC_ID)
                        .partitionId(partition)
                        .directories(directories);
        if (DirectoryId.LOST.equals(directory)) {
            List<Integer> isr = new ArrayList<>(known.isr());
            isr.remove((Integer) brokerId);
            placed.isr(isr);
            if (known.leader() == brokerId) {
                placed.leader(isr.getFirst());
            }
        }
        publish(placed);
    }

    // --- Records ---------------------------------------------------------------------------------

    void append(int leader, int partition, String value) {
        AppendOutcome outcome =
                replica(leader, partition).append(batch(value), AppendOrigin.CLIENT, false);
        if (!(outcome instanceof AppendOutcome.Appended)) {
            throw new AssertionError(outcome);
        }
    }

    long highWatermark(int broker, int partition) {
        return replica(broker, partition).log().highWatermark();
    }

    boolean isCommittedEverywhere(int partition, long offset) {
        return nodes.keySet().stream().allMatch(id -> highWatermark(id, partition) >= offset);
    }

    long logEndOffset(int broker, int partition) {
        return replica(broker, partition).log().logEndOffset();
    }

    /// Waits until brokers 1 to 3 have committed `offset`, and checks that their logs are equal.
    void awaitReplicated(int partition, long offset) {
        assertThat(tasks.runUntil(() -> isCommittedEverywhere(partition, offset), 5_000))
                .as("offset %d of partition %d is committed everywhere", offset, partition)
                .isTrue();
        for (int id = 2; id <= 3; id++) {
            assertThat(contents(id, partition))
                    .as("%s", replica(id, partition).log().epochs())
                    .isEqualTo(contents(1, partition));
        }
    }

    /// Creates partition 0, led by broker 1, with one record on all three replicas.
    void createWithOneRecord() {
        create(0, 1, 1, 2, 3);
        append(1, 0, "a");
        awaitReplicated(0, 1);
    }

    /// Returns the batches of all segments as hex dumps. Each batch must have one record.
    List<String> batches(int id, int partition) throws IOException {
        var log = replica(id, partition).log();
        var batches = new ArrayList<String>();
        for (long offset = log.logStartOffset(); offset < log.logEndOffset(); offset++) {
            var slice = (LogSlice) log.read(offset, 1, ReadBound.LOG_END, true);
            ByteBuf bytes = Unpooled.buffer();
            slice.readInto(bytes);
            slice.release();
            batches.add(ByteBufUtil.hexDump(bytes));
        }
        return batches;
    }

    /// Returns the contents of the replica's log as a hex dump.
    String contents(int id, int partition) {
        var log = replica(id, partition).log();
        ByteBuf all = Unpooled.buffer();
        long offset = log.logStartOffset();
        LogRead read = log.read(offset, Integer.MAX_VALUE, ReadBound.LOG_END, true);
        if (read instanceof LogSlice slice) {
            try {
                slice.readInto(all);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            slice.release();
        }
        return ByteBufUtil.hexDump(all);
    }
}
