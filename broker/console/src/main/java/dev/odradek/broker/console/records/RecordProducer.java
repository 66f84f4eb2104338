package dev.odradek.broker.console.records;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.records.RecordContent.Header;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.Murmur2;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Produces single records: new ones, and copies of stored ones.
public final class RecordProducer {
    private static final short ACKS_ALL = -1;
    private static final int PRODUCE_MS_MAX = 10_000;

    private final ConsoleNode node;
    private final NodeRequests requests;
    private final SchemaEncoder encoder;
    private final RandomGenerator random;

    public RecordProducer(
            ConsoleNode node,
            NodeRequests requests,
            SchemaEncoder encoder,
            RandomGenerator random) {
        this.node = node;
        this.requests = requests;
        this.encoder = encoder;
        this.random = random;
    }

    /// Produces the input's `key`, `value` and `headers`.
    public JsonObject produce(ConsoleUser user, TopicImage topic, Input input) {
        var empty = new RecordContent(null, null, List.of(), 0);
        return send(user, topic, input, edit(empty, user, topic, input), Compression.NONE);
    }

    /// Produces a copy of a stored record, with the current time. Parts that the input does not
    /// replace keep their bytes, and never pass through the browser.
    ///
    /// @param source the leaders of the topic of the stored record, which the input's `source`
    ///   names
    public JsonObject resend(
            ConsoleUser user, TopicImage topic, Input input, PartitionLeaders source) {
        ScannedRecord original = RecordLookup.find(source, input.object("source"), Decoding.NONE);
        if (original.damage() != null) {
            throw ConsoleException.badRequest(
                    "The record cannot be resent because its batch cannot be read: "
                            + original.damage());
        }
        RecordContent content = edit(original.content(), user, topic, input);
        if (content.isTruncated()) {
            throw ConsoleException.badRequest(
                    "The record is too large for the console; resend it with a Kafka client");
        }
        requireExactHeaderKeys(original.content(), content);
        // The record may fit into `max.message.bytes` only when it is compressed.
        return send(user, topic, input, content, original.batch().compression());
    }

    static void requireExactHeaderKeys(RecordContent original, RecordContent copy) {
        Set<String> kept = copy.headers().stream().map(Header::key).collect(Collectors.toSet());
        if (original.headers().stream()
                .anyMatch(each -> each.isKeyMalformed() && kept.contains(each.key()))) {
            throw ConsoleException.badRequest(
                    "A header name is not valid UTF-8 and cannot be copied; rename or remove that header");
        }
    }

    /// Replaces the parts that the input has. A part that is explicitly null becomes null.
    private RecordContent edit(
            RecordContent content, ConsoleUser user, TopicImage topic, Input input) {
        Set<String> given = input.fields().keySet();
        return new RecordContent(
                given.contains("key") ? parse(user, topic, input, "key") : content.key(),
                given.contains("value") ? parse(user, topic, input, "value") : content.value(),
                given.contains("headers") ? parseHeaders(input) : content.headers(),
                given.contains("headers") ? 0 : content.omittedHeaders());
    }

    /// Also accepts `{"json":"..."}`, for the topic's schema.
    private @Nullable RecordData parse(
            ConsoleUser user, TopicImage topic, Input input, String part) {
        if (!input.object(part).has("json")) {
            return RecordData.parse(input, part);
        }
        byte[] bytes = encoder.encode(user, topic.name(), part, input.object(part));
        return new RecordData(bytes, bytes.length, null);
    }

    private static List<Header> parseHeaders(Input input) {
        var headers = new ArrayList<Header>();
        for (Input header : input.objects("headers")) {
            String name = header.textOrNull("key");
            if (name == null) {
                throw ConsoleException.badRequest("The key of a header is missing");
            }
            headers.add(new Header(name, false, RecordData.parse(header, "value")));
        }
        return headers;
    }

    private JsonObject send(
            ConsoleUser user,
            TopicImage topic,
            Input input,
            RecordContent content,
            Compression compression) {
        int partition = partition(topic, input, bytes(content.key()));
        int leader = Offsets.byLeader(topic, List.of(partition)).keySet().iterator().next();
        var data = new TopicProduceData().name(topic.name()).topicId(topic.id());
        data.partitionData()
                .add(
                        new PartitionProduceData()
                                .index(partition)
                                .records(batch(content, compression)));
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

    private BufferedRecords batch(RecordContent content, Compression compression) {
        var headers = new EncodedHeaders();
        content.headers().forEach(each -> headers.addBytes(each.key(), bytes(each.value())));
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.of(compression))) {
            builder.append(
                    0,
                    node.clock().wallMs(),
                    bytes(content.key()),
                    bytes(content.value()),
                    headers);
            builder.finish();
        }
        return new BufferedRecords(batch);
    }

    private static byte @Nullable [] bytes(@Nullable RecordData data) {
        return data == null ? null : data.bytes();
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
        return key == null ? random.nextInt(count) : Murmur2.partitionOf(key, count);
    }
}
