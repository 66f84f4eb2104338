package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.START_MS;
import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.WRITTEN_MS;
import static dev.odradek.broker.coordinator.hanging.ProducerLog.PRODUCER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.ClientTransaction;
import dev.odradek.broker.coordinator.TransactionEnd;
import dev.odradek.broker.coordinator.TransactionGate.Admission;
import dev.odradek.broker.coordinator.TransactionSupport;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The producer has a transaction open in epoch 5, from offset 0.
class TransactionHoldsTest {
    @AutoClose private final ClusterAfterLoss cluster = new ClusterAfterLoss();
    private final ProducerLog orders = cluster.local().write("data5", WRITTEN_MS);
    private final OpenTransaction open = orders.open();
    private TransactionHolds holds =
            new TransactionHolds(cluster.clock, cluster.metadata.view()::image, true);

    @ParameterizedTest
    @CsvSource({
        // epoch, version 2, earlier leader, single broker
        "6, true,  false, false, true",
        "6, false, false, false, true",
        "4, false, true,  true,  false",
        "5, false, true,  true,  true",
        "5, true,  true,  true,  false",
        "5, false, false, true,  false",
        "5, false, true,  false, false"
    })
    void delaysWritesThatMayBelongToAnotherTransaction(
            short epoch,
            boolean bumpsEpochs,
            boolean isInherited,
            boolean isSingleBroker,
            boolean isDelayed) {
        arrange(isInherited, isSingleBroker);

        assertThat(delaysWrite(epoch, bumpsEpochs)).isEqualTo(isDelayed);
        assertThat(holds.requested()).hasSize(isDelayed ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({
        // epoch, commit, transaction version, coordinator epoch, earlier leader, single broker
        "4, false, 1, 1, true,  true,  WRITE",
        "5, true,  1, 1, true,  true,  WAIT",
        "5, true,  2, 1, true,  true,  WRITE",
        "5, false, 1, 0, true,  true,  WRITE",
        "5, true,  1, 1, false, true,  WRITE",
        "5, true,  1, 1, true,  false, WRITE",
        "6, true,  2, 1, true,  false, WRITE",
        "6, true,  1, 1, true,  false, WAIT",
        "6, false, 2, 1, true,  false, WAIT",
        "6, false, 2, 1, false, false, WRITE",
        "7, true,  2, 1, false, false, WAIT",
        "7, false, 2, 1, false, false, WAIT"
    })
    void delaysMarkersThatMayBelongToAnotherTransaction(
            short epoch,
            boolean commits,
            int version,
            int coordinatorEpoch,
            boolean isInherited,
            boolean isSingleBroker,
            Admission admission) {
        arrange(isInherited, isSingleBroker);
        var end =
                new TransactionEnd(
                        PRODUCER, epoch, new EndTxnMarker(commits, coordinatorEpoch), version);

        assertThat(holds.admit(orders.partition, end)).isEqualTo(admission);
    }

    @Test
    void skipsAMarkerOfTheSameEpochOnceTheTransactionIsKnownToHang() {
        arrange(true, true);
        holds.onHanging(open);

        assertThat(admit(5, true)).isEqualTo(Admission.SKIP);
        assertThat(admit(6, false)).isEqualTo(Admission.WAIT);
    }

    @Test
    void doesNotUseTimestampsAfterACleanShutdown() {
        holds = new TransactionHolds(cluster.clock, cluster.metadata.view()::image, false);
        arrange(true, true);

        assertThat(delaysWrite(5, false)).isFalse();
    }

    @Test
    void delaysNothingWithoutAnOpenTransaction() {
        orders.write("commit5", WRITTEN_MS);

        assertThat(delaysWrite(7, true)).isFalse();
        assertThat(admit(8, true)).isEqualTo(Admission.WRITE);
    }

    @Test
    void delaysNothingInAMirrorOrOnAFollower() {
        orders.partition.applyMirror(TopicMirror.copying("source", TestLogs.TOPIC_ID, -1, 0, 0), 0);
        assertThat(delaysWrite(6, true)).isFalse();

        orders.partition.applyMirror(null, 0);
        orders.follow();
        assertThat(delaysWrite(6, true)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"6, true, WRITE", "7, false, WRITE", "7, true, WAIT", "8, false, WAIT"})
    void onlyAMarkerThatMayBeItsOwnStopsWaitingAfterFiveMinutes(
            int epoch, boolean commits, Admission afterward) {
        orders.failOver();
        admit(epoch, commits);

        cluster.runForMs(299_999);
        assertThat(admit(epoch, commits)).isEqualTo(Admission.WAIT);
        cluster.runForMs(1);
        assertThat(admit(epoch, commits)).isEqualTo(afterward);
    }

    @Test
    void admitsMarkersUpToTheEpochThatTheCoordinatorHasReached() {
        orders.failOver();
        admit(6, false);

        holds.onKnown(open, 6);

        assertThat(holds.isAwaited(orders.partition, PRODUCER)).isFalse();
        assertThat(admit(6, false)).isEqualTo(Admission.WRITE);
        assertThat(admit(7, false)).isEqualTo(Admission.WAIT);
    }

    @Test
    void repeatedVerdictDoesNotReleaseALaterTransaction() {
        holds.onKnown(open, 6);
        admit(8, true);

        holds.onKnown(open, 6);

        assertThat(holds.isHanging(open)).isTrue();
        assertThat(holds.isAwaited(orders.partition, PRODUCER)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "5, true, true, true",
        "5, true, false, false",
        "5, false, true, false",
        "6, true, true, false"
    })
    void writeThatContinuesATransactionOfAnEarlierLeaderNeedsConfirmation(
            short epoch, boolean bumpsEpochs, boolean isInherited, boolean needsConfirmation) {
        arrange(isInherited, false);

        assertThat(holds.needsConfirmation(orders.partition, writer(epoch, bumpsEpochs)))
                .isEqualTo(needsConfirmation);
    }

    @Test
    void confirmationLastsForOneLeaderEpoch() {
        ClientTransaction writer = writer(5, true);
        orders.failOver();

        holds.confirm(orders.partition, writer);
        assertThat(holds.needsConfirmation(orders.partition, writer)).isFalse();

        orders.failOver();
        assertThat(holds.needsConfirmation(orders.partition, writer)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, false, 20", "1000, false, 500", "60000, false, 5000", "60000, true, 30000"})
    void requestsTheNextCheckAfterHalfTheTimeWaited(
            long waitedMs, boolean needsOperator, long backoffMs) {
        var requests = new AtomicInteger();
        holds.onRequest(requests::incrementAndGet);
        delaysWrite(6, true);
        cluster.runForMs(waitedMs);
        delaysWrite(6, true);
        holds.onChecked(open, needsOperator);

        cluster.runForMs(backoffMs - 1);
        assertThat(delaysWrite(6, true)).isTrue();
        assertThat(requests).hasValue(1);
        cluster.runForMs(1);
        assertThat(delaysWrite(6, true)).isTrue();
        assertThat(requests).hasValue(2);
    }

    @Test
    void requestForAnEndedTransactionDoesNotApplyToTheNextOne() {
        delaysWrite(6, true);

        orders.write("abort5 data6", START_MS);

        assertThat(holds.requested()).isEmpty();
    }

    @Test
    void allowsOneMarkerInFlight() {
        assertThat(holds.isHanging(open)).isFalse();
        assertThat(holds.startMarking(open)).isTrue();
        assertThat(holds.startMarking(open)).isFalse();

        holds.onMarked(open);

        assertThat(holds.startMarking(open)).isTrue();
    }

    @Test
    void allowsNoMarkerOnceTheProducerHasWrittenAgain() {
        orders.write("data5", START_MS);

        assertThat(holds.startMarking(open)).isFalse();
    }

    private void arrange(boolean isInherited, boolean isSingleBroker) {
        if (isInherited) {
            orders.failOver();
        }
        if (isSingleBroker) {
            cluster.metadata.unregister(2);
        }
    }

    private boolean delaysWrite(int epoch, boolean bumpsEpochs) {
        return holds.delaysWrite(orders.partition, writer(epoch, bumpsEpochs));
    }

    private Admission admit(int epoch, boolean commits) {
        return holds.admit(
                orders.partition,
                new TransactionEnd(PRODUCER, (short) epoch, new EndTxnMarker(commits, 1), 1));
    }

    private static ClientTransaction writer(int epoch, boolean bumpsEpochs) {
        return new ClientTransaction(
                "payments",
                PRODUCER,
                (short) epoch,
                bumpsEpochs
                        ? TransactionSupport.BROKER_ADDS_PARTITIONS
                        : TransactionSupport.SUPPORTS_ABORTABLE);
    }
}
