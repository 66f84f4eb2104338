package dev.odradek.benchmarks.load;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareFetchRequest.AcknowledgementBatch;
import dev.odradek.wire.message.ShareFetchRequest.FetchPartition;
import dev.odradek.wire.message.ShareFetchRequest.FetchTopic;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// A share group member that fetches one partition like the Java share consumer. It has one request
/// in flight, for up to 500 records, and each request accepts all records of the previous response.
public final class ShareClient extends LoadClient {
    private static final int PARTITION = 0;
    private static final int WAIT_MS = 500;
    private static final int RECORDS_MAX = 500;
    private static final byte ACCEPT = 1;

    private final Topic topic;
    private final String group;
    private final int responseBytesMax;
    private final String member = UUID.randomUUID().toString();
    private final Deliveries deliveries;
    // The records acquired by the last response.
    private List<AcquiredRecords> acquired = List.of();
    private int sessionEpoch;

    /// @param responseBytesMax the value of `fetch.max.bytes`
    /// @param deliveries the delivery tracker shared by the whole group
    public ShareClient(
            LoadLoop loop,
            Tally tally,
            Topic topic,
            String group,
            int responseBytesMax,
            Deliveries deliveries) {
        super(loop, topic.port(PARTITION), tally);
        this.topic = topic;
        this.group = group;
        this.responseBytesMax = responseBytesMax;
        this.deliveries = deliveries;
    }

    @Override
    ByteBuffer next() {
        List<AcknowledgementBatch> accepted = new ArrayList<>(acquired.size());
        for (AcquiredRecords each : acquired) {
            accepted.add(
                    new AcknowledgementBatch()
                            .firstOffset(each.firstOffset())
                            .lastOffset(each.lastOffset())
                            .acknowledgeTypes(List.of(ACCEPT)));
        }
        acquired = List.of();
        List<FetchTopic> topics = List.of();
        if (sessionEpoch == 0 || !accepted.isEmpty()) {
            var partition =
                    new FetchPartition().partitionIndex(PARTITION).acknowledgementBatches(accepted);
            topics = List.of(new FetchTopic().topicId(topic.id()).partitions(List.of(partition)));
        }
        return Frames.request(
                Apis.SHARE_FETCH,
                new ShareFetchRequest()
                        .groupId(group)
                        .memberId(member)
                        .shareSessionEpoch(sessionEpoch++)
                        .maxWaitMs(WAIT_MS)
                        .minBytes(1)
                        .maxBytes(responseBytesMax)
                        .maxRecords(RECORDS_MAX)
                        .batchSize(RECORDS_MAX)
                        .topics(topics));
    }

    @Override
    void onResponse(ByteBuf body, long dueNanos, long nanos) {
        ShareFetchResponse response = Frames.response(Apis.SHARE_FETCH, body);
        if (response.errorCode() != 0) {
            tally().onError("ShareFetch: error code " + response.errorCode());
            return;
        }
        long records = 0;
        for (var each : response.responses()) {
            for (var partition : each.partitions()) {
                if (partition.errorCode() != 0 || partition.acknowledgeErrorCode() != 0) {
                    tally().onError(
                                    "ShareFetch: error code %d, acknowledgement error code %d"
                                            .formatted(
                                                    partition.errorCode(),
                                                    partition.acknowledgeErrorCode()));
                    return;
                }
                acquired = partition.acquiredRecords();
                for (AcquiredRecords range : acquired) {
                    deliveries.add(range.firstOffset(), range.lastOffset());
                    records += range.lastOffset() - range.firstOffset() + 1;
                }
            }
        }
        tally().onCompleted(body.capacity(), records);
    }
}
