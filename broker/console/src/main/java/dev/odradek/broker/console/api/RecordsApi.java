package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.getAsync;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.WRITE;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.record.KeyHash;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Console operations that read records as a consumer would, and produce single records.
public final class RecordsApi {
    private static final int LIMIT_MAX = 500;
    private static final int DEFAULT_LIMIT = 100;
    private static final int WAIT_MS_MAX = 5_000;

    /// The maximum time that a fetch waits on another broker. It is short because the fetches of
    /// other console users to that broker queue behind it.
    private static final int REMOTE_WAIT_MS_MAX = 500;

    static final int PARTITIONS_MAX = 100;

    /// The maximum total size of keys, values and headers in one response.
    private static final int SHOWN_BYTES_MAX = 1024 * 1024;

    private static final int FETCH_BYTES_MAX = 2 * 1024 * 1024;

    /// The maximum number of fetches per partition to fill one response.
    private static final int FETCHES_MAX = 8;

    /// The number of fetches without a result after which a download from remote storage is no
    /// longer awaited. Each waits for `remote.fetch.max.wait.ms`.
    private static final int EMPTY_FETCHES_MAX = 20;

    private static final short ACKS_ALL = -1;
    private static final int PRODUCE_MS_MAX = 10_000;

    private final ConsoleNode node;
    private final ConsolePermissions permissions;
    private final Topics topics;
    private final Offsets offsets;
    private final NodeRequests requests;
    private final RandomGenerator random;

    public RecordsApi(
            ConsoleNode node,
            ConsolePermissions permissions,
            Topics topics,
            Offsets offsets,
            NodeRequests requests,
            RandomGenerator random) {
        this.node = node;
        this.permissions = permissions;
        this.topics = topics;
        this.offsets = offsets;
        this.requests = requests;
        this.random = random;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                getAsync("records", this::read, to(DESCRIBE, TOPIC), to(READ, TOPIC)),
                post("records/produce", this::produce, to(DESCRIBE, TOPIC), to(WRITE, TOPIC)));
    }

    private CompletableFuture<JsonObject> read(ConsoleUser user, Input input) {
        TopicImage topic = topics.find(user, input.text("topic"));
        permissions.require(user, READ, TOPIC, topic.name());
        int limit = input.count("limit", 1, LIMIT_MAX, DEFAULT_LIMIT);
        int waitMs = input.count("maxWaitMs", 0, WAIT_MS_MAX, 0);
        boolean isSinglePartition = input.has("partition");
        boolean isLast = input.has("last");
        Map<Integer, Long> from = from(user, topic, input, limit);
        var reads = new TreeMap<Integer, FetchedRecords>();
        from.forEach((partition, offset) ->
                reads.put(
                        partition,
                        new FetchedRecords(
                                topic.name(),
                                partition,
                                offset,
                                limit,
                                SHOWN_BYTES_MAX / Math.max(1, from.size()),
                                isLast)));
        return fetchAsync(user, topic, reads, waitMs)
                .thenApply(_ -> {
                    for (int i = 1;
                            i < FETCHES_MAX && fetch(user, topic, reads, FetchedRecords::needsMore);
                            i++) {
                        // Fetch until the response is full or no records remain.
                    }
                    awaitDownloads(user, topic, reads);
                    if (isSinglePartition) {
                        return singlePartitionResponse(reads.firstEntry().getValue());
                    }
                    return isLast
                            ? RecordMerge.last(reads.values(), limit)
                            : RecordMerge.first(reads.values(), limit);
                });
    }

    // Start offsets.

    private Map<Integer, Long> from(ConsoleUser user, TopicImage topic, Input input, int limit) {
        if (input.has("from")) {
            return parseOffsets(input.text("from"));
        }
        Collection<Integer> partitions =
                input.has("partition")
                        ? List.of((int) input.number("partition", 0, Integer.MAX_VALUE))
                        : topic.partitions().keySet();
        checkCount(partitions.size());
        var from = new HashMap<Integer, Long>();
        if (input.has("offset")) {
            if (!input.has("partition")) {
                throw ConsoleException.badRequest("offset requires a partition");
            }
            long offset = input.number("offset", 0, Long.MAX_VALUE);
            partitions.forEach(each -> from.put(each, offset));
            return from;
        }
        Map<Integer, Long> ends = offsets.at(user, topic, partitions, OffsetForTime.LATEST);
        if (input.has("time")) {
            long timestampMs = input.number("time", 0, Long.MAX_VALUE);
            from.putAll(ends);
            from.putAll(offsets.at(user, topic, partitions, timestampMs));
            return from;
        }
        long last = input.number("last", 0, LIMIT_MAX, limit);
        Map<Integer, Long> starts = offsets.at(user, topic, partitions, OffsetForTime.EARLIEST);
        ends.forEach((partition, end) ->
                from.put(partition, Math.max(starts.getOrDefault(partition, 0L), end - last)));
        return from;
    }

    private static void checkCount(int partitions) {
        if (partitions > PARTITIONS_MAX) {
            throw ConsoleException.badRequest(
                    "Records can be shown for at most "
                            + PARTITIONS_MAX
                            + " partitions at a time; select a partition");
        }
    }

    /// @param text partition:offset pairs, such as `0:12,1:40`
    private static Map<Integer, Long> parseOffsets(String text) {
        var from = new HashMap<Integer, Long>();
        for (String pair : text.split(",", -1)) {
            int colon = pair.indexOf(':');
            try {
                int partition = Integer.parseInt(pair, 0, Math.max(0, colon), 10);
                long offset = Long.parseLong(pair, colon + 1, pair.length(), 10);
                if (partition >= 0 && offset >= 0) {
                    from.put(partition, offset);
                    continue;
                }
            } catch (NumberFormatException _) {
                // Reported below.
            }
            throw ConsoleException.badRequest(
                    "from must be a list of partition:offset pairs, such as 0:12,1:40");
        }
        checkCount(from.size());
        return from;
    }

    // Fetches.

    /// Sends the first fetch, which may wait for records.
    private CompletableFuture<?> fetchAsync(
            ConsoleUser user, TopicImage topic, Map<Integer, FetchedRecords> reads, int waitMs) {
        Map<Integer, List<Integer>> byLeader = Offsets.byLeader(topic, reads.keySet());
        List<CompletableFuture<?>> fetches = new ArrayList<>();
        byLeader.forEach((leader, partitions) -> {
            boolean isAlone = leader == node.nodeId() && byLeader.size() == 1;
            int thisWaitMs = isAlone ? waitMs : Math.min(waitMs, REMOTE_WAIT_MS_MAX);
            fetches.add(
                    requests.callAsync(
                                    leader,
                                    user,
                                    Apis.FETCH,
                                    request(topic, reads, partitions, thisWaitMs),
                                    thisWaitMs)
                            .thenAccept(response -> addResponse(response, reads)));
        });
        return CompletableFuture.allOf(fetches.toArray(CompletableFuture[]::new));
    }

    /// Fetches until every partition has its first records. A fetch does not wait for remote
    /// storage while other partitions have records, and the merged view would then omit a
    /// partition.
    private void awaitDownloads(
            ConsoleUser user, TopicImage topic, Map<Integer, FetchedRecords> reads) {
        long waiting = countWaiting(reads);
        int emptyFetches = 0;
        while (fetch(user, topic, reads, FetchedRecords::isWaiting)) {
            long stillWaiting = countWaiting(reads);
            if (stillWaiting == waiting && ++emptyFetches == EMPTY_FETCHES_MAX) {
                throw ConsoleException.of(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "The records of %s have not arrived from remote storage yet; try again"
                                .formatted(topic.name()));
            }
            waiting = stillWaiting;
        }
    }

    private static long countWaiting(Map<Integer, FetchedRecords> reads) {
        return reads.values().stream().filter(FetchedRecords::isWaiting).count();
    }

    /// Fetches again for the partitions that match.
    ///
    /// @return whether any partition matched
    private boolean fetch(
            ConsoleUser user,
            TopicImage topic,
            Map<Integer, FetchedRecords> reads,
            Predicate<FetchedRecords> isOpen) {
        List<Integer> open =
                reads.values().stream().filter(isOpen).map(FetchedRecords::partition).toList();
        Offsets.byLeader(topic, open)
                .forEach((leader, partitions) ->
                        addResponse(
                                requests.callBroker(
                                        leader,
                                        user,
                                        Apis.FETCH,
                                        request(topic, reads, partitions, 0)),
                                reads));
        return !open.isEmpty();
    }

    private static FetchRequest request(
            TopicImage topic,
            Map<Integer, FetchedRecords> reads,
            List<Integer> partitions,
            int waitMs) {
        var fetchTopic = new FetchTopic().topic(topic.name()).topicId(topic.id());
        for (int partition : partitions) {
            FetchedRecords read = reads.get(partition);
            if (read != null) {
                fetchTopic
                        .partitions()
                        .add(
                                new FetchPartition()
                                        .partition(partition)
                                        .fetchOffset(read.nextOffset())
                                        .partitionMaxBytes(FETCH_BYTES_MAX / partitions.size()));
            }
        }
        var request =
                new FetchRequest()
                        .maxWaitMs(waitMs)
                        .minBytes(waitMs == 0 ? 0 : 1)
                        .maxBytes(FETCH_BYTES_MAX)
                        // No fetch session.
                        .sessionEpoch(-1);
        request.topics().add(fetchTopic);
        return request;
    }

    /// Adds the records of a fetch response to `reads`. Synchronized because responses from several
    /// leaders may arrive concurrently.
    private static void addResponse(FetchResponse response, Map<Integer, FetchedRecords> reads) {
        ConsoleException.check(response.errorCode(), null);
        synchronized (reads) {
            for (var topic : response.responses()) {
                for (var partition : topic.partitions()) {
                    FetchedRecords read = reads.get(partition.partitionIndex());
                    if (read != null) {
                        read.add(partition);
                    }
                }
            }
        }
    }

    // Responses.

    private static JsonObject singlePartitionResponse(FetchedRecords read) {
        return new JsonObject()
                .with("records", read.items().stream().map(FetchedRecords.Item::json).toList())
                .with("nextOffset", read.nextOffset())
                .with("start", read.start())
                .with("end", read.end());
    }

    // Producing.

    private JsonObject produce(ConsoleUser user, Input input) {
        TopicImage topic = topics.find(user, input.text("topic"));
        permissions.require(user, WRITE, TOPIC, topic.name());
        byte[] key = RecordText.bytes(input, "key");
        int partition = partition(topic, input, key);
        int leader = Offsets.byLeader(topic, List.of(partition)).keySet().iterator().next();
        List<RecordHeader> headers = new ArrayList<>();
        for (Input header : input.objects("headers")) {
            headers.add(new RecordHeader(header.text("key"), RecordText.bytes(header, "value")));
        }
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            builder.append(
                    0, node.clock().wallMs(), key, RecordText.bytes(input, "value"), headers);
            builder.finish();
        }
        var data = new TopicProduceData().name(topic.name()).topicId(topic.id());
        data.partitionData()
                .add(
                        new PartitionProduceData()
                                .index(partition)
                                .records(new BufferedRecords(batch)));
        var request = new ProduceRequest().acks(ACKS_ALL).timeoutMs(PRODUCE_MS_MAX);
        request.topicData().add(data);
        var result =
                requests.callBroker(leader, user, Apis.PRODUCE, request)
                        .responses()
                        .getFirst()
                        .partitionResponses()
                        .getFirst();
        String reason =
                result.recordErrors().isEmpty()
                        ? result.errorMessage()
                        : result.recordErrors().getFirst().batchIndexErrorMessage();
        ConsoleException.check(result.errorCode(), reason);
        return new JsonObject().with("partition", partition).with("offset", result.baseOffset());
    }

    /// Returns the requested partition, or else chooses one as Kafka's producers do: by key hash,
    /// or at random without a key.
    private int partition(TopicImage topic, Input input, byte @Nullable [] key) {
        int count = topic.partitions().size();
        if (input.has("partition")) {
            return (int) input.number("partition", 0, Integer.MAX_VALUE);
        }
        if (count == 0) {
            throw ConsoleException.of(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, topic.name() + " has no partitions");
        }
        return key == null ? random.nextInt(count) : KeyHash.partitionOf(key, count);
    }
}
