package dev.odradek.log.recover;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.CompletedTransaction;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.BatchInspection;
import dev.odradek.log.verify.BatchVisitor;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Rebuilds the producer state up to an offset by replaying the log. Verifies every CRC, because a
/// wrong producer field can open a transaction that never ends. A damaged range is reported and
/// skipped, and a [ReplayMark] on its segment records that the state is incomplete.
public final class ProducerReplay {

    private final ProducerStates producers;
    private final Consumer<AbortedTransaction> onAborted;
    private long readBytes;

    public ProducerReplay(ProducerStates producers) {
        this(producers, _ -> {});
    }

    /// @param onAborted receives the entries that the transaction indexes should have
    public ProducerReplay(ProducerStates producers, Consumer<AbortedTransaction> onAborted) {

        this.producers = producers;
        this.onAborted = onAborted;
    }

    /// Reports damaged batches that a replay is about to skip, and marks their segment, so that the
    /// producer state is rebuilt after the segment is repaired.
    static void skip(DamagedSegmentException damage, ProducerStates producers) throws IOException {
        damage.report();
        (producers.hasOpenTransactions() ? ReplayMark.TRANSACTIONS : ReplayMark.PRODUCERS)
                .set(damage.segment());
    }

    /// Applies the next batch of the log to `producers`.
    ///
    /// @return the index entry of the transaction that the batch aborts, or null
    static @Nullable AbortedTransaction apply(RecordBatchView batch, ProducerStates producers) {
        CompletedTransaction completed = producers.replay(batch);
        if (completed == null) {
            return null;
        }
        AbortedTransaction aborted = completed.aborted() ? producers.indexEntry(completed) : null;
        producers.complete(completed);
        return aborted;
    }

    /// Replays the log from the current end offset of the producer state.
    ///
    /// @param segments the log's segments, in ascending offset order
    /// @param untilOffset batches that start at or after this offset are skipped
    public void replayTo(List<Segment> segments, long untilOffset) throws IOException {
        for (int i = 0; i < segments.size() && producers.endOffset() < untilOffset; i++) {
            long endOffset =
                    i + 1 < segments.size()
                            ? segments.get(i + 1).baseOffset()
                            : SegmentExtent.UNKNOWN_END;
            if (producers.endOffset() < endOffset) {
                replay(segments.get(i), endOffset, Math.min(endOffset, untilOffset));
            }
        }
        producers.endOffset(untilOffset);
    }

    public long readBytes() {
        return readBytes;
    }

    private void replay(Segment segment, long endOffset, long untilOffset) throws IOException {
        var inspection =
                new BatchInspection(
                                SegmentExtent.of(segment, endOffset),
                                new Replay(segment, untilOffset))
                        .from(
                                (int) segment.positionOf(producers.endOffset()),
                                producers.endOffset());
        inspection.finish(segment, BatchFileScan.SCAN_CHUNK_BYTES);
        readBytes += inspection.inspectedBytes();
    }

    private final class Replay implements BatchVisitor {
        private final Segment segment;
        private final long untilOffset;

        Replay(Segment segment, long untilOffset) {
            this.segment = segment;
            this.untilOffset = untilOffset;
        }

        @Override
        public void onBatch(RecordBatchView batch, int position) {
            if (batch.baseOffset() >= untilOffset) {
                producers.endOffset(untilOffset);
            } else if (apply(batch, producers) instanceof AbortedTransaction aborted) {
                onAborted.accept(aborted);
            }
        }

        @Override
        public void onDamage(DamagedRange range, @Nullable Header next) throws IOException {
            skip(new DamagedSegmentException(segment, range), producers);
        }

        @Override
        public boolean isDone() {
            return producers.endOffset() >= untilOffset;
        }
    }
}
