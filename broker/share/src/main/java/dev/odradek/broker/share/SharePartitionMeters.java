package dev.odradek.broker.share;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import java.util.List;
import java.util.function.ToIntFunction;

/// What is counted of a partition as one share group reads it. Kafka calls a turn to read the fetch
/// lock. Source: KIP-1103.
///
/// Threads: written with the share-partition's monitor, read by any.
public final class SharePartitionMeters {
    private final SharePartition partition;
    private final Clock clock;
    private final Meter expiredLocks;
    private final Histogram batchRecords;
    private final Histogram turns;
    private final Histogram turnPercent;

    private boolean isInTurn;
    private long turnBeganNanos;
    private long turnEndedNanos;

    /// @param sinceNanos when the share-partition was made
    SharePartitionMeters(SharePartition partition, Clock clock, long sinceNanos) {
        this.partition = partition;
        this.clock = clock;
        expiredLocks = new Meter("acquisition lock timeout", clock);
        batchRecords = new Histogram(clock, 1);
        turns = new Histogram(clock, ShareFetchMeters.MICROS_IN_MS);
        turnPercent = new Histogram(clock, 1);
        turnEndedNanos = sinceNanos;
    }

    /// Records from the first one that is not settled to the last one that was handed out.
    public int inFlightRecords() {
        return count(InFlightRecords::size);
    }

    /// The batches in which these were handed out.
    public int inFlightBatches() {
        return count(InFlightRecords::batchCount);
    }

    private int count(ToIntFunction<InFlightRecords> measure) {
        synchronized (partition) {
            InFlightRecords records = partition.records();
            return records == null ? 0 : measure.applyAsInt(records);
        }
    }

    /// Records that were not acknowledged in time.
    public Meter expiredLocks() {
        return expiredLocks;
    }

    /// How many records were handed out together for the first time.
    public Histogram batchRecords() {
        return batchRecords;
    }

    /// How long turns took, in ms.
    public Histogram turns() {
        return turns;
    }

    /// How much each turn took of the time since the one before had ended.
    public Histogram turnPercent() {
        return turnPercent;
    }

    /// A turn begins, or goes on.
    void onTurn() {
        if (!isInTurn) {
            isInTurn = true;
            turnBeganNanos = clock.nanoTime();
        }
    }

    void onTurnEnded() {
        if (isInTurn) {
            isInTurn = false;
            long nowNanos = turns.recordMicrosSince(turnBeganNanos);
            long allNanos = Math.max(1, nowNanos - turnEndedNanos);
            turnPercent.record(100 * (nowNanos - turnBeganNanos) / allNanos, nowNanos);
            turnEndedNanos = nowNanos;
        }
    }

    void onAcquired(List<AcquiredRecords> acquired) {
        for (AcquiredRecords each : acquired) {
            if (each.deliveryCount() == 1) {
                batchRecords.record(each.lastOffset() - each.firstOffset() + 1, turnBeganNanos);
            }
        }
    }

    void onExpired(StateChange expired) {
        for (var each : expired.batches()) {
            expiredLocks.mark(each.lastOffset() - each.firstOffset() + 1);
        }
    }
}
