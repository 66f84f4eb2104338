package dev.odradek.compat.comparison;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Requests for partition 0 of a topic, as a [RawClient] sends them.
final class Requests {
    /// A request that misses its event waits longer than the test does.
    private static final long WAIT_MS = 2 * Side.TIMEOUT.toMillis();

    private static final int FETCH_BYTES_MAX = 1 << 20;

    private Requests() {}

    /// Writes one record with `acks=all`.
    static Request produce(String topic, int valueBytes) {
        var record = new SimpleRecord(System.currentTimeMillis(), new byte[valueBytes]);
        var batch = MemoryRecords.withRecords(Compression.NONE, record);
        var partitions = List.of(Map.of("index", 0, "records", Utils.toArray(batch.buffer())));
        var topics = List.of(Map.of("name", topic, "partitionData", partitions));
        return new Request(
                "Produce", 9, Map.of("acks", -1, "timeoutMs", WAIT_MS, "topicData", topics));
    }

    static Request fetch(String topic, long offset, int minBytes) {
        var partitions =
                List.of(
                        Map.of(
                                "partition",
                                0,
                                "fetchOffset",
                                offset,
                                "partitionMaxBytes",
                                FETCH_BYTES_MAX));
        var topics = List.of(Map.of("topic", topic, "partitions", partitions));
        return new Request(
                "Fetch", 12, Map.of("maxWaitMs", WAIT_MS, "minBytes", minBytes, "topics", topics));
    }

    static Request endOffset(String topic) {
        var partitions = List.of(Map.of("partitionIndex", 0, "timestamp", -1));
        var topics = List.of(Map.of("name", topic, "partitions", partitions));
        return new Request("ListOffsets", 7, Map.of("replicaId", -1, "topics", topics));
    }

    static Request commit(String group, String topic, long offset) {
        var partitions = List.of(Map.of("partitionIndex", 0, "committedOffset", offset));
        var topics = List.of(Map.of("name", topic, "partitions", partitions));
        return new Request("OffsetCommit", 8, Map.of("groupId", group, "topics", topics));
    }

    static Request offsetFetch(String group, String topic) {
        var topics = List.of(Map.of("name", topic, "partitionIndexes", List.of(0)));
        return new Request("OffsetFetch", 7, Map.of("groupId", group, "topics", topics));
    }
}
