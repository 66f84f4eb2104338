package dev.odradek.broker.replica;

import static dev.odradek.broker.replica.SimBroker.A;
import static dev.odradek.broker.replica.SimBroker.BROKER;
import static dev.odradek.broker.replica.SimBroker.FAILURE_TIMEOUT_MS;
import static dev.odradek.broker.replica.SimBroker.TOPIC;
import static dev.odradek.broker.replica.SimBroker.TOPIC_ID;
import static dev.odradek.broker.replica.SimBroker.brokers;
import static dev.odradek.broker.replica.SimBroker.change;
import static dev.odradek.broker.replica.SimBroker.directories;
import static dev.odradek.broker.replica.SimBroker.id;
import static dev.odradek.broker.replica.SimBroker.partition;
import static dev.odradek.broker.replica.SimBroker.topicConfig;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.partition.RemoteLookups;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.partition.RemoteRestorer;
import dev.odradek.broker.partition.RemoteStatus;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests replicas that a broker cannot serve at once, or that it finds on its disk.
class ReplicaCreationTest {
    private static final Path LOG = A.resolve("orders-0");
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final Uuid RECREATED = new Uuid(21, 22);
    private static final Uuid REPLACED_DIRECTORY = new Uuid(500, 500);

    @AutoClose private final SimBroker broker = new SimBroker();

    @ParameterizedTest
    @CsvSource({"1, true, 1", "1, false, -1", "2, true, 2", "2, false, 2"})
    void lateLogIsLedOnlyOnTheBasisOfCurrentMetadata(
            int leader, boolean isRegistered, int knownLeader) {
        broker.start();
        if (!isRegistered) {
            broker.boot();
        }
        failCreationOnce();
        broker.publish(partition(leader, BROKER, 2));
        assertThat(broker.find(0)).isNull();
        assertThat(offlineReplicas()).isEqualTo(1);

        broker.tasks.runForMs(1_000);

        assertThat(broker.replica().leadership().leaderId()).isEqualTo(knownLeader);
        assertThat(broker.replication.allHaveLeaders()).isEqualTo(knownLeader > 0);
        assertThat(broker.fetchers()).isEqualTo(leader == BROKER ? 0 : 1);
        assertThat(broker.lateLogs).containsExactly(PARTITION);
        assertThat(offlineReplicas()).isEqualTo(0);
    }

    @ParameterizedTest
    @CsvSource({"1 2, true", "1, false", "2 3, false"})
    void replicaInAStalledDirectoryIsReportedAsLostIfTheIsrWouldWaitForIt(
            String isr, boolean isReported) {
        broker.start();
        broker.stall(A);

        broker.publish(partition(brokers(isr).getFirst()).isr(brokers(isr)));
        broker.tasks.runForMs(FAILURE_TIMEOUT_MS);

        assertThat(broker.controller.reportedDirectories.contains(DirectoryId.LOST))
                .isEqualTo(isReported);
    }

    @Test
    void reportsNoDirectoriesToAControllerThatCannotRecordThem() {
        broker.start(MetadataVersion.V3_6_IV2);

        broker.publish(partition(BROKER, BROKER).directories(List.of()));

        assertThat(broker.replica().isLeader()).isTrue();
        assertThat(broker.controller.reportedDirectories).isEmpty();
    }

    @Test
    void newTopicDoesNotWaitForALeaderAsItsDeletedNamesakeDid() {
        broker.start();
        broker.publish(partition(-1, BROKER));
        broker.publish(change().directories(directories(REPLACED_DIRECTORY)));
        broker.logs.markStray(PARTITION);
        broker.restart();
        assertThat(broker.find(0)).isNull();

        recreateTopic(partition(-1, BROKER).directories(directories(REPLACED_DIRECTORY)));

        assertThat(broker.replica().topicId()).isEqualTo(RECREATED);
    }

    @Test
    void electedReplicaOfARestoredTopicNeitherLeadsNorFetchesUntilItIsRestored() {
        var restored = new CompletableFuture<Void>();
        electDuringRestore(_ -> restored);
        assertThat(broker.replica().isLeader()).isFalse();
        assertThat(broker.fetchers()).isZero();

        restored.complete(null);
        broker.tasks.runForMs(1_000);

        assertThat(broker.replica().isLeader()).isTrue();
    }

    @Test
    void newTopicIsNotHeldByTheRestoreOfItsDeletedNamesake() {
        electDuringRestore(_ -> new CompletableFuture<>());

        recreateTopic(partition(BROKER, BROKER));

        assertThat(broker.replica().isLeader()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 1 2, false", "1, 1 2, true", "1, 1, false"})
    void logWithoutTopicIdIsAdoptedIfItIsEmptyOrTheOnlyReplica(
            int records, String replicas, boolean isStray) throws IOException {
        broker.start();
        List<Integer> ids = brokers(replicas);
        broker.publish(
                partition(BROKER, BROKER)
                        .replicas(ids)
                        .directories(directories(id(A)).subList(0, ids.size())));
        if (records > 0) {
            broker.append("a");
        }
        broker.machine.kill();
        broker.machine.disk().mount().delete(LOG.resolve("partition.metadata"));

        broker.restart();

        assertThat(hasStrayLog()).isEqualTo(isStray);
        assertThat(broker.replica().log().logEndOffset()).isEqualTo(isStray ? 0 : records);
    }

    @Test
    void deletesAStrayLogOnceItsLeaderConfirmsTheRecords() {
        broker.settings.put("odradek.balancer.mode", "heal");
        broker.start();
        broker.publish(partition(2, 2).partitionId(1).replicas(List.of(2, 3)));
        broker.logs
                .create(new TopicPartition(TOPIC, 1), TOPIC_ID, LogConfig.defaults(), id(A))
                .appendAsLeader(TestLogs.batch("a"), 0, AppendOrigin.CLIENT);
        broker.publish(change().partitionId(1).isr(List.of(2, 3)));
        broker.restart();
        broker.tasks.runForMs(1_000);
        assertThat(hasStrayLog()).isTrue();

        FakePeers.Link leader = broker.peers.last();
        onNetworkLoop(() -> leader.negotiateVersions(4, Apis.OFFSET_FOR_LEADER_EPOCH));
        var end =
                new OffsetForLeaderEpochResponse.EpochEndOffset()
                        .partition(1)
                        .leaderEpoch(0)
                        .endOffset(1);
        var topic =
                new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult()
                        .topic(TOPIC)
                        .partitions(List.of(end));
        onNetworkLoop(() ->
                leader.respond(
                        leader.next(), new OffsetForLeaderEpochResponse().topics(List.of(topic))));
        broker.tasks.runForMs(2_000);

        assertThat(hasStrayLog()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "true, 2, 1 2, false",
        "false, 2, 1 2, true",
        "true, 2, 2, true",
        "true, -1, 1, true"
    })
    void lossOfRecordsIsRememberedUntilThisProcessIsInSyncWithALeader(
            boolean isRegistered, int leader, String isr, boolean isRemembered) throws IOException {
        broker.start();
        broker.publish(partition(BROKER, BROKER));
        broker.append("a");
        broker.publish(change().leader(-1).isr(List.of(2)));
        broker.machine.kill();
        broker.machine.disk().mount().delete(LOG.resolve("partition.metadata"));
        broker.boot();
        if (isRegistered) {
            broker.join();
        }

        broker.publish(change().leader(leader).isr(brokers(isr)));

        assertThat(broker.logs.hasLostRecords(PARTITION)).isEqualTo(isRemembered);
    }

    @Test
    void cleanShutdownDoesNotVouchForTheNextProcess() {
        broker.start();
        broker.publish(partition(BROKER, BROKER));
        broker.stop();
        long cleanEpoch = broker.controller.brokerEpoch;
        broker.restart();
        assertThat(broker.logs.previousBrokerEpoch()).isEqualTo(cleanEpoch);

        broker.machine.cutPower();
        broker.boot();

        assertThat(broker.logs.previousBrokerEpoch()).isEqualTo(-1);
    }

    @Test
    void replicaInADirectoryThatIsMerelySlowIsNotReportedAsLost() {
        broker.start();
        broker.machine.device(A).slowDown(200, 200);

        broker.publish(partition(BROKER, BROKER, 2));
        broker.tasks.runForMs(20_000);

        assertThat(broker.lateLogs).containsExactly(PARTITION);
        assertThat(broker.controller.reportedDirectories).doesNotContain(DirectoryId.LOST);
    }

    @Test
    void internalErrorTakesTheReplicaOffline() {
        electDuringRestore(_ -> {
            throw new IllegalStateException("planted");
        });

        assertThat(broker.find(0)).isNull();
        assertThat(offlineReplicas()).isEqualTo(1);
    }

    @Test
    void addedReplicaSharesTheRoomOfADirectoryWithThoseStillBeingCopied() {
        broker.settings.put("odradek.balancer.mode", "heal");
        SimVolume fuller = broker.machine.disk().volume(A);
        fuller.addForeignBytes(fuller.capacityBytes() / 10);
        broker.start();

        for (int index = 0; index < 2; index++) {
            broker.publish(
                    partition(2, 2)
                            .partitionId(index)
                            .addingReplicas(List.of(BROKER))
                            .directories(directories(DirectoryId.UNASSIGNED)));
        }

        assertThat(broker.controller.reportedDirectories).containsExactly(id(SimBroker.B), id(A));
        assertThat(broker.replica().isReassigning()).isTrue();
    }

    /// The previous process may have reported it after the image in which this one opened the log.
    @Test
    void correctsTheDirectoryOfAReplicaOnceItsOwnRegistrationIsApplied() {
        broker.start();
        broker.publish(partition(2, 2));
        broker.boot();
        broker.publish(change().directories(directories(id(SimBroker.B))));
        assertThat(broker.controller.reportedDirectories).isEmpty();

        broker.join();

        assertThat(broker.controller.reportedDirectories).containsExactly(id(A));
    }

    private void onNetworkLoop(Runnable event) {
        broker.peers.controlLoop().execute(event);
        broker.tasks.runDue();
    }

    private void electDuringRestore(RemoteRestorer restorer) {
        broker.remote =
                new RemoteTier(RemoteStatus.NONE, RemoteLookups.NONE, RemoteReader.NONE, restorer);
        broker.start();
        broker.publish(
                topicConfig(TopicRestore.CONFIG, new TopicRestore(true, TOPIC_ID, 0, 0).toString()),
                partition(2, BROKER, 2));
        broker.publish(change().leader(BROKER));
    }

    private void recreateTopic(PartitionRecord partition) {
        broker.publish(new RemoveTopicRecord().topicId(TOPIC_ID));
        broker.publish(
                new TopicRecord().name(TOPIC).topicId(RECREATED), partition.topicId(RECREATED));
    }

    private void failCreationOnce() {
        broker.machine
                .disk()
                .fail(DiskCall.CREATE_DIRECTORY, LOG::equals, 1, DiskError.NO_DESCRIPTORS);
    }

    private boolean hasStrayLog() {
        return broker.machine.disk().peekNames(A).stream()
                .anyMatch(name -> name.endsWith("-stray"));
    }

    private @Nullable Object offlineReplicas() {
        var metrics = new Metrics();
        broker.replication.addMetrics(metrics);
        return new MetricReader(metrics)
                .value("kafka.server:type=ReplicaManager,name=OfflineReplicaCount");
    }
}
