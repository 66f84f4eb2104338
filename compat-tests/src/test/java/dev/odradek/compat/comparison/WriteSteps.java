package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Compares Produce, transactions and DeleteRecords.
final class WriteSteps {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    /// Timestamps are this far from a whole number of hours ago, and so from every drawn limit. The
    /// moment at which a broker checks one then makes no difference.
    private static final long OFF_THE_HOUR_MS = Duration.ofMinutes(22).toMillis();

    private static final int MARKER_BYTES = 78;
    private static final int BATCH_BYTES_MAX = 1_100_000;

    /// The producer of the open transaction.
    private record Transaction(Log log, long producerId, int epoch) {}

    private final Clusters clusters;
    private final Comparison comparison;
    private final Dice dice;
    private final Configs broker;
    private final String transactionalId;
    private final long startMs = System.currentTimeMillis();
    private @Nullable Transaction open;

    WriteSteps(Clusters clusters, Comparison comparison, Dice dice, Configs broker, long seed) {
        this.clusters = clusters;
        this.comparison = comparison;
        this.dice = dice;
        this.broker = broker;
        this.transactionalId = "producer-" + seed;
    }

    /// Writes batches whose timestamps ascend by hours. The first log also gets transactions, the
    /// last of which may stay open.
    void produce(List<Log> logs) {
        initProducer("probe", dice.near(broker.number("transaction.max.timeout.ms")));
        for (Log log : logs) {
            // Depending on its limits, a follower may wait before each batch.
            for (int hours = dice.below(log.isReplicated() ? 5 : 10); hours > 0; hours--) {
                if (log.equals(logs.getFirst()) && acceptsMarkers(log) && dice.oneIn(3)) {
                    endTransaction();
                    beginTransaction(log, timestamp(log, hours));
                } else {
                    int version = clusters.anyVersion(dice, "Produce");
                    send(log, version, timestamp(log, hours), null);
                }
            }
        }
        logs.forEach(this::awaitCommit);
    }

    /// Kafka validates a marker like any batch, and never ends a transaction whose marker it
    /// rejects.
    private static boolean acceptsMarkers(Log log) {
        return log.configs().number("message.timestamp.before.max.ms") > OFF_THE_HOUR_MS / 2
                && log.configs().number("max.message.bytes") >= MARKER_BYTES;
    }

    void deleteRecords(List<Log> logs) {
        Log log = dice.pick(logs);
        long offset = dice.number(-1, 0, 1, log.endOffset() / 2, log.endOffset() + 1);
        Map<String, ?> partition = Map.of("partitionIndex", log.partition(), "offset", offset);
        JsonNode response =
                comparison.compare(
                        new Request(
                                "DeleteRecords",
                                clusters.anyVersion(dice, "DeleteRecords"),
                                Map.of(
                                        "topics", log.inTopics(partition),
                                        "timeoutMs", Side.TIMEOUT.toMillis())));
        log.onDeletedBefore(response.findPath("lowWatermark").asLong());
    }

    private long timestamp(Log log, int hours) {
        if (dice.oneIn(15)) {
            return dice.number(RecordBatch.NO_TIMESTAMP, startMs + HOUR_MS + OFF_THE_HOUR_MS);
        }
        long ageMs = hours * HOUR_MS - OFF_THE_HOUR_MS;
        boolean isTooOld = ageMs > log.configs().number("message.timestamp.before.max.ms");
        return isTooOld && !dice.oneIn(4) ? startMs + OFF_THE_HOUR_MS : startMs - ageMs;
    }

    private JsonNode initProducer(String suffix, long timeoutMs) {
        return comparison.compare(
                new Request(
                        "InitProducerId",
                        clusters.anyVersion(dice, "InitProducerId"),
                        Map.of(
                                "transactionalId",
                                transactionalId + suffix,
                                "transactionTimeoutMs",
                                timeoutMs)));
    }

    private void beginTransaction(Log log, long timestamp) {
        JsonNode producer = initProducer("", Duration.ofMinutes(10).toMillis());
        if (!Side.succeeded(producer)) {
            return;
        }
        var transaction =
                new Transaction(
                        log,
                        producer.path("producerId").asLong(),
                        producer.path("producerEpoch").asInt());
        var topics = List.of(Map.of("name", log.topic(), "partitions", List.of(log.partition())));
        comparison.compare(
                new Request(
                        "AddPartitionsToTxn",
                        dice.below(4),
                        Map.of(
                                "v3AndBelowTransactionalId",
                                transactionalId,
                                "v3AndBelowProducerId",
                                transaction.producerId(),
                                "v3AndBelowProducerEpoch",
                                transaction.epoch(),
                                "v3AndBelowTopics",
                                topics)));
        open = transaction;
        log.onTransaction();
        send(log, clusters.anyVersion(dice, "Produce", 3, 11), timestamp, transaction);
    }

    /// Commits or aborts the open transaction, and waits for its marker.
    void endTransaction() {
        if (open instanceof Transaction(Log log, long producerId, int epoch)) {
            open = null;
            Request end =
                    new Request(
                            "EndTxn",
                            clusters.anyVersion(dice, "EndTxn", 0, 4),
                            Map.of(
                                    "transactionalId", transactionalId,
                                    "producerId", producerId,
                                    "producerEpoch", epoch,
                                    "committed", dice.oneIn(2)));
            comparison.compare(end);
            log.onAppended(1);
            awaitEnd(log, log.listOffsets(clusters, -1).with("isolationLevel", 1));
        }
    }

    private void send(Log log, int version, long timestamp, @Nullable Transaction transaction) {
        int count = (int) dice.number(1, 1, 2, 10);
        byte[] batch = batch(log, version, count, timestamp, transaction);
        Request request =
                new Request("Produce", version, fields(log.topic(), log.partition(), batch))
                        .with("acks", dice.oneIn(4) ? -1 : 1);
        Consumer<ObjectNode> mask =
                response -> {
                    for (JsonNode result : response.findParents("logAppendTimeMs")) {
                        boolean isSet = result.path("logAppendTimeMs").asLong() >= 0;
                        ((ObjectNode) result).put("logAppendTimeMs", isSet);
                    }
                    // Kafka 4.4.0 lists all invalid records, and later releases the first three.
                    for (JsonNode errors : response.findValues("recordErrors")) {
                        while (errors.size() > 3) {
                            ((ArrayNode) errors).remove(3);
                        }
                    }
                };
        boolean isAccepted =
                Side.succeeded(
                        comparison.compare(
                                transaction == null
                                        ? request
                                        : request.with("transactionalId", transactionalId),
                                mask.andThen(Comparison.without("batchIndexErrorMessage"))));
        if (isAccepted) {
            log.onAppended(count);
        }
    }

    private byte[] batch(
            Log log, int version, int count, long timestamp, @Nullable Transaction transaction) {
        byte magic = (byte) Math.clamp(version - 1, 0, 2);
        // Kafka 3.9 disconnects an old consumer that meets zstd after other batches.
        List<String> codecs =
                clusters.isLegacy()
                        ? List.of("gzip", "snappy", "lz4")
                        : List.of("gzip", "snappy", "lz4", "zstd");
        int limit = (int) Math.min(log.configs().number("max.message.bytes"), BATCH_BYTES_MAX);
        boolean isAtLimit = dice.oneIn(10);
        Compression compression =
                Compression.of(isAtLimit || dice.oneIn(2) ? "none" : dice.pick(codecs)).build();
        int sizeBytes =
                isAtLimit ? dice.near(limit) : (int) dice.number(0, 300, 1_000, 10_000, 100_000);
        byte[] key = dice.oneIn(10) ? null : dice.bytes(4);
        // Half of each value compresses well.
        byte[] content = Arrays.copyOf(dice.bytes(sizeBytes / count / 2), sizeBytes);

        int[] lengths = new int[count];
        Arrays.fill(lengths, sizeBytes / count);
        byte[] batch = {};
        // The second and third pass subtract the overhead, whose varints depend on the lengths.
        for (int pass = 0; pass < (isAtLimit ? 3 : 1); pass++) {
            if (pass > 0) {
                lengths[0] = Math.max(0, lengths[0] + sizeBytes - batch.length);
            }
            SimpleRecord[] records = new SimpleRecord[count];
            Arrays.setAll(
                    records,
                    i ->
                            new SimpleRecord(
                                    timestamp < 0 ? timestamp : timestamp + i,
                                    key,
                                    Arrays.copyOf(content, lengths[i])));
            batch = encode(magic, compression, records, transaction);
        }
        return batch;
    }

    /// Returns a request that appends one uncompressed record to partition 0.
    static Request plainProduce(Clusters clusters, String topic, long timestamp, int valueBytes) {
        SimpleRecord[] records = {new SimpleRecord(timestamp, new byte[valueBytes])};
        byte[] batch = encode(RecordBatch.CURRENT_MAGIC_VALUE, Compression.NONE, records, null);
        return clusters.latest("Produce", fields(topic, 0, batch));
    }

    private static Map<String, ?> fields(String topic, int partition, byte[] batch) {
        var partitions = List.of(Map.of("index", partition, "records", batch));
        var topics = List.of(Map.of("name", topic, "topicId", topic, "partitionData", partitions));
        return Map.of("acks", 1, "timeoutMs", Side.TIMEOUT.toMillis(), "topicData", topics);
    }

    private static byte[] encode(
            byte magic,
            Compression compression,
            SimpleRecord[] records,
            @Nullable Transaction transaction) {
        ByteBuffer bytes =
                (transaction == null
                                ? MemoryRecords.withRecords(
                                        magic, 0, compression, TimestampType.CREATE_TIME, records)
                                : MemoryRecords.withTransactionalRecords(
                                        compression,
                                        transaction.producerId(),
                                        (short) transaction.epoch(),
                                        0,
                                        records))
                        .buffer();
        return Utils.toArray(bytes);
    }

    /// Waits for the high watermark, unless too few replicas are in sync for it to advance.
    private void awaitCommit(Log log) {
        if (clusters.isFollowerUp()
                || !log.isReplicated()
                || log.configs().number("min.insync.replicas") == 1) {
            awaitEnd(log, log.listOffsets(clusters, -1));
        }
    }

    private void awaitEnd(Log log, Request latest) {
        clusters.each(side ->
                side.await(
                        "offset %d of %s".formatted(log.endOffset(), log),
                        latest,
                        response -> response.findPath("offset").asLong() == log.endOffset()));
    }
}
