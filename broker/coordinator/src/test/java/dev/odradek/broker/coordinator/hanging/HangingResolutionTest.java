package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.START_MS;
import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.WRITTEN_MS;
import static dev.odradek.groups.transaction.TransactionState.COMPLETE_COMMIT;
import static dev.odradek.groups.transaction.TransactionState.EMPTY;
import static dev.odradek.groups.transaction.TransactionState.ONGOING;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_ABORT;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.TransactionGate.Admission;
import dev.odradek.groups.transaction.TransactionState;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.EntryKind;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.record.ControlRecords;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The resolution of a transaction that was open in producer epoch 5 when its leader took over.
class HangingResolutionTest {
    @AutoClose private final MonitoredBroker broker = new MonitoredBroker();
    private final ClusterAfterLoss cluster = broker.cluster;
    private final ProducerCoordinator coordinator = cluster.coordinator;
    private final ProducerLog orders = cluster.local().write("data5", WRITTEN_MS).failOver();
    private final ProducerLog other = cluster.ledBy(2);

    /// A marker that keeps the producer epoch gets the current coordinator epoch.
    @ParameterizedTest
    @CsvSource({
        "1, 5, PREPARE_COMMIT, COMPLETE_COMMIT, data5 commit5, 3",
        "1, 5, PREPARE_ABORT,  COMPLETE_ABORT,  data5 abort5,  3",
        "2, 6, PREPARE_COMMIT, COMPLETE_COMMIT, data5 commit6, 0",
        "2, 6, PREPARE_ABORT,  COMPLETE_ABORT,  data5 abort6,  0"
    })
    void repeatsTheDecisionOfTheCoordinatorWithoutASearch(
            short version,
            int epoch,
            TransactionState decision,
            TransactionState completion,
            String contents,
            int markedBy) {
        coordinator.transactionVersion = version;
        coordinator.log(5, EMPTY).log(5, ONGOING, orders).log(epoch, decision, orders).log(
                epoch, completion);

        runFirstCheck();

        assertThat(orders.contents()).isEqualTo(contents);
        assertThat(orders.producer().coordinatorEpoch()).isEqualTo(markedBy);
        assertThat(cluster.requests(DescribeProducersRequest.class)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, data5 abort5", "2, data5 commit6"})
    void commitsIfAnotherPartitionHasOnlyTheMarkerOfItsEpochBump(short version, String contents) {
        coordinator.transactionVersion = version;
        coordinator.log(4, ONGOING, other).failOver().log(6, EMPTY);
        other.write("commit6", WRITTEN_MS);

        runFirstCheck();

        assertThat(orders.contents()).isEqualTo(contents);
    }

    @Test
    void commitsATransactionThatNoCoordinatorListsIfAnotherPartitionHasItsCommit() {
        other.write("data5 commit6", WRITTEN_MS);

        runFirstCheck();

        assertThat(orders.contents()).isEqualTo("data5 commit6");
    }

    @Test
    void commitsInsteadOfTheCoordinatorThatHasLostItsCommit() {
        coordinator
                .log(5, EMPTY)
                .log(5, ONGOING, orders, other)
                .failOver()
                .log(6, PREPARE_ABORT, orders, other);
        other.write("data5 commit5", WRITTEN_MS);
        broker.start();

        assertThat(broker.admitAbort(orders)).isEqualTo(Admission.WAIT);

        assertThat(orders.contents()).isEqualTo("data5 commit5");
    }

    @Test
    void abortsAForgottenTransactionOnceInEachOfItsPartitions() {
        ProducerLog local = cluster.local().write("data5", WRITTEN_MS).failOver();
        ProducerLog ended = cluster.ledBy(2).write("data5 abort5", WRITTEN_MS);
        ProducerLog later = cluster.ledBy(2).write("data6", START_MS);
        other.write("data5", WRITTEN_MS);
        forgetAndFence();

        runFirstCheck();

        assertThat(List.of(orders, local, other, ended))
                .extracting(ProducerLog::contents)
                .containsOnly("data5 abort5");
        assertThat(later.contents()).isEqualTo("data6");
        assertThat(coordinator.producerEpoch()).isEqualTo(6);
    }

    /// A coordinator knows its producer ID if the new cluster has issued that ID again.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesARestoredTransactionToTheOperator(boolean hasCoordinator) throws IOException {
        orders.restoreWithoutMarker();
        if (hasCoordinator) {
            forgetAndFence();
        }

        runFirstCheck("authorizer.class.name=org.example.Authorizer");
        cluster.runForMs(2_000);

        assertThat(orders.producer().transactionFirstOffset()).isZero();
        assertThat(broker.hangingPartitions()).isOne();
    }

    @Test
    void leavesOtherPartitionsAloneIfTheEpochHasHadSeveralTransactions() {
        orders.write("commit5 data5", WRITTEN_MS).failOver();
        other.write("data5", WRITTEN_MS);
        forgetAndFence();

        runFirstCheck();

        assertThat(orders.contents()).isEqualTo("data5 commit5 data5 abort5");
        assertThat(other.contents()).isEqualTo("data5");
    }

    @Test
    void fencesAnIdleProducerAfterItsTransactionTimeout() {
        coordinator.log(5, EMPTY);
        runFirstCheck();

        cluster.runForMs(ProducerCoordinator.TIMEOUT_MS - 1);
        assertThat(coordinator.producerEpoch()).isEqualTo(5);
        assertThat(orders.contents()).isEqualTo("data5");
        assertThat(broker.hangingPartitions()).isZero();

        cluster.runForMs(1);
        assertThat(coordinator.producerEpoch()).isEqualTo(6);
        assertThat(orders.contents()).isEqualTo("data5 abort5");
    }

    @Test
    void fencesAtOnceAboveALostEpochIfAWriteIsWaiting() {
        coordinator.log(3, EMPTY);
        broker.start();

        assertThat(broker.delaysNextEpoch(orders)).isTrue();

        assertThat(coordinator.producerEpoch()).isEqualTo(6);
        assertThat(orders.contents()).isEqualTo("data5 abort5");
        assertThat(broker.delaysNextEpoch(orders)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotFenceAProducerThatBecomesActiveDuringTheSearch(boolean inThisPartition) {
        coordinator.log(5, EMPTY);
        runFirstCheck();
        cluster.runForMs(ProducerCoordinator.TIMEOUT_MS - 1);
        cluster.intercept(
                DescribeProducersResponse.class,
                _ -> {
                    if (inThisPartition) {
                        orders.write("data5", START_MS);
                    } else {
                        coordinator.log(5, ONGOING, other);
                    }
                    cluster.stopIntercepting();
                });

        cluster.runForMs(1);

        assertThat(cluster.requests(InitProducerIdRequest.class)).isEmpty();
        assertThat(orders.contents()).doesNotContain("abort");
    }

    @Test
    void reportsAProducerThatStaysInAnotherTransactionBeyondTheMaximumTimeout() {
        coordinator.log(5, EMPTY).log(5, ONGOING, other);
        runFirstCheck();

        // The last checks are at 19, 24 and 30 seconds, and two must find the transaction late.
        cluster.runForMs(29_999);
        assertThat(broker.hangingPartitions()).isZero();
        cluster.runForMs(1);

        assertThat(broker.hangingPartitions()).isOne();
        assertThat(broker.holds.isHanging(orders.open())).isTrue();
        assertThat(coordinator.producerEpoch()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({
        "5, ONGOING,        true,  false",
        "6, PREPARE_ABORT,  true,  false",
        "7, ONGOING,        true,  true",
        "5, ONGOING,        false, true",
        "5, COMPLETE_ABORT, true,  true"
    })
    void readsNoLogWhileTheCoordinatorMayEndTheTransaction(
            int epoch, TransactionState state, boolean isListed, boolean readsLogs) {
        coordinator.log(epoch, state, isListed ? orders : other);

        runFirstCheck();

        assertThat(!cluster.requests(FetchRequest.class).isEmpty()).isEqualTo(readsLogs);
    }

    @Test
    void neverAbortsIfACommitElsewhereMayBeItsOwn() {
        forgetAndFence();
        other.write("data5 commit5", WRITTEN_MS);

        runFirstCheck();
        cluster.runForMs(1_000);

        assertThat(orders.contents()).isEqualTo("data5");
        assertThat(broker.hangingPartitions()).isOne();
        assertThat(broker.holds.isHanging(orders.open())).isTrue();
    }

    @Test
    void doesNotAbortIfItsMarkerMayHaveBeenDeletedElsewhere() {
        forgetAndFence();
        other.write("data5 commit5 abort6", WRITTEN_MS).deleteBefore(2);

        runFirstCheck();

        assertThat(orders.contents()).isEqualTo("data5");
    }

    /// At the first check, the transaction is known to have been open 101,001 ms ago.
    @ParameterizedTest
    @CsvSource({"101001, data5", "101002, data5 abort5"})
    void doesNotAbortIfOtherPartitionsMayHaveExpiredTheProducer(int expirationMs, String contents) {
        forgetAndFence();

        runFirstCheck("producer.id.expiration.ms=" + expirationMs);

        assertThat(orders.contents()).isEqualTo(contents);
    }

    /// A marker from well before the transaction's records cannot be its own.
    @ParameterizedTest
    @CsvSource({"0, data5", "-5000, data5 abort5"})
    void doesNotAbortIfAPartitionHasExpiredALaterMarkerEarly(long laterMs, String contents) {
        forgetAndFence();
        other.write("data5 commit6", WRITTEN_MS + laterMs);
        other.partition.log().maintenance().expireProducersEarly(EntryKind.RECENT_TRANSACTIONAL, 0);

        runFirstCheck();

        assertThat(orders.contents()).isEqualTo(contents);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endsNothingWhileSkippedDamageMayHideAMarkerBetweenItsRecords(boolean isCommitted)
            throws IOException {
        orders.write("data5", WRITTEN_MS).failOver();
        ReplayMark.TRANSACTIONS.set(
                orders.partition.log().maintenance().cleanable().snapshot().active());
        if (isCommitted) {
            coordinator.log(5, EMPTY).log(5, ONGOING, orders).log(5, PREPARE_COMMIT, orders).log(
                    5, COMPLETE_COMMIT);
        } else {
            forgetAndFence();
        }

        runFirstCheck();
        cluster.runForMs(1_000);

        assertThat(orders.contents()).isEqualTo("data5 data5");
        assertThat(broker.hangingPartitions()).isOne();
    }

    @Test
    void doesNotAbortUntilEveryPartitionHasBeenSearched() {
        forgetAndFence();
        cluster.failDescribeProducers(other, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        runFirstCheck();
        cluster.runForMs(1_000);
        assertThat(orders.contents()).isEqualTo("data5");
        assertThat(broker.hangingPartitions()).isOne();

        cluster.stopIntercepting();
        cluster.runForMs(1_000);

        assertThat(orders.contents()).isEqualTo("data5 abort5");
    }

    @Test
    void writesTheMarkerAgainAfterAFailure() {
        LogConfig config = LogConfig.defaults();
        int tooSmall = ControlRecords.MARKER_BATCH_BYTES - 1;
        orders.partition.reconfigure(config.with(config.segments().withSegmentBytes(tooSmall)));
        forgetAndFence();
        runFirstCheck();
        assertThat(orders.contents()).isEqualTo("data5");

        orders.partition.reconfigure(config);
        cluster.runForMs(1_000);

        assertThat(orders.contents()).isEqualTo("data5 abort5");
    }

    @Test
    void unrelatedOfflinePartitionDoesNotDelayTheAbortOfTheCoordinator() {
        cluster.ledBy(PartitionRegistration.NO_LEADER);
        beginAbortAfterFailover();

        assertThat(broker.admitAbort(orders)).isEqualTo(Admission.WAIT);
        assertThat(broker.admitAbort(orders)).isEqualTo(Admission.WRITE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abortOfTheCoordinatorWaitsThirtySecondsForUnreadableLogs(boolean isBrokerFenced) {
        beginAbortAfterFailover();
        if (isBrokerFenced) {
            cluster.metadata.fence(2);
        } else {
            cluster.failDescribeProducers(other, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        broker.admitAbort(orders);

        cluster.runForMs(29_999);
        assertThat(broker.admitAbort(orders)).isEqualTo(Admission.WAIT);
        assertThat(broker.hangingPartitions()).isZero();
        cluster.runForMs(1);
        assertThat(broker.admitAbort(orders)).isEqualTo(Admission.WRITE);
    }

    @Test
    void abortOfTheCoordinatorDoesNotWaitForLogsThatTheBrokerMayNotRead() {
        beginAbortAfterFailover();
        cluster.failDescribeProducers(other, ErrorCode.TOPIC_AUTHORIZATION_FAILED);

        assertThat(broker.admitAbort(orders)).isEqualTo(Admission.WAIT);
        assertThat(broker.admitAbort(orders)).isEqualTo(Admission.WRITE);
    }

    @Test
    void reportsFailingChecksWhileAWriteOfTheNextEpochWaits() {
        beginAbortAfterFailover();
        cluster.failDescribeProducers(other, ErrorCode.NOT_LEADER_OR_FOLLOWER);

        broker.delaysNextEpoch(orders);
        cluster.runForMs(2_000);

        assertThat(broker.hangingPartitions()).isOne();
    }

    private void forgetAndFence() {
        coordinator.log(5, EMPTY).failOver().log(6, EMPTY);
    }

    private void beginAbortAfterFailover() {
        coordinator.transactionVersion = 2;
        coordinator
                .log(5, EMPTY)
                .log(5, ONGOING, orders, other)
                .failOver()
                .log(6, PREPARE_ABORT, orders, other);
        broker.start();
    }

    private void runFirstCheck(String... settings) {
        broker.start(settings);
        cluster.runForMs(1_000);
    }
}
