package dev.odradek.compat.recovery;

import dev.odradek.compat.harness.Node;
import dev.odradek.compat.hostile.Stored;
import dev.odradek.compat.hostile.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// The records that a consumer gets from the start of a partition, each as `offset:value`. Unlike
/// Kafka's consumer, the reader shows an error instead of retrying.
///
/// @param error what has stopped it before the end, or NONE
record Served(List<String> records, Errors error) {
    private static final short FETCH_VERSION = 11;

    static Served read(Node node, Admin admin, TopicPartition partition, IsolationLevel isolation)
            throws Exception {
        long offset =
                admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                        .partitionResult(partition)
                        .get()
                        .offset();
        var records = new ArrayList<String>();
        try (var wire = new Wire(node.port())) {
            while (true) {
                FetchResponseData.PartitionData data = fetch(wire, partition, offset, isolation);
                long next = data.errorCode() == 0 ? consume(data, offset, records) : offset;
                if (next == offset) {
                    return new Served(records, Errors.forCode(data.errorCode()));
                }
                offset = next;
            }
        }
    }

    /// Returns the records of aborted transactions, or all others.
    List<String> records(boolean aborted) {
        return records.stream().filter(each -> each.contains(Content.ABORTED) == aborted).toList();
    }

    /// @return the offset of the next fetch
    private static long consume(
            FetchResponseData.PartitionData data, long offset, List<String> records) {
        var aborted =
                new ArrayList<>(
                        Objects.requireNonNullElse(
                                data.abortedTransactions(),
                                List.<FetchResponseData.AbortedTransaction>of()));
        long next = offset;
        for (RecordBatch batch : ((MemoryRecords) data.records()).batches()) {
            Predicate<FetchResponseData.AbortedTransaction> hasBegun =
                    each ->
                            each.producerId() == batch.producerId()
                                    && each.firstOffset() <= batch.lastOffset();
            for (var record : batch) {
                if (batch.isControlBatch()) {
                    if (ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                        aborted.removeIf(hasBegun);
                    }
                } else if (record.offset() >= offset
                        && record.hasValue()
                        && aborted.stream().noneMatch(hasBegun)) {
                    records.add(
                            record.offset()
                                    + ":"
                                    + StandardCharsets.ISO_8859_1.decode(record.value()));
                }
            }
            next = Math.max(next, batch.nextOffset());
        }
        return next;
    }

    private static FetchResponseData.PartitionData fetch(
            Wire wire, TopicPartition id, long offset, IsolationLevel isolation)
            throws IOException {
        var partition =
                new FetchRequestData.FetchPartition()
                        .setPartition(id.partition())
                        .setPartitionMaxBytes(1_000_000)
                        .setFetchOffset(offset);
        var topic =
                new FetchRequestData.FetchTopic()
                        .setTopic(id.topic())
                        .setPartitions(List.of(partition));
        var request =
                new FetchRequestData()
                        .setReplicaId(-1)
                        .setIsolationLevel(isolation.id())
                        .setTopics(List.of(topic));
        ByteBuffer response =
                Stored.exchange(wire, Wire.frame(ApiKeys.FETCH, FETCH_VERSION, request));
        return new FetchResponseData(new ByteBufferAccessor(response), FETCH_VERSION)
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }
}
