package dev.odradek.broker.mirror.copy;

import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One request to one broker and its response. It performs the same [CopyCall] for many partitions,
/// and passes each [PartitionCopy] its result.
abstract sealed class Exchange permits FetchExchange, SourceQuery, TargetExchange {
    static final int TIMEOUT_MS = 30_000;

    /// Notified when an exchange has ended, after the partitions have received their results.
    interface Listener {
        /// @param recordBytes the size of the records that were fetched or committed
        void onDone(int throttleMs, long recordBytes);
    }

    record Pending(PartitionCopy copy, int token, long offset) {}

    final CopyCall call;
    final List<PartitionCopy> partitions;

    /// The partitions that have no result yet.
    final Map<TopicPartition, Pending> pending = new LinkedHashMap<>();

    long recordBytes;

    private final CopyConnection connection;
    private final Listener listener;
    private final Map<Uuid, String> names = new HashMap<>();

    Exchange(CopyConnection connection, List<PartitionCopy> partitions, Listener listener) {
        this.call = connection.destination.call();
        this.partitions = partitions;
        this.connection = connection;
        this.listener = listener;
    }

    final void start() {
        partitions.sort(Comparator.comparing(PartitionCopy::id));
        for (PartitionCopy copy : partitions) {
            pending.put(copy.id(), new Pending(copy, copy.begin(call), copy.offset(call)));
            names.put(copy.route(call).topicId(), copy.id().topic());
        }
        sendRequest();
    }

    /// Builds the request, and passes it to [#send].
    abstract void sendRequest();

    /// Builds a topic entry for each run of partitions of the same topic, which keeps their order.
    static <P, T> List<T> byTopic(
            List<PartitionCopy> partitions,
            Function<PartitionCopy, P> partition,
            BiFunction<PartitionCopy, List<P>, T> topic) {
        var topics = new ArrayList<T>();
        int next = 0;
        while (next < partitions.size()) {
            PartitionCopy first = partitions.get(next);
            var run = new ArrayList<P>();
            while (next < partitions.size()
                    && partitions.get(next).id().topic().equals(first.id().topic())) {
                run.add(partition.apply(partitions.get(next++)));
            }
            topics.add(topic.apply(first, run));
        }
        return topics;
    }

    /// Sends the request, and fails every partition for which it brings no result.
    ///
    /// @param reader passes the response's results to the partitions, and returns its throttle time
    <Q extends Message, R extends Message> void send(
            Api<Q, R> api, Q request, Function<R, Integer> reader) {
        connection.channel.send(
                api,
                _ -> request,
                TIMEOUT_MS,
                outcome -> {
                    int throttleMs = 0;
                    try {
                        switch (outcome) {
                            case PeerOutcome.Responded<R> responded ->
                                    throttleMs = reader.apply(responded.response());
                            case PeerOutcome.Failed<R> failed -> failRemaining(failed.reason());
                            case PeerOutcome.Unsupported<R> _ ->
                                    failRemaining("it does not support " + api.key());
                        }
                    } finally {
                        failRemaining("its response has no result for the partition");
                        listener.onDone(throttleMs, recordBytes);
                    }
                });
    }

    String name(String name, Uuid topicId) {
        return name.isEmpty() ? names.getOrDefault(topicId, name) : name;
    }

    /// Marks the request as complete for one partition, and returns its entry of [#pending].
    /// Returns null if the result must be ignored, because the partition was not requested or its
    /// copy has restarted since.
    @Nullable Pending take(String topic, int index) {
        Pending asked = pending.remove(new TopicPartition(topic, index));
        return asked != null && asked.copy.complete(call, asked.token) ? asked : null;
    }

    /// Returns whether `errorCode` is NONE, and otherwise reports the error to the partition's
    /// copy.
    boolean succeeded(Pending asked, short errorCode) {
        ErrorCode error = ErrorCode.of(errorCode);
        if (error != ErrorCode.NONE) {
            fail(asked.copy, describe(error, null));
        }
        return error == ErrorCode.NONE;
    }

    void failRemaining(String reason) {
        for (Pending asked : pending.values()) {
            if (asked.copy.complete(call, asked.token)) {
                fail(asked.copy, reason);
            }
        }
        pending.clear();
    }

    /// Returns the text of an error, with the permission that it calls for.
    String describe(ErrorCode error, @Nullable String message) {
        String text = error + ": " + Objects.requireNonNullElse(message, error.message());
        return error == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                ? "%s Give the user of the %s the permission %s on the topic"
                        .formatted(text, call.cluster(), call.permission())
                : text;
    }

    void fail(PartitionCopy copy, String reason) {
        String action =
                switch (call) {
                    case PROBE, WRITE -> "write to";
                    case TRIM -> "delete records on";
                    default -> "read from";
                };
        copy.onFailure(
                call,
                "Cannot %s the %s's leader at %s: %s"
                        .formatted(
                                action, call.cluster(), connection.destination.broker(), reason));
    }
}
