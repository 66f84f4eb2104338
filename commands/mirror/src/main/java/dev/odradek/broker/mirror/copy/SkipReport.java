package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts and logs the offsets of a partition that the source deleted before they were copied.
final class SkipReport {
    private static final Logger LOG = LoggerFactory.getLogger(SkipReport.class);

    private long count;
    private long countedEnd;

    /// Called before the copy is changed, so that a crash cannot hide the skip. An attempt that
    /// repeats a failed one adds only the new offsets.
    void onSkip(TopicPartition partition, long copyEnd, long sourceStart) {
        long from = Math.max(copyEnd, countedEnd);
        if (from < sourceStart) {
            count += sourceStart - from;
            countedEnd = sourceStart;
            LOG.warn(
                    "Skipping offsets {} to {} of {}, which the source deleted before they were copied. The copy deletes its older records too, and continues at offset {}",
                    from,
                    sourceStart - 1,
                    partition,
                    sourceStart);
        }
    }

    long count() {
        return count;
    }
}
