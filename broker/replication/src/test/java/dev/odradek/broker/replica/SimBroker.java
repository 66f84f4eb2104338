package dev.odradek.broker.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.metadata.QuorumSetup;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.DirectoryStalls;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeParts;
import dev.odradek.broker.node.NodeRegistrations;
import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.replica.local.LogsPart;
import dev.odradek.controller.config.ConfigControl;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.QuorumPeers;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Broker 1 with its real replication parts, on a simulated machine. The test acts as the
/// controller: it writes the metadata log, and inspects the broker's requests. Other brokers never
/// respond unless the test does so through [#peers].
@SuppressWarnings("NullAway.Init") // initialized in boot()
final class SimBroker implements AutoCloseable {
    static final int BROKER = 1;
    static final String TOPIC = "orders";
    static final Uuid TOPIC_ID = new Uuid(11, 12);
    static final Path A = Path.of("/a");
    static final Path B = Path.of("/b");
    static final Path METADATA = Path.of("/metadata");
    static final long FAILURE_TIMEOUT_MS = 5_000;

    private static final String CLUSTER_ID = "cluster";

    final SimClock clock = new SimClock();
    private final Random random = new Random(1);
    final SimTasks tasks = new SimTasks(clock, random);
    final SimMachine machine =
            new SimMachine(
                    tasks,
                    new SimNetwork(tasks, random),
                    "broker",
                    random,
                    MetadataOrder.JOURNALLED);

    /// The properties file of the next [#boot].
    final Map<String, String> settings =
            new HashMap<>(
                    Map.of(
                            "node.id", "1",
                            "process.roles", "broker,controller",
                            "listeners", "PLAINTEXT://broker:1,CONTROLLER://broker:9",
                            "controller.listener.names", "CONTROLLER",
                            "controller.quorum.voters", "1@broker:9",
                            "log.dirs", "/a,/b",
                            "metadata.log.dir", "/metadata",
                            "log.dir.failure.timeout.ms", Long.toString(FAILURE_TIMEOUT_MS)));

    final RecordingController controller = new RecordingController();
    final RecordingListeners listeners = new RecordingListeners();
    final List<TopicPartition> lateLogs = new ArrayList<>();

    /// The messages with which the process would have exited.
    final List<String> exits = new ArrayList<>();

    RemoteTier remote = RemoteTier.NONE;
    Function<String, ReplicaSelectorPlugin> selectors = _ -> (_, _, _, _, _, _) -> BROKER;

    NodeContext node;
    FakePeers peers;
    LogDirectories logs;
    ReplicationPart replication;
    HandoverPart handovers;
    PartitionIoPart io;
    NodeParts parts;
    private LogsPart logsPart;
    private MembershipPart membership;

    SimBroker() {
        machine.allowBlocking();
        try {
            Disk disk = machine.disk().mount();
            for (Path directory : List.of(A, B, METADATA)) {
                machine.disk().volume(directory).capacityBytes(1L << 40);
                disk.createDirectories(directory);
                MetaProperties.of(CLUSTER_ID, BROKER, id(directory)).write(disk, directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Uuid id(Path directory) {
        return new Uuid(1, directory.toString().charAt(1));
    }

    // --- Lifecycle -------------------------------------------------------------------------------

    /// Starts a new cluster of brokers 1 to 3, with an empty topic.
    void start() {
        start(MetadataVersion.LATEST_PRODUCTION);
    }

    void start(MetadataVersion version) {
        boot();
        publish(
                new FeatureLevelRecord()
                        .name(MetadataVersion.FEATURE_NAME)
                        .featureLevel(version.level()),
                registration(2),
                registration(3),
                new TopicRecord().name(TOPIC).topicId(TOPIC_ID));
        join();
    }

    /// Kills the process if it runs, and starts another one. The metadata lacks its registration
    /// until [#join].
    void boot() {
        machine.kill();
        try {
            node = openNode(machine.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        logsPart = new LogsPart(node, Map.of());
        logs = logsPart.directories();
        membership = new MembershipPart(node, new ControllerClient(controller), logs);
        replication = new ReplicationPart(node, logsPart, membership, remote);
        replication.onLateLogs(lateLogs::addAll);
        handovers = new HandoverPart(node, membership, replication);
        io = new PartitionIoPart(node, replication, selectors);
        parts =
                NodeParts.of(
                        NodePart.subscribing(node.live()),
                        logsPart,
                        replication,
                        membership,
                        handovers,
                        io);

        MetadataPublisher publisher = node.metadata().publisher();
        parts.subscribers().forEach(publisher::subscribe);
        node.stalls().start();
        node.metadata().start();
        await(membership.lifecycle().register());
        replication.onFirstImage(await(publisher.first()));
        tasks.runDue();
    }

    void join() {
        publish(
                registration(BROKER)
                        .brokerEpoch(controller.brokerEpoch)
                        .logDirs(logs.directoryIds()));
        await(membership.lifecycle().becomeReady());
        listeners.serve(ListenerRole.BROKER);
        parts.onStarted();
    }

    void restart() {
        boot();
        join();
    }

    /// Shuts down cleanly.
    void stop() {
        node.metadata().betweenImages(parts::stop);
        tasks.runDue();
        parts.close((_, step) -> step.run());
        logsPart.closeLogs(controller.brokerEpoch);
    }

    @SuppressWarnings("NullAway") // These parts use no client channels.
    private NodeContext openNode(SimProcess process) throws IOException {
        var config = BrokerConfig.of(settings);
        var handles = new HandleCache(DirectoryStalls.watched(machine.disk().mount(), config), 100);
        var environment = new NodeEnvironment(clock, process, handles, random);
        List<Listener> controllers = config.listeners().advertisedController();
        Consumer<Throwable> exit = cause -> exits.add(String.valueOf(cause.getMessage()));
        peers = new FakePeers(process.loop("network"));
        return new NodeContext(
                config,
                new LiveConfig(config),
                environment,
                CLUSTER_ID,
                "",
                ClusterMetadata.open(
                        config,
                        environment,
                        QuorumSetup.settings(config, CLUSTER_ID, id(METADATA), controllers),
                        QuorumPeers.NONE,
                        (_, _, _) -> {},
                        exit),
                listeners,
                new RequestDispatcher(),
                new PeerChannels(peers, clock, BROKER),
                null,
                ColdReads.open(process, 2, () -> 1, clock),
                new DirectoryStalls(config, environment),
                process.queue("broker-lifecycle", 1_000),
                new NodeRegistrations(
                        config, List::of, listeners, Map.of(), CLUSTER_ID, environment.randomId()),
                exit);
    }

    private <T> T await(CompletableFuture<T> result) {
        assertThat(tasks.runUntil(result::isDone, 10_000)).isTrue();
        return result.join();
    }

    @Override
    public void close() {
        tasks.endBlockedTasks();
        assertThat(node.metadata().publisher().failures()).as("failed subscribers").isZero();
    }

    // --- Metadata --------------------------------------------------------------------------------

    /// Commits the records, and waits until the broker has applied them.
    void publish(Message... records) {
        MetadataQuorum quorum = node.metadata().quorum();
        long offset =
                quorum.append(
                        quorum.leader().epoch(),
                        Stream.of(records)
                                .map(each -> new VersionedRecord(each, each.highestVersion()))
                                .toList());
        await(node.metadata().publisher().whenApplied(offset));
        tasks.runDue();
    }

    static RegisterBrokerRecord registration(int broker) {
        var record = new RegisterBrokerRecord().brokerId(broker).brokerEpoch(broker).fenced(false);
        record.endPoints()
                .add(
                        new RegisterBrokerRecord.BrokerEndpoint()
                                .name("PLAINTEXT")
                                .host("broker")
                                .port(broker));
        return record;
    }

    /// Returns partition 0, with replicas on broker 2 and in directory [#A] of this broker.
    static PartitionRecord partition(int leader, Integer... isr) {
        return new PartitionRecord()
                .topicId(TOPIC_ID)
                .partitionId(0)
                .leaderEpoch(0)
                .partitionEpoch(0)
                .leader(leader)
                .replicas(List.of(BROKER, 2))
                .directories(directories(id(A)))
                .isr(List.of(isr));
    }

    /// Returns the directories of a [#partition] whose local replica is assigned to `own`.
    static List<Uuid> directories(Uuid own) {
        return List.of(own, DirectoryId.UNASSIGNED);
    }

    static PartitionChangeRecord change() {
        return new PartitionChangeRecord().topicId(TOPIC_ID).partitionId(0);
    }

    static Message topicConfig(String name, @Nullable String value) {
        return ConfigControl.record(ConfigResource.topic(TOPIC), name, value).message();
    }

    static Message brokerConfig(String name, String value) {
        return ConfigControl.record(ConfigResource.broker(BROKER), name, value).message();
    }

    /// Parses broker IDs that are separated by spaces.
    static List<Integer> brokers(String ids) {
        return Stream.of(ids.split(" ", -1)).map(Integer::valueOf).toList();
    }

    // --- Replicas and disks ----------------------------------------------------------------------

    @Nullable Partition find(int index) {
        return replication.partitions().get(new TopicPartition(TOPIC, index));
    }

    /// Returns partition 0.
    Partition replica() {
        return requireNonNull(find(0), "partition 0 is not hosted");
    }

    void append(String value) {
        assertThat(
                        replica()
                                .append(
                                        TestLogs.batchAt(clock.wallMs(), -1, -1, value),
                                        AppendOrigin.CLIENT,
                                        false))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    /// Lets broker 2 fetch at the end of partition 0.
    void catchUpFollower() {
        long end = replica().log().logEndOffset();
        assertThat(
                        replica()
                                .onFollowerFetch(
                                        new FollowerFetch(
                                                2, 2, replica().leadership().epoch(), end, 0, end)))
                .isEqualTo(ErrorCode.NONE);
    }

    /// Returns the number of replica fetchers that are running.
    int fetchers() {
        return replication.replication().fetchers().meters().size();
    }

    /// Stalls the device of a directory, with a call in flight.
    void stall(Path directory) {
        machine.device(directory).stall();
        node.tasks()
                .pool("stalled", 1)
                .execute(() -> {
                    try {
                        node.environment()
                                .disk()
                                .lastModifiedMs(
                                        directory.resolve("meta.properties"), clock.wallMs());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    void fail(Path directory) {
        logs.io().stream()
                .filter(each -> each.path().equals(directory))
                .forEach(each -> each.health().failed("an I/O error"));
        tasks.runDue();
    }
}
