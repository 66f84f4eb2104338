package dev.odradek.benchmarks.load;

import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A consumer without a group that fetches like the Java consumer: one request in flight, a fetch
/// session (KIP-227) and the default limits. It reads each partition from the beginning and checks
/// that no offset is skipped or repeated.
public final class FetchClient extends LoadClient {
    private static final int WAIT_MS = 500;
    private static final int RESPONSE_BYTES_MAX = 50 * 1024 * 1024;
    private static final int PARTITION_BYTES_MAX = 1024 * 1024;
    private static final int ANY_EPOCH = -1;

    private final Topic topic;
    private final int minBytes;
    private final Delivery delivery;
    private final SortedMap<Integer, Long> offsets = new TreeMap<>();
    // Fetch offsets that have changed since the last request of the session.
    private final SortedMap<Integer, Long> changedOffsets = new TreeMap<>();
    private int sessionId;
    private int sessionEpoch;

    /// Notified of each received batch, on the [LoadLoop] thread.
    @FunctionalInterface
    public interface Delivery {
        void onBatch(int partition, long baseOffset, long nanos);
    }

    /// @param partitions the partitions to read, all led by the same broker
    /// @param minBytes the value of `fetch.min.bytes`
    public FetchClient(
            LoadLoop loop,
            Tally tally,
            Topic topic,
            List<Integer> partitions,
            int minBytes,
            Delivery delivery) {
        super(loop, topic.port(partitions.getFirst()), tally);
        this.topic = topic;
        this.minBytes = minBytes;
        this.delivery = delivery;
        partitions.forEach(partition -> offsets.put(partition, 0L));
        changedOffsets.putAll(offsets);
    }

    @Override
    ByteBuffer next() {
        List<FetchPartition> partitions = new ArrayList<>();
        changedOffsets.forEach((partition, offset) ->
                partitions.add(
                        new FetchPartition()
                                .partition(partition)
                                .currentLeaderEpoch(ANY_EPOCH)
                                .fetchOffset(offset)
                                .lastFetchedEpoch(ANY_EPOCH)
                                .logStartOffset(-1)
                                .partitionMaxBytes(PARTITION_BYTES_MAX)));
        changedOffsets.clear();
        var request =
                new FetchRequest()
                        .maxWaitMs(WAIT_MS)
                        .minBytes(minBytes)
                        .maxBytes(RESPONSE_BYTES_MAX)
                        .sessionId(sessionId)
                        .sessionEpoch(sessionEpoch)
                        .topics(
                                partitions.isEmpty()
                                        ? List.of()
                                        : List.of(
                                                new FetchTopic()
                                                        .topicId(topic.id())
                                                        .partitions(partitions)));
        sessionEpoch++;
        return Frames.request(Apis.FETCH, request);
    }

    @Override
    void onResponse(ByteBuf body, long dueNanos, long nanos) {
        FetchResponse response = Frames.response(Apis.FETCH, body);
        if (response.errorCode() != 0) {
            tally().onError("Fetch: error code " + response.errorCode());
            return;
        }
        sessionId = response.sessionId();
        int bytes = 0;
        long records = 0;
        for (FetchableTopicResponse each : response.responses()) {
            for (PartitionData partition : each.partitions()) {
                if (partition.errorCode() != 0) {
                    tally().onError("Fetch: error code " + partition.errorCode());
                } else if (partition.records() instanceof BufferedRecords(ByteBuf batches)) {
                    CompleteBatches complete = read(partition.partitionIndex(), batches, nanos);
                    bytes += complete.bytes();
                    records += complete.records();
                }
            }
        }
        tally().onCompleted(bytes, records);
    }

    /// The total size of the complete batches in a response. A truncated batch is fetched again.
    private record CompleteBatches(int bytes, long records) {}

    /// Iterates over the batches, reading only their headers.
    private CompleteBatches read(int partition, ByteBuf batches, long nanos) {
        long before = offsets.getOrDefault(partition, 0L);
        long next = before;
        int at = batches.readerIndex();
        while (batches.writerIndex() - at >= BatchLayout.HEADER_BYTES) {
            int sizeBytes = BatchLayout.PREFIX_BYTES + batches.getInt(at + BatchLayout.LENGTH_AT);
            if (batches.writerIndex() - at < sizeBytes) {
                break;
            }
            long base = batches.getLong(at + BatchLayout.BASE_OFFSET_AT);
            long last = base + batches.getInt(at + BatchLayout.LAST_OFFSET_DELTA_AT);
            if (base > next || last < next) {
                tally().onError(
                                "received offsets %d to %d, but expected offset %d"
                                        .formatted(base, last, next));
            }
            next = last + 1;
            delivery.onBatch(partition, base, nanos);
            at += sizeBytes;
        }
        offsets.put(partition, next);
        changedOffsets.put(partition, next);
        return new CompleteBatches(at - batches.readerIndex(), next - before);
    }
}
