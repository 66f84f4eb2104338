package dev.odradek.log.compact;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The state of a log at one point in time.
///
/// @param segments in ascending offset order; the last is the active segment and the others do not
///   change
/// @param truncations the log's truncation count
public record LogSnapshot(
        List<Segment> segments,
        long startOffset,
        long lastStableOffset,
        long highWatermark,
        long endOffset,
        int truncations) {
    public LogSnapshot {
        segments = List.copyOf(segments);
    }

    /// Returns the segment that was active when the snapshot was taken.
    public Segment active() {
        return segments.getLast();
    }

    /// Returns the segments that overlap `[from, until)`, judged by their base offsets: from the
    /// segment that contains `from` to the last one that starts before `until`.
    List<Segment> between(long from, long until) {
        var found = new ArrayList<Segment>();
        for (int i = 0; i < segments.size() && from < until; i++) {
            Segment segment = segments.get(i);
            boolean endsBefore =
                    i + 1 < segments.size() && segments.get(i + 1).baseOffset() <= from;
            if (!endsBefore && segment.baseOffset() < until) {
                found.add(segment);
            }
        }
        return found;
    }

    /// Like [#between], but up to and excluding the active segment.
    List<Segment> sealedFrom(long from) {
        return between(from, active().baseOffset());
    }

    /// Returns the aborted transactions that overlap the offsets `[from, until)`.
    List<AbortedTransaction> abortedIn(long from, long until) throws IOException {
        int first = segments.size() - 1;
        while (first > 0 && segments.get(first).baseOffset() > from) {
            first--;
        }
        var aborted = new ArrayList<AbortedTransaction>();
        for (int i = first; i < segments.size(); i++) {
            if (segments.get(i).transactionIndex().collect(from, until, aborted)) {
                break;
            }
        }
        return aborted;
    }
}
