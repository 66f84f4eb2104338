package dev.odradek.broker.registry.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import dev.odradek.broker.client.topic.Replay;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.StoredRecord;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Builds the registry's state from the batches of its topic, and follows the sequence numbers of
/// the brokers' own batches. Not thread-safe.
public final class SchemaReplay implements Replay {
    private static final long DECOMPRESSED_BYTES_MAX = 64L << 20;

    /// What became of an attempt to write the batch with a sequence number.
    enum Outcome {
        /// No batch has that number yet.
        OPEN,
        WON,
        /// Another batch has it, so the attempt can never succeed.
        LOST,
        /// Compaction or a truncation has removed the evidence.
        UNKNOWN
    }

    private final LongAdder losses = new LongAdder();
    private RegistryState state = RegistryState.EMPTY;
    private long position;
    private int lastEpoch = NO_EPOCH;
    private int nextSequence;
    private boolean isLoaded;
    private long nonce;
    private Outcome outcome = Outcome.UNKNOWN;

    public RegistryState state() {
        return state;
    }

    /// Whether the replay has reached the end of the log since it began.
    boolean isLoaded() {
        return isLoaded;
    }

    /// Watches for a batch that is decided on the current state.
    ///
    /// @return the sequence number that it must have
    int claim(long batchNonce) {
        nonce = batchNonce;
        outcome = Outcome.OPEN;
        return nextSequence;
    }

    /// Returns the outcome of the last [#claim].
    Outcome outcome() {
        return outcome;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public int lastFetchedEpoch() {
        return lastEpoch;
    }

    @Override
    public void apply(ByteBuf records) {
        var batches = new BatchScanner().over(records);
        try (var cursor = new RecordCursor(DECOMPRESSED_BYTES_MAX)) {
            while (batches.next()) {
                RecordBatchView batch = batches.batch();
                if (!batch.isCrcValid()) {
                    throw new MalformedBatchException(batch.at(), "the batch has a wrong checksum");
                }
                if (batch.nextOffset() <= position) {
                    continue;
                }
                if (isLoaded && batch.nextOffset() - position > batch.recordCount()) {
                    // The cleaner has overtaken this reader, and may have removed a tombstone.
                    restart(0);
                    return;
                }
                applyBatch(batch, cursor);
            }
        }
    }

    private void applyBatch(RecordBatchView batch, RecordCursor cursor) {
        RegistryState next = state;
        Long batchNonce = null;
        if (!batch.isControl() && batch.recordCount() > 0) {
            cursor.open(batch);
            while (cursor.next()) {
                next =
                        next.apply(
                                new StoredRecord(
                                        requireNonNullElse(text(cursor.key()), ""),
                                        text(cursor.value())));
                while (cursor.nextHeader()) {
                    switch (cursor.headerKey()) {
                        case OwnBatches.NONCE -> batchNonce = number(cursor.headerValue());
                        case OwnBatches.HIGHEST_ID ->
                                next = next.withHighestId((int) number(cursor.headerValue()));
                        default -> {}
                    }
                }
            }
        }
        if (batch.producerId() == OwnBatches.PRODUCER_ID) {
            onOwnBatch(batch, batchNonce);
        }
        state = next;
        position = batch.nextOffset();
        lastEpoch = batch.partitionLeaderEpoch();
    }

    private void onOwnBatch(RecordBatchView batch, @Nullable Long batchNonce) {
        if (outcome == Outcome.OPEN) {
            if (batch.baseSequence() != nextSequence || batchNonce == null) {
                outcome = Outcome.UNKNOWN;
            } else {
                outcome = batchNonce == nonce ? Outcome.WON : Outcome.LOST;
            }
        }
        nextSequence = (batch.lastSequence() + 1) & Integer.MAX_VALUE;
    }

    private static @Nullable String text(@Nullable ByteBuf bytes) {
        return bytes == null ? null : bytes.toString(UTF_8);
    }

    /// Returns 0 for anything but a number, which only another program would write.
    private static long number(@Nullable ByteBuf bytes) {
        try {
            return Long.parseLong(requireNonNullElse(text(bytes), ""));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    @Override
    public void onCaughtUp() {
        isLoaded = true;
    }

    @Override
    public void reset(long logStartOffset) {
        if (position > 0) {
            losses.increment();
        }
        restart(logStartOffset);
    }

    /// Restarts an unfinished load. The next replica may have removed the tombstones of values that
    /// the previous one still had.
    @Override
    public void onOtherReplica() {
        if (!isLoaded && position > 0) {
            restart(0);
        }
    }

    /// Returns how often records that were applied have vanished. May be called on any thread.
    long losses() {
        return losses.sum();
    }

    /// Keeps the highest ID, because records in other topics may still carry the IDs that are lost.
    private void restart(long logStartOffset) {
        state = RegistryState.EMPTY.withHighestId(state.highestId());
        position = logStartOffset;
        lastEpoch = NO_EPOCH;
        nextSequence = 0;
        isLoaded = false;
        if (outcome == Outcome.OPEN) {
            outcome = Outcome.UNKNOWN;
        }
    }
}
