package dev.odradek.log.producer;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.log.Batches;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway") // JUnit sets the fields; a null value fails the test
final class ProducerStatesTest {
    @TempDir Path path;

    private ProducerStates states(boolean verifies) {
        return new ProducerStates(new RealDisk(), path, new ProducerSettings(1_000, verifies));
    }

    private static ProducerDecision append(ProducerStates states, ByteBuf records) {
        return append(states, records, VerificationGuard.NONE);
    }

    private static ProducerDecision append(
            ProducerStates states, ByteBuf records, VerificationGuard guard) {
        ProducerDecision decision = states.check(records, AppendOrigin.CLIENT, guard, 0);
        if (decision instanceof ProducerDecision.Accepted(ProducerUpdate update)) {
            states.apply(update).forEach(states::complete);
            states.endOffset(new RecordBatchView().wrap(records, 0).nextOffset());
        }
        return decision;
    }

    private static void assertRejected(ProducerDecision decision, ErrorCode error) {
        assertThat(decision)
                .isInstanceOfSatisfying(
                        ProducerDecision.Rejected.class,
                        rejected -> assertThat(rejected.rejection().error()).isEqualTo(error));
    }

    @Test
    void sequenceWrapsAfterMaxValue() {
        ProducerStates states = states(false);
        int last = Integer.MAX_VALUE;
        append(states, batch().producer(1, 0, last - 1).of("a", "b", "c"));
        assertThat(states.entry(1)).isNotNull();
        assertThat(append(states, batch().offset(3).producer(1, 0, 1).of("d")))
                .isInstanceOf(ProducerDecision.Accepted.class);

        ProducerStates exact = states(false);
        append(exact, batch().producer(1, 0, last).of("a"));
        assertThat(append(exact, batch().offset(1).producer(1, 0, 0).of("b")))
                .isInstanceOf(ProducerDecision.Accepted.class);
        assertThat(append(exact, batch().offset(1).producer(1, 0, last).of("a")))
                .isEqualTo(new ProducerDecision.Duplicate(new SequenceRange(last, 0, 0, 1000)));
    }

    @Test
    void onlyBatchesWithinAnOpenTransactionContinueATransactionalProducer() {
        ProducerStates states = states(false);
        assertThat(continues(states, batch().producer(1, 0, 0).transactional())).isFalse();

        append(states, batch().producer(1, 0, 0).transactional().of("a"));
        assertThat(continues(states, batch().producer(1, 0, 1).transactional())).isTrue();
        assertThat(continues(states, batch().producer(1, 0, 1))).isFalse();
        assertThat(continues(states, batch().producer(1, 0, 2).transactional())).isFalse();
        assertThat(continues(states, batch().producer(1, 1, 1).transactional())).isFalse();

        var marker =
                new RecordBatchView().wrap(batch().offset(1).producer(1, 0, -1).marker(true, 0), 0);
        assertThat(states.isContinuedBy(marker)).isFalse();
        states.complete(states.replay(marker));
        assertThat(continues(states, batch().producer(1, 0, 1).transactional())).isFalse();
        assertThat(continues(states, batch().producer(1, 0, 1))).isFalse();
    }

    @Test
    void batchOfAnEndedTransactionIsNoLongerAcknowledgedAsDuplicate() {
        ProducerStates states = states(false);
        Supplier<ByteBuf> first = () -> batch().producer(1, 0, 0).transactional().of("a");
        Supplier<ByteBuf> next = () -> batch().offset(2).producer(1, 0, 1).transactional().of("b");
        append(states, first.get());
        assertThat(append(states, first.get())).isInstanceOf(ProducerDecision.Duplicate.class);

        ByteBuf marker = batch().offset(1).producer(1, 0, -1).marker(true, 0);
        states.complete(states.replay(new RecordBatchView().wrap(marker, 0)));
        assertRejected(append(states, first.get()), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);

        append(states, next.get());
        assertRejected(append(states, first.get()), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(append(states, next.get())).isInstanceOf(ProducerDecision.Duplicate.class);
    }

    @Test
    void firstBatchOfATransactionalProducerWithAnotherTimestampIsNoDuplicate() {
        ProducerStates states = states(false);
        append(states, batch().at(5_000).producer(1, 0, 0).transactional().of("a"));
        append(states, batch().at(5_000).offset(1).producer(1, 0, 1).transactional().of("b"));
        append(states, batch().at(5_000).offset(2).producer(2, 0, 0).of("c"));

        for (long ms : List.of(4_999L, 5_001L)) {
            assertRejected(
                    append(states, batch().at(ms).producer(1, 0, 0).transactional().of("x")),
                    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
        assertThat(
                        Stream.of(
                                batch().at(5_000).producer(1, 0, 0).transactional().of("a"),
                                batch().at(9_000).producer(1, 0, 1).transactional().of("b"),
                                batch().at(9_000).producer(2, 0, 0).of("c")))
                .allMatch(retry -> append(states, retry) instanceof ProducerDecision.Duplicate);
    }

    private static boolean continues(ProducerStates states, Batches next) {
        return states.isContinuedBy(new RecordBatchView().wrap(next.of("x"), 0));
    }

    @Test
    void detectsDuplicatesOfLastTenBatches() {
        ProducerStates states = states(false);
        for (int i = 0; i < 12; i++) {
            append(states, batch().offset(i).producer(1, 0, i).of("x"));
        }
        assertThat(append(states, batch().producer(1, 0, 2).of("x")))
                .isInstanceOf(ProducerDecision.Duplicate.class);
        assertRejected(
                append(states, batch().producer(1, 0, 1).of("x")),
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void newEpochMustStartAtSequenceZero() {
        ProducerStates states = states(false);
        append(states, batch().producer(1, 0, 0).of("a"));
        assertRejected(
                append(states, batch().offset(1).producer(1, 1, 1).of("b")),
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(append(states, batch().offset(1).producer(1, 1, 0).of("b")))
                .isInstanceOf(ProducerDecision.Accepted.class);
        assertRejected(
                append(states, batch().offset(2).producer(1, 0, 1).of("c")),
                ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void unknownProducerMayStartAtAnySequence() {
        assertThat(append(states(false), batch().producer(1, 4, 4711).of("a")))
                .isInstanceOf(ProducerDecision.Accepted.class);
    }

    @Test
    void transactionRequiresMatchingVerificationGuard() {
        ProducerStates states = states(true);
        ByteBuf first = batch().producer(1, 0, 0).transactional().of("a");
        assertRejected(append(states, first), ErrorCode.INVALID_TXN_STATE);
        VerificationGuard guard = guardOf(states.startVerification(1, (short) 0, 0, true, 0));
        assertRejected(
                append(states, first, new VerificationGuard()), ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(append(states, first, guard)).isInstanceOf(ProducerDecision.Accepted.class);

        // The transaction is now open, and the guard has been consumed.
        assertThat(append(states, batch().offset(1).producer(1, 0, 1).transactional().of("b")))
                .isInstanceOf(ProducerDecision.Accepted.class);
        states.apply(
                accepted(
                        states.check(
                                batch().offset(2).producer(1, 0, -1).marker(true, 1),
                                AppendOrigin.COORDINATOR,
                                VerificationGuard.NONE,
                                0)));
        assertRejected(
                append(states, batch().offset(3).producer(1, 0, 2).transactional().of("c"), guard),
                ErrorCode.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void verificationRejectsFencedProducer() {
        ProducerStates states = states(true);
        append(states, batch().producer(1, 3, 0).of("a"));

        assertThat(states.startVerification(1, (short) 2, 0, true, 0))
                .isInstanceOfSatisfying(
                        VerificationStart.Rejected.class,
                        rejected ->
                                assertThat(rejected.rejection().error())
                                        .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH));
    }

    @Test
    void appliesDynamicSettingChanges() {
        var settings = new ProducerSettings(1_000, true);
        var states = new ProducerStates(new RealDisk(), path, settings);
        append(states, batch().at(500).producer(1, 0, 0).of("a"));
        settings.change(2_000, false);

        states.expire(1_600);
        assertThat(states.entry(1)).isNotNull();
        assertThat(append(states, batch().offset(1).producer(2, 0, 0).transactional().of("b")))
                .isInstanceOf(ProducerDecision.Accepted.class);
        states.expire(2_500);
        assertThat(states.entry(1)).isNull();
    }

    private static VerificationGuard guardOf(VerificationStart start) {
        return ((VerificationStart.Required) start).guard();
    }

    private static ProducerUpdate accepted(ProducerDecision decision) {
        return ((ProducerDecision.Accepted) decision).update();
    }

    @Test
    void snapshotsAreCompatibleWithKafka() throws IOException {
        ProducerStates states = states(false);
        append(states, batch().at(500).producer(1, 3, 5).of("a", "b"));
        append(states, batch().at(600).offset(2).producer(2, 0, 0).transactional().of("c"));
        Path file = states.snapshot(true);
        assertThat(file).isNotNull().hasFileName("00000000000000000003.snapshot");
        assertThat(states.snapshot(true)).isNull();

        var kafka = ProducerStateManager.readSnapshot(file.toFile());
        assertThat(kafka)
                .extracting(entry ->
                        entry.producerId()
                                + " "
                                + entry.producerEpoch()
                                + " "
                                + entry.lastDataOffset()
                                + " "
                                + entry.lastTimestamp()
                                + " "
                                + entry.currentTxnFirstOffset().orElse(-1))
                .containsExactlyInAnyOrder("1 3 1 500 -1", "2 0 2 600 2");

        ProducerStates again = states(false);
        again.snapshots().addAll(List.of(3L));
        again.reload(0, 3, 1_000);
        assertThat(again.endOffset()).isEqualTo(3);
        assertThat(again.firstUnstableOffset(0)).isEqualTo(2);
        assertThat(append(again, batch().at(500).producer(1, 3, 5).of("a", "b")))
                .isInstanceOf(ProducerDecision.Duplicate.class);
    }

    /// Returns Kafka's producer state manager on the same directory.
    private ProducerStateManager kafka() throws IOException {
        return new ProducerStateManager(
                new TopicPartition("orders", 0),
                path.toFile(),
                1_000,
                new ProducerStateManagerConfig(1_000, false),
                Time.SYSTEM);
    }

    @Test
    void snapshotRestoresLastTenBatchesAndKafkaReadsTheLast() throws IOException {
        ProducerStates states = states(false);
        for (int sequence = 0; sequence < 11; sequence++) {
            append(
                    states,
                    batch().at(500 + sequence).offset(sequence).producer(1, 3, sequence).of("a"));
        }
        Path file = states.snapshot(true);
        assertThat(file).isNotNull();

        ProducerStates again = states(false);
        again.snapshots().addAll(List.of(11L));
        again.reload(0, 11, 1_000);
        for (int sequence = 1; sequence < 11; sequence++) {
            assertThat(append(again, batch().at(900).producer(1, 3, sequence).of("a")))
                    .isEqualTo(
                            new ProducerDecision.Duplicate(
                                    new SequenceRange(sequence, sequence, 0, 500 + sequence)));
        }
        assertThat(append(again, batch().at(900).producer(1, 3, 0).of("a")))
                .isInstanceOf(ProducerDecision.Rejected.class);

        ProducerStateManager kafka = kafka();
        kafka.truncateAndReload(0, 11, 1_000);
        assertThat(kafka.activeProducers()).hasSize(1);
        assertThat(kafka.lastEntry(1))
                .hasValueSatisfying(entry -> {
                    assertThat(entry.lastDataOffset()).isEqualTo(10);
                    assertThat(entry.lastTimestamp()).isEqualTo(510);
                });
    }

    @Test
    void kafkaExpiresAllSnapshotEntriesOfProducerTogether() throws IOException {
        ProducerStates states = states(false);
        append(states, batch().at(900).producer(1, 3, 0).of("a"));
        append(states, batch().at(500).offset(1).producer(1, 3, 1).of("b"));
        states.snapshot(true);

        ProducerStateManager kafka = kafka();
        kafka.truncateAndReload(0, 2, 1_600);
        assertThat(kafka.activeProducers()).isEmpty();
    }

    @Test
    void reloadSkipsExpiredProducersWithoutOpenTransaction() throws IOException {
        ProducerStates states = states(false);
        append(states, batch().at(500).producer(1, 3, 5).of("a", "b"));
        append(states, batch().at(500).offset(2).producer(2, 0, 0).transactional().of("c"));
        states.snapshot(true);
        ProducerStates again = states(false);
        again.snapshots().addAll(List.of(3L));
        again.reload(0, 3, 1_500);
        assertThat(again.entry(1)).isNull();
        assertThat(again.entry(2)).isNotNull();
    }

    @Test
    void fallsBackToPreviousSnapshotIfCorrupt() throws IOException {
        ProducerStates states = states(false);
        append(states, batch().at(500).producer(1, 0, 0).of("a"));
        states.snapshot(true);
        append(states, batch().at(500).offset(1).producer(1, 0, 1).of("b"));
        Path newest = states.snapshot(true);
        assertThat(newest).isNotNull();
        byte[] content = Files.readAllBytes(newest);
        for (int at = 0; at < content.length; at++) {
            byte[] damaged = content.clone();
            damaged[at] ^= 0x10;
            Files.write(newest, damaged);
            ProducerStates again = states(false);
            again.snapshots().addAll(List.of(1L, 2L));
            again.reload(0, 2, 600);
            assertThat(again.endOffset()).as("byte %d", at).isEqualTo(1);
            assertThat(newest).doesNotExist();
        }
    }

    /// Otherwise the producer's second batch could overtake the first, which would be lost.
    @Test
    void unknownProducerOfTransactionV2MustStartAtSequenceZero() {
        ProducerStates states = states(true);

        VerificationGuard guard = guardOf(states.startVerification(1, (short) 0, 1, true, 0));
        assertRejected(
                append(states, batch().producer(1, 0, 1).transactional().of("b"), guard),
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);

        guard = guardOf(states.startVerification(1, (short) 0, 0, true, 0));
        assertThat(append(states, batch().producer(1, 0, 0).transactional().of("a"), guard))
                .isInstanceOf(ProducerDecision.Accepted.class);
    }
}
