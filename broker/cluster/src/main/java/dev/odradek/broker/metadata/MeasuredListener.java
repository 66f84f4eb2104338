package dev.odradek.broker.metadata;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.time.Clock;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.QuorumListener;
import dev.odradek.raft.driver.SnapshotContents;

/// Measures how another listener of the metadata log processes batches.
///
/// The histograms may be read on any thread. The callbacks run on the same thread as those of any
/// other [QuorumListener].
public final class MeasuredListener implements QuorumListener {
    private final QuorumListener measured;
    private final Clock clock;
    private final Histogram batchMicros;
    private final Histogram batchRecords;

    public MeasuredListener(QuorumListener measured, Clock clock) {
        this.measured = measured;
        this.clock = clock;
        this.batchMicros = new Histogram(clock, 1);
        this.batchRecords = new Histogram(clock, 1);
    }

    /// The time to process a committed batch, in microseconds.
    public Histogram batchMicros() {
        return batchMicros;
    }

    /// The number of records per committed batch.
    public Histogram batchRecords() {
        return batchRecords;
    }

    @Override
    public void onCommitted(CommittedBatch batch) {
        long startNanos = clock.nanoTime();
        measured.onCommitted(batch);
        long endNanos = batchMicros.recordMicrosSince(startNanos);
        batchRecords.record(batch.records().size(), endNanos);
    }

    @Override
    public void onSnapshot(SnapshotContents snapshot) {
        measured.onSnapshot(snapshot);
    }

    @Override
    public void onLeaderChange(LeaderAndEpoch leader) {
        measured.onLeaderChange(leader);
    }
}
