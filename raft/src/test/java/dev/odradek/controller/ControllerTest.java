package dev.odradek.controller;

import static dev.odradek.metadata.ImageContents.hasSameContent;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.broker.BrokerSessions;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.SnapshotContents;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AllocateProducerIdsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ControllerRegistrationRequest;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.EndTransactionRecord;
import dev.odradek.wire.metadata.NoOpRecord;
import dev.odradek.wire.metadata.ZkMigrationStateRecord;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ControllerTest {
    private record EmptySnapshot(OffsetAndEpoch id, long lastContainedLogTimestampMs)
            implements SnapshotContents {
        @Override
        public Iterator<CommittedBatch> iterator() {
            return Collections.emptyIterator();
        }
    }

    private static short code(ErrorCode code) {
        return code.code();
    }

    @Test
    void writesBootstrapRecordsInOneTransaction() {
        var cluster = TestCluster.fresh();

        var records = cluster.log.records;
        assertThat(records.getFirst().message())
                .isEqualTo(new BeginTransactionRecord().name("Bootstrap records"));
        assertThat(records.subList(1, 7))
                .isEqualTo(TestCluster.bootstrap(MetadataVersion.LATEST_PRODUCTION));
        assertThat(records.get(7).message())
                .isEqualTo(
                        new ConfigRecord()
                                .resourceType((byte) 4)
                                .resourceName("")
                                .name("min.insync.replicas")
                                .value("1"));
        assertThat(records.get(8).message()).isEqualTo(new EndTransactionRecord());
        assertThat(records).hasSize(9);
        assertThat(cluster.image().features().metadataVersion())
                .contains(MetadataVersion.LATEST_PRODUCTION);
    }

    @Test
    void bootstrapsWithoutTransactionAtOldMetadataVersion() {
        var cluster = TestCluster.at(MetadataVersion.MINIMUM);

        assertThat(cluster.log.records).isEqualTo(TestCluster.bootstrap(MetadataVersion.MINIMUM));
    }

    @Test
    void doesNotBecomeActiveDuringAMigrationFromZooKeeper() {
        var cluster = TestCluster.at(MetadataVersion.V3_9_IV0);
        cluster.loseLeadership(2);
        var migration = new ZkMigrationStateRecord().zkMigrationState((byte) 1);
        long offset = cluster.log.end++;
        cluster.controller.onCommitted(
                new CommittedBatch(
                        offset,
                        offset,
                        2,
                        0,
                        List.of(VersionedRecord.of(migration, 0)),
                        TestCluster.BATCH_BYTES));

        cluster.lead(3);

        assertThat(cluster.image().zkMigrationState()).isEqualTo((byte) 1);
        assertThat(cluster.controller.isActive()).isFalse();
    }

    @Test
    void activationAppendsNothingToExistingLog() {
        var cluster = TestCluster.fresh();
        int before = cluster.log.records.size();

        cluster.loseLeadership(2);
        cluster.lead(3);

        assertThat(cluster.log.records).hasSize(before);
        assertThat(cluster.controller.isActive()).isTrue();
    }

    @Test
    void respondsAfterRecordsAreCommitted() {
        var cluster = TestCluster.fresh().brokers(1);
        cluster.autoCommit = false;
        var request = new CreateTopicsRequest();
        request.topics()
                .add(
                        new CreateTopicsRequest.CreatableTopic()
                                .name("t")
                                .numPartitions(1)
                                .replicationFactor((short) 1));

        var pending = cluster.submit(Apis.CREATE_TOPICS, 7, request);
        assertThat(pending.get()).isNull();
        assertThat(cluster.image().topics().topic("t")).isNull();

        cluster.autoCommit = true;
        cluster.settle();
        assertThat(pending.get()).isNotNull();
        assertThat(cluster.image().topics().topic("t")).isNotNull();
    }

    @Test
    void failingResponseCallbackDoesNotBlockOtherResponses() {
        var cluster = TestCluster.fresh().brokers(1);
        cluster.autoCommit = false;
        var request = new CreateTopicsRequest();
        request.topics()
                .add(
                        new CreateTopicsRequest.CreatableTopic()
                                .name("t")
                                .numPartitions(1)
                                .replicationFactor((short) 1));
        cluster.controller.submit(
                Apis.CREATE_TOPICS,
                ControllerContext.local((short) 7),
                request,
                _ -> {
                    throw new IllegalStateException("callback failed");
                });
        cluster.settle();
        var pending = cluster.submit(Apis.DELETE_TOPICS, 6, new DeleteTopicsRequest());

        cluster.autoCommit = true;
        cluster.settle();
        assertThat(pending.get()).isNotNull();
    }

    @Test
    void uncommittedRequestFailsWithNotControllerOnLeadershipLoss() {
        var cluster = TestCluster.fresh().brokers(1);
        cluster.autoCommit = false;
        var request = new CreateTopicsRequest();
        request.topics().add(new CreateTopicsRequest.CreatableTopic().name("t"));
        request.topics().getFirst().numPartitions(1).replicationFactor((short) 1);
        var pending = cluster.submit(Apis.CREATE_TOPICS, 7, request);

        cluster.loseLeadership(2);

        var response = Objects.requireNonNull(pending.get());
        assertThat(response.topics().getFirst().errorCode())
                .isEqualTo(code(ErrorCode.NOT_CONTROLLER));
        assertThat(cluster.create("u", 1, 1).errorCode()).isEqualTo(code(ErrorCode.NOT_CONTROLLER));
    }

    @Test
    void imageMatchesReplayedLog() {
        var cluster = TestCluster.fresh().brokers(1, 2, 3);
        cluster.create("a", 6, 3);
        cluster.create("b", 2, 2);
        cluster.heartbeat(1, q -> q.wantShutDown(true));

        var delta = new dev.odradek.metadata.ImageDelta(dev.odradek.metadata.ClusterImage.EMPTY);
        for (VersionedRecord record : cluster.log.records) {
            if (!(record.message() instanceof BeginTransactionRecord)
                    && !(record.message() instanceof EndTransactionRecord)) {
                delta.replay(record);
            }
        }
        assertThat(hasSameContent(delta.apply(cluster.image().provenance()), cluster.image()))
                .isTrue();
    }

    @Test
    void brokerStaysFencedUntilCaughtUpToItsRegistration() {
        var cluster = TestCluster.fresh();
        var registered = cluster.register(1);
        assertThat(registered.errorCode()).isZero();
        assertThat(cluster.image().broker(1)).matches(b -> b != null && b.fenced());

        var early =
                cluster.heartbeat(1, q -> q.currentMetadataOffset(registered.brokerEpoch() - 1));
        assertThat(early.isFenced()).isTrue();
        assertThat(early.isCaughtUp()).isFalse();

        var later = cluster.heartbeat(1, _ -> {});
        assertThat(later.isFenced()).isFalse();
        assertThat(cluster.image().broker(1)).matches(b -> b != null && b.isActive());
    }

    @Test
    void rejectsDuplicateRegistrationUntilSessionExpires() {
        var cluster = TestCluster.fresh().brokers(1);
        var other = cluster.registration(1, new Uuid(99, 99));

        assertThat(cluster.call(Apis.BROKER_REGISTRATION, other).errorCode())
                .isEqualTo(code(ErrorCode.DUPLICATE_BROKER_REGISTRATION));

        cluster.advance(9_500);
        assertThat(cluster.call(Apis.BROKER_REGISTRATION, other).errorCode()).isZero();
    }

    @Test
    void fencesBrokerWithExpiredSessionAndMovesLeadership() {
        var cluster = TestCluster.fresh().brokers(1, 2);
        cluster.create("t", 4, 2);

        cluster.advanceWith(12_000, 2);

        assertThat(cluster.image().broker(1)).matches(b -> b != null && b.fenced());
        var topic = Objects.requireNonNull(cluster.image().topics().topic("t"));
        assertThat(topic.partitions().values())
                .allMatch(p -> p.leader() == 2 && p.isr().equals(List.of(2)));
    }

    @Test
    void controlledShutdownMovesLeadershipFirst() {
        var cluster = TestCluster.fresh().brokers(1, 2);
        cluster.create("t", 4, 2);

        var first = cluster.heartbeat(1, q -> q.wantShutDown(true));
        assertThat(first.shouldShutDown()).isFalse();
        cluster.heartbeat(2, _ -> {});
        var second = cluster.heartbeat(1, q -> q.wantShutDown(true));

        assertThat(second.shouldShutDown()).isTrue();
        var topic = Objects.requireNonNull(cluster.image().topics().topic("t"));
        assertThat(topic.partitions().values()).allMatch(p -> p.leader() == 2);
        // A new incarnation can register without waiting for the session to expire.
        assertThat(
                        cluster.call(
                                        Apis.BROKER_REGISTRATION,
                                        cluster.registration(1, new Uuid(98, 98)))
                                .errorCode())
                .isZero();
    }

    @Test
    void fencedLastReplicaJoinsElrAndLeadsAfterUnfencing() {
        var cluster = TestCluster.fresh().brokers(1);
        cluster.create("t", 1, 1);
        cluster.advance(11_000);
        var lost = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(lost.leader()).isEqualTo(-1);
        assertThat(lost.elr()).containsExactly(1);

        cluster.heartbeat(1, _ -> {});

        var back = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(back.leader()).isEqualTo(1);
        assertThat(back.isr()).containsExactly(1);
        assertThat(back.elr()).isEmpty();
    }

    @Test
    void controllerPauseDoesNotExpireSessions() {
        var cluster = TestCluster.fresh().brokers(1);
        var sessions = new BrokerSessions(9_000);
        sessions.reset(cluster.image(), 0);

        sessions.beforeCheck(60_000);
        assertThat(sessions.stale(cluster.image(), 60_000)).isEmpty();

        for (long now = 61_000; now <= 68_000; now += 1_000) {
            sessions.beforeCheck(now);
            assertThat(sessions.stale(cluster.image(), now)).isEmpty();
        }
        sessions.beforeCheck(70_000);
        assertThat(sessions.stale(cluster.image(), 70_000)).isPresent();
    }

    @Test
    void allocatesProducerIdsInBlocksOfOneThousand() {
        var cluster = TestCluster.fresh().brokers(1);
        var request =
                new AllocateProducerIdsRequest()
                        .brokerId(1)
                        .brokerEpoch(cluster.epochs.getOrDefault(1, -1L));

        assertThat(cluster.call(Apis.ALLOCATE_PRODUCER_IDS, request).producerIdStart()).isZero();
        assertThat(cluster.call(Apis.ALLOCATE_PRODUCER_IDS, request).producerIdStart())
                .isEqualTo(1000);
        assertThat(cluster.call(Apis.ALLOCATE_PRODUCER_IDS, request.brokerEpoch(77)).errorCode())
                .isEqualTo(code(ErrorCode.STALE_BROKER_EPOCH));
    }

    private static ControllerRegistrationRequest controller(Uuid incarnation, int port) {
        var request =
                new ControllerRegistrationRequest().controllerId(10).incarnationId(incarnation);
        request.listeners()
                .add(
                        new ControllerRegistrationRequest.Listener()
                                .name("CONTROLLER")
                                .host("localhost")
                                .port(port));
        return request;
    }

    @Test
    void latestControllerRegistrationWins() {
        var cluster = TestCluster.fresh();

        for (int incarnation = 1; incarnation <= 2; incarnation++) {
            var request = controller(new Uuid(80, incarnation), 9000 + incarnation);
            assertThat(cluster.call(Apis.CONTROLLER_REGISTRATION, request).errorCode()).isZero();
        }

        var known = Objects.requireNonNull(cluster.image().controllers().get(10));
        assertThat(known.incarnationId()).isEqualTo(new Uuid(80, 2));
        assertThat(known.endpoint("CONTROLLER"))
                .contains(new Endpoint("CONTROLLER", "localhost", 9002, (short) 0));
    }

    @Test
    void rejectsControllerRegistrationAtOldMetadataVersion() {
        var cluster = TestCluster.at(MetadataVersion.MINIMUM);

        var response =
                cluster.call(Apis.CONTROLLER_REGISTRATION, controller(new Uuid(80, 1), 9001));

        assertThat(response.errorCode()).isEqualTo(code(ErrorCode.UNSUPPORTED_VERSION));
        assertThat(cluster.image().controllers()).isEmpty();
    }

    @Test
    void unregisterRemovesBroker() {
        var cluster = TestCluster.fresh().brokers(1, 2);
        cluster.create("t", 2, 2);

        cluster.call(Apis.UNREGISTER_BROKER, new UnregisterBrokerRequest().brokerId(1));

        assertThat(cluster.image().broker(1)).isNull();
        assertThat(
                        cluster.call(
                                        Apis.UNREGISTER_BROKER,
                                        new UnregisterBrokerRequest().brokerId(1))
                                .errorCode())
                .isEqualTo(code(ErrorCode.BROKER_ID_NOT_REGISTERED));
    }

    @Test
    void writesNoOpRecordsOnlyWithOtherNodes() {
        var cluster = TestCluster.fresh();
        int before = cluster.log.records.size();
        cluster.advance(5_000);
        assertThat(cluster.log.records).hasSize(before);

        cluster.log.voters = Set.of(TestCluster.CONTROLLER, 10);
        // A single node checks for other nodes less often than the no-op interval.
        cluster.advance(5_000);
        int noticed = cluster.log.records.size();
        cluster.advance(2_000);
        assertThat(cluster.log.records.subList(noticed, cluster.log.records.size()))
                .hasSizeBetween(3, 5)
                .allMatch(r -> r.message() instanceof NoOpRecord);
    }

    @Test
    void upgradesMetadataVersionAndRejectsUnsupportedChanges() {
        var cluster = TestCluster.at(MetadataVersion.V3_9_IV0).brokers(1);

        assertThat(update(cluster, "metadata.version", 30, 1)).isZero();
        assertThat(cluster.image().features().metadataVersion()).contains(MetadataVersion.V4_3_IV0);
        assertThat(update(cluster, "metadata.version", 21, 2))
                .isEqualTo(code(ErrorCode.INVALID_UPDATE_VERSION));
        assertThat(update(cluster, "metadata.version", MetadataVersion.LATEST_TESTING.level(), 1))
                .isEqualTo(code(ErrorCode.INVALID_UPDATE_VERSION));
        assertThat(update(cluster, "eligible.leader.replicas.version", 1, 1)).isZero();
        assertThat(cluster.image().features().level(Feature.ELIGIBLE_LEADER_REPLICAS_VERSION))
                .isEqualTo((short) 1);
        assertThat(
                        cluster.image()
                                .configs()
                                .value(ConfigResource.ALL_BROKERS, "min.insync.replicas"))
                .isEqualTo("1");
    }

    private static short update(TestCluster cluster, String feature, int level, int type) {
        var request = new UpdateFeaturesRequest();
        request.featureUpdates()
                .add(
                        new UpdateFeaturesRequest.FeatureUpdateKey()
                                .feature(feature)
                                .maxVersionLevel((short) level)
                                .upgradeType((byte) type));
        return cluster.call(Apis.UPDATE_FEATURES, request).errorCode();
    }

    @Test
    void ignoresAQuorumThatOutlivesIt() {
        var cluster = TestCluster.fresh();
        var before = cluster.controller.committedImage();
        cluster.queue.close();

        cluster.loseLeadership(2);
        cluster.replay(2, List.of(VersionedRecord.of(new NoOpRecord(), 0)));
        cluster.controller.onSnapshot(new EmptySnapshot(new OffsetAndEpoch(100, 2), 0));

        assertThat(cluster.controller.committedImage()).isSameAs(before);
    }

    @Test
    void writesSnapshotAfterMaxInterval() {
        var cluster = TestCluster.fresh().brokers(1);
        assertThat(cluster.log.snapshots).isEmpty();

        cluster.advance(3_600_000);
        cluster.heartbeat(1, _ -> {});
        cluster.create("t", 1, 1);

        assertThat(cluster.log.snapshots).hasSize(1);
    }

    @Test
    void writesSnapshotAfterMaxBytes() {
        // The bootstrap records count as the first batch.
        var cluster = TestCluster.withSnapshotAfter(3 * TestCluster.BATCH_BYTES);
        cluster.register(1);
        assertThat(cluster.log.snapshots).isEmpty();

        cluster.register(2);
        assertThat(cluster.log.snapshots).containsExactly(new OffsetAndEpoch(cluster.log.end, 1));

        cluster.register(3);
        cluster.register(4);
        assertThat(cluster.log.snapshots).hasSize(1);
        cluster.register(5);
        assertThat(cluster.log.snapshots).hasSize(2);
    }
}
