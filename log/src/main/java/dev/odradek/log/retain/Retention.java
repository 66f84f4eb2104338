package dev.odradek.log.retain;

/// Decides which segments breach the retention settings. Only the oldest segments are deleted, and
/// never one that extends beyond the high watermark. Source: Kafka 4.3.1
/// UnifiedLog.deleteOldSegments.
public final class Retention {
    /// The reason for deleting segments.
    public enum Reason {
        LOG_START_OFFSET("log start offset breach"),
        SIZE("retention.bytes breach"),
        TIME("retention.ms breach"),
        NONE("");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /// The properties of a segment that retention evaluates.
    ///
    /// @param nextBaseOffset the base offset of the next segment, or the log end offset for the
    ///   last segment
    /// @param largestTimestampMs the timestamp of the newest record
    /// @param last whether this is the active segment
    public record Candidate(
            long nextBaseOffset, long sizeBytes, long largestTimestampMs, boolean last) {}

    /// @param count the number of oldest segments to delete
    public record Selection(int count, Reason reason) {
        public static final Selection NOTHING = new Selection(0, Reason.NONE);
    }

    private final long logStartOffset;
    private final long highWatermark;

    public Retention(long logStartOffset, long highWatermark) {
        this.logStartOffset = logStartOffset;
        this.highWatermark = highWatermark;
    }

    /// Selects the segments entirely below the log start offset, excluding the active segment.
    public Selection beforeStart(Iterable<Candidate> oldestFirst) {
        int count = 0;
        for (Candidate segment : oldestFirst) {
            if (segment.last()
                    || segment.nextBaseOffset() > logStartOffset
                    || segment.nextBaseOffset() > highWatermark) {
                break;
            }
            count++;
        }
        return new Selection(count, Reason.LOG_START_OFFSET);
    }

    /// Selects the oldest segments that can be deleted while the log keeps at least
    /// `retentionBytes` bytes.
    ///
    /// @param retentionBytes negative for no limit
    public Selection bySize(Iterable<Candidate> oldestFirst, long retentionBytes, long logBytes) {
        if (retentionBytes < 0 || logBytes < retentionBytes) {
            return Selection.NOTHING;
        }
        long excess = logBytes - retentionBytes;
        int count = 0;
        for (Candidate segment : oldestFirst) {
            excess -= segment.sizeBytes();
            if (excess < 0 || isKept(segment)) {
                break;
            }
            count++;
        }
        return new Selection(count, Reason.SIZE);
    }

    /// Selects the segments whose newest record is older than `retentionMs`.
    ///
    /// @param retentionMs negative for no limit
    public Selection byTime(Iterable<Candidate> oldestFirst, long retentionMs, long nowMs) {
        if (retentionMs < 0) {
            return Selection.NOTHING;
        }
        int count = 0;
        for (Candidate segment : oldestFirst) {
            if (nowMs - segment.largestTimestampMs() <= retentionMs || isKept(segment)) {
                break;
            }
            count++;
        }
        return new Selection(count, Reason.TIME);
    }

    private boolean isKept(Candidate segment) {
        return segment.nextBaseOffset() > highWatermark
                || (segment.last() && segment.sizeBytes() == 0);
    }
}
