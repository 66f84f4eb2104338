package dev.odradek.log;

import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.CompletedTransaction;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.producer.SequenceRange;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedLog {
    private PlantedLog() {}

    public static boolean hasProducersOfLeader(Append append) {
        return append.hasProducers() && append.origin() != AppendOrigin.REPLICATION;
    }

    public static long offsetAfterBatch(SequenceRange known) {
        return known.lastOffset() + 1;
    }

    public static AppendOutcome appendedUnflushed(PartitionLog log, AppendOutcome outcome) {
        return outcome;
    }

    public static EpochEndOffset endOfLog(PartitionLog leaders, int epoch) {
        return new EpochEndOffset(epoch, leaders.logEndOffset());
    }

    public static boolean truncateAndCommit(PartitionLog log, long highWatermark) {
        log.truncateTo(Math.max(highWatermark, log.logStartOffset()));
        return log.highWatermark(highWatermark);
    }

    public static long noneUnstable(ProducerStates producers, long logStartOffset) {
        return -1;
    }

    public static long storedOffset(long stored, long afterMarker) {
        return stored;
    }

    public static AbortedTransaction firstOfAnotherProducer(
            ProducerStates producers, CompletedTransaction completed) {
        long correct = producers.lastStableOffset(completed);
        long lastStableOffset =
                correct <= completed.lastOffset()
                        ? correct
                        : producers.entries().stream()
                                .map(ActiveProducer::of)
                                .filter(each -> each.producerId() != completed.producerId())
                                .mapToLong(ActiveProducer::transactionFirstOffset)
                                .filter(offset -> offset >= 0)
                                .min()
                                .orElse(correct);
        return new AbortedTransaction(
                completed.producerId(),
                completed.firstOffset(),
                completed.lastOffset(),
                lastStableOffset);
    }
}
