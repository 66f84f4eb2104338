package dev.odradek.broker.mirror.compare;

import dev.odradek.broker.mirror.compare.ComparisonFinding.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Counts records, and keeps a few ranges that contain their offsets. If there are too many ranges,
/// the closest are joined.
final class OffsetRanges {
    private static final int RANGES_MAX = 8;

    private final List<Range> ranges = new ArrayList<>();
    private long count;

    /// Adds `records` records that lie from `first` to `last`, in any order of calls.
    void add(long first, long last, long records) {
        count += records;
        int at = ranges.size();
        while (at > 0 && ranges.get(at - 1).first() > first) {
            at--;
        }
        ranges.add(at, new Range(first, last));
        while (ranges.size() > 1) {
            int closest = closestPair();
            if (distanceAfter(closest) > 1 && ranges.size() <= RANGES_MAX) {
                break;
            }
            Range left = ranges.get(closest);
            Range right = ranges.remove(closest + 1);
            ranges.set(closest, new Range(left.first(), Math.max(left.last(), right.last())));
        }
    }

    void addAll(OffsetRanges other) {
        other.ranges.forEach(range -> add(range.first(), range.last(), 0));
        count += other.count;
    }

    private int closestPair() {
        int closest = 0;
        for (int i = 1; i < ranges.size() - 1; i++) {
            if (distanceAfter(i) < distanceAfter(closest)) {
                closest = i;
            }
        }
        return closest;
    }

    private long distanceAfter(int index) {
        return ranges.get(index + 1).first() - ranges.get(index).last();
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /// Returns the lowest offset. There must be one.
    long first() {
        return ranges.getFirst().first();
    }

    long count() {
        return count;
    }

    List<Range> ranges() {
        return List.copyOf(ranges);
    }

    /// Returns a phrase such as "at offset 7" or "within offsets 3 to 9, 20".
    @Override
    public String toString() {
        long covered = ranges.stream().mapToLong(each -> each.last() - each.first() + 1).sum();
        return (covered > count ? "within " : "at ")
                + (covered == 1 ? "offset " : "offsets ")
                + ranges.stream().map(Range::toString).collect(Collectors.joining(", "));
    }
}
