package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// One partition of a fetch response.
///
/// @param records valid only during the callback
/// @param isWithheld whether there are no records although the offset is committed, and no size
///   limit or quota explains that. It does not prove that the offset has no record
/// @param isRepeated whether the fetch had a long wait, because the previous one was withheld
/// @param hasTopicId whether the broker checked the topic ID, as Kafka does since 3.1
/// @param leaderEpoch the leader epoch in the request
/// @param sentMs the wall-clock time of the request
record Fetched(
        ErrorCode error,
        long logStart,
        long highWatermark,
        ByteBuf records,
        boolean isWithheld,
        boolean isRepeated,
        boolean hasTopicId,
        int leaderEpoch,
        long sentMs) {
    /// Returns the obstacle for a source whose high watermark is below `offset`.
    static String notCommitted(long offset) {
        return "The source's leader has not yet committed offset " + (offset - 1);
    }

    boolean isWithheldAgain() {
        return isWithheld && isRepeated;
    }

    /// Returns the outcome for a source that has returned no batch for `offset`.
    ///
    /// Only a later batch or the log start offset proves that an offset has no record. A slow disk
    /// or remote store causes the same empty responses as a log whose last records were compacted
    /// away. ListOffsets cannot tell them apart either: a search by timestamp misses records that
    /// are out of order, and Kafka ends it at the first empty segment.
    StepResult withoutBatch(long offset) {
        return isWithheldAgain()
                ? new StepResult.Wait(
                        ("The source returns no records for offset %s, although the partition ends at %s. "
                                        + "Either its storage is slow, or compaction has removed the last records. "
                                        + "If it has, write one record to the partition, such as a tombstone for an unused key")
                                .formatted(offset, highWatermark))
                : StepResult.UNFINISHED;
    }

    /// Returns null if there is no complete batch.
    @Nullable RecordBatchView firstBatch() {
        if (!records.isReadable()) {
            return null;
        }
        var scanner = new BatchScanner().over(records);
        return scanner.next() ? scanner.batch() : null;
    }
}
