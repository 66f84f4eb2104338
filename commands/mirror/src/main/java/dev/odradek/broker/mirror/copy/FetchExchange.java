package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.ByteBuf;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An [Exchange] that fetches records from a leader of either cluster.
final class FetchExchange extends Exchange {
    private static final int WAIT_MS = 500;

    /// The maximum wait of a fetch that is repeated because the broker withheld records. It is long
    /// because some Kafka releases cancel a read from tiered storage when the wait of the fetch
    /// ends.
    private static final int REPEATED_WAIT_MS = 5_000;

    private static final int TAIL_BYTES = 32 << 10;

    private final @Nullable PollSession session;
    private final boolean isRepeated;
    private final int bytesMax;
    private final long sentMs;

    /// @param sentMs the wall-clock time
    FetchExchange(
            CopyConnection connection,
            List<PartitionCopy> partitions,
            Listener listener,
            int bytesMax,
            long sentMs) {
        super(connection, partitions, listener);
        this.session = connection.session;
        this.isRepeated = connection.destination.isRepeated();
        this.bytesMax = bytesMax;
        this.sentMs = sentMs;
    }

    @Override
    void sendRequest() {
        // Put the partitions that were served longest ago first, because a broker fills the
        // response in the order of the request.
        partitions.sort(Comparator.comparingLong(PartitionCopy::servedNanos));
        var request =
                new FetchRequest()
                        .maxWaitMs(isRepeated ? REPEATED_WAIT_MS : WAIT_MS)
                        .minBytes(1)
                        .maxBytes(bytesMax);
        request.topics(
                byTopic(
                        session == null ? partitions : session.prepare(request, partitions),
                        this::position,
                        (first, all) ->
                                new FetchTopic()
                                        .topic(first.id().topic())
                                        .topicId(first.route(call).topicId())
                                        .partitions(all)));
        send(Apis.FETCH, request, this::onResponse);
    }

    private FetchPartition position(PartitionCopy copy) {
        int partitionBytes =
                switch (call) {
                    case FETCH -> bytesMax;
                    // A session keeps this limit, so only that of the request may vary.
                    case POLL -> CopyConnection.FETCH_BYTES_MAX;
                    default -> TAIL_BYTES;
                };
        return new FetchPartition()
                .partition(copy.id().partition())
                .currentLeaderEpoch(leaderEpoch(copy))
                .fetchOffset(copy.offset(call))
                .partitionMaxBytes(partitionBytes);
    }

    private int leaderEpoch(PartitionCopy copy) {
        return call.isForTarget() ? copy.position().leaderEpoch() : copy.route(call).epoch();
    }

    private int onResponse(FetchResponse response) {
        boolean isThrottled = response.throttleTimeMs() > 0;
        PollSession.Response kind =
                session == null ? PollSession.Response.FULL : session.onResponse(response);
        if (response.errorCode() != 0 && kind != PollSession.Response.SESSION_LOST) {
            failRemaining(ErrorCode.of(response.errorCode()).name());
        }
        for (var topic : response.responses()) {
            for (var result : topic.partitions()) {
                String name = name(topic.topic(), topic.topicId());
                var id = new TopicPartition(name, result.partitionIndex());
                boolean hasTopicId = !topic.topicId().isZero();
                if (session != null) {
                    session.onResult(id, result, hasTopicId);
                }
                onResult(id, result, hasTopicId, isThrottled);
            }
        }
        if (isThrottled || kind == PollSession.Response.SESSION_LOST) {
            // The response omits the partitions, which is no failure.
            pending.values().forEach(asked -> asked.copy().complete(call, asked.token()));
        } else if (session != null && kind == PollSession.Response.INCREMENTAL) {
            for (TopicPartition id : List.copyOf(pending.keySet())) {
                if (session.onOmitted(id) instanceof PollSession.Result unchanged) {
                    onResult(id, unchanged.toData(), unchanged.hasTopicId(), false);
                }
            }
        }
        return response.throttleTimeMs();
    }

    private void onResult(
            TopicPartition id, PartitionData result, boolean hasTopicId, boolean isThrottled) {
        ByteBuf records = BufferedRecords.bufferOf(result.records());
        // A broker exempts the first batch of a response from the size limits, so those cannot
        // explain an empty result before it. A poll never counts as withheld, because a partition
        // that has records to fetch continues with FETCH.
        boolean hadRoom = recordBytes == 0 && !isThrottled && call != CopyCall.POLL;
        recordBytes += records.readableBytes();
        ErrorCode error = ErrorCode.of(result.errorCode());
        Pending asked = take(id.topic(), id.partition());
        if (asked == null
                || (error != ErrorCode.OFFSET_OUT_OF_RANGE && !succeeded(asked, error.code()))) {
            return;
        }
        PartitionCopy copy = asked.copy();
        if (result.preferredReadReplica() >= 0) {
            copy.onRedirected(call);
            return;
        }
        boolean isWithheld =
                hadRoom
                        && error == ErrorCode.NONE
                        && !records.isReadable()
                        && asked.offset() < result.highWatermark();
        var fetched =
                new Fetched(
                        error,
                        result.logStartOffset(),
                        result.highWatermark(),
                        records,
                        isWithheld,
                        isRepeated,
                        hasTopicId,
                        leaderEpoch(copy),
                        sentMs);
        if (fetched.firstBatch() != null || (!isThrottled && copy.equals(partitions.getFirst()))) {
            copy.onServed();
        }
        copy.onFetched(call, fetched);
    }
}
