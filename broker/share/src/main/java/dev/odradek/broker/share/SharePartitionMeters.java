package dev.odradek.broker.share;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import java.util.List;
import java.util.function.ToIntFunction;

/// The meters of one share-partition. A turn to read ([TurnQueue]) corresponds to holding Kafka's
/// fetch lock. Source: KIP-1103.
///
/// Updated under the share-partition's monitor; may be read from any thread.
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

    /// @param sinceNanos the creation time of the share-partition
    SharePartitionMeters(SharePartition partition, Clock clock, long sinceNanos) {
        this.partition = partition;
        this.clock = clock;
        expiredLocks = new Meter("acquisition lock timeout", clock);
        batchRecords = new Histogram(clock, 1);
        turns = new Histogram(clock, ShareFetchMeters.MICROS_IN_MS);
        turnPercent = new Histogram(clock, 1);
        turnEndedNanos = sinceNanos;
    }

    /// Returns the number of offsets from the share-partition's start offset to the last delivered
    /// record.
    public int inFlightRecords() {
        return count(InFlightRecords::size);
    }

    /// Returns the number of in-flight batches.
    public int inFlightBatches() {
        return count(InFlightRecords::batchCount);
    }

    private int count(ToIntFunction<InFlightRecords> measure) {
        synchronized (partition) {
            InFlightRecords records = partition.records();
            return records == null ? 0 : measure.applyAsInt(records);
        }
    }

    /// Returns the meter of records whose acquisition lock expired.
    public Meter expiredLocks() {
        return expiredLocks;
    }

    /// Returns the number of records per batch at first delivery.
    public Histogram batchRecords() {
        return batchRecords;
    }

    /// Returns the duration of turns, in ms.
    public Histogram turns() {
        return turns;
    }

    /// Returns the duration of each turn as a percentage of the time since the previous turn ended.
    public Histogram turnPercent() {
        return turnPercent;
    }

    /// Records the start of a turn, unless one is in progress.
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
