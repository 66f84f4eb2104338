package dev.odradek.broker.mirror.copy;

import dev.odradek.metadata.TopicMirror;

/// Tracks the time up to which a copy is complete, even if it never reaches the end of a busy
/// source.
final class CatchUpTime {
    private long caughtUpMs = TopicMirror.NEVER;
    private long goalEnd = -1;
    private long goalMs;
    private long beganMs;

    /// The time of a fetch for an empty copy, or -1. It lasts only once its records are written,
    /// because another copier may begin the copy with older ones.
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

    long ms() {
        return caughtUpMs;
    }

    /// When the copy was last known to be empty. Earlier tombstones had nothing to delete in it.
    long beganMs() {
        return Math.max(beganMs, beginningMs);
    }
}
