package dev.odradek.controller.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests replica placement during a restart of broker 3. After its controlled shutdown, the broker
/// is treated like any other fenced broker.
class StoppedBrokerTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3);

    @BeforeEach
    void beginShutdown() {
        cluster.create("old", 3, 3);
        cluster.heartbeat(3, request -> request.wantShutDown(true));
        assertThat(cluster.broker(3).isShuttingDown()).isTrue();
    }

    private void completeShutdown() {
        cluster.heartbeat(1, _ -> {});
        cluster.heartbeat(2, _ -> {});
        assertThat(cluster.heartbeat(3, request -> request.wantShutDown(true)).shouldShutDown())
                .isTrue();
    }

    private void assertOutOfSyncReplica(String topic, int partition) {
        var state = cluster.partition(topic, partition);
        assertThat(state.replicas()).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(state.isr()).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void getsNoReplicasDuringControlledShutdown() {
        assertThat(cluster.create("new", 1, 3).errorCode())
                .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR.code());
    }

    @Test
    void getsReplicasOfANewTopicOnceItHasStopped() {
        completeShutdown();

        assertThat(cluster.create("new", 1, 3).errorCode()).isZero();
        assertOutOfSyncReplica("new", 0);
    }

    @Test
    void getsReplicasOfNewPartitions() {
        completeShutdown();

        var topic =
                new CreatePartitionsRequest.CreatePartitionsTopic()
                        .name("old")
                        .count(4)
                        .assignments(null);
        var response =
                cluster.call(
                        Apis.CREATE_PARTITIONS,
                        new CreatePartitionsRequest().topics(List.of(topic)));

        assertThat(response.results().getFirst().errorCode()).isZero();
        assertOutOfSyncReplica("old", 3);
    }

    @Test
    void remainsUsableAfterControllerFailover() {
        completeShutdown();
        cluster.loseLeadership(2);
        cluster.lead(3);

        assertThat(cluster.create("new", 1, 3).errorCode()).isZero();
        assertOutOfSyncReplica("new", 0);
    }

    @Test
    void isUsableAfterSessionExpiresDuringShutdown() {
        cluster.advanceWith(10_000, 1, 2);

        assertThat(cluster.create("new", 1, 3).errorCode()).isZero();
        assertOutOfSyncReplica("new", 0);
    }

    @Test
    void canBeTheTargetOfAReassignment() {
        completeShutdown();
        cluster.create(TestCluster.assigned("new", TestCluster.assignment(0, 1, 2)));

        assertThat(cluster.reassign("new", List.of(1, 2, 3))).isZero();
        assertOutOfSyncReplica("new", 0);
    }

    @Test
    void isNotUsableOnceUnregistered() {
        completeShutdown();
        cluster.call(Apis.UNREGISTER_BROKER, new UnregisterBrokerRequest().brokerId(3));

        assertThat(cluster.create("new", 1, 3).errorCode())
                .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR.code());
    }

    @Test
    void isActiveAgainAfterItsRestart() {
        completeShutdown();
        cluster.restart(3, cluster.broker(3).epoch());

        cluster.create("new", 1, 3);

        assertThat(cluster.partition("new", 0).isr()).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void lateHeartbeatDoesNotUnfenceTheBroker() {
        cluster.heartbeat(1, _ -> {});
        cluster.heartbeat(2, _ -> {});
        assertThat(cluster.heartbeat(3, request -> request.wantShutDown(true)).shouldShutDown())
                .isTrue();

        assertThat(cluster.heartbeat(3, _ -> {}).isFenced()).isTrue();
        assertThat(cluster.broker(3).fenced()).isTrue();
    }
}
