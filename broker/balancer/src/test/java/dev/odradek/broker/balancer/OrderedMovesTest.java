package dev.odradek.broker.balancer;

import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.replica.local.ThreeDirectories.A;
import static dev.odradek.broker.replica.local.ThreeDirectories.B;
import static dev.odradek.broker.replica.local.ThreeDirectories.BROKER;
import static dev.odradek.broker.replica.local.ThreeDirectories.C;
import static dev.odradek.broker.replica.local.ThreeDirectories.TOPIC;
import static dev.odradek.broker.replica.local.ThreeDirectories.TOPIC_ID;
import static dev.odradek.broker.replica.local.ThreeDirectories.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.broker.replica.local.ThreeDirectories;
import dev.odradek.controller.balance.directory.DirectoryMoveOrders;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the broker's and the controller's side of ordered directory moves together.
class OrderedMovesTest {
    private static final TopicPartition ORDERS = new TopicPartition(TOPIC, 0);
    private static final PartitionId PARTITION = new PartitionId(TOPIC_ID, 0);

    private final ThreeDirectories node = new ThreeDirectories();
    private boolean isBalancerOn = true;
    private final OrderedMoves broker =
            new OrderedMoves(
                    BROKER,
                    node.logs,
                    () -> node.image,
                    () -> isBalancerOn,
                    node.tasks.queue("lifecycle", 100),
                    node.tasks.pool("worker", 1));
    private DirectoryMoveOrders controller = new DirectoryMoveOrders();

    @BeforeEach
    void createLogThatTakesSecondsToMove() {
        PartitionLog log = create(ORDERS, TOPIC_ID);
        for (int i = 0; i < 30; i++) {
            log.appendAsLeader(batch("x".repeat(100_000)), 0, AppendOrigin.CLIENT);
        }
        node.logs.moves().pace(true, 200_000);
    }

    private PartitionLog create(TopicPartition partition, Uuid topicId) {
        node.publish(
                new PartitionRecord()
                        .partitionId(0)
                        .topicId(topicId)
                        .replicas(List.of(BROKER))
                        .directories(List.of(id(A))));
        return node.logs.create(partition, topicId, LogConfig.defaults(), id(A));
    }

    private boolean order(Path from, Path to) {
        return controller.start(
                PARTITION, new Move.Directory(BROKER, id(from), id(to)), node.clock.monotonicMs());
    }

    private byte @Nullable [] deliver(byte @Nullable [] request) {
        return controller.onHeartbeat(
                node.image,
                new BrokerHeartbeatRequest().brokerId(BROKER),
                request,
                node.clock.monotonicMs());
    }

    private void heartbeat() {
        broker.onResponse(deliver(broker.requestField()));
        node.tasks.runForMs(100);
    }

    private List<RunningDirectoryMove> running() {
        return controller.running(node.image);
    }

    private List<Obstacle> obstacles() {
        return controller.obstacles(node.clock.monotonicMs());
    }

    private @Nullable Path directoryAfterMoves() {
        assertThat(node.tasks.runUntil(() -> node.logs.moves().count() == 0, 60_000)).isTrue();
        return Objects.requireNonNull(node.logs.get(ORDERS)).directory().getParent();
    }

    @Test
    void movesReplicaAndReportsProgress() {
        assertThat(broker.requestField()).isNull();
        assertThat(order(A, B)).isTrue();
        assertThat(running())
                .containsExactly(
                        new RunningDirectoryMove(PARTITION, BROKER, id(A), id(B), true, -1));

        heartbeat();
        heartbeat();

        assertThat(order(A, C)).isFalse();
        assertThat(running().getFirst().remainingBytes()).isBetween(1_500_000L, 2_500_000L);
        assertThat(directoryAfterMoves()).isEqualTo(B);
        node.publish(
                new PartitionChangeRecord()
                        .partitionId(0)
                        .topicId(TOPIC_ID)
                        .directories(List.of(id(B))));
        heartbeat();
        assertThat(running()).isEmpty();
        assertThat(obstacles()).isEmpty();
        assertThat(broker.requestField()).isNull();
    }

    @Test
    void repeatsOrderAfterLostResponse() {
        order(A, B);
        assertThat(deliver(broker.requestField())).isNotNull();

        heartbeat();

        assertThat(directoryAfterMoves()).isEqualTo(B);
    }

    @Test
    void newControllerLearnsOfRunningMove() {
        order(A, B);
        heartbeat();

        controller = new DirectoryMoveOrders();
        heartbeat();

        assertThat(running()).singleElement().matches(RunningDirectoryMove::isOrdered);
        assertThat(order(A, C)).isFalse();
        assertThat(directoryAfterMoves()).isEqualTo(B);
    }

    @Test
    void earlierMoveOfOperatorWins() {
        order(A, B);
        node.logs.moves().move(ORDERS, C.toString());

        heartbeat();
        heartbeat();

        assertThat(running()).singleElement().matches(move -> !move.isOrdered());
        assertThat(directoryAfterMoves()).isEqualTo(C);
    }

    @Test
    void repeatedOrderDoesNotUndoCancellation() {
        order(A, B);
        byte[] response = deliver(null);
        broker.onResponse(response);
        node.tasks.runForMs(100);

        node.logs.moves().move(ORDERS, A.toString());
        broker.onResponse(response);
        node.tasks.runForMs(100);

        assertThat(directoryAfterMoves()).isEqualTo(A);
    }

    @Test
    void canceledMoveIsNotOrderedAgainForTenMinutes() {
        order(A, B);
        heartbeat();
        heartbeat();

        node.logs.moves().move(ORDERS, A.toString());
        heartbeat();

        assertThat(order(A, B)).isFalse();
        assertThat(obstacles()).singleElement().matches(obstacle -> !obstacle.needsOperator());
        node.tasks.runForMs(10 * 60_000);
        heartbeat();
        assertThat(order(A, B)).isTrue();
    }

    @Test
    void ignoresOrderForReplicaThatIsElsewhere() {
        order(C, B);

        heartbeat();
        heartbeat();

        assertThat(running()).isEmpty();
        assertThat(directoryAfterMoves()).isEqualTo(A);
    }

    @Test
    void ignoresOrderForDeletedTopic() {
        order(A, B);
        node.publish(new RemoveTopicRecord().topicId(TOPIC_ID));

        heartbeat();
        heartbeat();

        assertThat(running()).isEmpty();
        assertThat(obstacles()).isEmpty();
    }

    @Test
    void reportsFailedOrderAndRetriesLater() {
        node.logs.cordon(List.of(B));
        order(A, B);

        heartbeat();
        heartbeat();

        assertThat(obstacles().getFirst().explanation())
                .contains("Broker 1", "INVALID_REPLICA_ASSIGNMENT");
        assertThat(order(A, C)).isFalse();
        node.tasks.runForMs(60_000);
        assertThat(obstacles()).isEmpty();
        assertThat(order(A, C)).isTrue();
    }

    /// Creating such a future log would fail, and take the destination offline.
    @Test
    void rejectsOrderIfNameOfFutureLogIsTooLong() {
        var topic = new TopicRecord().name("x".repeat(249)).topicId(new Uuid(8, 8));
        node.publish(topic);
        create(new TopicPartition(topic.name(), 0), topic.topicId());
        controller.start(
                new PartitionId(topic.topicId(), 0), new Move.Directory(BROKER, id(A), id(B)), 0);

        heartbeat();
        heartbeat();

        assertThat(obstacles().getFirst().explanation()).contains("INVALID_TOPIC_EXCEPTION");
        assertThat(node.logs.futures()).isEmpty();
    }

    @Test
    void sendsNothingOnceTheBalancerIsOff() {
        node.logs.moves().move(ORDERS, C.toString());
        order(A, B);

        controller.withdraw();
        isBalancerOn = false;

        assertThat(broker.requestField()).isNull();
        assertThat(deliver(null)).isNull();
    }

    @Test
    void dropsQueuedOrderThatWasWithdrawn() {
        order(A, B);
        broker.onResponse(deliver(broker.requestField()));

        controller.withdraw();
        heartbeat();

        assertThat(directoryAfterMoves()).isEqualTo(A);
    }

    @Test
    void moveThatContinuesAfterOffDoesNotCountAsCanceled() {
        order(A, B);
        heartbeat();
        heartbeat();

        isBalancerOn = false;
        heartbeat();

        assertThat(obstacles()).isEmpty();
        assertThat(running()).hasSize(1);
        assertThat(directoryAfterMoves()).isEqualTo(B);
        heartbeat();
        assertThat(broker.requestField()).isNull();
    }

    @Test
    void confirmsOrderEvenIfTheBalancerIsOffInItsOwnSettings() {
        isBalancerOn = false;
        order(C, B);

        heartbeat();
        heartbeat();

        assertThat(running()).isEmpty();
    }

    @Test
    void forgetsMovesOfFencedBroker() {
        order(A, B);

        node.publish(new RegisterBrokerRecord().brokerId(BROKER).fenced(true));

        assertThat(running()).isEmpty();
    }

    @Test
    void rejectsTruncatedFields() {
        order(A, B);
        byte[] response = Objects.requireNonNull(deliver(null));
        heartbeat();
        byte[] request = Objects.requireNonNull(broker.requestField());

        assertThatThrownBy(() -> broker.onResponse(Arrays.copyOf(response, response.length - 1)))
                .isInstanceOf(MalformedMessageException.class);
        assertThatThrownBy(() -> deliver(Arrays.copyOf(request, request.length - 1)))
                .isInstanceOf(MalformedMessageException.class);
    }
}
