package dev.odradek.broker.request.produce;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.CommitWaiter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.request.produce.RejectedBatches.IncomingBatch;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ProduceResponse.BatchIndexAndErrorMessage;
import dev.odradek.wire.message.ProduceResponse.PartitionProduceResponse;
import dev.odradek.wire.message.ProduceResponse.TopicProduceResponse;
import dev.odradek.wire.record.ValidationOutcome.RecordError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The response to one Produce request. It is sent when the last partition has a result, or on
/// timeout.
@OwnedBy("the connection's event loop")
final class DelayedProduce {
    private static final Logger log = LoggerFactory.getLogger(DelayedProduce.class);
    private static final int FIRST_VERSION_WITH_LEADERS = 10;
    private static final int FIRST_VERSION_BY_ID = 13;
    private static final short ACKS_NONE = 0;
    private static final short ACKS_ALL = -1;
    private static final long NO_OFFSET = -1;

    /// The minimum time that an append may wait for its log directory. Clients may send a very
    /// short request timeout, because Kafka applies that timeout only to replication.
    private static final int MIN_APPEND_TIMEOUT_MS = 5000;

    private final short acks;
    private final int timeoutMs;
    private final RequestContext context;
    private final Responder<ProduceResponse> reply;
    private final CurrentLeaders leaders;
    private final ProduceResponse response = new ProduceResponse();
    private final List<PartitionWaiter> waiting = new ArrayList<>();
    private @Nullable ScheduledTask timer;
    private @Nullable ErrorCode firstError;
    private final Runnable expirePending = this::expirePending;
    // The number of partitions that were pending when the wait began, for the delayed operation
    // metrics.
    private int awaited;
    // The number of appends in progress, plus one until allStarted() is called, so that the count
    // cannot reach zero early.
    private int appending = 1;
    private boolean responded;

    DelayedProduce(
            short acks,
            int timeoutMs,
            RequestContext context,
            Responder<ProduceResponse> reply,
            CurrentLeaders leaders) {
        this.leaders = leaders;
        this.acks = acks;
        this.timeoutMs = timeoutMs;
        this.context = context;
        this.reply = reply;
    }

    /// A partition whose records are appended but not yet committed (acks=all) or flushed (acks=1).
    private final class PartitionWaiter implements CommitWaiter {
        private final Partition partition;
        private final PartitionProduceResponse pending;
        private final @Nullable IncomingBatch arrival;

        PartitionWaiter(
                Partition partition,
                PartitionProduceResponse pending,
                @Nullable IncomingBatch arrival) {
            this.partition = partition;
            this.pending = pending;
            this.arrival = arrival;
        }

        @Override
        public void onComplete(ErrorCode error) {
            if (context.loop().isOwner()) {
                completePartition(this, error);
            } else if (!context.loop().tryExecute(() -> completePartition(this, error))) {
                log.debug(
                        "Dropped a produce result for {} because its event loop has shut down",
                        context.connection());
            }
        }

        /// Closing the connection ends the wait.
        @Override
        public void onDoubt() {
            context.connection().disconnect(LeaderDoubt.REASON);
        }
    }

    /// Returns whether all ISR members must have the records (acks=all).
    boolean awaitsAll() {
        return acks == ACKS_ALL || isCopyWrite();
    }

    boolean isCopyWrite() {
        return acks == CopyWrite.ACKS;
    }

    ProduceResponse response() {
        return response;
    }

    /// Records the error of a partition to which nothing was appended; NONE if it had no messages.
    void failed(PartitionProduceResponse pending, ErrorCode error, @Nullable String message) {
        if (firstError == null && error != ErrorCode.NONE) {
            firstError = error;
        }
        pending.errorCode(error.code())
                .baseOffset(NO_OFFSET)
                .logAppendTimeMs(-1)
                .logStartOffset(NO_OFFSET)
                .errorMessage(message);
    }

    /// Records the result of a partition's append, which may be a rejection.
    ///
    /// @param leaderEpoch the partition's leader epoch before the append
    /// @param arrival null unless the producer is idempotent
    void appendResult(
            PartitionProduceResponse pending,
            Partition partition,
            int leaderEpoch,
            @Nullable IncomingBatch arrival,
            BatchAppender.Result appendResult) {
        switch (appendResult) {
            case BatchAppender.Rejected rejected -> {
                rejected(pending, partition, rejected);
                RejectedBatches.track(context.connection(), arrival, rejected.error());
            }
            case BatchAppender.Appended appended -> {
                pending.baseOffset(appended.baseOffset())
                        .logAppendTimeMs(appended.logAppendTimeMs())
                        .logStartOffset(appended.logStartOffset());
                if (acks != ACKS_NONE) {
                    awaitAcknowledgement(
                            new PartitionWaiter(partition, pending, arrival),
                            leaderEpoch,
                            appended.lastOffset() + 1);
                }
            }
        }
    }

    private void awaitAcknowledgement(PartitionWaiter waiter, int leaderEpoch, long endOffset) {

        Partition partition = waiter.partition;
        waiting.add(waiter);
        if (awaitsAll()) {
            partition.whenCommitted(endOffset, leaderEpoch, waiter);
        } else if (!partition.whenAccepted(endOffset, leaderEpoch, waiter)) {
            waiting.remove(waiter);
        }
    }

    private void rejected(
            PartitionProduceResponse pending,
            Partition partition,
            BatchAppender.Rejected rejected) {
        failed(pending, rejected.error(), rejected.message());
        if (hasLogStartOffset(rejected.error())) {
            pending.logStartOffset(partition.log().logStartOffset());
        }
        for (RecordError error : rejected.recordErrors()) {
            pending.recordErrors()
                    .add(
                            new BatchIndexAndErrorMessage()
                                    .batchIndex(error.batchIndex())
                                    .batchIndexErrorMessage(error.message()));
        }
    }

    /// Whether Kafka returns the log start offset together with an error of an append.
    private static boolean hasLogStartOffset(ErrorCode error) {
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    KAFKA_STORAGE_ERROR,
                    MESSAGE_TOO_LARGE,
                    RECORD_LIST_TOO_LARGE,
                    CORRUPT_MESSAGE,
                    UNSUPPORTED_COMPRESSION_TYPE ->
                    false;
            default -> true;
        };
    }

    /// Returns how long an append may wait for its log directory. With acks=0 there is no limit,
    /// because the producer would not retry.
    int appendTimeoutMs() {
        return acks == ACKS_NONE
                ? PartitionAppend.NO_TIMEOUT
                : Math.max(timeoutMs, MIN_APPEND_TIMEOUT_MS);
    }

    void onAppendStarted() {
        appending++;
    }

    void onAppendDelayed() {
        reply.frameProgress().delayed();
    }

    void onAppendEnded(long workNanos) {
        reply.frameProgress().recordWork(workNanos);
        countDown();
    }

    /// Called when every partition has been rejected or has started its append.
    void allStarted() {
        countDown();
    }

    /// Counts one append as ended. After the last one, responds immediately or waits for the
    /// partitions that still need acknowledgment.
    private void countDown() {
        if (--appending > 0) {
            return;
        }
        if (waiting.isEmpty()) {
            respond();
            return;
        }
        awaited = waiting.size();
        waiting.getFirst().partition.meters().broker().produces().begin(awaited);
        timer = context.loop().schedule(Math.max(timeoutMs, 0), this::onTimeout);
        context.connection().whenClosed(expirePending);
        reply.frameProgress().finished();
    }

    /// Closes the connection, because it is unknown how much of the request was processed.
    void abort() {
        if (!responded) {
            responded = true;
            reply.closeConnection("a produce request failed");
        }
    }

    private void completePartition(PartitionWaiter waiter, ErrorCode error) {
        if (!waiting.remove(waiter)) {
            return;
        }
        // Keep the offsets in the response, as Kafka does, because the records are in the log.
        if (error != ErrorCode.NONE) {
            waiter.pending.errorCode(error.code());
        }
        RejectedBatches.track(context.connection(), waiter.arrival, error);
        if (appending == 0 && waiting.isEmpty()) {
            waiter.partition.meters().broker().produces().end(awaited);
            respond();
        }
    }

    /// Adds the current leaders of the partitions that this broker does not lead (KIP-951).
    private void addLeaders() {
        if (context.apiVersion() < FIRST_VERSION_WITH_LEADERS) {
            return;
        }
        Set<Integer> named = new HashSet<>();
        for (TopicProduceResponse topic : response.responses()) {
            for (PartitionProduceResponse partition : topic.partitionResponses()) {
                if (partition.errorCode() != ErrorCode.NOT_LEADER_OR_FOLLOWER.code()) {
                    continue;
                }
                var leader =
                        leaders.of(
                                topic.topicId(),
                                topic.name(),
                                partition.index(),
                                context.apiVersion() >= FIRST_VERSION_BY_ID);
                partition.currentLeader().leaderId(leader.id()).leaderEpoch(leader.epoch());
                var endpoint = leaders.endpoint(leader.id(), context.listener());
                if (endpoint.isPresent() && named.add(leader.id())) {
                    response.nodeEndpoints()
                            .add(
                                    new ProduceResponse.NodeEndpoint()
                                            .nodeId(leader.id())
                                            .host(endpoint.get().host())
                                            .port(endpoint.get().port())
                                            .rack(leaders.rack(leader.id())));
                }
            }
        }
    }

    private void onTimeout() {
        waiting.forEach(waiter -> waiter.partition.onExpired());
        expirePending();
    }

    private void expirePending() {
        for (PartitionWaiter waiter : List.copyOf(waiting)) {
            waiter.partition.removeWaiter(waiter);
            completePartition(waiter, ErrorCode.REQUEST_TIMED_OUT);
        }
    }

    private void respond() {
        if (responded) {
            return;
        }
        responded = true;
        if (timer != null) {
            timer.cancel();
        }
        context.connection().removeCloseListener(expirePending);
        if (acks != ACKS_NONE) {
            addLeaders();
            reply.send(response);
        } else if (firstError == null) {
            reply.sendNothing();
        } else {
            // The producer expects no response. Closing the connection makes it refresh its
            // metadata.
            reply.closeConnection("a produce request with acks=0 failed with " + firstError);
        }
    }
}
