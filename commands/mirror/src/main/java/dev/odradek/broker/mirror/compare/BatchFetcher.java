package dev.odradek.broker.mirror.compare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Retry;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Reads batches from the partition leaders of one cluster. A read either advances or fails. It
/// passes an offset without a record only if the leader returns a later batch or log start, or if
/// the offset is in a [TrailingGap], which is likely but not proven to be empty.
///
/// Each request names one partition, because only the first partition of a request is sure to get a
/// batch, or a read from tiered storage.
final class BatchFetcher implements AutoCloseable {
    private static final int WAIT_MS = 500;

    /// The wait of a repeated fetch. Some Kafka releases cancel a read from tiered storage when the
    /// wait of the fetch ends.
    private static final int LONG_WAIT_MS = 5_000;

    private static final int THROTTLED_RESPONSES_MAX = 20;
    private static final long REFRESH_INTERVAL_MS = 500;

    /// Divides the timeout at a [#stalled] leader, so that its other partitions do not each take
    /// the whole timeout.
    private static final int STALLED_TIMEOUT_DIVISOR = 10;

    /// All records from the requested offset until `next`, except those before `logStart`.
    ///
    /// @param batches complete batches with valid checksums, possibly none
    /// @param next above the requested offset
    /// @param highWatermark -1 if it is unknown
    record Chunk(ByteBuf batches, long next, long logStart, long highWatermark) {}

    private static final class Leader {
        final FetchConnections connections;
        long throttledUntilMs = Long.MIN_VALUE;

        Leader(FetchConnections connections) {
            this.connections = connections;
        }
    }

    private final RemoteCluster cluster;
    private final Clock clock;
    private final ComparisonOptions options;
    private final RateLimiter rate = new RateLimiter(0, Long.MAX_VALUE);
    private final Map<PeerAddress, Leader> leaders = new LinkedHashMap<>();

    /// The IDs of the leaders at which the last read has timed out. Partitions without a leader
    /// share the ID -1.
    private final Set<Integer> stalled = new HashSet<>();

    private long refreshAtMs = Long.MIN_VALUE;
    private long readBytes;

    BatchFetcher(RemoteCluster cluster, Clock clock, ComparisonOptions options) {
        this.cluster = cluster;
        this.clock = clock;
        this.options = options;
    }

    /// Reads at least one batch, however large, unless the log has none at or after the offset.
    ///
    /// @param offset below the high watermark
    /// @param mayEndInGap whether the log can end with offsets that have no batch
    CompletableFuture<Chunk> read(
            TopicPartition partition, long offset, int bytes, boolean mayEndInGap) {
        long rateWaitMs =
                options.bytesPerSecond() == 0
                        ? 0
                        : rate.waitMs(0, options.bytesPerSecond(), clock.nanoTime());
        return AsyncLoop.after(cluster.loop(), rateWaitMs)
                .thenCompose(_ -> new Read(partition, offset, bytes, mayEndInGap).run());
    }

    long readBytes() {
        return readBytes;
    }

    /// Refreshes the metadata for the next attempts, which report the error if it persists.
    private void maybeRefresh() {
        if (clock.monotonicMs() >= refreshAtMs) {
            refreshAtMs = Long.MAX_VALUE;
            var _ =
                    cluster.refresh()
                            .whenComplete((_, _) ->
                                    refreshAtMs = clock.monotonicMs() + REFRESH_INTERVAL_MS);
        }
    }

    private @Nullable Leader leaderOf(TopicPartition partition) {
        PeerAddress address = cluster.view().leaderAddress(partition);
        return address == null
                ? null
                : leaders.computeIfAbsent(
                        address, _ -> new Leader(new FetchConnections(cluster, address)));
    }

    @Override
    public void close() {
        leaders.values().forEach(leader -> leader.connections.close());
    }

    @Override
    public String toString() {
        return cluster.toString();
    }

    /// One call of [#read] with its attempts.
    private final class Read {
        private final TopicPartition partition;
        private final long offset;
        private final int bytes;
        private final boolean mayEndInGap;
        private int emptyResponses;
        private int throttledResponses;

        Read(TopicPartition partition, long offset, int bytes, boolean mayEndInGap) {
            this.partition = partition;
            this.offset = offset;
            this.bytes = bytes;
            this.mayEndInGap = mayEndInGap;
        }

        CompletableFuture<Chunk> run() {
            int leaderId = cluster.view().leader(partition).id();
            int divisor = stalled.contains(leaderId) ? STALLED_TIMEOUT_DIVISOR : 1;
            return new Retry(cluster.loop(), clock, options.timeoutMs() / divisor, _ -> {})
                    .run(this::attempt)
                    .whenComplete((_, failure) -> {
                        if (failure != null && MirrorException.isRetriable(failure)) {
                            stalled.add(leaderId);
                        } else {
                            stalled.remove(leaderId);
                        }
                    });
        }

        private CompletableFuture<Chunk> attempt() {
            Leader leader = leaderOf(partition);
            if (leader == null) {
                throw unavailable("The partition has no leader");
            }
            long nowMs = clock.monotonicMs();
            return AsyncLoop.after(cluster.loop(), Math.max(leader.throttledUntilMs, nowMs) - nowMs)
                    .thenCompose(_ ->
                            leader.connections.send(
                                    request(), outcome -> onOutcome(leader, outcome)));
        }

        private FetchRequest request() {
            var wanted =
                    new FetchPartition()
                            .partition(partition.partition())
                            .fetchOffset(offset)
                            .partitionMaxBytes(bytes);
            var topic = new FetchTopic().topic(partition.topic()).partitions(List.of(wanted));
            return new FetchRequest()
                    .maxWaitMs(emptyResponses == 0 ? WAIT_MS : LONG_WAIT_MS)
                    .minBytes(1)
                    .maxBytes(bytes)
                    .topics(List.of(topic));
        }

        private CompletableFuture<Chunk> onOutcome(
                Leader leader, PeerOutcome<FetchResponse> outcome) {
            return switch (outcome) {
                case PeerOutcome.Responded<FetchResponse> responded ->
                        onResponse(leader, responded.response());
                case PeerOutcome.Failed<FetchResponse> failed ->
                        throw unavailable("The leader did not respond: " + failed.reason());
                case PeerOutcome.Unsupported<FetchResponse> _ ->
                        throw failure("The leader supports no suitable version of Fetch", true);
            };
        }

        private CompletableFuture<Chunk> onResponse(Leader leader, FetchResponse response) {
            PartitionData data =
                    response.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .findFirst()
                            .orElse(null);
            ByteBuf records = BufferedRecords.bufferOf(data == null ? null : data.records());
            if (response.throttleTimeMs() > 0) {
                leader.throttledUntilMs = clock.monotonicMs() + response.throttleTimeMs();
                if (data == null || (data.errorCode() == 0 && !records.isReadable())) {
                    if (++throttledResponses < THROTTLED_RESPONSES_MAX) {
                        return attempt();
                    }
                    throw failure(
                            "The leader throttles every fetch. Raise the user's quota", false);
                }
            }
            if (data == null) {
                throw unavailable(
                        "The response omits the partition (%s)"
                                .formatted(ErrorCode.of(response.errorCode())));
            }
            ErrorCode error = ErrorCode.of(data.errorCode());
            return switch (error) {
                case NONE ->
                        records.isReadable() ? completedFuture(copy(data, records)) : onEmpty(data);
                case OFFSET_OUT_OF_RANGE -> skipDeleted();
                case TOPIC_AUTHORIZATION_FAILED ->
                        throw failure("The user needs the permission READ on the topic", true);
                default -> throw unavailable("The leader returned " + error);
            };
        }

        /// Copies the batches of a response, up to the first that is truncated or corrupt.
        private Chunk copy(PartitionData data, ByteBuf records) {
            readBytes += records.readableBytes();
            if (options.bytesPerSecond() > 0) {
                rate.count(records.readableBytes(), options.bytesPerSecond(), clock.nanoTime());
            }
            var scanner = new BatchScanner().over(records);
            int validUntil = records.readerIndex();
            long next = offset;
            while (scanner.next() && scanner.batch().isCrcValid()) {
                validUntil = scanner.position();
                next = Math.max(next, scanner.batch().nextOffset());
            }
            if (next == offset) {
                throw unavailable("The leader returned a corrupt or truncated batch");
            }
            var valid = new byte[validUntil - records.readerIndex()];
            records.getBytes(records.readerIndex(), valid);
            return new Chunk(
                    Unpooled.wrappedBuffer(valid),
                    next,
                    data.logStartOffset(),
                    data.highWatermark());
        }

        private CompletableFuture<Chunk> onEmpty(PartitionData data) {
            long end = data.highWatermark();
            if (end <= offset) {
                throw unavailable("The leader's log ends at offset " + end);
            }
            boolean hasWaitedLong = emptyResponses++ > 0;
            var gap = new Chunk(Unpooled.EMPTY_BUFFER, end, data.logStartOffset(), end);
            CompletableFuture<Boolean> isGap =
                    mayEndInGap && hasWaitedLong
                            ? new TrailingGap(cluster, partition, offset).isConfirmed()
                            : completedFuture(false);
            return isGap.thenApply(isConfirmed -> {
                if (!isConfirmed) {
                    throw failure(
                            "The leader returned no records, although its log ends at offset %s. Check the broker and its tiered storage"
                                    .formatted(end),
                            false);
                }
                return gap;
            });
        }

        /// Continues at the log start, if retention has moved it past the offset.
        private CompletableFuture<Chunk> skipDeleted() {
            return LogOffset.START
                    .read(cluster, List.of(partition))
                    .thenApply(read -> {
                        long start = read.values().getOrDefault(partition, -1L);
                        if (start <= offset) {
                            throw unavailable("The leader no longer has that offset");
                        }
                        return new Chunk(Unpooled.EMPTY_BUFFER, start, start, -1);
                    });
        }

        /// Returns a failure that another leader may not have.
        private MirrorException unavailable(String reason) {
            maybeRefresh();
            return failure(reason, false);
        }

        private MirrorException failure(String reason, boolean isPermanent) {
            return new MirrorException(
                    "Cannot read offset %s on the %s. %s".formatted(offset, cluster, reason),
                    isPermanent);
        }
    }
}
