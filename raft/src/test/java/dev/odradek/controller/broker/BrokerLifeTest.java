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

class BrokerLifeTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3);

    private short register(int id, Uuid incarnation) {
        return cluster.ask(Apis.BROKER_REGISTRATION, cluster.registration(id, incarnation))
                .errorCode();
    }

    private void gone(int id, long sinceMs) {
        cluster.controller.onBrokerUnreachable(id, cluster.broker(id).epoch(), sinceMs);
        cluster.settle();
    }

    @Test
    void aLeaderIsToldWhenItsFollowerIsFenced() {
        cluster.create("t", 1, 3);
        ClusterImage before = cluster.image();
        var partition = cluster.partition("t", 0);
        int follower = partition.replicas().getLast();

        cluster.beat(follower, q -> q.wantFence(true));

        var delta = ImageDelta.between(before, cluster.image()).topics();
        var led = LocalReplicaChanges.of(delta, partition.leader()).leaders();
        assertThat(led).containsOnlyKeys(new TopicPartition("t", 0));
        var now = cluster.partition("t", 0);
        assertThat(now.isr()).hasSize(2).doesNotContain(follower);
        assertThat(now.leaderEpoch()).isEqualTo(partition.leaderEpoch());
        assertThat(now.partitionEpoch()).isGreaterThan(partition.partitionEpoch());
    }

    @Test
    void aBrokerThatIsGoneIsFencedAtOnceAndItsSuccessorMayRegister() {
        cluster.create("t", 6, 3);
        cluster.advance(100);

        gone(1, cluster.clock.monotonicMs());

        assertThat(cluster.broker(1).fenced()).isTrue();
        for (int id = 0; id < 6; id++) {
            assertThat(cluster.partition("t", id).isr()).containsExactlyInAnyOrder(2, 3);
            assertThat(cluster.partition("t", id).leader()).isNotEqualTo(1);
        }
        assertThat(register(1, new Uuid(7, 7))).isZero();
    }

    @Test
    void retriesAFailedDecisionWithBackoff() {
        cluster.log.broken = new StackOverflowError("planted");
        cluster.advance(9_000);
        int before = cluster.log.appends;

        cluster.advance(60_000);

        // Two of the controller's periodic tasks have records to append.
        assertThat(cluster.log.appends - before).isBetween(2, 50);
        assertThat(cluster.broker(1).fenced()).isFalse();
        cluster.log.broken = null;
        cluster.advance(11_000);
        assertThat(cluster.broker(1).fenced()).isTrue();
    }

    @Test
    void aHeartbeatDisprovesThatTheBrokerIsGone() {
        long sinceMs = cluster.clock.monotonicMs();
        cluster.advance(100);
        cluster.beat(1, _ -> {});

        gone(1, sinceMs);

        assertThat(cluster.broker(1).fenced()).isFalse();
        assertThat(register(1, new Uuid(7, 7)))
                .isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION.code());
    }

    @Test
    void whatIsFoundOfAnEarlierProcessDoesNotConcernItsSuccessor() {
        long epoch = cluster.broker(1).epoch();
        gone(1, cluster.clock.monotonicMs());
        cluster.restart(1, -1);
        cluster.advance(100);

        cluster.controller.onBrokerUnreachable(1, epoch, cluster.clock.monotonicMs());
        cluster.settle();

        assertThat(cluster.broker(1).isActive()).isTrue();
    }

    @Test
    void aControllerThatTakesOverFencesWhomItFoundGoneBefore() {
        cluster.loseLeadership(2);
        gone(1, cluster.clock.monotonicMs());
        assertThat(cluster.broker(1).fenced()).isFalse();

        cluster.lead(3);

        assertThat(cluster.broker(1).fenced()).isTrue();
        assertThat(cluster.broker(2).fenced()).isFalse();
    }

    @Test
    void theControllersOwnBrokerNeedNotWaitForItsEarlierSelf() {
        int self = TestCluster.CONTROLLER;
        cluster.brokers(self);
        cluster.loseLeadership(2);
        cluster.lead(3);

        var request = cluster.registration(self, new Uuid(7, 7));

        assertThat(register(self, new Uuid(8, 8)))
                .isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION.code());
        assertThat(cluster.askLocally(Apis.BROKER_REGISTRATION, request).errorCode()).isZero();
    }

    @Test
    void theControllersOwnBrokerIsRefusedWhileAnotherProcessHasItsId() {
        int self = TestCluster.CONTROLLER;
        cluster.brokers(self);
        var request = cluster.registration(self, new Uuid(7, 7));

        assertThat(cluster.askLocally(Apis.BROKER_REGISTRATION, request).errorCode())
                .isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION.code());

        cluster.advance(9_500);
        assertThat(cluster.askLocally(Apis.BROKER_REGISTRATION, request).errorCode()).isZero();
    }

    @Test
    void aFollowerGoesOnlyWhenAllHaveHeardThatItIsOutOfSync() {
        cluster.create("t", 1, 3);
        var partition = cluster.partition("t", 0);
        int follower = partition.replicas().getLast();

        assertThat(cluster.beat(follower, q -> q.wantShutDown(true)).shouldShutDown()).isFalse();
        assertThat(cluster.partition("t", 0).isr()).doesNotContain(follower);
        assertThat(cluster.beat(follower, q -> q.wantShutDown(true)).shouldShutDown()).isFalse();

        partition.replicas().stream()
                .filter(id -> id != follower)
                .forEach(id -> cluster.beat(id, _ -> {}));
        assertThat(cluster.beat(follower, q -> q.wantShutDown(true)).shouldShutDown()).isTrue();
    }

    @Test
    void aNewControllerStillHasTheOthersHearOfALeavingBroker() {
        cluster.create("t", 3, 3);
        cluster.beat(1, q -> q.wantShutDown(true));
        cluster.loseLeadership(2);
        cluster.lead(3);

        assertThat(cluster.beat(1, q -> q.wantShutDown(true)).shouldShutDown()).isFalse();

        cluster.beat(2, _ -> {});
        cluster.beat(3, _ -> {});
        assertThat(cluster.beat(1, q -> q.wantShutDown(true)).shouldShutDown()).isTrue();
    }

    @Test
    void aBrokerWithoutReplicasGoesAtOnce() {
        assertThat(cluster.beat(3, q -> q.wantShutDown(true)).shouldShutDown()).isTrue();
    }

    @Test
    void aBrokerThatLostADirectoryComesInOnlyWhenThatIsKnown() {
        var second = new Uuid(3000, 3000);
        var request = cluster.registration(4, new Uuid(7, 7));
        request.logDirs().add(second);
        cluster.epochs.put(4, cluster.ask(Apis.BROKER_REGISTRATION, request).brokerEpoch());

        var lost = new ArrayList<>(List.of(second));
        assertThat(cluster.beat(4, q -> q.offlineLogDirs(lost)).isFenced()).isTrue();
        assertThat(cluster.broker(4).directories()).containsExactly(TestCluster.directory(4));
        assertThat(cluster.beat(4, q -> q.offlineLogDirs(lost)).isFenced()).isFalse();
    }

    /// Replays a record as if another controller had committed it.
    private void followRecord(Message record) {
        long offset = cluster.log.end++;
        cluster.controller.onCommitted(
                new CommittedBatch(
                        offset, offset, 2, 123, List.of(VersionedRecord.of(record, 0)), 100));
        cluster.settle();
    }

    @Test
    void aSilentBrokerIsFencedAsSoonAsItsSessionIsOver() {
        cluster.advance(300);
        cluster.beat(1, _ -> {});

        cluster.advance(9_000);
        assertThat(cluster.broker(1).fenced()).isFalse();
        cluster.advance(1);

        assertThat(cluster.broker(1).fenced()).isTrue();
    }

    @Test
    void theSessionOfTheControllerBeforeGoesOnAndThatOfTheOthersBeginsAnew() {
        int former = TestCluster.CONTROLLER + 1;
        cluster.brokers(former);
        cluster.loseLeadership(2);
        followRecord(new NoOpRecord());
        cluster.advance(3_000);
        cluster.controller.onLeaderChange(LeaderAndEpoch.unknown(3));
        followRecord(new NoOpRecord());

        cluster.lead(3);
        cluster.advance(5_500);
        assertThat(cluster.broker(former).fenced()).isFalse();
        cluster.advance(2_000);

        assertThat(cluster.broker(former).fenced()).isTrue();
        assertThat(cluster.broker(1).fenced()).isFalse();
    }

    @Test
    void aControllerThatTakesOverElectsTheLeadersThatTheOneBeforeOwes() {
        cluster.create("t", 1, 1);
        int broker = cluster.partition("t", 0).leader();
        cluster.beat(broker, q -> q.wantFence(true));
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
        cluster.loseLeadership(2);
        // The previous controller unfenced the broker, but failed before the election was
        // committed.
        followRecord(
                new BrokerRegistrationChangeRecord()
                        .brokerId(broker)
                        .brokerEpoch(cluster.broker(broker).epoch())
                        .fenced((byte) -1));

        cluster.lead(3);

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(broker);
    }

    @Test
    void heartbeatsOfAnEarlierProcessAreRefused() {
        var request = new BrokerHeartbeatRequest().brokerId(1).brokerEpoch(0);

        assertThat(cluster.ask(Apis.BROKER_HEARTBEAT, request).errorCode())
                .isEqualTo(ErrorCode.STALE_BROKER_EPOCH.code());
    }
}
