package dev.odradek.broker.mirror.copy;

import dev.odradek.base.time.Clock;
import org.jspecify.annotations.Nullable;

/// The observations of a source partition with which a copier detects that its history has changed.
/// They outlive each [CopyState], but not the process.
final class SourceHistory {
    /// How long the source may look shorter than the copy before copying ends permanently. A
    /// deposed leader also looks too short, until the metadata names its successor.
    static final long SHORT_SOURCE_GRACE_MS = 30_000;

    /// The longest time between two fetch responses in which the source topic is assumed not to
    /// have been recreated. It is longer than the wait of a [CopyCall#POLL] fetch, and too short to
    /// delete a topic, create it and fill it again.
    private static final long UNOBSERVED_MS_MAX = 1_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final Clock clock;
    private @Nullable LeaderRoute leader;
    private long shortSinceMs = NEVER;
    private long observedMs;
    private boolean mayBeRecreated;

    // The source's last leader epoch that is known to be in the copy, and the offset up to which
    // that epoch is copied.
    private int copiedEpoch = -1;
    private long copiedEpochEnd;

    SourceHistory(Clock clock) {
        this.clock = clock;
    }

    void onLeader(@Nullable LeaderRoute current) {
        if (current == null || !current.equals(leader)) {
            resetGrace();
        }
        leader = current;
    }

    void onVerified() {
        observedMs = clock.monotonicMs();
        mayBeRecreated = false;
    }

    /// Handles a source that lacks `offset`, and ends copying permanently if that lasts for the
    /// grace period. If retention has deleted the offset instead, the retry finds a new log start
    /// offset, which resets that period.
    Outcome onOutOfRange(long offset, long copiedEnd) {
        shortSinceMs = Math.min(shortSinceMs, clock.monotonicMs());
        return clock.monotonicMs() - shortSinceMs >= SHORT_SOURCE_GRACE_MS
                ? Outcome.halt(
                        "the source is shorter than the copy, which ends at offset %s", copiedEnd)
                : Outcome.retry("The source does not have offset %s", offset);
    }

    void onInRange(Fetched fetched) {
        resetGrace();
        long nowMs = clock.monotonicMs();
        mayBeRecreated |= !fetched.hasTopicId() && nowMs - observedMs > UNOBSERVED_MS_MAX;
        observedMs = nowMs;
    }

    void resetGrace() {
        shortSinceMs = NEVER;
    }

    /// Whether the source topic may have been deleted and created again between two fetches. A
    /// fetch without a topic ID returns no error in that case.
    boolean mayBeRecreated() {
        return mayBeRecreated;
    }

    void onCopied(int sourceEpoch, long end) {
        if (sourceEpoch >= 0) {
            copiedEpoch = sourceEpoch;
            copiedEpochEnd = end;
        }
    }

    /// Whether the source can be asked where the last epoch of a copy that ends at `end` ends.
    boolean knowsEpochAt(long end) {
        return copiedEpoch >= 0 && copiedEpochEnd <= end;
    }

    /// @param epochEnd where [#copiedEpoch] ends on the source, or -1 if that is unknown
    boolean isTruncated(long epochEnd) {
        return epochEnd >= 0 && epochEnd < copiedEpochEnd;
    }

    int copiedEpoch() {
        return copiedEpoch;
    }
}
