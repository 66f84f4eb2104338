package dev.odradek.log.producer;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The changes that one append makes to one producer's entry. Batches are validated against a copy,
/// which is applied only after the append has succeeded. Source: Kafka 4.3.1 ProducerAppendInfo.
final class ProducerAppend {
    private static final Logger log = LoggerFactory.getLogger(ProducerAppend.class);

    private final ProducerEntry before;
    private final ProducerEntry after;
    private final AppendOrigin origin;
    private final @Nullable Verification verification;
    final List<Long> begunTransactions = new ArrayList<>(1);

    ProducerAppend(ProducerEntry before, AppendOrigin origin, @Nullable Verification verification) {
        this.before = before;
        this.after = before.copy();
        this.origin = origin;
        this.verification = verification;
    }

    ProducerEntry after() {
        return after;
    }

    /// Validates and applies a data batch.
    ///
    /// @return the error, or null if the batch is valid
    @Nullable ProducerStateError data(RecordBatchView batch) {
        short epoch = batch.producerEpoch();
        long firstOffset = batch.baseOffset();
        ProducerStateError rejection = checkEpoch(epoch, firstOffset, 0);
        if (rejection == null && origin == AppendOrigin.CLIENT) {
            rejection = checkSequence(epoch, batch.baseSequence(), firstOffset);
        }
        if (rejection == null && after.transactionFirstOffset() >= 0 && !batch.isTransactional()) {
            rejection =
                    new ProducerStateError(
                            ErrorCode.INVALID_TXN_STATE,
                            "producer "
                                    + after.producerId()
                                    + " has an open transaction, but the batch at offset "
                                    + firstOffset
                                    + " is not transactional");
        }
        if (rejection != null) {
            return rejection;
        }
        after.addBatch(
                epoch,
                new SequenceRange(
                        batch.lastSequence(),
                        batch.lastOffset(),
                        (int) (batch.lastOffset() - firstOffset),
                        batch.maxTimestamp()));
        if (batch.isTransactional() && after.transactionFirstOffset() < 0) {
            after.beginTransaction(firstOffset);
            begunTransactions.add(firstOffset);
        }
        return null;
    }

    /// Validates and applies a transaction marker.
    ///
    /// @param transactionVersion the coordinator's transaction version, or 0 if unknown
    /// @param completed receives the transaction, if one was open
    /// @return the error, or null if the marker is valid
    @Nullable ProducerStateError marker(
            RecordBatchView batch,
            EndMarker marker,
            int transactionVersion,
            List<CompletedTransaction> completed) {
        short epoch = batch.producerEpoch();
        long offset = batch.baseOffset();
        ProducerStateError rejection = checkEpoch(epoch, offset, transactionVersion);
        if (rejection == null && after.coordinatorEpoch() > marker.coordinatorEpoch()) {
            rejection =
                    reject(
                            ErrorCode.TRANSACTION_COORDINATOR_FENCED,
                            "coordinator epoch "
                                    + marker.coordinatorEpoch()
                                    + " of the marker for producer "
                                    + after.producerId()
                                    + " at offset "
                                    + offset
                                    + " is older than the current coordinator epoch "
                                    + after.coordinatorEpoch());
        }
        if (rejection != null) {
            return rejection;
        }
        if (after.transactionFirstOffset() >= 0) {
            completed.add(
                    new CompletedTransaction(
                            after.producerId(),
                            after.transactionFirstOffset(),
                            offset,
                            !marker.commit()));
        }
        after.endTransaction(epoch, marker.coordinatorEpoch(), marker.timestampMs());
        after.appendOffset(offset);
        return null;
    }

    private @Nullable ProducerStateError checkEpoch(
            short epoch, long offset, int transactionVersion) {
        short current = after.epoch();
        boolean stale = transactionVersion >= 2 ? epoch <= current : epoch < current;
        if (!stale) {
            return null;
        }
        // A coordinator that missed the response writes the same marker again.
        boolean repeatedMarker =
                transactionVersion >= 2
                        && epoch == current
                        && (after.transactionFirstOffset() < 0 || epoch == Short.MAX_VALUE);
        if (repeatedMarker) {
            return null;
        }
        return reject(
                ErrorCode.INVALID_PRODUCER_EPOCH,
                "epoch "
                        + epoch
                        + " of producer "
                        + after.producerId()
                        + " at offset "
                        + offset
                        + " is stale; the last seen epoch is "
                        + current);
    }

    private @Nullable ProducerStateError checkSequence(short epoch, int sequence, long offset) {
        if (verification != null) {
            boolean noState = verification.epochBumps && !before.hasBatches();
            if ((noState && sequence != 0) || sequence > verification.lowestSequence) {
                return outOfOrder(sequence, offset, verification.lowestSequence);
            }
        }
        if (epoch != after.epoch()) {
            boolean known = after.epoch() != BatchLayout.NO_PRODUCER_EPOCH;
            return known && sequence != 0 ? outOfOrder(sequence, offset, 0) : null;
        }
        // Missing producer state is not a sequence gap, because retention may have removed it
        // (KIP-360).
        int last = after.lastSequence();
        boolean unknown = before.epoch() == BatchLayout.NO_PRODUCER_EPOCH;
        boolean follows = sequence == last + 1L || (sequence == 0 && last == Integer.MAX_VALUE);
        return unknown || follows ? null : outOfOrder(sequence, offset, last + 1);
    }

    private ProducerStateError outOfOrder(int sequence, long offset, int expected) {
        return new ProducerStateError(
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "out of order sequence number "
                        + sequence
                        + " for producer "
                        + after.producerId()
                        + " at offset "
                        + offset
                        + ", expected "
                        + expected);
    }

    /// Returns the error, or null on a follower, which accepts everything that the leader accepted.
    private @Nullable ProducerStateError reject(ErrorCode error, String detail) {
        if (origin == AppendOrigin.REPLICATION) {
            log.warn(
                    "A replicated batch failed producer state validation, and is appended because"
                            + " the leader has accepted it: {}",
                    detail);
            return null;
        }
        return new ProducerStateError(error, detail);
    }
}
