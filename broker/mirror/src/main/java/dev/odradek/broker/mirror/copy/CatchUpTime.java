package dev.odradek.broker.mirror.copy;

import dev.odradek.metadata.TopicMirror;

/// Tracks the time up to which a copy is complete, even if it never reaches the end of a busy
/// source.
final class CatchUpTime {
    private long caughtUpMs = TopicMirror.NEVER;
    private long goalEnd = -1;
    private long goalMs;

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
}
