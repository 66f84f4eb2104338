package dev.odradek.raft.driver;

import dev.odradek.base.measure.CommitTimer;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;

/// The metrics of a metadata quorum replica. Updated on the quorum's task queue; any thread may
/// read them.
public final class QuorumMeters {
    private static final long NONE = -1;
    private static final double MICROS_IN_MS = 1000;

    private final Clock clock;
    private final Meter appended;
    private final Meter fetched;
    private final Histogram commits;
    private final Histogram elections;

    private final CommitTimer commitTimer;
    private long leaderlessSinceNanos = NONE;
    private volatile long snapshotBytes;
    private volatile long snapshotMs;

    QuorumMeters(Clock clock) {
        this.clock = clock;
        appended = new Meter("records", clock);
        fetched = new Meter("records", clock);
        commits = new Histogram(clock, MICROS_IN_MS);
        elections = new Histogram(clock, MICROS_IN_MS);
        commitTimer = new CommitTimer(clock, commits);
        snapshotMs = clock.wallMs();
    }

    /// Returns the meter of records that this replica appended as the leader.
    public Meter appended() {
        return appended;
    }

    /// Returns the meter of records that this replica fetched from the leader.
    public Meter fetched() {
        return fetched;
    }

    /// Returns the leader's commit latencies in milliseconds, as measured by [CommitTimer].
    public Histogram commits() {
        return commits;
    }

    /// Returns the durations of the periods without a known leader, in milliseconds.
    public Histogram elections() {
        return elections;
    }

    /// Returns the size of the last snapshot that this replica wrote, or 0 before the first.
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /// Returns the [Clock#wallMs()] at which the last snapshot was written, or the replica's start
    /// time before the first.
    public long snapshotMs() {
        return snapshotMs;
    }

    void snapshotWritten(long sizeBytes) {
        snapshotBytes = sizeBytes;
        snapshotMs = clock.wallMs();
    }

    void appended(long baseOffset, long endOffset) {
        appended.mark(endOffset - baseOffset);
        commitTimer.appended(endOffset);
    }

    void committed(long highWatermark) {
        commitTimer.committed(highWatermark);
    }

    void leaderChanged(boolean isKnown) {
        commitTimer.reset();
        if (!isKnown && leaderlessSinceNanos == NONE) {
            leaderlessSinceNanos = clock.nanoTime();
        } else if (isKnown && leaderlessSinceNanos != NONE) {
            elections.recordMicrosSince(leaderlessSinceNanos);
            leaderlessSinceNanos = NONE;
        }
    }
}
