package dev.odradek.log;

import dev.odradek.log.segment.Segment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The segments of a log, in ascending order of base offset. Immutable and never empty.
///
/// @param all the segments; the last is the active segment
record SegmentList(List<Segment> all) {
    SegmentList {
        all = List.copyOf(all);
    }

    Segment first() {
        return all.getFirst();
    }

    Segment active() {
        return all.getLast();
    }

    int size() {
        return all.size();
    }

    Segment get(int index) {
        return all.get(index);
    }

    /// Returns the index of the last segment whose base offset is at most `offset`, or -1 if no
    /// segment qualifies.
    int floor(long offset) {
        int low = 0;
        int high = all.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (all.get(middle).baseOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /// Returns the segment after the one at `index`, or null if that is the last.
    @Nullable Segment after(int index) {
        return index + 1 < all.size() ? all.get(index + 1) : null;
    }

    SegmentList with(Segment added) {
        var segments = new ArrayList<>(all);
        segments.add(added);
        return new SegmentList(segments);
    }

    /// Returns a list without the first `count` segments.
    SegmentList withoutFirst(int count) {
        return new SegmentList(all.subList(count, all.size()));
    }

    /// Returns a list of only the first `count` segments.
    SegmentList firstOnly(int count) {
        return new SegmentList(all.subList(0, count));
    }

    /// Whether the given segments are consecutive in this list and exclude the active segment.
    boolean hasSealed(List<Segment> range) {
        int at = Collections.indexOfSubList(all, range);
        return at >= 0 && at + range.size() < all.size();
    }

    /// Returns a list in which other segments replace the given ones.
    ///
    /// @param range segments that satisfy [#hasSealed]
    SegmentList replacing(List<Segment> range, List<Segment> replacements) {
        int at = Collections.indexOfSubList(all, range);
        var segments = new ArrayList<Segment>(all.subList(0, at));
        segments.addAll(replacements);
        segments.addAll(all.subList(at + range.size(), all.size()));
        return new SegmentList(segments);
    }

    boolean hasDamage() {
        return all.stream().anyMatch(Segment::isDamaged);
    }

    long sizeBytes() {
        long sum = 0;
        for (Segment segment : all) {
            sum += segment.sizeBytes();
        }
        return sum;
    }
}
