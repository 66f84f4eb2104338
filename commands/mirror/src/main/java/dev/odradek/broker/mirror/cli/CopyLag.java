package dev.odradek.broker.mirror.cli;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The distance of a copy from its source. Null means unknown.
///
/// @param records the number of offsets, which includes markers and compacted records
/// @param seconds the age of the first batch that is not copied, by its timestamp
record CopyLag(@Nullable Long records, @Nullable Long seconds) {
    static final CopyLag NONE = new CopyLag(0L, 0L);
    static final CopyLag UNKNOWN = new CopyLag(null, null);

    boolean isBehind() {
        return records != null && records > 0;
    }

    CopyLag plus(CopyLag other) {
        return new CopyLag(
                records == null || other.records == null ? null : records + other.records,
                seconds == null || other.seconds == null ? null : Math.max(seconds, other.seconds));
    }

    /// Fetches the source's batch at `position`, which is before `end`.
    static CompletableFuture<CopyLag> measure(
            RemoteCluster source, TopicPartition partition, long position, long end, long nowMs) {
        PeerAddress leader = source.view().leaderAddress(partition);
        if (leader == null) {
            return CompletableFuture.completedFuture(UNKNOWN);
        }
        var first =
                new FetchPartition()
                        .partition(partition.partition())
                        .fetchOffset(position)
                        .partitionMaxBytes(1);
        var topic = new FetchTopic().topic(partition.topic()).partitions(List.of(first));
        return source.send(leader, Apis.FETCH, _ -> new FetchRequest().topics(List.of(topic)))
                .handle((response, failure) -> {
                    long timestampMs =
                            failure == null ? timestampMs(response) : BatchLayout.NO_TIMESTAMP;
                    return new CopyLag(
                            end - position,
                            timestampMs < 0 ? null : Math.max(0, nowMs - timestampMs) / 1000);
                });
    }

    private static long timestampMs(FetchResponse response) {
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.records() instanceof BufferedRecords records
                        && records.sizeBytes() > 0) {
                    ByteBuf batch = records.buffer();
                    return new RecordBatchView().wrap(batch, batch.readerIndex()).maxTimestamp();
                }
            }
        }
        return BatchLayout.NO_TIMESTAMP;
    }
}
