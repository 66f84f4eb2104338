package dev.odradek.broker.share;

import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.OffsetForTime;
import dev.odradek.wire.message.ListOffsetsRequest;
import java.time.Duration;

/// Finds the offset at which a share group starts on a partition that it has never read
/// (`share.auto.offset.reset`).
final class ShareStartOffset {
    private static final String BY_DURATION = "by_duration:";
    private static final int CONSUMER = -1;

    private ShareStartOffset() {}

    /// Finds the start offset. May read the log, so it must not be called on an event loop.
    ///
    /// @param reset `earliest`, `latest`, or `by_duration:` followed by an ISO 8601 duration
    /// @param nowMs epoch ms
    static OffsetQuery find(Partition partition, String reset, long nowMs) {
        return switch (reset) {
            case "earliest" -> find(partition, OffsetForTime.EARLIEST);
            case "latest" -> find(partition, OffsetForTime.LATEST);
            default -> {
                Duration back = Duration.parse(reset.substring(BY_DURATION.length()));
                boolean isAll = back.compareTo(Duration.ofMillis(nowMs)) >= 0;
                OffsetQuery found = find(partition, isAll ? 0 : nowMs - back.toMillis());
                // If all records are older than the duration, start at the latest offset.
                yield found instanceof OffsetQuery.Found(long offset, _, _) && offset < 0
                        ? find(partition, OffsetForTime.LATEST)
                        : found;
            }
        };
    }

    private static OffsetQuery find(Partition partition, long timestamp) {
        return OffsetQuery.lookUp(
                partition, timestamp, new ListOffsetsRequest().replicaId(CONSUMER));
    }
}
