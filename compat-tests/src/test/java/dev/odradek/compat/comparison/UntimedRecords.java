package dev.odradek.compat.comparison;

import dev.odradek.compat.comparison.Clusters.Both;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// Locates a log's batches without timestamps, so that the exemptions for them cover nothing else.
final class UntimedRecords {
    private final Log log;

    /// The batches of Kafka's segments, by base offset.
    private final NavigableMap<Long, List<FetchedBatch>> segments = new TreeMap<>();

    UntimedRecords(Log log) {
        this.log = log;
        log.segments().forEach(base -> segments.put(base, new ArrayList<>()));
        for (FetchedBatch batch : log.batchesFrom(0)) {
            Objects.requireNonNull(segments.floorEntry(batch.lastOffset())).getValue().add(batch);
        }
    }

    /// Whether the base offsets are equal until only Odradek begins a segment with such a batch.
    boolean causeFirstDifference(Both<List<Long>> bases) {
        List<Long> kafka = bases.kafka();
        for (int i = 0; i < bases.odradek().size(); i++) {
            long base = bases.odradek().get(i);
            long expected = i < kafka.size() ? kafka.get(i) : log.endOffset();
            if (base != expected) {
                return base < expected && isUntimed(log.batchesFrom(base).getFirst());
            }
        }
        return false;
    }

    /// Whether a segment has no other batches.
    boolean fillSegment() {
        return segments.values().stream()
                .anyMatch(batches ->
                        !batches.isEmpty() && batches.stream().allMatch(this::isUntimed));
    }

    /// Returns the base offset of the first segment that has batches with and without timestamps,
    /// or `Long.MAX_VALUE` if there is none.
    long firstMixedSegment() {
        for (var segment : segments.entrySet()) {
            if (segment.getValue().stream().map(this::isUntimed).distinct().count() > 1) {
                return segment.getKey();
            }
        }
        return Long.MAX_VALUE;
    }

    private boolean isUntimed(FetchedBatch batch) {
        return !log.hasAppendTimes()
                && batch.maxTimestamp() < 0
                && !batch.format().endsWith("marker");
    }
}
