package dev.odradek.broker.mirror.copy;

import dev.odradek.metadata.TopicMirror;

/// Tracks the time up to which a copy is complete, even if it never reaches the end of a busy
/// source.
final class CatchUpTime {
    private long caughtUpMs = TopicMirror.NEVER;
    private long goalEnd = -1;
    private long goalMs;
    private long beganMs;

    /// The time of the latest fetch while the copy had no records, or -1. It is stored in
    /// [#beganMs] only once the fetched records are written, because another copier may begin the
    /// copy with records that it fetched earlier.
    private long beginningMs = -1;

    CatchUpTime(long createdMs) {
        this.beganMs = createdMs;
    }

    void onFetchedForEmptyCopy(long timeMs) {
        beginningMs = timeMs;
    }

    void onWritten() {
        beganMs = beganMs();
    }

    void onDiscarded() {
        beginningMs = -1;
    }

    /// Notes that the source ended at or before `end` at the given time.
    void onSourceEnd(long end, long timeMs) {
        if (goalEnd < 0 || end <= goalEnd) {
            goalEnd = end;
            goalMs = timeMs;
        }
    }

    void onCopied(long position) {
        if (goalEnd >= 0 && position >= goalEnd) {
            caughtUpMs = goalMs;
            goalEnd = -1;
        }
    }

    /// Returns the later of this copier's time and the one that any copier has stored in `mirror`.
    long ms(TopicMirror mirror) {
        return Math.max(caughtUpMs, mirror.caughtUpMs());
    }

    /// Returns the latest time at which the copy was known to be empty. Tombstones that were
    /// written before then had nothing to delete in the copy, so missing them is harmless.
    long beganMs() {
        return Math.max(beganMs, beginningMs);
    }
}
