package dev.odradek.broker.replica.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.Replicator;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.broker.partition.TopicMeters;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReplicaConfig;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.node.OfflineDirectory;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.AssignReplicasToDirsResponse;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings(
        "NullAway") // JUnit initializes the fields, and a missing partition fails the test anyway
class ReplicaApplierTest {
    private static final int BROKER = 1;
    private static final long EPOCH = 7;
    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);
    private static final Uuid DIRECTORY = new Uuid(31, 1);

    @TempDir Path path;
    private TestLogs logs;
    private final Partitions partitions = new Partitions();
    private LogConfig config = LogConfig.defaults();
    private String topicWithABug = "none";
    private final Set<TopicPartition> followed = new HashSet<>();
    private ReplicaApplier applier;
    private ClusterImage image = ClusterImage.EMPTY;
    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final List<AssignReplicasToDirsRequest> assigned = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        MetaProperties.of("cluster", BROKER, DIRECTORY).write(new RealDisk(), path);
        start(List.of(path));
    }

    private void start(List<Path> directories) {
        logs = new TestLogs(directories, new RealDisk(), null);
        applier =
                new ReplicaApplier(
                        StandaloneBroker.context(BROKER, logs.clock()),
                        new Replicator() {
                            @Override
                            public void follow(Partition partition) {
                                followed.add(partition.topicPartition());
                            }

                            @Override
                            public void remove(TopicPartition id) {
                                followed.remove(id);
                            }

                            @Override
                            public void apply() {}
                        },
                        logs.logs,
                        partitions,
                        (_, topic) -> {
                            if (topic.equals(topicWithABug)) {
                                throw new IllegalStateException("a bug");
                            }
                            return config;
                        },
                        new DirectoryAssignments(
                                BROKER,
                                tasks.queue("broker-lifecycle", 100),
                                (request, response) -> {
                                    assigned.add(request);
                                    response.accept(new AssignReplicasToDirsResponse());
                                },
                                () -> 1),
                        () -> EPOCH);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private void apply(Message... records) {
        var delta = new ImageDelta(image);
        for (Message record : records) {
            delta.replay(new VersionedRecord(record, record.highestVersion()));
        }
        image = delta.apply(Provenance.NONE);
        applier.onImage(delta, image);
    }

    @Test
    void stopsFetchingAfterLeavingIsrInControlledShutdown() {
        apply(
                shuttingDown(EPOCH),
                topic("t", FIRST),
                follower(0, List.of(2, BROKER)),
                follower(1, List.of(2)));

        assertThat(followed).containsExactly(new TopicPartition("t", 0));
    }

    @Test
    void fetchesDespiteControlledShutdownOfPreviousProcess() {
        apply(shuttingDown(EPOCH - 1), topic("t", FIRST), follower(0, List.of(2)));

        assertThat(followed).containsExactly(new TopicPartition("t", 0));
    }

    @Test
    void reportsUnassignedReplicaAsLostIfItsLogCannotBeCreated() throws IOException {
        Files.createFile(path.resolve("t-0"));

        apply(
                level(MetadataVersion.V3_7_IV2),
                topic("t", FIRST),
                follower(0, List.of(2))
                        .directories(List.of(DirectoryId.UNASSIGNED, DirectoryId.UNASSIGNED)));
        tasks.runDue();

        assertThat(hosted("t", 0)).isNull();
        assertThat(assigned)
                .extracting(request -> request.directories().getFirst().id())
                .containsExactly(DirectoryId.LOST);
    }

    @Test
    void reportsReplicaAsLostIfItsPreferredDirectoryFails(@TempDir Path other) throws IOException {
        logs.close();
        start(List.of(path, other));
        logs.logs.moves().prefer(new TopicPartition("t", 0), other.toString());
        Files.createFile(other.resolve("t-0"));

        apply(
                level(MetadataVersion.V3_7_IV2),
                topic("t", FIRST),
                follower(0, List.of(2)).directories(List.of(SECOND, DIRECTORY)));
        tasks.runDue();

        assertThat(hosted("t", 0)).isNull();
        assertThat(assigned)
                .extracting(request -> request.directories().getFirst().id())
                .containsExactly(DirectoryId.LOST);
    }

    /// An empty log would replace an in-sync replica.
    @Test
    void doesNotRecreateAMovedReplicaWhereAnOutdatedImageHasIt(@TempDir Path other)
            throws IOException {
        Path failed = Files.createFile(other.resolve("offline"));
        logs.close();
        start(List.of(path, failed));
        var id = new TopicPartition("t", 0);
        PartitionRecord replica =
                follower(0, List.of(2, BROKER)).directories(List.of(SECOND, DIRECTORY));
        apply(level(MetadataVersion.V3_7_IV2), topic("t", FIRST), replica);
        // Like a move to the failed directory, this takes the log out of the assigned one.
        logs.logs.markStray(id);
        applier.onOffline(new OfflineDirectory(failed, null, "an I/O error", Set.of(id)));

        apply(replica.partitionEpoch(replica.partitionEpoch() + 1));
        assertThat(logs.logs.get(id)).isNull();

        apply(follower(0, List.of(2)).replicas(List.of(2)).directories(List.of(SECOND)));
        apply(follower(0, List.of(2)).directories(replica.directories()));
        assertThat(hosted("t", 0)).as("after it was removed and added again").isNotNull();
    }

    @Test
    void correctsDirectoryThatPreviousProcessAssignedAfterFirstImage() {
        apply(
                level(MetadataVersion.V3_7_IV2),
                shuttingDown(EPOCH - 1),
                topic("t", FIRST),
                follower(0, List.of(2)).directories(List.of(SECOND, DIRECTORY)));
        var replaced = new Uuid(32, 1);

        apply(follower(0, List.of(2)).partitionEpoch(2).directories(List.of(SECOND, replaced)));
        apply(new RegisterBrokerRecord().brokerId(BROKER).brokerEpoch(EPOCH));
        tasks.runDue();

        assertThat(assigned)
                .extracting(request -> request.directories().getFirst().id())
                .containsExactly(DIRECTORY, DIRECTORY);
    }

    @Test
    void reportsReplicaAsLostIfSourceOfItsMoveIsOffline(@TempDir Path other) throws IOException {
        logs.logs.create(new TopicPartition("t", 0), FIRST, config);
        logs.close();
        Files.move(path.resolve("t-0"), path.resolve("t-0." + "a".repeat(32) + "-future"));
        start(List.of(path, Files.createFile(other.resolve("offline"))));

        apply(
                level(MetadataVersion.V3_7_IV2),
                topic("t", FIRST),
                follower(0, List.of(2)).directories(List.of(SECOND, DIRECTORY)));
        tasks.runDue();

        assertThat(hosted("t", 0)).isNull();
        assertThat(assigned)
                .extracting(request -> request.directories().getFirst().id())
                .containsExactly(DirectoryId.LOST);
    }

    private static Message shuttingDown(long epoch) {
        return new RegisterBrokerRecord()
                .brokerId(BROKER)
                .brokerEpoch(epoch)
                .inControlledShutdown(true);
    }

    private static PartitionRecord follower(int index, List<Integer> isr) {
        return new PartitionRecord()
                .topicId(FIRST)
                .partitionId(index)
                .leader(2)
                .leaderEpoch(1)
                .partitionEpoch(1)
                .replicas(List.of(2, BROKER))
                .isr(isr);
    }

    private static Message topic(String name, Uuid id) {
        return new TopicRecord().name(name).topicId(id);
    }

    private static Message partition(Uuid id, int index, int leader, int leaderEpoch) {
        return new PartitionRecord()
                .topicId(id)
                .partitionId(index)
                .leader(leader)
                .leaderEpoch(leaderEpoch)
                .partitionEpoch(leaderEpoch)
                .replicas(List.of(BROKER))
                .isr(List.of(BROKER));
    }

    private Partition hosted(String topic, int index) {
        return partitions.get(new TopicPartition(topic, index));
    }

    @Test
    void reportsDirectoriesWhenTheMetadataVersionStartsToRecordThem() {
        apply(level(MetadataVersion.V3_6_IV2), topic("a", FIRST), partition(FIRST, 0, BROKER, 0));
        tasks.runDue();
        assigned.clear();

        apply(level(MetadataVersion.V3_7_IV2));
        apply(level(MetadataVersion.V3_9_IV0));
        tasks.runDue();

        assertThat(assigned).hasSize(1);
        var directory = assigned.getFirst().directories().getFirst();
        assertThat(directory.id()).isEqualTo(DIRECTORY);
        assertThat(directory.topics().getFirst().topicId()).isEqualTo(FIRST);
    }

    /// The replica may have been reported as lost in the meantime. The controller elects it only
    /// after the second report.
    @Test
    void reportsTheDirectoryOfALateLogTwiceEvenIfTheImageHasIt() {
        createLate();
        tasks.runDue();
        assertThat(assigned).isEmpty();

        assertThat(applier.createMissingLogs(image)).hasSize(1);
        tasks.runDue();

        assertThat(assigned)
                .extracting(request -> request.directories().getFirst().id())
                .containsExactly(DIRECTORY, DIRECTORY);
    }

    @Test
    void aLateLogIsNotAStrayOfAnEarlierImage() {
        ClusterImage first = image;
        createLate();

        applier.markStrayLogs(first);

        assertThat(path.resolve("a-0")).isDirectory();
    }

    /// Applies a new partition while the creation of its log is pending.
    private void createLate() {
        var id = new TopicPartition("a", 0);
        var record = (PartitionRecord) partition(FIRST, 0, BROKER, 0);
        var disk = new CompletableFuture<Boolean>();
        var created = new CompletableFuture<Boolean>();
        try {
            logs.logs
                    .changes()
                    .run(
                            id,
                            () -> {
                                disk.join();
                                logs.logs.create(id, FIRST, config);
                            });
            apply(topic("a", FIRST), record.directories(List.of(DIRECTORY)));
        } finally {
            disk.complete(true);
        }
        // Runs after the creation has ended, on the same worker.
        logs.logs.changes().run(new TopicPartition("b", 0), () -> created.complete(true));
        assertThat(created).succeedsWithin(Duration.ofSeconds(30));
        assertThat(hosted("a", 0)).isNull();
    }

    private static Message level(MetadataVersion version) {
        return new FeatureLevelRecord()
                .name(MetadataVersion.FEATURE_NAME)
                .featureLevel(version.level());
    }

    @Test
    void createsLogAndBecomesLeaderOfNewPartition() {
        apply(topic("a", FIRST), partition(FIRST, 0, BROKER, 0));

        assertThat(hosted("a", 0).topicId()).isEqualTo(FIRST);
        assertThat(hosted("a", 0).leadership()).isInstanceOf(Leadership.Leading.class);
        assertThat(path.resolve("a-0")).isDirectory();
    }

    @Test
    void keepsTopicMetersWhilePartitionsAreHosted() {
        apply(topic("a", FIRST), partition(FIRST, 0, BROKER, 0), partition(FIRST, 1, BROKER, 0));
        TopicMeters meters = hosted("a", 0).meters();
        meters.recordAppend(1, 1, 0);
        meters.markNow(Traffic.BYTES_OUT, 1);

        apply(partition(FIRST, 0, BROKER + 1, 1));
        assertThat(meters.find(Traffic.BYTES_IN)).as("partition 1 is led here").isNotNull();
        apply(partition(FIRST, 1, BROKER + 1, 1));
        assertThat(meters.find(Traffic.BYTES_IN)).isNull();
        assertThat(meters.find(Traffic.BYTES_OUT)).isNotNull();

        apply(new RemoveTopicRecord().topicId(FIRST));
        assertThat(meters.broker().topics()).isEmpty();
    }

    /// Regression test from the cluster simulation: a restarted broker became leader based on the
    /// metadata of its previous incarnation, and dropped the epochs that its log had recorded
    /// since.
    @Test
    void doesNotLeadWithMetadataOfPreviousBrokerEpoch() {
        apply(broker(EPOCH - 1), topic("a", FIRST), partition(FIRST, 0, BROKER, 0));

        assertThat(hosted("a", 0).leadership()).isInstanceOf(Leadership.Following.class);

        apply(broker(EPOCH), partition(FIRST, 0, BROKER, 1));

        assertThat(hosted("a", 0).leadership()).isInstanceOf(Leadership.Leading.class);
    }

    /// A broker with a new metadata directory replays images from before tiering was enabled.
    @Test
    void keepsRemoteRecordsDespiteOutdatedTopicConfig() {
        PartitionLog loaded = logWithRemoteRecordsBelow(10);
        apply(broker(EPOCH - 1), topic("a", FIRST), partition(FIRST, 0, BROKER, 0));
        applier.reconfigure(image, Set.of("a"));

        config = TestTiering.CONFIG;
        apply(broker(EPOCH), partition(FIRST, 0, BROKER, 1));

        assertThat(loaded.logStartOffset()).isZero();
        assertThat(loaded.config()).isEqualTo(config);
    }

    @Test
    void givesUpRemoteRecordsOnceTheTopicConfigIsCurrent() {
        config =
                config.with(
                        new TieringConfig(
                                false, false, /* deleteOnDisable= */ true, -1, -1, 0, -1));
        PartitionLog loaded = logWithRemoteRecordsBelow(10);
        apply(broker(EPOCH - 1), topic("a", FIRST), partition(FIRST, 0, BROKER, 0));

        apply(broker(EPOCH));

        assertThat(loaded.logStartOffset()).isEqualTo(10);
        assertThat(loaded.config()).isEqualTo(config);
    }

    private PartitionLog logWithRemoteRecordsBelow(long offset) {
        PartitionLog loaded =
                logs.logs.create(
                        new TopicPartition("a", 0), FIRST, config.with(TieringConfig.UNKNOWN));
        loaded.tiering().restartFrom(0, offset, LeaderEpochs.EMPTY.assign(0, 0), new byte[0]);
        return loaded;
    }

    /// The controller may consider this replica complete. An empty log must not become the leader,
    /// or the followers would truncate their logs to match it.
    @Test
    void recreatesLostLogOnceAnotherReplicaLeads() {
        apply(broker(EPOCH), topic("a", FIRST), replicated(-1, 0));
        assertThat(hosted("a", 0)).isNull();
        assertThat(path.resolve("a-0")).doesNotExist();

        apply(replicated(2, 1));

        assertThat(hosted("a", 0).leadership()).isInstanceOf(Leadership.Following.class);
    }

    /// No other replica has any records left, and unclean leader election is enabled.
    @Test
    void recreatesLostLogForUncleanElectionIfNoReplicaHasData() {
        var withANewDisk =
                new RegisterBrokerRecord()
                        .brokerId(2)
                        .fenced(false)
                        .logDirs(List.of(new Uuid(700, 700)));
        apply(broker(EPOCH), withANewDisk, topic("a", FIRST), replicated(-1, 0));
        assertThat(applier.createMissingLogs(image)).isEmpty();

        config = config.with(new ReplicaConfig(1, true));

        assertThat(applier.createMissingLogs(image)).containsExactly(new TopicPartition("a", 0));
        assertThat(hosted("a", 0)).isNotNull();
    }

    /// Returns a partition with replicas on this broker and broker 2. The local replica is assigned
    /// to a directory that this broker does not have.
    private static Message replicated(int leader, int leaderEpoch) {
        return new PartitionRecord()
                .topicId(FIRST)
                .partitionId(0)
                .leader(leader)
                .leaderEpoch(leaderEpoch)
                .partitionEpoch(leaderEpoch)
                .replicas(List.of(BROKER, 2))
                .directories(List.of(new Uuid(500, 500), new Uuid(600, 600)))
                .isr(List.of(BROKER));
    }

    private static Message broker(long epoch) {
        return new RegisterBrokerRecord().brokerId(BROKER).brokerEpoch(epoch);
    }

    @Test
    void failsWaitersOnTopicDeletionOrLeadershipLoss() {
        apply(
                topic("a", FIRST),
                partition(FIRST, 0, BROKER, 0),
                topic("b", SECOND),
                partition(SECOND, 0, BROKER, 0));
        List<ErrorCode> results = new ArrayList<>();
        hosted("a", 0).whenCommitted(5, results::add);
        hosted("b", 0).whenCommitted(5, results::add);

        apply(new RemoveTopicRecord().topicId(FIRST), partition(SECOND, 0, -1, 1));

        assertThat(results)
                .containsExactly(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(hosted("a", 0)).isNull();
        assertThat(logs.logs.get(new TopicPartition("a", 0))).isNull();
        assertThat(hosted("b", 0).leadership()).isInstanceOf(Leadership.Following.class);
    }

    @Test
    void recreatedTopicDoesNotReuseOldLog() throws IOException {
        logs.logs
                .create(new TopicPartition("a", 0), FIRST, config)
                .appendAsLeader(TestLogs.batch("old"), 0, AppendOrigin.CLIENT);

        apply(topic("a", SECOND), partition(SECOND, 0, BROKER, 0));

        assertThat(hosted("a", 0).topicId()).isEqualTo(SECOND);
        assertThat(hosted("a", 0).log().logEndOffset()).isZero();
        // The old log is kept as a stray, because its deletion was never requested.
        try (var files = Files.list(path)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .anyMatch(name -> name.endsWith("-stray"));
        }
    }

    @Test
    void failedLogCreationAffectsOnlyItsPartition() throws IOException {
        Files.createFile(path.resolve("a-0"));

        apply(topic("a", FIRST), partition(FIRST, 0, BROKER, 0), partition(FIRST, 1, BROKER, 0));

        assertThat(hosted("a", 0)).isNull();
        assertThat(hosted("a", 1)).isNotNull();
    }

    @Test
    void unexpectedExceptionAffectsOnlyItsPartition() {
        topicWithABug = "a";

        apply(
                topic("a", FIRST),
                partition(FIRST, 0, BROKER, 0),
                topic("b", SECOND),
                partition(SECOND, 0, BROKER, 0));

        assertThat(hosted("a", 0)).isNull();
        assertThat(hosted("b", 0)).isNotNull();
    }

    @Test
    void marksUnknownLogsAsStrayButKeepsFailedReplicas() {
        logs.logs.create(new TopicPartition("gone", 0), SECOND, config);
        logs.logs.create(new TopicPartition("a", 0), FIRST, config);
        topicWithABug = "a";
        apply(topic("a", FIRST), partition(FIRST, 0, BROKER, 0));

        applier.markStrayLogs(image);

        assertThat(logs.logs.get(new TopicPartition("gone", 0))).isNull();
        assertThat(logs.logs.get(new TopicPartition("a", 0))).isNotNull();
        assertThat(path.resolve("a-0")).isDirectory();
    }

    @Test
    void reconfiguresOnlyLogsOfGivenTopics() {
        apply(
                topic("a", FIRST),
                partition(FIRST, 0, BROKER, 0),
                topic("b", SECOND),
                partition(SECOND, 0, BROKER, 0));
        config = config.with(new RetentionConfig(true, 7, -1, 60_000));

        applier.reconfigure(image, Set.of("a"));

        assertThat(hosted("a", 0).log().config().retention().retentionMs()).isEqualTo(7);
        assertThat(hosted("b", 0).log().config().retention().retentionMs()).isNotEqualTo(7);
    }

    /// The topic's configs are deleted with it, but `file.delete.delay.ms` must still apply to its
    /// files.
    @Test
    void logsOfDeletedTopicKeepTheirConfig() {
        config = config.with(RetentionConfig.DEFAULTS.withFileDeleteDelayMs(7));
        apply(topic("a", FIRST), partition(FIRST, 0, BROKER, 0));
        var deleted = hosted("a", 0).log();
        config = LogConfig.defaults();
        var delta = new ImageDelta(image);
        delta.replay(VersionedRecord.of(new RemoveTopicRecord().topicId(FIRST), 0));

        applier.reconfigure(delta.apply(Provenance.NONE), Set.of("a"));

        assertThat(deleted.config().retention().fileDeleteDelayMs()).isEqualTo(7);
    }

    @Test
    void formerLeaderRejectsAppendsInControlledShutdown() {
        apply(shuttingDown(EPOCH), topic("t", FIRST), partition(FIRST, 0, BROKER, 0));
        assertThat(hosted("t", 0).isLeader()).isTrue();

        apply(follower(0, List.of(2)));

        assertThat(hosted("t", 0).append(TestLogs.batch("a"), AppendOrigin.CLIENT, false))
                .isInstanceOf(AppendOutcome.Rejected.class);
    }
}
