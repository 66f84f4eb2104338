package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.replica.TruncationGuard.BatchId;
import dev.odradek.log.OffsetForTime;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.record.BatchScanner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Queries a leader for offsets of the partitions that one fetcher follows.
@OwnedBy("the channel's event loop")
final class LeaderOffsetLookup {
    static final long UNKNOWN = -1;

    /// The order of the requests. A log start offset never exceeds the offsets queried after it.
    private static final List<Long> TIMESTAMPS =
            List.of(
                    OffsetForTime.EARLIEST,
                    OffsetForTime.EARLIEST_LOCAL,
                    OffsetForTime.LATEST_TIERED,
                    OffsetForTime.LATEST);

    private final PeerChannel channel;
    private final FetcherSettings settings;
    private final List<Offsets> gathered = new ArrayList<>();

    /// The leader's offsets of one partition.
    static final class Offsets {
        private final FollowedPartition partition;
        private final List<Long> extra;
        private final Consumer<Offsets> callback;
        private final Map<Long, Long> byTimestamp = new HashMap<>();
        private @Nullable String failure;

        private Offsets(FollowedPartition partition, List<Long> extra, Consumer<Offsets> callback) {
            this.partition = partition;
            this.extra = extra;
            this.callback = callback;
        }

        /// Returns the offset for a special timestamp, or [#UNKNOWN] if the query failed, the
        /// leader is too old for it, or the leader has no such offset.
        long at(long timestamp) {
            return byTimestamp.getOrDefault(timestamp, UNKNOWN);
        }

        /// Returns the reason why a query failed, or null if none did.
        @Nullable String failure() {
            return failure;
        }

        private boolean wants(long timestamp) {
            return timestamp >= OffsetForTime.EARLIEST || extra.contains(timestamp);
        }

        private TopicPartition id() {
            return partition.partition().topicPartition();
        }
    }

    /// A query that the leader rejected or did not respond to.
    static final class QueryException extends Exception {
        private QueryException(String reason) {
            super(reason);
        }
    }

    LeaderOffsetLookup(PeerChannel channel, FetcherSettings settings) {
        this.channel = channel;
        this.settings = settings;
    }

    /// Adds a query for the log start and end offsets to the next [#send].
    ///
    /// @param extra the special timestamps of further offsets to query
    void add(FollowedPartition partition, List<Long> extra, Consumer<Offsets> callback) {
        gathered.add(new Offsets(partition, extra, callback));
    }

    /// Sends the added queries, in one ListOffsets request per timestamp. Called before the next
    /// fetch, because a request sent later would be queued while that fetch waits on the leader.
    void send() {
        if (gathered.isEmpty()) {
            return;
        }
        List<Offsets> all = List.copyOf(gathered);
        gathered.clear();
        for (long timestamp : TIMESTAMPS) {
            List<Offsets> queries = all.stream().filter(each -> each.wants(timestamp)).toList();
            if (queries.isEmpty()) {
                continue;
            }
            channel.send(
                    Apis.LIST_OFFSETS,
                    // Older brokers would search their records for a timestamp they do not know.
                    version ->
                            request(
                                    OffsetQuery.isSupported(timestamp, version)
                                            ? queries
                                            : List.of(),
                                    timestamp),
                    settings.timeoutMs(),
                    outcome -> {
                        onOutcome(queries, timestamp, outcome);
                        if (timestamp == TIMESTAMPS.getLast()) {
                            all.forEach(each -> each.callback.accept(each));
                        }
                    });
        }
    }

    private ListOffsetsRequest request(List<Offsets> queries, long timestamp) {
        Map<String, ListOffsetsTopic> topics = new LinkedHashMap<>();
        for (Offsets query : queries) {
            topics.computeIfAbsent(query.id().topic(), name -> new ListOffsetsTopic().name(name))
                    .partitions()
                    .add(
                            new ListOffsetsPartition()
                                    .partitionIndex(query.id().partition())
                                    .currentLeaderEpoch(query.partition.leaderEpoch())
                                    .timestamp(timestamp));
        }
        return new ListOffsetsRequest()
                .replicaId(settings.brokerId())
                .topics(new ArrayList<>(topics.values()));
    }

    private static void onOutcome(
            List<Offsets> queries, long timestamp, PeerOutcome<ListOffsetsResponse> outcome) {
        if (!(outcome instanceof PeerOutcome.Responded<ListOffsetsResponse> responded)) {
            queries.forEach(query -> query.failure = failure(Apis.LIST_OFFSETS, outcome));
            return;
        }
        Map<TopicPartition, Offsets> byId = new HashMap<>();
        queries.forEach(query -> byId.put(query.id(), query));
        for (var topic : responded.response().topics()) {
            for (var found : topic.partitions()) {
                Offsets query = byId.get(new TopicPartition(topic.name(), found.partitionIndex()));
                if (query == null) {
                    continue;
                }
                if (found.errorCode() == ErrorCode.NONE.code()) {
                    query.byTimestamp.put(timestamp, found.offset());
                } else {
                    query.failure = failure(Apis.LIST_OFFSETS, ErrorCode.of(found.errorCode()));
                }
            }
        }
    }

    /// Fetches the leader's committed batch at `offset`. It does so as a consumer, because the
    /// fetch of a follower would acknowledge the earlier records.
    ///
    /// @param onBatch receives null if the leader does not serve it, as without Read permission
    /// @param retry runs instead if the broker did not respond, no longer leads, or cannot read the
    ///   batch. After a truncation, the follower could not fetch that batch again either
    void batchAt(
            FollowedPartition partition,
            long offset,
            Consumer<@Nullable BatchId> onBatch,
            Runnable retry) {
        TopicPartition id = partition.partition().topicPartition();
        var topic =
                new FetchRequest.FetchTopic()
                        .topic(id.topic())
                        .topicId(partition.partition().topicId());
        topic.partitions()
                .add(
                        new FetchRequest.FetchPartition()
                                .partition(id.partition())
                                .currentLeaderEpoch(partition.leaderEpoch())
                                .fetchOffset(offset)
                                .partitionMaxBytes(1));
        channel.send(
                Apis.FETCH,
                _ -> new FetchRequest().maxBytes(1).topics(List.of(topic)),
                settings.timeoutMs(),
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<FetchResponse> responded) {
                        onFetched(responded.response(), onBatch, retry);
                    } else {
                        retry.run();
                    }
                });
    }

    private static void onFetched(
            FetchResponse response, Consumer<@Nullable BatchId> onBatch, Runnable retry) {
        FetchResponse.PartitionData data =
                response.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .findFirst()
                        .orElseGet(FetchResponse.PartitionData::new);
        switch (ErrorCode.of(data.errorCode())) {
            case NOT_LEADER_OR_FOLLOWER,
                    FENCED_LEADER_EPOCH,
                    UNKNOWN_LEADER_EPOCH,
                    KAFKA_STORAGE_ERROR ->
                    retry.run();
            default -> {
                var scanner = new BatchScanner().over(BufferedRecords.bufferOf(data.records()));
                onBatch.accept(scanner.next() ? BatchId.of(scanner.batch()) : null);
            }
        }
    }

    /// Queries the offset after the last record of `epoch` in the leader's log.
    ///
    /// @return a future of that offset, or of [#UNKNOWN] if the log lacks the epoch. It may fail
    ///   with a [QueryException]
    CompletableFuture<Long> endOfEpoch(FollowedPartition partition, int epoch) {
        TopicPartition id = partition.partition().topicPartition();
        var topic = new OffsetForLeaderTopic().topic(id.topic());
        topic.partitions()
                .add(
                        new OffsetForLeaderPartition()
                                .partition(id.partition())
                                .currentLeaderEpoch(partition.leaderEpoch())
                                .leaderEpoch(epoch));
        var request = new OffsetForLeaderEpochRequest().replicaId(settings.brokerId());
        request.topics().add(topic);
        var result = new CompletableFuture<Long>();
        channel.send(
                Apis.OFFSET_FOR_LEADER_EPOCH,
                _ -> request,
                settings.timeoutMs(),
                outcome -> {
                    try {
                        result.complete(endOffset(outcome, epoch));
                    } catch (QueryException e) {
                        result.completeExceptionally(e);
                    }
                });
        return result;
    }

    private static long endOffset(PeerOutcome<OffsetForLeaderEpochResponse> outcome, int epoch)
            throws QueryException {
        if (!(outcome instanceof PeerOutcome.Responded<OffsetForLeaderEpochResponse> responded)) {
            throw new QueryException(failure(Apis.OFFSET_FOR_LEADER_EPOCH, outcome));
        }
        for (var topic : responded.response().topics()) {
            for (var found : topic.partitions()) {
                ErrorCode error = ErrorCode.of(found.errorCode());
                if (error != ErrorCode.NONE) {
                    throw new QueryException(failure(Apis.OFFSET_FOR_LEADER_EPOCH, error));
                }
                return found.leaderEpoch() == epoch ? found.endOffset() : UNKNOWN;
            }
        }
        return UNKNOWN;
    }

    private static <R extends Message> String failure(Api<?, R> api, PeerOutcome<R> outcome) {
        return outcome instanceof PeerOutcome.Failed<R> failed
                ? "the " + api.key() + " request to the leader failed: " + failed.reason()
                : failure(api, ErrorCode.UNSUPPORTED_VERSION);
    }

    private static String failure(Api<?, ?> api, ErrorCode error) {
        return "the leader rejected the " + api.key() + " request with " + error;
    }
}
