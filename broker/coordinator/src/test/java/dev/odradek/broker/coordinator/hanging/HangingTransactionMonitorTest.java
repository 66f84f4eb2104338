package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.START_MS;
import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.WRITTEN_MS;
import static dev.odradek.broker.coordinator.hanging.MonitoredBroker.NO_PERIODIC_CHECKS;
import static dev.odradek.broker.coordinator.hanging.ProducerLog.PRODUCER;
import static dev.odradek.groups.transaction.TransactionState.EMPTY;
import static dev.odradek.groups.transaction.TransactionState.ONGOING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The schedule of the checks of open transactions, and of their reports to the operator.
class HangingTransactionMonitorTest {
    @AutoClose private final MonitoredBroker broker = new MonitoredBroker();
    private final ClusterAfterLoss cluster = broker.cluster;
    private final ProducerLog orders = cluster.local();
    private final List<Long> checkSeconds = new ArrayList<>();

    @BeforeEach
    void recordChecks() {
        cluster.intercept(
                ListTransactionsResponse.class,
                _ -> checkSeconds.add(cluster.clock.monotonicMs() / 1_000));
    }

    @Test
    void checksARunningTransactionOfAnEarlierLeaderAtOnceAndThenLessOften() {
        inheritTransaction();
        cluster.coordinator.log(5, ONGOING, orders);

        broker.start();
        cluster.runForMs(13_000);

        assertThat(checkSeconds).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 8L, 10L, 13L);
        assertThat(broker.hangingPartitions()).isZero();
    }

    @Test
    void backsOffFasterOnceOnlyAnOperatorCanEndTheTransaction() {
        inheritTransaction();

        broker.start();
        cluster.runForMs(13_000);

        assertThat(checkSeconds).containsExactly(1L, 2L, 3L, 4L, 6L, 9L, 13L);
    }

    @Test
    void firstChecksATransactionOfThisLeaderAfterTheMaximumTimeout() {
        broker.start();
        cluster.runForMs(1_500);
        orders.write("data5", START_MS);

        cluster.runForMs(20_000);

        assertThat(checkSeconds).containsExactly(21L);
    }

    @Test
    void startsTheDelayAgainForTheNextTransaction() {
        orders.write("data5", START_MS);
        broker.start();
        cluster.runForMs(10_500);
        orders.write("commit6 data6", START_MS);

        cluster.runForMs(20_000);

        assertThat(checkSeconds).containsExactly(30L);
    }

    @Test
    void checksOnlyTransactionsThatWereOpenWhenTheStallWasFound() {
        orders.write(1, "data0 commit0", WRITTEN_MS)
                .write("data5", WRITTEN_MS)
                .write(2, "data0", WRITTEN_MS);
        orders.failOver();
        broker.start();
        cluster.runForMs(1_000);
        orders.write(3, "data0", START_MS);

        cluster.runForMs(1_000);

        assertThat(cluster.requests(ListTransactionsRequest.class))
                .extracting(ListTransactionsRequest::producerIdFilters)
                .containsExactly(List.of(2L, PRODUCER), List.of(2L, PRODUCER));
    }

    @Test
    void leavesFurtherPartitionsToTheNextCheckAfterAThousandTransactions() {
        for (int id = 1_000; id < 2_000; id++) {
            orders.write(id, "data0", WRITTEN_MS);
        }
        orders.failOver();
        cluster.local().write("data5", WRITTEN_MS).failOver();
        cluster.intercept(
                ListTransactionsResponse.class,
                response -> response.errorCode(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()));

        broker.start();
        cluster.runForMs(1_000);

        assertThat(cluster.requests(ListTransactionsRequest.class).getFirst().producerIdFilters())
                .hasSize(1_000)
                .doesNotContain(PRODUCER);
    }

    @Test
    void checksNeitherFollowersNorMirrors() {
        inheritTransaction();
        orders.follow();
        ProducerLog mirror = cluster.local().write("data5", WRITTEN_MS).failOver();
        mirror.partition.applyMirror(TopicMirror.copying("source", TestLogs.TOPIC_ID, -1, 0, 0), 1);

        broker.start();
        cluster.runForMs(30_000);

        assertThat(checkSeconds).isEmpty();
    }

    @Test
    void checksATransactionForWhichAWriteWasDelayedBeforeTheStart() {
        inheritTransaction();
        broker.delaysNextEpoch(orders);

        broker.start();
        cluster.runForMs(0);

        assertThat(checkSeconds).containsExactly(0L);
    }

    /// The write has waited for 60 seconds at its second check.
    @ParameterizedTest
    @CsvSource({"NONE, 90", "NOT_LEADER_OR_FOLLOWER, 65"})
    void waitingWriteRepeatsAFailedCheckSoonerThanAnInconclusiveOne(
            ErrorCode error, long thirdCheckSeconds) {
        inheritTransaction();
        cluster.coordinator.log(7, EMPTY);
        cluster.failDescribeProducers(orders, error);
        broker.start(NO_PERIODIC_CHECKS);
        broker.delaysNextEpoch(orders);
        cluster.runForMs(60_000);
        broker.delaysNextEpoch(orders);

        cluster.runForMs((thirdCheckSeconds - 60) * 1_000 - 1);
        broker.delaysNextEpoch(orders);
        assertThat(cluster.requests(ListTransactionsRequest.class)).hasSize(2);
        cluster.runForMs(1);
        broker.delaysNextEpoch(orders);
        assertThat(cluster.requests(ListTransactionsRequest.class)).hasSize(3);
    }

    @Test
    void reportsATransactionFromItsSecondInconclusiveCheckUntilItEnds() {
        orders.fill(2, WRITTEN_MS);
        inheritTransaction();
        try (var log = new CapturedLog(HangingTransactionMonitor.class.getName(), Level.SEVERE)) {
            broker.start();
            cluster.runForMs(1_000);
            assertThat(broker.problems()).isEmpty();
            assertThat(log.lines()).isEmpty();

            cluster.runForMs(1_000);
            assertThat(broker.problems())
                    .containsExactly(
                            NodeProblem.of(NodeProblem.Kind.TRANSACTION_HANGING, orders.id(), 2));
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("no coordinator lists its producer", "Compare its records")
                    .endsWith(
                            "--bootstrap-server host1:9092 abort --topic orders --partition 0 --start-offset 2");
        }

        orders.write("abort5", START_MS);
        assertThat(broker.problems()).isEmpty();
        cluster.runForMs(1_000);
        assertThat(broker.hangingPartitions()).isZero();
    }

    @Test
    void keepsReportingWhileTheCoordinatorIsUnavailable() {
        inheritTransaction();
        broker.start();
        cluster.runForMs(2_000);

        cluster.intercept(
                ListTransactionsResponse.class,
                response -> response.errorCode(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()));
        cluster.coordinator.log(5, ONGOING, orders);
        cluster.runForMs(1_000);
        assertThat(broker.hangingPartitions()).isOne();

        cluster.stopIntercepting();
        cluster.runForMs(1_000);
        assertThat(broker.hangingPartitions()).isZero();
    }

    @Test
    void waitsForTheMaximumTimeoutIfAnAuthorizerMayHideTheProducer() {
        inheritTransaction();
        broker.start(
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");

        cluster.runForMs(MonitoredBroker.TIMEOUT_MS_MAX);
        assertThat(broker.hangingPartitions()).isZero();
        cluster.runForMs(MonitoredBroker.TIMEOUT_MS_MAX);
        assertThat(broker.hangingPartitions()).isOne();
    }

    @Test
    void distrustsTimestampsIfAnotherBrokerWasRegisteredAtTheStart() {
        broker.start();
        cluster.metadata.unregister(2);

        assertThat(broker.holds.usesTimestamps()).isFalse();
    }

    @Test
    void distrustsTimestampsIfAnotherBrokerWasRegisteredForAWhile() {
        cluster.metadata.unregister(2);
        broker.start();
        assertThat(broker.holds.usesTimestamps()).isTrue();

        cluster.metadata.broker(2, "PLAINTEXT");
        cluster.runForMs(1_000);
        cluster.metadata.unregister(2);

        assertThat(broker.holds.usesTimestamps()).isFalse();
    }

    private void inheritTransaction() {
        orders.write("data5", WRITTEN_MS).failOver();
    }
}
