package dev.odradek.broker.client.topic;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.topic.Brokers.Lane;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.record.MalformedBatchException;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Reads one partition of a topic from its leader into a [Replay].
///
/// A *sync* queries the end offset with ListOffsets, and then fetches up to it. The high watermark
/// of a fetch response would not do: a new leader's may lag behind its predecessor's, and only
/// ListOffsets waits until it has caught up (KIP-207). Between syncs, [TopicPoller] delivers new
/// records.
///
/// Fetches carry the epoch of the last record read. If the leader's log has diverged, as after an
/// unclean election, the state is rebuilt from the start, so that it equals that of any other
/// reader.
@OwnedBy("the queue of its TopicContext")
public final class TopicReader {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final int FETCH_BYTES = 256 * 1024;
    private static final int RESPONSE_BYTES_MAX = 1024 * 1024;

    private final TopicContext context;
    private final Replay state;
    private final Runnable onProgress;
    private final Retries retries;

    /// Callbacks for the sync in progress, and for the one after it.
    private final Set<Runnable> covered = new LinkedHashSet<>();

    private final Set<Runnable> waiting = new LinkedHashSet<>();

    private TopicLeader leader;
    private Status status = Status.IDLE;

    /// Identifies the current attempt to sync. Responses to earlier attempts are ignored.
    private long attempt;

    /// Counts the resets of the state. Responses to polls from before a reset are ignored.
    private long resets;

    private boolean hasCaughtUp;

    /// The broker from which the last sync has read.
    private int sourceId;

    private enum Status {
        /// No sync has been requested yet.
        IDLE,
        SYNCING,
        SYNCED,
        CLOSED
    }

    /// @param onProgress called after the state has changed, and at the end of each sync
    public TopicReader(
            TopicContext context, TopicLeader leader, Replay state, Runnable onProgress) {
        this.context = context;
        this.leader = leader;
        this.sourceId = leader.brokerId();
        this.state = state;
        this.onProgress = onProgress;
        this.retries = new Retries(context, "read");
    }

    public TopicLeader leader() {
        return leader;
    }

    /// Describes the failure that currently prevents reading, if any.
    public @Nullable String problem() {
        return retries.problem();
    }

    /// Whether the reader has caught up, and has not failed or been rewound since.
    public boolean isPollable() {
        return hasCaughtUp && !state.isRewound();
    }

    public void onLeader(TopicLeader changed) {
        leader = changed;
        hasCaughtUp = false;
        if (status == Status.SYNCING || status == Status.SYNCED) {
            begin();
        }
    }

    /// Starts a sync unless one is in progress.
    public void sync() {
        if (status == Status.IDLE || status == Status.SYNCED) {
            begin();
        }
    }

    /// Runs `onSynced` once the state includes every record that was committed before this call.
    public void sync(Runnable onSynced) {
        waiting.add(onSynced);
        sync();
    }

    public void cancel(Runnable onSynced) {
        waiting.remove(onSynced);
        covered.remove(onSynced);
    }

    public void close() {
        status = Status.CLOSED;
        hasCaughtUp = false;
        attempt++;
        retries.cancel();
    }

    private void begin() {
        status = Status.SYNCING;
        attempt++;
        retries.cancel();
        covered.addAll(waiting);
        waiting.clear();
        if (!leader.exists()) {
            fail("the partition has no leader");
            return;
        }
        long readBefore = state.endOffset();
        listOffset(
                LATEST,
                endOffset -> {
                    if (endOffset < readBefore) {
                        restart();
                    } else {
                        fetch(leader.brokerId(), endOffset);
                    }
                });
    }

    private void listOffset(long timestamp, LongConsumer onOffset) {
        var topic = new ListOffsetsRequest.ListOffsetsTopic().name(leader.topic());
        topic.partitions()
                .add(
                        new ListOffsetsRequest.ListOffsetsPartition()
                                .partitionIndex(leader.partition())
                                .currentLeaderEpoch(leader.epoch())
                                .timestamp(timestamp));
        var request =
                new ListOffsetsRequest()
                        .replicaId(ReplicaIds.CONSUMER)
                        .topics(new ArrayList<>(List.of(topic)));
        send(
                leader.brokerId(),
                Apis.LIST_OFFSETS,
                request,
                response -> {
                    var result =
                            response.topics().stream()
                                    .flatMap(each -> each.partitions().stream())
                                    .findFirst()
                                    .orElse(null);
                    if (result == null || result.errorCode() != ErrorCode.NONE.code()) {
                        fail(
                                result == null
                                        ? ErrorCode.UNKNOWN_SERVER_ERROR
                                        : ErrorCode.of(result.errorCode()));
                    } else {
                        onOffset.accept(result.offset());
                    }
                });
    }

    /// Returns a fetch from the current positions of readers that have the same leader.
    static FetchRequest fetchRequest(List<TopicReader> readers, int maxWaitMs) {
        var topic =
                new FetchRequest.FetchTopic()
                        .topic(readers.getFirst().leader.topic())
                        .topicId(readers.getFirst().leader.topicId());
        for (TopicReader reader : readers) {
            topic.partitions()
                    .add(
                            new FetchRequest.FetchPartition()
                                    .partition(reader.leader.partition())
                                    .currentLeaderEpoch(reader.leader.epoch())
                                    .fetchOffset(reader.state.position())
                                    .lastFetchedEpoch(reader.state.lastFetchedEpoch())
                                    .partitionMaxBytes(FETCH_BYTES));
        }
        var request =
                new FetchRequest().maxWaitMs(maxWaitMs).minBytes(1).maxBytes(RESPONSE_BYTES_MAX);
        request.topics().add(topic);
        return request;
    }

    private void fetch(int brokerId, long targetOffset) {
        long from = state.position();
        boolean checksDivergence = !state.isRewound();
        send(
                brokerId,
                Apis.FETCH,
                fetchRequest(List.of(this), 0),
                response -> {
                    // A throttled response has no partitions.
                    PartitionData data =
                            response.responses().stream()
                                    .flatMap(each -> each.partitions().stream())
                                    .findFirst()
                                    .orElseGet(() ->
                                            new PartitionData()
                                                    .errorCode(
                                                            response.errorCode()
                                                                            == ErrorCode.NONE.code()
                                                                    ? ErrorCode
                                                                            .THROTTLING_QUOTA_EXCEEDED
                                                                            .code()
                                                                    : response.errorCode()));
                    ErrorCode error = ErrorCode.of(data.errorCode());
                    if (from != state.position()) {
                        fetch(brokerId, targetOffset);
                    } else if (error == ErrorCode.OFFSET_OUT_OF_RANGE || hasDiverged(data)) {
                        restart();
                    } else if (error != ErrorCode.NONE) {
                        fail(error);
                    } else if (data.preferredReadReplica() >= 0
                            && brokerId == leader.brokerId()
                            && brokerId != data.preferredReadReplica()) {
                        fetch(data.preferredReadReplica(), targetOffset);
                    } else if (brokerId != sourceId && restartsAt(brokerId)) {
                        fetch(brokerId, targetOffset);
                    } else if (apply(data)) {
                        if (checksDivergence && state.position() >= targetOffset) {
                            finish();
                        } else if (state.position() == from) {
                            fail("the broker returned no records");
                        } else {
                            fetch(brokerId, targetOffset);
                        }
                    }
                });
    }

    /// Switches to another replica.
    ///
    /// @return whether the replay has gone back
    private boolean restartsAt(int brokerId) {
        long before = state.position();
        sourceId = brokerId;
        state.onOtherReplica();
        return state.position() != before;
    }

    private static boolean hasDiverged(PartitionData data) {
        return data.divergingEpoch().endOffset() >= 0;
    }

    /// @return false if the records are unusable, in which case a retry is scheduled
    private boolean apply(PartitionData data) {
        try {
            if (data.records() instanceof BufferedRecords(ByteBuf records)) {
                state.apply(records);
            }
            return true;
        } catch (UnsupportedVersionException e) {
            fail(e.getMessage() + "; upgrade this broker");
            return false;
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | CodecUnavailableException e) {
            fail("the batch at offset " + state.position() + " is unreadable: " + e.getMessage());
            return false;
        } finally {
            onProgress.run();
        }
    }

    /// Handles a position that is not in the leader's log.
    private void restart() {
        listOffset(
                EARLIEST,
                logStartOffset -> {
                    if (state.position() < logStartOffset && logStartOffset <= state.endOffset()) {
                        state.skipTo(logStartOffset);
                    } else {
                        if (state.endOffset() > 0) {
                            context.user()
                                    .log()
                                    .warn(
                                            "The log of {} no longer continues at offset {}, because it was truncated or its"
                                                    + " records expired. Reading it again from offset {}. {}",
                                            leader.name(),
                                            state.endOffset(),
                                            logStartOffset,
                                            context.user().effectOfLoss());
                        }
                        resets++;
                        state.reset(logStartOffset);
                        onProgress.run();
                    }
                    // The backoff prevents a busy loop if the leader rejects the new position too.
                    fail(ErrorCode.OFFSET_OUT_OF_RANGE);
                });
    }

    private void finish() {
        retries.onSuccess();
        state.onCaughtUp();
        status = Status.SYNCED;
        hasCaughtUp = true;
        List<Runnable> callbacks = List.copyOf(covered);
        covered.clear();
        onProgress.run();
        callbacks.forEach(Runnable::run);
        if (!waiting.isEmpty()) {
            sync();
        }
    }

    /// Returns the handler of this partition's share of a poll from the current position.
    Consumer<PartitionData> beginPoll() {
        long from = state.position();
        long resetsBefore = resets;
        return data -> {
            if (isPollable() && from == state.position() && resetsBefore == resets) {
                onPolled(data);
            }
        };
    }

    /// Anything unusual is left to a sync.
    private void onPolled(PartitionData data) {
        if (data.errorCode() != ErrorCode.NONE.code()
                || hasDiverged(data)
                || data.preferredReadReplica() >= 0) {
            sync();
        } else {
            var _ = apply(data);
        }
    }

    private <Q extends Message, R extends Message> void send(
            int brokerId, Api<Q, R> api, Q request, Consumer<R> onResponse) {
        long sentIn = attempt;
        context.brokers()
                .call(
                        Lane.READ,
                        brokerId,
                        api,
                        request,
                        () -> sentIn == attempt,
                        onResponse,
                        this::fail);
    }

    private void fail(ErrorCode error) {
        fail(context.describe(error));
    }

    private void fail(String cause) {
        status = Status.SYNCING;
        hasCaughtUp = false;
        attempt++;
        retries.onFailure(leader, cause, this::begin);
    }
}
