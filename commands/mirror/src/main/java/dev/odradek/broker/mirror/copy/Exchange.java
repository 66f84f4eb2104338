package dev.odradek.broker.mirror.copy;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsPartition;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsTopic;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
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
final class Exchange {
    private static final int POLL_MS = 500;

    /// The maximum wait of a fetch that is repeated because the source withheld records. It is long
    /// because some Kafka releases cancel a read from tiered storage when the wait of the fetch
    /// ends.
    private static final int SLOW_READ_MS = 5_000;

    /// The timeout of writes and deletions on the target. It bounds how long a partition with a
    /// slow follower delays the other partitions of its request.
    private static final int COMMIT_TIMEOUT_MS = 3_000;

    private static final int TIMEOUT_MS = 30_000;
    private static final int TAIL_BYTES = 32 << 10;
    private static final int CONSUMER = -1;
    private static final long EARLIEST = -2;

    /// Notified when an exchange has ended, after the partitions have received their results.
    interface Listener {
        /// @param recordBytes the size of the records that were fetched or committed
        void onDone(int throttleMs, long recordBytes);
    }

    private record Pending(PartitionCopy copy, int token, long offset) {}

    private final CopyCall call;
    private final List<PartitionCopy> partitions;
    private final PeerChannel channel;
    private final Listener listener;
    private final PeerAddress broker;
    private final Map<TopicPartition, Pending> pending = new LinkedHashMap<>();
    private final Map<Uuid, String> names = new HashMap<>();
    private long recordBytes;

    Exchange(
            CopyCall call, List<PartitionCopy> partitions, PeerChannel channel, Listener listener) {
        this.call = call;
        this.partitions = partitions;
        this.channel = channel;
        this.listener = listener;
        this.broker = partitions.getFirst().route(call).broker();
    }

    void start(int fetchBytes, long wallMs) {
        partitions.sort(Comparator.comparing(PartitionCopy::id));
        for (PartitionCopy copy : partitions) {
            pending.put(copy.id(), new Pending(copy, copy.begin(call), copy.offset(call)));
            names.put(copy.route(call).topicId(), copy.id().topic());
        }
        switch (call) {
            case READ_START -> listOffsets();
            case CHECK_EPOCH -> checkEpochs();
            case PROBE, WRITE -> produce();
            case TRIM -> deleteRecords();
            case READ_TAIL, COMPARE, CHECK_END -> fetch(fetchBytes, TAIL_BYTES, wallMs);
            case FETCH, POLL -> fetch(fetchBytes, fetchBytes, wallMs);
        }
    }

    private void listOffsets() {
        var topics =
                byTopic(
                        copy ->
                                new ListOffsetsPartition()
                                        .partitionIndex(copy.id().partition())
                                        .currentLeaderEpoch(copy.route(call).epoch())
                                        .timestamp(EARLIEST),
                        (first, all) ->
                                new ListOffsetsTopic().name(first.id().topic()).partitions(all));
        var request =
                new ListOffsetsRequest().replicaId(CONSUMER).timeoutMs(TIMEOUT_MS).topics(topics);
        send(Apis.LIST_OFFSETS, request, this::onOffsets);
    }

    private int onOffsets(ListOffsetsResponse response) {
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                Pending asked = take(topic.name(), result.partitionIndex());
                if (asked != null && succeeded(asked, result.errorCode())) {
                    asked.copy.onSourceStart(Math.max(0, result.offset()));
                }
            }
        }
        return response.throttleTimeMs();
    }

    private void checkEpochs() {
        var topics =
                byTopic(
                        copy ->
                                new OffsetForLeaderPartition()
                                        .partition(copy.id().partition())
                                        .currentLeaderEpoch(copy.route(call).epoch())
                                        .leaderEpoch(copy.copiedEpoch()),
                        (first, all) ->
                                new OffsetForLeaderTopic()
                                        .topic(first.id().topic())
                                        .partitions(all));
        var request = new OffsetForLeaderEpochRequest().replicaId(CONSUMER).topics(topics);
        send(Apis.OFFSET_FOR_LEADER_EPOCH, request, this::onEpochs);
    }

    private int onEpochs(OffsetForLeaderEpochResponse response) {
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                Pending asked = take(topic.topic(), result.partition());
                // Before Kafka 2.3, OffsetForLeaderEpoch needs the ClusterAction permission. If it
                // is denied, skip the epoch check: the last batch is still compared.
                boolean isDenied =
                        result.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code();
                if (asked != null && (isDenied || succeeded(asked, result.errorCode()))) {
                    asked.copy.onEpochEnd(isDenied ? -1 : result.endOffset());
                }
            }
        }
        return response.throttleTimeMs();
    }

    private void fetch(int bytes, int partitionBytes, long wallMs) {
        // Put the partitions that were served longest ago first, because a broker fills the
        // response in the order of the request.
        partitions.sort(Comparator.comparingLong(PartitionCopy::servedNanos));
        var topics =
                byTopic(
                        copy ->
                                new FetchPartition()
                                        .partition(copy.id().partition())
                                        .currentLeaderEpoch(
                                                call.isForTarget()
                                                        ? copy.position().leaderEpoch()
                                                        : copy.route(call).epoch())
                                        .fetchOffset(copy.offset(call))
                                        .partitionMaxBytes(partitionBytes),
                        (first, all) ->
                                new FetchTopic()
                                        .topic(first.id().topic())
                                        .topicId(first.route(call).topicId())
                                        .partitions(all));
        int waitMs =
                !call.isForTarget() && partitions.getFirst().isSlowToRead()
                        ? SLOW_READ_MS
                        : POLL_MS;
        var request =
                new FetchRequest().maxWaitMs(waitMs).minBytes(1).maxBytes(bytes).topics(topics);
        send(Apis.FETCH, request, response -> onRecords(response, wallMs));
    }

    private int onRecords(FetchResponse response, long sentMs) {
        if (response.errorCode() != 0) {
            failRemaining(ErrorCode.of(response.errorCode()).name());
        }
        for (var topic : response.responses()) {
            for (var result : topic.partitions()) {
                ByteBuf records =
                        result.records() instanceof BufferedRecords(ByteBuf bytes)
                                ? bytes
                                : Unpooled.EMPTY_BUFFER;
                recordBytes += records.readableBytes();
                ErrorCode error = ErrorCode.of(result.errorCode());
                Pending asked = take(name(topic.topic(), topic.topicId()), result.partitionIndex());
                if (asked != null
                        && (error == ErrorCode.OFFSET_OUT_OF_RANGE
                                || succeeded(asked, error.code()))) {
                    boolean isFirst =
                            asked.copy.equals(partitions.getFirst())
                                    && response.throttleTimeMs() == 0;
                    asked.copy.onFetched(
                            call,
                            new Fetched(
                                    error,
                                    result.logStartOffset(),
                                    result.highWatermark(),
                                    records,
                                    isFirst,
                                    !topic.topicId().isZero(),
                                    asked.copy.route(call).epoch(),
                                    sentMs));
                }
            }
        }
        if (response.throttleTimeMs() > 0) {
            // A throttled response omits the partitions, which is no failure.
            pending.values().forEach(asked -> asked.copy.complete(call, asked.token));
        }
        return response.throttleTimeMs();
    }

    private void produce() {
        var topics =
                byTopic(
                        this::copyWrite,
                        (first, all) ->
                                new TopicProduceData()
                                        .name(first.id().topic())
                                        .topicId(first.route(call).topicId())
                                        .partitionData(all));
        var request =
                new ProduceRequest()
                        .acks(CopyWrite.ACKS)
                        .timeoutMs(COMMIT_TIMEOUT_MS)
                        .topicData(topics);
        send(Apis.PRODUCE, request, this::onProduced);
    }

    private PartitionProduceData copyWrite(PartitionCopy copy) {
        var data = new PartitionProduceData().index(copy.id().partition());
        return call == CopyCall.PROBE
                ? data.records(BufferedRecords.EMPTY)
                : data.records(new BufferedRecords(copy.nextWrite()))
                        .unknownTaggedFields(copy.position().fields());
    }

    private int onProduced(ProduceResponse response) {
        for (var topic : response.responses()) {
            for (var result : topic.partitionResponses()) {
                Pending asked = take(name(topic.name(), topic.topicId()), result.index());
                if (asked != null) {
                    onCopyWrite(asked.copy, result);
                }
            }
        }
        return response.throttleTimeMs();
    }

    private void onCopyWrite(PartitionCopy copy, ProduceResponse.PartitionProduceResponse result) {
        ErrorCode error = ErrorCode.of(result.errorCode());
        CopyWrite position = CopyWrite.find(result.unknownTaggedFields());
        if (error == CopyWrite.WRONG_POSITION) {
            copy.retry(null);
        } else if (error == CopyWrite.PARTIAL) {
            copy.onPartlyWritten();
        } else if (error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
            fail(copy, "the user of the target needs the permission ALTER on the cluster");
        } else if (error == ErrorCode.INVALID_REQUIRED_ACKS) {
            fail(
                    copy,
                    "it runs Apache Kafka or a release without mirrors. Move the leadership to a current Odradek broker");
        } else if (error != ErrorCode.NONE || position == null) {
            fail(
                    copy,
                    error
                            + ": "
                            + Objects.requireNonNullElse(result.errorMessage(), error.message()));
        } else if (call == CopyCall.PROBE) {
            copy.onProbed(position);
        } else {
            recordBytes += copy.nextWrite().readableBytes();
            copy.onWritten();
        }
    }

    private void deleteRecords() {
        var topics =
                byTopic(
                        copy ->
                                new DeleteRecordsPartition()
                                        .partitionIndex(copy.id().partition())
                                        .offset(copy.offset(call)),
                        (first, all) ->
                                new DeleteRecordsTopic().name(first.id().topic()).partitions(all));
        var request = new DeleteRecordsRequest().timeoutMs(COMMIT_TIMEOUT_MS).topics(topics);
        send(Apis.DELETE_RECORDS, request, this::onDeleted);
    }

    private int onDeleted(DeleteRecordsResponse response) {
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                Pending asked = take(topic.name(), result.partitionIndex());
                if (asked != null && succeeded(asked, result.errorCode())) {
                    asked.copy.onTrimmed(asked.offset);
                }
            }
        }
        return response.throttleTimeMs();
    }

    /// Builds a topic entry for each run of partitions of the same topic, which keeps their order.
    private <P, T> List<T> byTopic(
            Function<PartitionCopy, P> partition, BiFunction<PartitionCopy, List<P>, T> topic) {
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
    private <Q extends Message, R extends Message> void send(
            Api<Q, R> api, Q request, Function<R, Integer> reader) {
        channel.send(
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

    private String name(String name, Uuid topicId) {
        return name.isEmpty() ? names.getOrDefault(topicId, name) : name;
    }

    /// Marks the request as complete for one partition, and returns its entry of [#pending].
    /// Returns null if the result must be ignored, because the partition was not requested or its
    /// copy has restarted since.
    private @Nullable Pending take(String topic, int index) {
        Pending asked = pending.remove(new TopicPartition(topic, index));
        return asked != null && asked.copy.complete(call, asked.token) ? asked : null;
    }

    /// Returns whether `errorCode` is NONE, and otherwise reports the error to the partition's
    /// copy.
    private boolean succeeded(Pending asked, short errorCode) {
        ErrorCode error = ErrorCode.of(errorCode);
        if (error != ErrorCode.NONE) {
            fail(asked.copy, error + ": " + error.message());
        }
        return error == ErrorCode.NONE;
    }

    private void failRemaining(String reason) {
        for (Pending asked : pending.values()) {
            if (asked.copy.complete(call, asked.token)) {
                fail(asked.copy, reason);
            }
        }
        pending.clear();
    }

    private void fail(PartitionCopy copy, String reason) {
        String action =
                switch (call) {
                    case PROBE, WRITE -> "write to";
                    case TRIM -> "delete records on";
                    default -> "read from";
                };
        copy.onFailure(
                call,
                "Cannot %s the %s's leader at %s: %s"
                        .formatted(action, call.cluster(), broker, reason));
    }
}
