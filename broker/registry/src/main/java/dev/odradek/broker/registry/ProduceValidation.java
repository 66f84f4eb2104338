package dev.odradek.broker.registry;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.LinearPattern;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.RegistrySettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.format.RecordValidator;
import dev.odradek.broker.format.RecordValidator.Rejection;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.registry.BatchCheck.Defect;
import dev.odradek.broker.registry.BatchCheck.Policy;
import dev.odradek.broker.registry.rules.SchemaParser;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.topic.SchemaStore;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.BatchValidator;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import dev.odradek.wire.record.ValidationRules;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Validates the batches that producers send to the topics of `odradek.registry.validate.*`.
///
/// The IDs in an uncompressed batch are checked on the caller's thread, and all else on workers. An
/// unknown ID waits for one sync, because another broker may have just registered it.
final class ProduceValidation implements RecordValidator {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(ProduceValidation.class));
    private static final int TOPICS_MAX = 100_000;
    private static final Policy NONE = new Policy(false, false, false);

    /// The policies under one configuration.
    private record Policies(
            Predicate<String> keys,
            Predicate<String> values,
            Predicate<String> payloads,
            BoundedCache<String, Policy> known) {
        Policy of(String topic) {
            Policy policy = known.get(topic);
            return policy != null
                    ? policy
                    : known.putIfAbsent(
                            topic,
                            new Policy(keys.test(topic), values.test(topic), payloads.test(topic)));
        }
    }

    private final NodeContext node;
    private final SchemaStore store;
    private final SchemaParser parser;
    private final WorkerPool workers;
    private final LongAdder rejected = new LongAdder();

    /// Null while no topic is validated.
    private volatile @Nullable Policies policies;

    ProduceValidation(
            NodeContext node, SchemaStore store, SchemaParser parser, WorkerPool workers) {
        this.node = node;
        this.store = store;
        this.parser = parser;
        this.workers = workers;
        this.policies = policies(node.live().current());
        node.live().onChange(config -> policies = policies(config));
    }

    private static @Nullable Policies policies(BrokerConfig config) {
        String keys = config.get(RegistrySettings.VALIDATE_KEYS);
        String values = config.get(RegistrySettings.VALIDATE_VALUES);
        // Brokers produce to these topics themselves.
        Predicate<String> isOwn =
                List.of(config.get(RegistrySettings.TOPIC), InternalTopics.REMOTE_LOG_METADATA)
                        ::contains;
        return keys.isEmpty() && values.isEmpty()
                ? null
                : new Policies(
                        matcher(keys).and(isOwn.negate()),
                        matcher(values).and(isOwn.negate()),
                        matcher(config.get(RegistrySettings.VALIDATE_PAYLOADS)),
                        new BoundedCache<>(TOPICS_MAX));
    }

    private static Predicate<String> matcher(String regex) {
        return LinearPattern.compile(regex)::matches;
    }

    private Policy policy(String topic) {
        Policies current = policies;
        return current == null ? NONE : current.of(topic);
    }

    /// Bypasses the cache, because the name comes from a subject.
    List<String> validatedParts(String topic) {
        Policies current = policies;
        var parts = new ArrayList<String>();
        if (current != null && current.keys().test(topic)) {
            parts.add("key");
        }
        if (current != null && current.values().test(topic)) {
            parts.add("value");
        }
        return parts;
    }

    long rejectedBatches() {
        return rejected.sum();
    }

    @Override
    public boolean isActive() {
        return policies != null;
    }

    @Override
    public boolean covers(String topic) {
        Policy policy = policy(topic);
        return policy.keys() || policy.values();
    }

    @Override
    public CompletableFuture<@Nullable Rejection> validate(String topic, ByteBuf records) {
        Policy policy = policy(topic);
        if (!policy.payloads()
                && !BatchValidator.hasCompressionFlag(records)
                && check(topic, policy, records, store.current(), null) == null) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.completedFuture(store.current())
                .thenComposeAsync(
                        current -> {
                            Defect defect = check(topic, policy, records, current, parser);
                            return defect == null || !defect.mayBeStale()
                                    ? CompletableFuture.<@Nullable Defect>completedFuture(defect)
                                    : store.synced()
                                            .<@Nullable Defect>thenApplyAsync(
                                                    synced ->
                                                            check(
                                                                    topic, policy, records, synced,
                                                                    parser),
                                                    workers::execute);
                        },
                        workers::execute)
                .<@Nullable Rejection>handle(this::rejection);
    }

    private @Nullable Defect check(
            String topic,
            Policy policy,
            ByteBuf records,
            RegistryState state,
            @Nullable SchemaParser schemas) {
        // An uncompressed batch needs no limit, so the event loop does not look up the topic's.
        long bytesMax =
                schemas == null
                        ? Long.MAX_VALUE
                        : ValidationRules.decompressedBytesMax(
                                node.live()
                                        .topic(node.image(), topic)
                                        .get(TopicSettings.MAX_MESSAGE_BYTES));
        try (var cursor = new RecordCursor(bytesMax)) {
            // The append rejects any bytes after the first batch.
            RecordBatchView batch = new RecordBatchView().wrap(records, records.readerIndex());
            Defect defect = new BatchCheck(topic, policy, state, schemas).check(cursor.open(batch));
            // The append reports a wrong checksum with an error that producers retry.
            return defect == null || !batch.isCrcValid() ? null : defect;
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | CodecUnavailableException e) {
            return new Defect("The batch cannot be read: " + e.getMessage(), false);
        }
    }

    /// Every producer retries a batch after NOT_ENOUGH_REPLICAS.
    private @Nullable Rejection rejection(@Nullable Defect defect, @Nullable Throwable failure) {
        if (failure == null && defect == null) {
            return null;
        }
        if (defect != null) {
            rejected.increment();
            return new Rejection(ErrorCode.INVALID_RECORD, defect.message());
        }
        Throwable cause = RegistryException.unwrap(requireNonNull(failure));
        if (cause instanceof RegistryException known) {
            return new Rejection(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "The schema could not be looked up. " + known.reason());
        }
        if (!(cause instanceof QueueClosedException)) {
            bugs.report("validating a produced batch", cause);
        }
        return new Rejection(ErrorCode.NOT_ENOUGH_REPLICAS, "The batch could not be validated");
    }
}
