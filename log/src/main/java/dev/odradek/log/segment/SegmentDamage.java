package dev.odradek.log.segment;

import dev.odradek.log.segment.SegmentFiles.Kind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The known damage of a segment. Immutable.
///
/// @param ranges in ascending order
/// @param indexes the problem of each damaged index
/// @param suspicion a problem that a reader has met, or one that has destroyed no batch; or null
public record SegmentDamage(
        List<DamagedRange> ranges, Map<Kind, String> indexes, @Nullable String suspicion) {
    public static final SegmentDamage NONE = new SegmentDamage(List.of(), Map.of(), null);

    public boolean isEmpty() {
        return ranges.isEmpty() && indexes.isEmpty() && suspicion == null;
    }

    public SegmentDamage suspected(String problem) {
        return new SegmentDamage(ranges, indexes, problem);
    }

    /// Returns the range that contains `offset`, or null.
    public @Nullable DamagedRange at(long offset) {
        DamagedRange next = from(offset);
        return next != null && next.contains(offset) ? next : null;
    }

    /// Returns the first range that ends after `offset`, or null.
    public @Nullable DamagedRange from(long offset) {
        for (DamagedRange range : ranges) {
            if (range.untilOffset() > offset) {
                return range;
            }
        }
        return null;
    }

    /// Returns the position after the last range that ends at or before `offset`, or 0.
    int intactFrom(long offset) {
        int position = 0;
        for (DamagedRange range : ranges) {
            if (range.untilOffset() <= offset) {
                position = range.untilPosition();
            }
        }
        return position;
    }

    boolean covers(int position) {
        return ranges.stream()
                .anyMatch(each ->
                        position >= each.fromPosition() && position <= each.untilPosition());
    }

    /// Returns the damage that is known to remain after a truncation. Any other is found again.
    SegmentDamage before(int position) {
        var kept = ranges.stream().filter(each -> each.untilPosition() < position).toList();
        return kept.isEmpty() ? NONE : new SegmentDamage(kept, Map.of(), suspicion);
    }
}
