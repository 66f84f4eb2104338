package dev.odradek.broker.mirror.copy;

import dev.odradek.base.time.Clock;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import org.jspecify.annotations.Nullable;

/// The observations of a source partition with which a copier detects that its history has changed.
/// They outlive each [CopyState], but not the process.
final class SourceHistory {
    /// How long the source may look shorter or older than the copy before copying ends permanently.
    /// A deposed leader also looks like that, until the metadata names its successor.
    static final long SHORT_SOURCE_GRACE_MS = 30_000;

    /// The longest time between two fetch responses in which the source topic is assumed not to
    /// have been recreated. It is longer than the wait of a [CopyCall#POLL] fetch, and too short to
    /// delete a topic, create it and fill it again.
    private static final long UNOBSERVED_MS_MAX = 1_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final Clock clock;
    private @Nullable LeaderRoute leader;
    private long shortSinceMs = NEVER;
    private int highestEpoch = -1;

    // The end of the copy that the source's log start has passed, and when that was first seen.
    private @Nullable CopyWrite overtaken;
    private long overtakenSinceMs;

    /// The monotonic time at which the source last had the copied topic for certain.
    private long confirmedMs;

    // The source's last leader epoch that is known to be in the copy, and the offset up to which
    // that epoch is copied.
    private int copiedEpoch = -1;
    private long copiedEpochEnd;

    SourceHistory(Clock clock) {
        this.clock = clock;
        // The monotonic time of wall-clock time 0, which stands for "never".
        this.confirmedMs = clock.monotonicMs() - clock.wallMs();
    }

    void onLeader(@Nullable LeaderRoute current) {
        if (current == null || !current.equals(leader)) {
            resetGrace();
        }
        leader = current;
    }

    /// Notes that the source's leader has accepted a request with this epoch. Returns false if the
    /// partition had a higher one before. A recreated topic counts from 0 again.
    boolean onLeaderEpoch(int epoch) {
        highestEpoch = Math.max(highestEpoch, epoch);
        return epoch < 0 || epoch == highestEpoch;
    }

    /// @param timeMs the monotonic time of the last request of a [HistoryCheck] that has passed
    void onVerified(long timeMs) {
        confirmedMs = timeMs;
    }

    /// Handles a source that lacks `offset`. If retention has deleted it, the retry finds a new log
    /// start offset, which resets the grace period.
    StepResult onOutOfRange(long offset, long copiedEnd) {
        return hasGraceEnded()
                ? StepResult.halt(
                        "the source is shorter than the copy, which ends at offset %s", copiedEnd)
                : StepResult.retry("The source does not have offset %s", offset);
    }

    /// Handles a source whose leader has a lower epoch than before.
    StepResult onLowerEpoch(int epoch) {
        return hasGraceEnded()
                ? StepResult.halt(
                        "the source topic was recreated: its leader epoch has fallen from %s to %s",
                        highestEpoch, epoch)
                : StepResult.retry(
                        "The source's leader epoch has fallen from %s to %s", highestEpoch, epoch);
    }

    /// Handles a source that starts after the copy's end, and may be a recreated topic. A deposed
    /// leader of the target reports such an old end too, so it must stay the same for a while.
    StepResult onOvertaken(CopyWrite copyEnd, long sourceStart) {
        if (!copyEnd.equals(overtaken)) {
            overtaken = copyEnd;
            overtakenSinceMs = clock.monotonicMs();
        }
        return clock.monotonicMs() - overtakenSinceMs < SHORT_SOURCE_GRACE_MS
                ? StepResult.retry(
                        "The source has deleted offset %s before it was copied",
                        copyEnd.endOffset())
                : StepResult.halt(
                        "offsets %s to %s were deleted on the source before they were copied, and without a topic ID it may be a recreated topic",
                        copyEnd.endOffset(), sourceStart - 1);
    }

    private boolean hasGraceEnded() {
        shortSinceMs = Math.min(shortSinceMs, clock.monotonicMs());
        return clock.monotonicMs() - shortSinceMs >= SHORT_SOURCE_GRACE_MS;
    }

    void resetGrace() {
        shortSinceMs = NEVER;
    }

    /// Handles a successful fetch. Returns false if the topic may have been deleted and created
    /// again since the previous one, for which a fetch without a topic ID returns no error.
    boolean onInRange(Fetched fetched) {
        resetGrace();
        boolean isSameTopic = fetched.hasTopicId() || isUninterrupted();
        if (isSameTopic) {
            confirmedMs = clock.monotonicMs();
        }
        return isSameTopic;
    }

    /// Whether the copied topic was seen so recently that a current response must be about it too.
    boolean isUninterrupted() {
        return clock.monotonicMs() - confirmedMs <= UNOBSERVED_MS_MAX;
    }

    /// Returns the latest wall-clock time at which any copier is known to have seen the topic.
    long lastSeenMs(TopicMirror mirror) {
        long ownMs = clock.wallMs() - (clock.monotonicMs() - confirmedMs);
        return Math.max(ownMs, Math.max(mirror.createdMs(), mirror.caughtUpMs()));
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
