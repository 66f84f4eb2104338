package dev.odradek.log.producer;

import java.util.Arrays;

/// The end offsets that a log had during the last few minutes, by this node's clock. They tell
/// which producers are idle: the timestamps of batches are the clients', and can be years off.
/// Unlike a time in each entry, they remain valid when a truncation rebuilds the entries.
///
/// All batches that exist at first count as just appended, because their producers may be retrying
/// across a restart.
final class AppendAges {
    private static final long PERIOD_MS = 30_000;
    private static final int RECENT_PERIODS = (int) (ProducerBudget.RECENT_MS / PERIOD_MS);

    /// @param recentFrom all batches below it are older than [ProducerBudget#RECENT_MS]
    /// @param idleBelow all batches below it are a period older still, so the other replicas do not
    ///   count them as recent either
    record Cutoffs(long idleBelow, long recentFrom) {
        static final Cutoffs NONE = new Cutoffs(0, 0);
    }

    /// The end offset at the start of each period, the current one first.
    private final long[] endOffsets = new long[RECENT_PERIODS + 2];

    private long periodStartMs;

    AppendAges(long nowMs) {
        periodStartMs = nowMs;
    }

    /// Must precede each append by a producer.
    void advance(long nowMs, long endOffset) {
        long periods = (nowMs - periodStartMs) / PERIOD_MS;
        if (periods > 0) {
            int shift = (int) Math.min(periods, endOffsets.length);
            System.arraycopy(endOffsets, 0, endOffsets, shift, endOffsets.length - shift);
            Arrays.fill(endOffsets, 0, shift, endOffset);
            periodStartMs += periods * PERIOD_MS;
        }
    }

    /// The offsets from `offset` on will be those of new batches.
    void truncateTo(long offset) {
        Arrays.setAll(endOffsets, period -> Math.min(endOffsets[period], offset));
    }

    Cutoffs cutoffs() {
        return new Cutoffs(endOffsets[RECENT_PERIODS + 1], endOffsets[RECENT_PERIODS]);
    }
}
