package dev.odradek.broker.metrics.lag;

import dev.odradek.groups.GroupProgress.Position;
import org.jspecify.annotations.Nullable;

/// The lag of several positions, which a [LagSurvey] adds up. Not thread-safe.
public final class LagSum {
    private int positions;
    private int committed;
    private int uncommitted;
    private int withRecords;
    private int committedWithoutRecords;
    private int withAge;
    private long offsets;
    private long records;
    private long ms;

    void add(Position position, Lag lag) {
        positions++;
        if (position.offset() >= 0) {
            committed++;
            offsets += position.offset();
        }
        if (lag.records() instanceof Long known) {
            withRecords++;
            records += known;
        } else if (position.offset() >= 0) {
            committedWithoutRecords++;
        } else if (lag.endOffset() != null) {
            uncommitted++;
        }
        if (lag.ms() instanceof Long age) {
            addAge(age);
        }
    }

    /// Adds the lag in time of a position that was added without it.
    void addAge(long ageMs) {
        withAge++;
        ms = Math.max(ms, ageMs);
    }

    /// Returns the sum of the committed offsets, or null if there is none.
    public @Nullable Long offsets() {
        return committed == 0 ? null : (Long) offsets;
    }

    /// Returns the sum of the known lags in records, or null if there is none.
    public @Nullable Long records() {
        return withRecords == 0 ? null : (Long) records;
    }

    /// Returns the maximum of the known lags in time, or null if there is none.
    public @Nullable Long ms() {
        return withAge == 0 ? null : (Long) ms;
    }

    /// Returns the number of positions that [#records] lacks.
    public int unknownRecords() {
        return positions - withRecords;
    }

    /// Returns the number of positions that [#ms] lacks.
    public int unknownAges() {
        return positions - withAge;
    }

    /// Returns the number of committed offsets whose partition has no known end.
    public int unavailable() {
        return committedWithoutRecords;
    }

    /// Returns the number of partitions that have records but no committed offset.
    public int uncommitted() {
        return uncommitted;
    }
}
