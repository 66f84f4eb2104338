package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.log.OffsetForTime;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.util.function.LongConsumer;

/// Queries a leader for the log start and end offsets of a partition.
@OwnedBy("the channel's event loop")
final class LeaderOffsetLookup {
    private static final long UNKNOWN = -1;

    private final PeerChannel channel;
    private final FetcherSettings settings;
    private final FollowedPartition partition;

    /// Receives the leader's offsets.
    @FunctionalInterface
    interface BoundsCallback {
        /// @param start negative if either lookup failed
        void accept(long start, long end);
    }

    LeaderOffsetLookup(PeerChannel channel, FetcherSettings settings, FollowedPartition partition) {
        this.channel = channel;
        this.settings = settings;
        this.partition = partition;
    }

    /// Sends the ListOffsets requests for both offsets at once, because a request sent later could
    /// be queued behind a fetch that is waiting on the leader.
    void query(BoundsCallback callback) {
        long[] start = {UNKNOWN};
        offset(OffsetForTime.EARLIEST, found -> start[0] = found);
        offset(
                OffsetForTime.LATEST,
                end -> callback.accept(end == UNKNOWN ? UNKNOWN : start[0], end));
    }

    private void offset(long timestamp, LongConsumer callback) {
        var request = new ListOffsetsRequest().replicaId(settings.brokerId());
        var topic =
                new ListOffsetsRequest.ListOffsetsTopic()
                        .name(partition.partition().topicPartition().topic());
        topic.partitions()
                .add(
                        new ListOffsetsRequest.ListOffsetsPartition()
                                .partitionIndex(partition.key().partition())
                                .currentLeaderEpoch(partition.leaderEpoch())
                                .timestamp(timestamp));
        request.topics().add(topic);
        channel.send(
                Apis.LIST_OFFSETS,
                _ -> request,
                settings.timeoutMs(),
                outcome ->
                        callback.accept(
                                outcome
                                                instanceof
                                                PeerOutcome.Responded<ListOffsetsResponse>(
                                                        ListOffsetsResponse response,
                                                        _)
                                        ? offset(response)
                                        : UNKNOWN));
    }

    private static long offset(ListOffsetsResponse response) {
        for (var topic : response.topics()) {
            for (var found : topic.partitions()) {
                return found.errorCode() == ErrorCode.NONE.code() ? found.offset() : UNKNOWN;
            }
        }
        return UNKNOWN;
    }
}
