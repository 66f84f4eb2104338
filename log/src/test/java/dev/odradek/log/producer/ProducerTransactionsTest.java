package dev.odradek.log.producer;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.producer.SimulatedProducers.EXPIRATION_MS;
import static dev.odradek.log.producer.SimulatedProducers.transactional;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.Batches;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the verification, retries and visibility of transactions in the producer state.
final class ProducerTransactionsTest {
    private final SimulatedProducers log = new SimulatedProducers();
    private final ProducerStates states = log.states;

    private VerificationGuard verify(int epoch, int sequence, boolean epochBumps) {
        return states.startVerification(1, (short) epoch, sequence, epochBumps, 0).guard();
    }

    private static ErrorCode error(ProducerStates states, Batches batch, VerificationGuard guard) {
        return states.check(batch.of("a"), AppendOrigin.CLIENT, guard, 0)
                        instanceof ProducerDecision.Rejected(ProducerStateError rejection)
                ? rejection.error()
                : ErrorCode.NONE;
    }

    /// The first verification is for epoch 3 and sequence 5.
    @ParameterizedTest
    @CsvSource({"3, 4, 4", "3, 6, 5", "4, 6, 6", "2, 4, 5"})
    void transactionBeginsWithTheLowestSequenceOfTheLatestEpoch(
            int secondEpoch, int secondSequence, int lowest) {
        verify(3, 5, false);
        VerificationGuard guard = verify(secondEpoch, secondSequence, false);
        int epoch = Math.max(3, secondEpoch);

        assertThat(error(states, transactional(1, epoch, lowest), guard)).isEqualTo(ErrorCode.NONE);
        assertThat(error(states, transactional(1, epoch, lowest + 1), guard))
                .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, NONE", "true, 5, OUT_OF_ORDER_SEQUENCE_NUMBER", "false, 5, NONE"})
    void unknownProducerMustBeginAtZeroOnlyWithEpochBumps(
            boolean epochBumps, int sequence, ErrorCode expected) {
        VerificationGuard guard = verify(0, sequence, epochBumps);

        assertThat(error(states, transactional(1, 0, sequence), guard)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "COORDINATOR, 1, INVALID_TXN_STATE",
        "COORDINATOR, 0, NOT_ENOUGH_REPLICAS",
        "REPLICATION, 1, NOT_ENOUGH_REPLICAS"
    })
    void onlyTheMarkerOfItsTransactionMakesAVerifiedProducerAbort(
            AppendOrigin origin, int markerEpoch, ErrorCode expected) {
        VerificationGuard guard = verify(1, 0, false);

        ByteBuf marker = batch().producer(1, markerEpoch, -1).marker(false, 0);
        var decision = states.check(marker, origin, VerificationGuard.NONE, 0);
        states.apply(((ProducerDecision.Accepted) decision).update());

        assertThat(error(states, transactional(1, 1, 0), guard)).isEqualTo(expected);
    }

    @Test
    void verificationExpires() {
        VerificationGuard guard = verify(0, 0, false);

        states.expire(EXPIRATION_MS - 1);
        assertThat(error(states, transactional(1, 0, 0), guard)).isEqualTo(ErrorCode.NONE);

        states.expire(EXPIRATION_MS);
        assertThat(error(states, transactional(1, 0, 0), guard))
                .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void copyAcceptsTheGuardOfItsSource() {
        VerificationGuard guard = verify(0, 0, false);
        ProducerStates copy = log.newStates();

        copy.copyFrom(states);

        assertThat(error(copy, transactional(1, 0, 0), guard)).isEqualTo(ErrorCode.NONE);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 0, true", "true, 0, 1, false", "true, 1, 1, true", "false, 0, 1, true"})
    void onlyTheFirstBatchOfATransactionMustRepeatItsTimestamp(
            boolean isTransactional, int sequence, long laterByMs, boolean isDuplicate) {
        Batches batch = isTransactional ? batch().transactional() : batch();
        log.replicate(batch.producer(1, 0, 0).at(50));
        log.replicate(batch.producer(1, 0, 1).at(50));
        ByteBuf retry = batch.producer(1, 0, sequence).at(50 + laterByMs).of("a");

        var decision = states.check(retry, AppendOrigin.CLIENT, VerificationGuard.NONE, 0);

        assertThat(decision instanceof ProducerDecision.Duplicate).isEqualTo(isDuplicate);
    }

    @Test
    void markerWithANewEpochFencesTheProducer() {
        log.replicate(batch());
        log.replicate(transactional(1, 0, 0));
        assertThat(requireNonNull(states.entry(1)).lastOffset()).isEqualTo(1);

        log.commit(1, 1);

        assertThat(requireNonNull(states.entry(1)).lastOffset()).isEqualTo(-1);
        assertThat(error(states, transactional(1, 0, 1), VerificationGuard.NONE))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void transactionIsUnstableUntilTheHighWatermarkPassesItsMarker() {
        log.replicate(transactional(1, 0, 0));
        log.commit(1, 0);

        states.highWatermark(1);
        assertThat(states.firstUnstableOffset(0)).isZero();

        states.highWatermark(2);
        assertThat(states.firstUnstableOffset(0)).isEqualTo(-1);
    }

    @Test
    void transactionBelowTheLogStartIsStable() {
        log.replicate(transactional(1, 0, 0));
        log.commit(1, 0);

        states.logStartOffset(2);

        assertThat(states.firstUnstableOffset(0)).isEqualTo(-1);
    }

    @Test
    void reportsTheLastWriteOfTheOldestOpenTransaction() {
        log.replicate(transactional(1, 0, 0).at(10));
        log.replicate(transactional(2, 0, 0).at(20));
        log.replicate(transactional(1, 0, 1).at(30));
        assertThat(states.oldestTransactionMs(0)).isEqualTo(30);

        log.commit(1, 0);
        assertThat(states.oldestTransactionMs(0)).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void emptiedMarkerNeitherCreatesNorForgetsAProducer(boolean isKnown) {
        ByteBuf emptied = batch().producer(1, 0, -1).marker(true, 0);
        emptied.setInt(BatchLayout.RECORD_COUNT_AT, 0).writerIndex(BatchLayout.HEADER_BYTES);
        emptied.setInt(BatchLayout.LENGTH_AT, BatchLayout.HEADER_BYTES - BatchLayout.PREFIX_BYTES);

        ByteBuf records = isKnown ? Batches.join(transactional(1, 0, 0).of("a"), emptied) : emptied;

        var decision = states.check(records, AppendOrigin.REPLICATION, VerificationGuard.NONE, 0);
        states.apply(((ProducerDecision.Accepted) decision).update());

        assertThat(states.entry(1) != null).isEqualTo(isKnown);
    }
}
