package dev.odradek.broker.share.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.broker.share.deadletter.DeadLetterRoute.Destination;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// One dead-letter topic in memory, whose route and leader a test controls.
public final class FakeDeadLetterTopics implements DeadLetterTopics {
    public static final int TIMEOUT_MS = 5_000;

    /// The records that [#store] has received.
    public final List<Letter> stored = new ArrayList<>();

    public DeadLetterRoute route = destination(1, 1_000_000, false);

    /// Handles the produced batches.
    public BiConsumer<List<Letter>, Callback> leader = this::store;

    /// Handles the requests to create a topic.
    public BiConsumer<String, Callback> controller =
            (topic, _) -> {
                throw new AssertionError("unexpected creation of " + topic);
            };

    /// A record in the topic.
    ///
    /// @param headers the last value of each header that has one
    /// @param allHeaders each header as `key=value`, in order
    public record Letter(
            @Nullable String key,
            @Nullable String value,
            Map<String, String> headers,
            List<String> allHeaders,
            long timestampMs) {
        public String header(String name) {
            return Objects.requireNonNull(headers.get("__dlq.errors." + name));
        }

        /// Returns the headers before those that the broker adds.
        public List<String> copiedHeaders() {
            return allHeaders.subList(
                    0, allHeaders.lastIndexOf("__dlq.errors.topic=" + header("topic")));
        }

        /// Returns the offset of the original.
        public long offset() {
            return Long.parseLong(header("offset"));
        }
    }

    public static Destination destination(int leaderId, int batchBytesMax, boolean copiesRecords) {
        return new Destination(
                new TopicPartition("dlq.orders", 0),
                new Uuid(3, 4),
                leaderId,
                batchBytesMax,
                copiesRecords);
    }

    /// Creates a writer for this topic.
    public DeadLetterWriter writer(SimTasks tasks, SimClock clock) {
        return new DeadLetterWriter(this, tasks.queue("dead-letters", 10_000), clock, TIMEOUT_MS);
    }

    /// Handles a batch as a healthy leader does.
    public void store(List<Letter> batch, Callback callback) {
        stored.addAll(batch);
        callback.onResult(ErrorCode.NONE, null);
    }

    /// Makes the leader respond to every batch with `error`.
    public void failWith(ErrorCode error) {
        leader = (_, callback) -> callback.onResult(error, null);
    }

    public List<Long> offsets() {
        return stored.stream().map(Letter::offset).toList();
    }

    @Override
    public DeadLetterRoute route(String groupId, int sourcePartition) {
        return route;
    }

    @Override
    public boolean isDeadLetterTopic(String topic) {
        return topic.startsWith("dlq.");
    }

    @Override
    public void create(String topic, Callback callback) {
        controller.accept(topic, callback);
    }

    @Override
    public void produce(Destination destination, ByteBuf batch, Callback callback) {
        if (batch.readableBytes() > destination.batchBytesMax()) {
            throw new AssertionError("a batch of " + batch.readableBytes() + " bytes is too large");
        }
        var letters = new ArrayList<Letter>();
        try (var cursor = new RecordCursor(Integer.MAX_VALUE)) {
            cursor.open(new RecordBatchView().wrap(batch, 0));
            while (cursor.next()) {
                var headers = new LinkedHashMap<String, String>();
                var allHeaders = new ArrayList<String>();
                while (cursor.nextHeader()) {
                    String value = text(cursor.headerValue());
                    allHeaders.add(cursor.headerKey() + "=" + value);
                    if (value != null) {
                        headers.put(cursor.headerKey(), value);
                    }
                }
                letters.add(
                        new Letter(
                                text(cursor.key()),
                                text(cursor.value()),
                                headers,
                                allHeaders,
                                cursor.timestamp()));
            }
        }
        leader.accept(letters, callback);
    }

    private static @Nullable String text(@Nullable ByteBuf bytes) {
        return bytes == null ? null : bytes.toString(UTF_8);
    }
}
