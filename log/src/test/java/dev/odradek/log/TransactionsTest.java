package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.log.node.TestNode;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class TransactionsTest {
    private static final long COPIED = CopyWrite.PRODUCER_ID_MIN;

    @TempDir Path path;
    private TestNode node;
    private PartitionLog log;

    @BeforeEach
    void start() {
        node = new TestNode(path);
        log = node.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private AppendOutcome append(ByteBuf records) {
        AppendOutcome outcome = log.appendAsLeader(records, 0, AppendOrigin.CLIENT);
        log.highWatermark(log.logEndOffset());
        return outcome;
    }

    private AppendOutcome end(long producer, int epoch, boolean commit, int coordinatorEpoch) {
        ByteBuf marker = batch().producer(producer, epoch, -1).marker(commit, coordinatorEpoch);
        AppendOutcome outcome = log.appendAsLeader(marker, 0, AppendOrigin.COORDINATOR);
        log.highWatermark(log.logEndOffset());
        return outcome;
    }

    private List<AbortedTransaction> abortedFrom(long offset) {
        var slice = (LogSlice) log.read(offset, 1_000_000, ReadBound.LAST_STABLE, true);
        slice.release();
        return slice.abortedTransactions();
    }

    private static void assertRejected(AppendOutcome outcome, ErrorCode error) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        AppendOutcome.Rejected.class,
                        rejected -> assertThat(rejected.error()).isEqualTo(error));
    }

    @Test
    void openTransactionHoldsLastStableOffset() {
        append(batch().of("a"));
        append(batch().producer(1, 0, 0).transactional().of("b"));
        append(batch().of("c"));
        assertThat(log.lastStableOffset()).isEqualTo(1);
        assertThat(log.highWatermark()).isEqualTo(3);

        end(1, 0, true, 5);
        assertThat(log.lastStableOffset()).isEqualTo(4);
        assertThat(abortedFrom(0)).isEmpty();
    }

    @Test
    void markerTakesEffectOnceReplicated() {
        append(batch().producer(1, 0, 0).transactional().of("b"));
        ByteBuf marker = batch().producer(1, 0, -1).marker(true, 5);
        log.appendAsLeader(marker, 0, AppendOrigin.COORDINATOR);

        assertThat(log.lastStableOffset()).isZero();
        log.highWatermark(2);
        assertThat(log.lastStableOffset()).isEqualTo(2);
    }

    @Test
    void readCommittedReturnsAbortedTransactions() {
        append(batch().producer(1, 0, 0).transactional().of("a"));
        append(batch().producer(2, 0, 0).transactional().of("b"));
        end(1, 0, false, 5);
        assertThat(log.lastStableOffset()).isEqualTo(1);
        end(2, 0, true, 5);

        assertThat(abortedFrom(0)).containsExactly(new AbortedTransaction(1, 0, 2, 1));
        assertThat(abortedFrom(3)).isEmpty();
    }

    @Test
    void transactionStateSurvivesCleanAndUncleanRestart() {
        append(batch().producer(1, 0, 0).transactional().of("a"));
        end(1, 0, false, 5);
        append(batch().producer(2, 0, 0).transactional().of("b"));

        log = node.restart();
        log.highWatermark(3);
        assertThat(log.lastStableOffset()).isEqualTo(2);
        assertThat(abortedFrom(0)).containsExactly(new AbortedTransaction(1, 0, 1, 2));

        log = node.killAndRestart();
        log.highWatermark(3);
        assertThat(log.lastStableOffset()).isEqualTo(2);
        assertThat(abortedFrom(0)).containsExactly(new AbortedTransaction(1, 0, 1, 2));
        end(2, 0, true, 5);
        assertThat(log.lastStableOffset()).isEqualTo(4);
    }

    @Test
    void copiedTransactionHoldsLastStableOffsetUntilItsLastRecordIsDeleted() {
        append(batch().producer(COPIED, 0, 0).transactional().of("a", "b"));
        append(batch().of("c"));
        append(batch().producer(COPIED + 1, 0, 0).transactional().of("d"));
        append(batch().of("e"));

        log.deleteRecordsBefore(1);
        assertThat(log.lastStableOffset()).isEqualTo(1);
        log.deleteRecordsBefore(2);
        assertThat(log.lastStableOffset()).isEqualTo(3);
        log.deleteRecordsBefore(4);
        assertThat(log.lastStableOffset()).isEqualTo(5);
        assertThat(log.oldestTransactionMs()).isEqualTo(-1);

        log = node.restart();
        log.highWatermark(5);
        assertThat(log.lastStableOffset()).isEqualTo(5);
        assertThat(log.activeProducers())
                .extracting(ActiveProducer::transactionFirstOffset)
                .containsExactlyInAnyOrder(0L, 3L);
    }

    @Test
    void laterRecordsOfADeletedCopiedTransactionAreUndecidedUntilItsMarker() {
        append(batch().producer(COPIED, 0, 0).transactional().of("a"));
        append(batch().of("b"));
        log.deleteRecordsBefore(1);

        append(batch().producer(COPIED, 0, 1).transactional().of("c"));
        assertThat(log.lastStableOffset()).isLessThanOrEqualTo(2);
        end(COPIED, 0, false, 5);
        assertThat(log.lastStableOffset()).isEqualTo(4);
        assertThat(abortedFrom(1)).containsExactly(new AbortedTransaction(COPIED, 0, 3, 4));
    }

    @Test
    void deletedTransactionOfThisClusterHoldsLastStableOffsetAsInKafka() {
        append(batch().producer(COPIED - 1, 0, 0).transactional().of("a"));
        append(batch().of("b"));
        log.deleteRecordsBefore(1);

        assertThat(log.lastStableOffset()).isEqualTo(1);
    }

    @Test
    void fencesZombieCoordinator() {
        append(batch().producer(1, 0, 0).transactional().of("a"));
        end(1, 0, true, 5);

        assertRejected(end(1, 0, true, 4), ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    }

    @Test
    void fencesZombieProducer() {
        append(batch().producer(1, 3, 0).transactional().of("a"));

        assertRejected(
                append(batch().producer(1, 2, 0).transactional().of("b")),
                ErrorCode.INVALID_PRODUCER_EPOCH);
        assertRejected(end(1, 2, true, 5), ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void rejectsNonTransactionalBatchInOpenTransaction() {
        append(batch().producer(1, 0, 0).transactional().of("a"));

        assertRejected(append(batch().producer(1, 0, 1).of("b")), ErrorCode.INVALID_TXN_STATE);
    }

    @Test
    void transactionV2MarkerRequiresHigherEpoch() {
        append(batch().producer(1, 0, 0).transactional().of("a"));
        ByteBuf same = batch().producer(1, 0, -1).marker(true, 5);
        assertRejected(
                log.appendAsLeader(same, 0, AppendOrigin.COORDINATOR, VerificationGuard.NONE, 2),
                ErrorCode.INVALID_PRODUCER_EPOCH);

        for (int repeat = 0; repeat < 2; repeat++) {
            ByteBuf higher = batch().producer(1, 1, -1).marker(true, 5);
            assertThat(
                            log.appendAsLeader(
                                    higher, 0, AppendOrigin.COORDINATOR, VerificationGuard.NONE, 2))
                    .isInstanceOf(AppendOutcome.Appended.class);
        }
    }

    @Test
    void followerTracksOpenTransactionsForLeadership() {
        log.appendAsFollower(batch().epoch(0).producer(1, 0, 0).transactional().of("a"));
        log.appendAsFollower(batch().epoch(0).offset(1).producer(2, 0, 0).transactional().of("b"));
        log.appendAsFollower(batch().epoch(0).offset(2).producer(1, 0, -1).marker(false, 5));
        log.highWatermark(3);
        assertThat(log.lastStableOffset()).isEqualTo(1);

        end(2, 0, true, 5);

        assertThat(log.lastStableOffset()).isEqualTo(4);
        assertThat(abortedFrom(0)).containsExactly(new AbortedTransaction(1, 0, 2, 1));
        assertRejected(end(1, 0, true, 4), ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    }

    /// The new leader never received the marker, and the coordinator sends it a different one.
    @Test
    void truncatingMarkerReopensTransaction() {
        append(batch().producer(1, 0, 0).transactional().of("a"));
        end(1, 0, false, 5);
        assertThat(log.lastStableOffset()).isEqualTo(2);

        log.truncateTo(1);
        assertThat(log.lastStableOffset()).isZero();

        end(1, 0, true, 6);
        assertThat(log.lastStableOffset()).isEqualTo(2);
        assertThat(abortedFrom(0)).isEmpty();
    }

    @Test
    void transactionBelowLogStartOffsetDoesNotHoldLastStableOffset() {
        append(batch().producer(1, 0, 0).transactional().of("a"));
        append(batch().of("b"));

        assertThat(log.deleteRecordsBefore(2)).isEqualTo(ErrorCode.NONE);
        assertThat(log.lastStableOffset()).isEqualTo(2);
    }

    /// Replicates in one append: two aborted transactions of one producer, and the start of another
    /// producer's transaction.
    private void replicateOverlappingTransactions() {
        log.reconfigure(node.config.with(node.config.segments().withIndexIntervalBytes(0)));
        log.appendAsFollower(
                Batches.join(
                        batch().epoch(0).producer(1, 0, 0).transactional().of("aborted"),
                        batch().epoch(0).offset(1).producer(1, 0, -1).marker(false, 5),
                        batch().epoch(0)
                                .offset(2)
                                .producer(1, 0, 1)
                                .transactional()
                                .of("aborted too"),
                        batch().epoch(0).offset(3).producer(1, 0, -1).marker(false, 5),
                        batch().epoch(0).offset(4).producer(2, 0, 0).transactional().of("open")));
        log.highWatermark(5);
    }

    private Path transactionIndex() {
        return node.partitionPath().resolve("00000000000000000000.txnindex");
    }

    @Test
    void followerIndexesTheSameLastStableOffsetAsItsLeader() throws IOException {
        replicateOverlappingTransactions();

        assertThat(abortedFrom(0))
                .containsExactly(
                        new AbortedTransaction(1, 0, 1, 2), new AbortedTransaction(1, 2, 3, 4));
        var index = ByteBuffer.wrap(Files.readAllBytes(transactionIndex()));
        assertThat(index.getLong(TransactionIndex.ENTRY_BYTES - Long.BYTES)).isEqualTo(2);
    }

    /// Followers of Kafka and of earlier releases write such entries.
    @Test
    void lastStableOffsetBeyondItsMarkerHidesNoAbortedTransaction() throws IOException {
        replicateOverlappingTransactions();
        var index = ByteBuffer.wrap(Files.readAllBytes(transactionIndex()));
        Files.write(
                transactionIndex(),
                index.putLong(TransactionIndex.ENTRY_BYTES - Long.BYTES, 4).array());

        assertThat(abortedFrom(0))
                .extracting(AbortedTransaction::firstOffset)
                .containsExactly(0L, 2L);
    }
}
