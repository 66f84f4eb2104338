package dev.odradek.broker.tier.topic;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.topic.Brokers.Lane;
import dev.odradek.broker.client.topic.Retries;
import dev.odradek.broker.client.topic.TopicLeader;
import dev.odradek.broker.client.topic.TopicReader;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes state changes of segments to one partition of `__remote_log_metadata`.
///
/// ```
/// sync -> check the changes against the state -> produce one batch -> sync -> check that they apply
/// ```
///
/// The first check keeps records out of the topic that Kafka's reader reports as errors, such as an
/// update of an unknown segment. The producer is idempotent, so that a delayed or repeated request
/// cannot put an earlier state after a later one.
@OwnedBy("the catalog's queue")
final class CatalogWriter {
    private static final long NO_PRODUCER = -1;
    private static final int BATCH_BYTES = 64 * 1024;

    /// A state change, and the future of its caller.
    ///
    /// @param value the encoded record
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Change(RemoteSegment segment, byte[] value, CompletableFuture<Void> done) {}

    private final CatalogContext context;
    private final TopicReader reader;
    private final ReplayState state;
    private final Retries retries;
    private final Runnable onSynced = this::onSynced;
    private final ArrayDeque<Change> queued = new ArrayDeque<>();

    /// The changes that are being produced or read back.
    private final List<Change> batch = new ArrayList<>();

    private Phase phase = Phase.IDLE;

    /// Identifies the current request. Responses to earlier ones are ignored.
    private long attempt;

    private long producerId = NO_PRODUCER;
    private short producerEpoch;
    private int sequence;

    private enum Phase {
        IDLE,
        SYNCING,
        PRODUCING
    }

    CatalogWriter(CatalogContext context, TopicReader reader, ReplayState state) {
        this.context = context;
        this.reader = reader;
        this.state = state;
        this.retries = new Retries(context.client(), "write to");
    }

    /// Describes the failure that currently prevents writing, if any.
    @Nullable String problem() {
        return retries.problem();
    }

    /// Queues a change. Its partition must be followed until its future completes, which the caller
    /// may bring about to withdraw it.
    void write(Change change) {
        while (!queued.isEmpty() && queued.getFirst().done().isDone()) {
            queued.removeFirst();
        }
        queued.add(change);
        if (phase == Phase.IDLE) {
            sync();
        }
    }

    /// Sends the batch to a new leader at once, since the old one may never respond.
    void onLeader() {
        if (phase == Phase.PRODUCING) {
            produce();
        }
    }

    void close() {
        attempt++;
        retries.cancel();
    }

    private void sync() {
        phase = Phase.SYNCING;
        reader.sync(onSynced);
    }

    private void onSynced() {
        batch.forEach(this::verify);
        batch.clear();
        var segmentIds = new HashSet<Uuid>();
        int sizeBytes = 0;
        // A second change of a segment has to be checked against the result of the first.
        while (!queued.isEmpty()
                && sizeBytes < BATCH_BYTES
                && !segmentIds.contains(queued.getFirst().segment().id())) {
            Change change = queued.removeFirst();
            if (!change.done().isDone() && needsRecord(change)) {
                batch.add(change);
                segmentIds.add(change.segment().id());
                sizeBytes += change.value().length;
            }
        }
        if (batch.isEmpty()) {
            phase = Phase.IDLE;
        } else {
            phase = Phase.PRODUCING;
            produce();
        }
    }

    private @Nullable SegmentState recordedState(RemoteSegment segment) {
        RemoteSegment known =
                Objects.requireNonNull(state.segments(segment.partition())).get(segment.id());
        return known == null ? null : known.state();
    }

    /// Completes a change that is already in effect or is impossible, and returns false for it.
    private boolean needsRecord(Change change) {
        SegmentState wanted = change.segment().state();
        SegmentState recorded = recordedState(change.segment());
        boolean isPossible =
                recorded == null ? wanted == SegmentState.COPY_STARTED : recorded.mayBecome(wanted);
        if (isPossible && recorded != wanted) {
            return true;
        }
        verify(change);
        return false;
    }

    /// Completes a change according to the state, in which another broker's record may have
    /// preceded it.
    private void verify(Change change) {
        if (change.done().isDone()) {
            return;
        }
        SegmentState wanted = change.segment().state();
        SegmentState recorded = recordedState(change.segment());
        boolean isDeletion =
                wanted == SegmentState.DELETE_STARTED || wanted == SegmentState.DELETE_FINISHED;
        if (recorded == wanted || (recorded == null && isDeletion)) {
            change.done().complete(null);
        } else {
            change.done()
                    .completeExceptionally(
                            new StoreException(
                                    StoreException.Kind.UNAVAILABLE,
                                    "Cannot record %s for %s, because %s"
                                            .formatted(
                                                    wanted,
                                                    change.segment(),
                                                    recorded == null
                                                            ? "it is not in "
                                                                    + reader.leader().name()
                                                            : "its state is " + recorded)));
        }
    }

    private void produce() {
        attempt++;
        retries.cancel();
        TopicLeader leader = reader.leader();
        if (batch.stream().allMatch(change -> change.done().isDone())) {
            abandonBatch();
        } else if (!leader.exists()) {
            retry("the partition has no leader");
        } else if (producerId == NO_PRODUCER) {
            var request =
                    new InitProducerIdRequest()
                            .transactionalId(null)
                            .transactionTimeoutMs(Integer.MAX_VALUE);
            send(context.nodeId(), Apis.INIT_PRODUCER_ID, request, this::onProducerId);
        } else {
            send(leader.brokerId(), Apis.PRODUCE, request(leader), this::onProduced);
        }
    }

    private void onProducerId(InitProducerIdResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            retry("no producer ID is available: " + ErrorCode.of(response.errorCode()));
            return;
        }
        producerId = response.producerId();
        producerEpoch = response.producerEpoch();
        produce();
    }

    private ProduceRequest request(TopicLeader leader) {
        ByteBuf records = Unpooled.buffer();
        long nowMs = context.client().clock().wallMs();
        try (var builder = new RecordBatchBuilder(records, Codec.NONE)) {
            builder.producer(producerId, producerEpoch, sequence);
            batch.forEach(change -> builder.append(nowMs, null, change.value()));
            builder.finish();
        }
        return leader.produceRequest(records, context.settings().requestTimeoutMs());
    }

    private void onProduced(ProduceResponse response) {
        ErrorCode error = TopicLeader.errorOf(response);
        switch (error) {
            case NONE, DUPLICATE_SEQUENCE_NUMBER -> {
                retries.onSuccess();
                sequence += batch.size();
                if (sequence > Integer.MAX_VALUE / 2) {
                    bumpEpoch();
                }
                sync();
            }
            // The leader has lost earlier batches, or has expired the producer.
            case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID, INVALID_PRODUCER_EPOCH ->
                    abandonBatch();
            case TOPIC_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED,
                    MESSAGE_TOO_LARGE,
                    RECORD_LIST_TOO_LARGE,
                    INVALID_RECORD,
                    INVALID_TIMESTAMP -> {
                var failure =
                        new StoreException(
                                StoreException.Kind.MISCONFIGURED,
                                "Broker %d rejected a write to %s: %s"
                                        .formatted(
                                                reader.leader().brokerId(),
                                                reader.leader().name(),
                                                context.client().describe(error)));
                batch.forEach(change -> change.done().completeExceptionally(failure));
                abandonBatch();
            }
            default -> retry(error.toString());
        }
    }

    /// Gives up the sequence numbers of the batch. Changes that are still wanted are checked again.
    private void abandonBatch() {
        batch.reversed().forEach(queued::addFirst);
        batch.clear();
        bumpEpoch();
        sync();
    }

    /// Restarts the sequence in a new epoch, whose first batch fences earlier requests (KIP-360).
    private void bumpEpoch() {
        sequence = 0;
        if (++producerEpoch == Short.MAX_VALUE) {
            producerId = NO_PRODUCER;
        }
    }

    private <Q extends Message, R extends Message> void send(
            int brokerId, Api<Q, R> api, Q request, Consumer<R> onResponse) {
        long sentIn = attempt;
        context.brokers()
                .call(
                        Lane.WRITE,
                        brokerId,
                        api,
                        request,
                        () -> sentIn == attempt,
                        onResponse,
                        this::retry);
    }

    private void retry(String cause) {
        retries.onFailure(reader.leader(), cause, this::produce);
    }
}
