package dev.odradek.broker.request.produce;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.CommitWaiter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.request.CurrentLeaders;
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
final class ProduceAnswer {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.request.ProduceAnswer");
    private static final int FIRST_VERSION_WITH_LEADERS = 10;
    private static final int FIRST_VERSION_BY_ID = 13;
    private static final short ACKS_NONE = 0;
    private static final short ACKS_ALL = -1;
    private static final long NO_OFFSET = -1;

    /// The minimum append timeout. Kafka applies a request's timeout only to replication, so
    /// clients may send a very short one.
    private static final int APPEND_TIMEOUT_MS_MIN = 5000;

    private final short acks;
    private final int timeoutMs;
    private final RequestContext context;
    private final Reply<ProduceResponse> reply;
    private final CurrentLeaders leaders;
    private final ProduceResponse response = new ProduceResponse();
    private final List<Waiting> waiting = new ArrayList<>();
    private @Nullable ScheduledTask timer;
    private @Nullable ErrorCode firstError;
    private final Runnable giveUp = this::giveUp;
    // The initial number of partitions that are waited for.
    private int awaited;
    // The number of appends in progress, plus one until all have started.
    private int appending = 1;
    private boolean answered;

    ProduceAnswer(
            short acks,
            int timeoutMs,
            RequestContext context,
            Reply<ProduceResponse> reply,
            CurrentLeaders leaders) {
        this.leaders = leaders;
        this.acks = acks;
        this.timeoutMs = timeoutMs;
        this.context = context;
        this.reply = reply;
    }

    /// A partition whose records are appended but not yet committed.
    private final class Waiting implements CommitWaiter {
        private final Partition partition;
        private final PartitionProduceResponse answer;

        Waiting(Partition partition, PartitionProduceResponse answer) {
            this.partition = partition;
            this.answer = answer;
        }

        @Override
        public void onDecided(ErrorCode error) {
            if (context.loop().isOwner()) {
                decided(this, error);
            } else if (!context.loop().offer(() -> decided(this, error))) {
                // Either the event loop's queue is full and the timer will respond, or the loop has
                // shut down with its connections.
                log.debug("Dropped a produce result for {} because its event loop is overloaded" + " or has shut down", context.connection());
            }
        }
    }

    /// Returns whether all ISR members must have the records (acks=all).
    boolean awaitsAll() {
        return acks == ACKS_ALL;
    }

    ProduceResponse response() {
        return response;
    }

    /// Records an error for a partition whose batch was not appended.
    void failed(PartitionProduceResponse answer, ErrorCode error, @Nullable String message) {
        if (firstError == null) {
            firstError = error;
        }
        answer.errorCode(error.code())
                .baseOffset(NO_OFFSET)
                .logAppendTimeMs(-1)
                .logStartOffset(NO_OFFSET)
                .errorMessage(message);
    }

    /// Records the result of a partition's append, which may be a rejection.
    ///
    /// @param leaderEpoch the partition's leader epoch before the append
    void taken(
            PartitionProduceResponse answer,
            Partition partition,
            int leaderEpoch,
            BatchAppender.Result taken) {
        switch (taken) {
            case BatchAppender.Refused refused -> refused(answer, refused);
            case BatchAppender.Appended appended -> {
                answer.baseOffset(appended.baseOffset())
                        .logAppendTimeMs(appended.logAppendTimeMs())
                        .logStartOffset(appended.logStartOffset());
                awaitAcknowledgement(answer, partition, leaderEpoch, appended.lastOffset() + 1);
            }
        }
    }

    private void awaitAcknowledgement(
            PartitionProduceResponse answer, Partition partition, int leaderEpoch, long endOffset) {
        if (acks == ACKS_NONE) {
            return;
        }
        var waiter = new Waiting(partition, answer);
        waiting.add(waiter);
        if (acks == ACKS_ALL) {
            partition.whenCommitted(endOffset, leaderEpoch, waiter);
        } else if (!partition.whenFlushed(endOffset, waiter)) {
            waiting.remove(waiter);
        }
    }

    private void refused(PartitionProduceResponse answer, BatchAppender.Refused refused) {
        failed(answer, refused.error(), refused.message());
        for (RecordError error : refused.recordErrors()) {
            answer.recordErrors()
                    .add(
                            new BatchIndexAndErrorMessage()
                                    .batchIndex(error.batchIndex())
                                    .batchIndexErrorMessage(error.message()));
        }
    }

    /// Returns how long an append may wait for its log directory. With acks=0 there is no limit,
    /// because the producer would not retry.
    int appendTimeoutMs() {
        return acks == ACKS_NONE
                ? PartitionAppend.NO_TIMEOUT
                : Math.max(timeoutMs, APPEND_TIMEOUT_MS_MIN);
    }

    void appendStarts() {
        appending++;
    }

    void appendIsDelayed() {
        reply.frameReading().delayed();
    }

    void appendEnded(long workNanos) {
        reply.frameReading().worked(workNanos);
        countDown();
    }

    /// Called when every partition has been rejected or has started its append.
    void allStarted() {
        countDown();
    }

    /// After the last append, responds immediately or waits for the partitions that still need
    /// acknowledgment.
    private void countDown() {
        if (--appending > 0) {
            return;
        }
        if (waiting.isEmpty()) {
            answer();
            return;
        }
        awaited = waiting.size();
        waiting.getFirst().partition.meters().broker().produces().begin(awaited);
        timer = context.loop().schedule(Math.max(timeoutMs, 0), this::onTimeout);
        context.connection().whenClosed(giveUp);
        reply.frameReading().finished();
    }

    /// Closes the connection, because it is unknown how much of the request was processed.
    void abort() {
        if (!answered) {
            answered = true;
            reply.closeConnection("a produce request failed");
        }
    }

    private void decided(Waiting waiter, ErrorCode error) {
        if (!waiting.remove(waiter)) {
            return;
        }
        // Keep the offsets in the response, as Kafka does, because the records are in the log.
        waiter.answer.errorCode(error.code());
        if (appending == 0 && waiting.isEmpty()) {
            waiter.partition.meters().broker().produces().end(awaited);
            answer();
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
        giveUp();
    }

    private void giveUp() {
        for (Waiting waiter : List.copyOf(waiting)) {
            waiter.partition.forget(waiter);
            decided(waiter, ErrorCode.REQUEST_TIMED_OUT);
        }
    }

    private void answer() {
        if (answered) {
            return;
        }
        answered = true;
        if (timer != null) {
            timer.cancel();
        }
        context.connection().forget(giveUp);
        if (acks != ACKS_NONE) {
            addLeaders();
            reply.send(response);
        } else if (firstError == null) {
            reply.none();
        } else {
            // The producer expects no response. Closing the connection makes it refresh its
            // metadata.
            reply.closeConnection("a produce request with acks=0 failed with " + firstError);
        }
    }
}
