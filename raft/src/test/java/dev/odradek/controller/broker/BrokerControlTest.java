package dev.odradek.controller.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LocalReplicaChanges;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import dev.odradek.wire.metadata.NoOpRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BrokerControlTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3);

    private short register(int id, Uuid incarnation) {
        return cluster.call(Apis.BROKER_REGISTRATION, cluster.registration(id, incarnation))
                .errorCode();
    }

    private void reportUnreachable(int id, long sinceMs) {
        cluster.controller.onBrokerUnreachable(id, cluster.broker(id).epoch(), sinceMs);
        cluster.settle();
    }

    @Test
    void fencingFollowerShowsInLeadersReplicaChanges() {
        cluster.create("t", 1, 3);
        ClusterImage before = cluster.image();
        var partition = cluster.partition("t", 0);
        int follower = partition.replicas().getLast();

        cluster.heartbeat(follower, q -> q.wantFence(true));

        var delta = ImageDelta.between(before, cluster.image()).topics();
        var led = LocalReplicaChanges.of(delta, partition.leader()).leaders();
        assertThat(led).containsOnlyKeys(new TopicPartition("t", 0));
        var now = cluster.partition("t", 0);
        assertThat(now.isr()).hasSize(2).doesNotContain(follower);
        assertThat(now.leaderEpoch()).isEqualTo(partition.leaderEpoch());
        assertThat(now.partitionEpoch()).isGreaterThan(partition.partitionEpoch());
    }

    @Test
    void fencesUnreachableBrokerImmediatelyAndAcceptsNewIncarnation() {
        cluster.create("t", 6, 3);
        cluster.advance(100);

        reportUnreachable(1, cluster.clock.monotonicMs());

        assertThat(cluster.broker(1).fenced()).isTrue();
        for (int id = 0; id < 6; id++) {
            assertThat(cluster.partition("t", id).isr()).containsExactlyInAnyOrder(2, 3);
            assertThat(cluster.partition("t", id).leader()).isNotEqualTo(1);
        }
        assertThat(register(1, new Uuid(7, 7))).isZero();
    }

    @Test
    void retriesAFailedDecisionWithBackoff() {
        cluster.log.appendFailure = new StackOverflowError("planted");
        cluster.advance(9_000);
        int before = cluster.log.appends;

        cluster.advance(60_000);

        // Two of the controller's periodic tasks have records to append.
        assertThat(cluster.log.appends - before).isBetween(2, 50);
        assertThat(cluster.broker(1).fenced()).isFalse();
        cluster.log.appendFailure = null;
        cluster.advance(11_000);
        assertThat(cluster.broker(1).fenced()).isTrue();
    }

    @Test
    void laterHeartbeatOverridesUnreachableReport() {
        long sinceMs = cluster.clock.monotonicMs();
        cluster.advance(100);
        cluster.heartbeat(1, _ -> {});

        reportUnreachable(1, sinceMs);

        assertThat(cluster.broker(1).fenced()).isFalse();
        assertThat(register(1, new Uuid(7, 7)))
                .isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION.code());
    }

    @Test
    void ignoresUnreachableReportForOldBrokerEpoch() {
        long epoch = cluster.broker(1).epoch();
        reportUnreachable(1, cluster.clock.monotonicMs());
        cluster.restart(1, -1);
        cluster.advance(100);

        cluster.controller.onBrokerUnreachable(1, epoch, cluster.clock.monotonicMs());
        cluster.settle();

        assertThat(cluster.broker(1).isActive()).isTrue();
    }

    @Test
    void newActiveControllerFencesBrokerReportedUnreachableEarlier() {
        cluster.loseLeadership(2);
        reportUnreachable(1, cluster.clock.monotonicMs());
        assertThat(cluster.broker(1).fenced()).isFalse();

        cluster.lead(3);

        assertThat(cluster.broker(1).fenced()).isTrue();
        assertThat(cluster.broker(2).fenced()).isFalse();
    }

    @Test
    void colocatedBrokerReregistersWithoutWaitingForOldSession() {
        int self = TestCluster.CONTROLLER;
        cluster.brokers(self);
        cluster.loseLeadership(2);
        cluster.lead(3);

        var request = cluster.registration(self, new Uuid(7, 7));

        assertThat(register(self, new Uuid(8, 8)))
                .isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION.code());
        assertThat(cluster.callLocally(Apis.BROKER_REGISTRATION, request).errorCode()).isZero();
    }

    @Test
    void rejectsColocatedBrokerWhileAnotherProcessHoldsItsId() {
        int self = TestCluster.CONTROLLER;
        cluster.brokers(self);
        var request = cluster.registration(self, new Uuid(7, 7));

        assertThat(cluster.callLocally(Apis.BROKER_REGISTRATION, request).errorCode())
                .isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION.code());

        cluster.advance(9_500);
        assertThat(cluster.callLocally(Apis.BROKER_REGISTRATION, request).errorCode()).isZero();
    }

    @Test
    void followerShutsDownAfterAllBrokersSeeIsrShrink() {
        cluster.create("t", 1, 3);
        var partition = cluster.partition("t", 0);
        int follower = partition.replicas().getLast();

        assertThat(cluster.heartbeat(follower, q -> q.wantShutDown(true)).shouldShutDown())
                .isFalse();
        assertThat(cluster.partition("t", 0).isr()).doesNotContain(follower);
        assertThat(cluster.heartbeat(follower, q -> q.wantShutDown(true)).shouldShutDown())
                .isFalse();

        partition.replicas().stream()
                .filter(id -> id != follower)
                .forEach(id -> cluster.heartbeat(id, _ -> {}));
        assertThat(cluster.heartbeat(follower, q -> q.wantShutDown(true)).shouldShutDown())
                .isTrue();
    }

    @Test
    void controlledShutdownWaitsForOtherBrokersAfterFailover() {
        cluster.create("t", 3, 3);
        cluster.heartbeat(1, q -> q.wantShutDown(true));
        cluster.loseLeadership(2);
        cluster.lead(3);

        assertThat(cluster.heartbeat(1, q -> q.wantShutDown(true)).shouldShutDown()).isFalse();

        cluster.heartbeat(2, _ -> {});
        cluster.heartbeat(3, _ -> {});
        assertThat(cluster.heartbeat(1, q -> q.wantShutDown(true)).shouldShutDown()).isTrue();
    }

    @Test
    void brokerWithoutReplicasShutsDownImmediately() {
        assertThat(cluster.heartbeat(3, q -> q.wantShutDown(true)).shouldShutDown()).isTrue();
    }

    @Test
    void unfencesBrokerOnlyAfterOfflineDirectoryIsRecorded() {
        var second = new Uuid(3000, 3000);
        var request = cluster.registration(4, new Uuid(7, 7));
        request.logDirs().add(second);
        cluster.epochs.put(4, cluster.call(Apis.BROKER_REGISTRATION, request).brokerEpoch());

        var lost = new ArrayList<>(List.of(second));
        assertThat(cluster.heartbeat(4, q -> q.offlineLogDirs(lost)).isFenced()).isTrue();
        assertThat(cluster.broker(4).directories()).containsExactly(TestCluster.directory(4));
        assertThat(cluster.heartbeat(4, q -> q.offlineLogDirs(lost)).isFenced()).isFalse();
    }

    /// Replays a record as if another controller had committed it.
    private void replayCommitted(Message record) {
        long offset = cluster.log.end++;
        cluster.controller.onCommitted(
                new CommittedBatch(
                        offset, offset, 2, 123, List.of(VersionedRecord.of(record, 0)), 100));
        cluster.settle();
    }

    @Test
    void fencesBrokerAsSoonAsSessionExpires() {
        cluster.advance(300);
        cluster.heartbeat(1, _ -> {});

        cluster.advance(9_000);
        assertThat(cluster.broker(1).fenced()).isFalse();
        cluster.advance(1);

        assertThat(cluster.broker(1).fenced()).isTrue();
    }

    @Test
    void failoverResetsSessionsExceptThatOfPreviousController() {
        int former = TestCluster.CONTROLLER + 1;
        cluster.brokers(former);
        cluster.loseLeadership(2);
        replayCommitted(new NoOpRecord());
        cluster.advance(3_000);
        cluster.controller.onLeaderChange(LeaderAndEpoch.unknown(3));
        replayCommitted(new NoOpRecord());

        cluster.lead(3);
        cluster.advance(5_500);
        assertThat(cluster.broker(former).fenced()).isFalse();
        cluster.advance(2_000);

        assertThat(cluster.broker(former).fenced()).isTrue();
        assertThat(cluster.broker(1).fenced()).isFalse();
    }

    @Test
    void newActiveControllerCompletesPendingLeaderElections() {
        cluster.create("t", 1, 1);
        int broker = cluster.partition("t", 0).leader();
        cluster.heartbeat(broker, q -> q.wantFence(true));
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
        cluster.loseLeadership(2);
        // The previous controller unfenced the broker, but failed before the election was
        // committed.
        replayCommitted(
                new BrokerRegistrationChangeRecord()
                        .brokerId(broker)
                        .brokerEpoch(cluster.broker(broker).epoch())
                        .fenced((byte) -1));

        cluster.lead(3);

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(broker);
    }

    @Test
    void rejectsHeartbeatWithStaleBrokerEpoch() {
        var request = new BrokerHeartbeatRequest().brokerId(1).brokerEpoch(0);

        assertThat(cluster.call(Apis.BROKER_HEARTBEAT, request).errorCode())
                .isEqualTo(ErrorCode.STALE_BROKER_EPOCH.code());
    }
}
