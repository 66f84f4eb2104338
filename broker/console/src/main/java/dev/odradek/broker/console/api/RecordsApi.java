package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.getAsync;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.postUnlogged;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.WRITE;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Subjects;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.console.decode.RecordDecoders;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.records.PartitionLeaders;
import dev.odradek.broker.console.records.RecordBrowser;
import dev.odradek.broker.console.records.RecordLookup;
import dev.odradek.broker.console.records.RecordProducer;
import dev.odradek.broker.console.records.RecordSearch;
import dev.odradek.broker.console.records.SchemaEncoder;
import dev.odradek.broker.console.registry.LocalLookups;
import dev.odradek.broker.format.LocalRegistry;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;

/// Console operations that read and search records as a consumer would, and produce single records.
public final class RecordsApi {
    /// The number of search steps that may run at a time. Each occupies a processor and one of the
    /// console's workers.
    private static final int SEARCHES_MAX = 2;

    private final ConsoleNode node;
    private final ConsolePermissions permissions;
    private final Topics topics;
    private final NodeRequests requests;
    private final RecordDecoders decoders;
    private final Subjects subjects;
    private final RecordProducer producer;
    private final Semaphore searches = new Semaphore(SEARCHES_MAX);

    public RecordsApi(
            ConsoleNode node,
            ConsolePermissions permissions,
            Topics topics,
            NodeRequests requests,
            RecordDecoders decoders,
            Subjects subjects,
            RandomGenerator random) {
        this.node = node;
        this.permissions = permissions;
        this.topics = topics;
        this.requests = requests;
        this.decoders = decoders;
        this.subjects = subjects;
        this.producer = new RecordProducer(node, requests, new SchemaEncoder(subjects), random);
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                getAsync("records", this::browse, to(DESCRIBE, TOPIC), to(READ, TOPIC)),
                get("record", this::lookUp, to(DESCRIBE, TOPIC), to(READ, TOPIC)),
                // A search changes nothing, but the cursor for many partitions exceeds a URL.
                postUnlogged("records/search", this::search, to(DESCRIBE, TOPIC), to(READ, TOPIC)),
                post("records/produce", this::produce, to(DESCRIBE, TOPIC), to(WRITE, TOPIC)),
                post(
                        "records/resend",
                        this::resend,
                        to(DESCRIBE, TOPIC),
                        to(READ, TOPIC),
                        to(WRITE, TOPIC)));
    }

    private CompletableFuture<JsonObject> browse(ConsoleUser user, Input input) {
        TopicImage topic = find(user, input, READ);
        return new RecordBrowser(leaders(user, topic), input).read(decoding(user, topic));
    }

    private JsonObject lookUp(ConsoleUser user, Input input) {
        TopicImage topic = find(user, input, READ);
        return RecordLookup.read(leaders(user, topic), input, decoding(user, topic));
    }

    private JsonObject search(ConsoleUser user, Input input) {
        TopicImage topic = find(user, input, READ);
        if (!searches.tryAcquire()) {
            throw ConsoleException.of(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                    "Too many searches are in progress; try again");
        }
        try {
            return new RecordSearch(leaders(user, topic), input).step(decoding(user, topic));
        } finally {
            searches.release();
        }
    }

    private JsonObject produce(ConsoleUser user, Input input) {
        return producer.produce(user, find(user, input, WRITE), input);
    }

    private JsonObject resend(ConsoleUser user, Input input) {
        TopicImage source = find(user, input.object("source"), READ);
        return producer.resend(user, find(user, input, WRITE), input, leaders(user, source));
    }

    /// Returns the input's `topic`, if the user may perform the operation on it.
    private TopicImage find(ConsoleUser user, Input input, AclOperation operation) {
        TopicImage topic = topics.find(user, input.text("topic"));
        permissions.require(user, operation, TOPIC, topic.name());
        return topic;
    }

    private Decoding decoding(ConsoleUser user, TopicImage topic) {
        LocalRegistry own = subjects.registry();
        return decoders.begin(
                topic.name(), own == null ? null : new LocalLookups(own, subjects.client(user)));
    }

    private PartitionLeaders leaders(ConsoleUser user, TopicImage topic) {
        return new PartitionLeaders(node, requests, user, topic);
    }
}
