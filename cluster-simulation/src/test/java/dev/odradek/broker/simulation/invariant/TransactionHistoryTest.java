package dev.odradek.broker.simulation.invariant;

import static dev.odradek.broker.simulation.invariant.AbortCauses.NO_NEEDLESS_ABORT;
import static dev.odradek.broker.simulation.invariant.TransactionHistory.ABORTED_UNREAD;
import static dev.odradek.broker.simulation.invariant.TransactionHistory.COMMITTED_READ;
import static dev.odradek.broker.simulation.invariant.TransactionHistory.EPOCHS_MONOTONE;
import static dev.odradek.broker.simulation.invariant.TransactionHistory.FENCED_WRITE_NOTHING;
import static dev.odradek.broker.simulation.invariant.TransactionHistory.OFFSETS_MATCH_OUTPUT;
import static dev.odradek.broker.simulation.invariant.TransactionHistory.WHOLE_OR_NOT_AT_ALL;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import org.junit.jupiter.api.Test;

/// Constructed histories of transactions that the checks must accept or reject.
class TransactionHistoryTest {
    private static final String ID = "copier";
    private static final int TIMEOUT_MS = 5_000;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition STATE =
            new TopicPartition(InternalTopics.TRANSACTION_STATE, 0);
    private static final TopicPartition OFFSETS =
            new TopicPartition(InternalTopics.GROUP_OFFSETS, 0);

    private final Facts facts = new Facts();
    private final TransactionHistory history = new TransactionHistory(facts);
    private boolean hasEpochPerTransaction = true;
    private TransactionOwner owner = initialize(0);

    private static final class Facts implements CoordinatorFacts {
        long nowMs;
        boolean hasClockJumped;
        int leaderEpoch;
        long committed;

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public boolean hasClockJumped() {
            return hasClockJumped;
        }

        @Override
        public TopicPartition logOf(String topic, String key) {
            return new TopicPartition(topic, 0);
        }

        @Override
        public boolean isNewestCoordinator(PeerAddress broker, String groupId) {
            return true;
        }

        @Override
        public int leaderEpoch(TopicPartition partition) {
            return leaderEpoch;
        }

        @Override
        public long committed(TopicPartition partition) {
            return committed;
        }
    }

    @Test
    void detectsCommittedTransactionUntilItIsWhollyVisible() {
        write(0, 10, 11).ended(true);

        COMMITTED_READ.assertViolatedBy(this::check);
        history.read(ORDERS, 10, 0);
        WHOLE_OR_NOT_AT_ALL.assertViolatedBy(this::check);
        history.read(ORDERS, 11, 1);
        check();
    }

    @Test
    void detectsRecordsAndOffsetsOfAbortedTransaction() {
        write(0, 10).ended(false);
        history.committedOffset(ID, 1);

        ABORTED_UNREAD.assertViolatedBy(() -> history.read(ORDERS, 10, 0));
        OFFSETS_MATCH_OUTPUT.assertViolatedBy(this::check);
    }

    @Test
    void acceptsAnAbortOnlyOnRequestOrAfterTheTimeout() {
        write(0, 10).endRequested(false);
        history.skipped(ORDERS, 10, 0);
        write(0, 11);
        facts.nowMs += TIMEOUT_MS;
        history.skipped(ORDERS, 11, 1);
        check();

        write(0, 12);
        facts.nowMs += TIMEOUT_MS - 1;
        history.skipped(ORDERS, 12, 2);

        NO_NEEDLESS_ABORT.assertViolatedBy(this::check);
    }

    @Test
    void acceptsFencingOnlyAfterAnotherInitialization() {
        Transaction replaced = write(0, 10);
        owner = initialize(1);
        fence(replaced);
        check();

        fence(write(0, 11));

        NO_NEEDLESS_ABORT.assertViolatedBy(this::check);
    }

    @Test
    void letsARequestWithoutResponseFenceOneProducer() {
        history.aborts.sent(ID, true);
        owner = initialize(1);
        fence(write(0, 10));
        check();

        owner = initialize(3);
        fence(write(0, 11));

        NO_NEEDLESS_ABORT.assertViolatedBy(this::check);
    }

    @Test
    void acceptsAClockJumpAsTheCauseOnlyAfterAFailover() {
        facts.hasClockJumped = true;
        Transaction inherited = write(0, 10);
        facts.leaderEpoch++;
        fence(inherited);
        check();

        fence(write(0, 11));

        NO_NEEDLESS_ABORT.assertViolatedBy(this::check);
    }

    @Test
    void detectsAbortOfCommitThatItsCoordinatorStillKnows() {
        commit(0, 10);
        history.onLoss(ORDERS, 1);
        owner = initialize(1);
        history.skipped(ORDERS, 10, 0);

        NO_NEEDLESS_ABORT.assertViolatedBy(this::check);
        history.onOperatorAbort(ORDERS, 7, (short) 0);
        check();
    }

    @Test
    void excusesACompleteTransactionOnlyIfItsMarkerAndItsStateAreLost() {
        write(0, 10, 11).ended(true);
        history.read(ORDERS, 10, 0);
        facts.committed = 3;
        commit(1, 12);

        history.onLoss(STATE, 0);
        history.onLoss(ORDERS, 3);
        WHOLE_OR_NOT_AT_ALL.assertViolatedBy(this::check);
        history.onLoss(ORDERS, 2);
        check();
    }

    @Test
    void ignoresALossOfAnotherCoordinator() {
        write(0, 10).ended(true);

        history.onLoss(new TopicPartition(STATE.topic(), 1), 0);
        COMMITTED_READ.assertViolatedBy(this::check);
        history.onLoss(STATE, 0);
        check();
    }

    @Test
    void checksAnOlderClientAgainInItsNextEpoch() {
        hasEpochPerTransaction = false;
        owner = initialize(1);
        write(0, 10).ended(false);
        history.onLoss(ORDERS, 1);
        history.read(ORDERS, 10, 0);

        owner = initialize(2);
        write(0, 11).ended(false);

        ABORTED_UNREAD.assertViolatedBy(() -> history.read(ORDERS, 11, 2));
    }

    @Test
    void checksEpochsAgainAfterALoss() {
        owner = initialize(5);
        history.onLoss(STATE, 0);
        owner = initialize(2);

        EPOCHS_MONOTONE.assertViolatedBy(() -> initialize(2));
        FENCED_WRITE_NOTHING.assertViolatedBy(
                () -> history.epochs.baseline(ID).succeeded("producer", (short) 1, "Produce"));
    }

    @Test
    void acceptsFencingAfterALossOnlyInAReusedEpoch() {
        history.onLoss(STATE, 0);
        owner = initialize(1);
        fence(write(0, 10));
        check();

        owner = initialize(2);
        fence(write(0, 11));

        NO_NEEDLESS_ABORT.assertViolatedBy(this::check);
    }

    @Test
    void acceptsOnlyAnEarlierCommitAsTheOffsetAfterALoss() {
        commit(0, 10);
        commit(1, 11);
        write(2, 12).ended(false);
        history.onLoss(OFFSETS, 0);

        history.committedOffset(ID, 1);
        check();
        history.committedOffset(ID, 3);
        OFFSETS_MATCH_OUTPUT.assertViolatedBy(this::check);
    }

    @Test
    void checksOffsetsAgainAfterALoss() {
        commit(0, 10);
        commit(1, 11);
        history.onLoss(OFFSETS, 0);
        commit(1, 12);
        history.committedOffset(ID, 1);

        OFFSETS_MATCH_OUTPUT.assertViolatedBy(this::check);
    }

    private TransactionOwner initialize(int epoch) {
        facts.nowMs++;
        ProducerEpochs.Baseline baseline = history.epochs.baseline(ID);
        AbortCauses.Request init = history.aborts.sent(ID, true);
        init.responded(ErrorCode.NONE);
        var next =
                new TransactionOwner(
                        ID, hasEpochPerTransaction, TIMEOUT_MS, 7, (short) epoch, init);
        baseline.assigned(next, true);
        return next;
    }

    /// Begins a transaction that consumes one input record.
    private Transaction write(long input, long... values) {
        Transaction transaction = history.begun(owner, input, input + 1);
        for (long value : values) {
            history.writes(transaction, ORDERS, value);
        }
        history.written(transaction);
        return transaction;
    }

    private void commit(long input, long value) {
        write(input, value).ended(true);
        history.read(ORDERS, value, 0);
    }

    private void fence(Transaction transaction) {
        history.aborts.failed(transaction.owner, transaction, ErrorCode.PRODUCER_FENCED, ORDERS);
    }

    private void check() {
        history.check(_ -> false);
    }
}
