package dev.odradek.broker.mirror.compare;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.wire.ListOffsetsMessages;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Tests whether a log has no records from an offset to its end, as can happen after compaction. A
/// fetch cannot show that, because its empty response looks the same if the broker withholds
/// records. This class therefore bisects timestamps with ListOffsets to find the newest record, and
/// confirms the gap if that is before the offset, or if there is none.
///
/// That is no proof: the search misses a withheld record that has no timestamp, or none above those
/// of all earlier records.
final class TrailingGap {
    private final RemoteCluster cluster;
    private final TopicPartition partition;
    private final long offset;
    private long lowestMs;
    private long highestMs = Long.MAX_VALUE - 1;
    private boolean isRefuted;

    TrailingGap(RemoteCluster cluster, TopicPartition partition, long offset) {
        this.cluster = cluster;
        this.partition = partition;
        this.offset = offset;
    }

    CompletableFuture<Boolean> isConfirmed() {
        return AsyncLoop.runWhile(() -> !isRefuted && lowestMs <= highestMs, this::bisect)
                .thenApply(_ -> !isRefuted);
    }

    private CompletableFuture<?> bisect() {
        long middleMs = lowestMs == 0 ? 0 : lowestMs + (highestMs - lowestMs) / 2;
        var request = ListOffsetsMessages.request(-1, List.of(partition), middleMs);
        return cluster.sendToLeaders(List.of(partition), Apis.LIST_OFFSETS, _ -> request, this::add)
                .thenAccept(read -> {
                    Long found = read.values().get(partition);
                    if (found == null || found >= offset) {
                        isRefuted = true;
                    } else if (found < 0) {
                        highestMs = middleMs - 1;
                    } else {
                        lowestMs = middleMs + 1;
                    }
                });
    }

    private void add(ListOffsetsResponse response, Results<TopicPartition, Long> offsets) {
        for (var topic : response.topics()) {
            for (var each : topic.partitions()) {
                offsets.add(partition, each.errorCode(), null, each.offset());
            }
        }
    }
}
