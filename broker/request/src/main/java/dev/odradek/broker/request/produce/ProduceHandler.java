package dev.odradek.broker.request.produce;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.ServedVersions;
import dev.odradek.broker.format.RecordValidator;
import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.request.produce.RejectedBatches.IncomingBatch;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.wire.Api;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ProduceResponse.PartitionProduceResponse;
import dev.odradek.wire.message.ProduceResponse.TopicProduceResponse;
import dev.odradek.wire.record.BatchValidator;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Handles Produce. Each partition's batch is appended through the
/// [dev.odradek.base.disk.WriteLane] of its log directory, and the response is sent once the
/// requested acknowledgments have arrived. The handler never returns UNKNOWN_SERVER_ERROR, because
/// that error makes standard producers write duplicates (KAFKA-14034).
public final class ProduceHandler implements RequestHandler<ProduceRequest, ProduceResponse> {
    /// The advertised versions. librdkafka before 2.8.1 assumes that a broker whose lowest version
    /// is above 2 does not support its compression codecs, so version 0 is advertised even if
    /// `odradek.legacy.requests` is false. Source: KAFKA-18659.
    public static final ServedVersions ADVERTISED =
            ServedVersions.of(0, Apis.PRODUCE.highestVersion());

    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(ProduceHandler.class));
    private static final VerificationStart NOT_NEEDED = new VerificationStart.NotNeeded();
    private static final Function<Partition, VerificationStart> NOT_TRANSACTIONAL = _ -> NOT_NEEDED;
    private static final short ACKS_ALL = -1;
    private static final int FIRST_VERSION_BY_ID = 13;
    private static final int FIRST_VERSION_WITH_ZSTD = 7;

    private final PartitionLookup lookup;
    private final BatchAppender appender;
    private final CurrentLeaders leaders;
    private final TransactionalProduce transactions;
    private final @Nullable ValidatedProduce schemas;

    /// @param validator null on a broker without a schema registry
    public ProduceHandler(
            PartitionLookup lookup,
            BatchAppender appender,
            CurrentLeaders leaders,
            TransactionVerifier verifier,
            @Nullable RecordValidator validator) {
        this.schemas = validator == null ? null : new ValidatedProduce(lookup, validator);
        this.lookup = lookup;
        this.appender = appender;
        this.leaders = leaders;
        this.transactions = new TransactionalProduce(lookup, verifier);
    }

    @Override
    public Api<ProduceRequest, ProduceResponse> api() {
        return Apis.PRODUCE;
    }

    @Override
    public ServedVersions advertisedVersions() {
        return ADVERTISED;
    }

    @Override
    public boolean readsFrame() {
        return true;
    }

    /// Returns the response to an unexpected failure: REQUEST_TIMED_OUT, because it is unknown
    /// whether the batches were stored, or null for acks=0. UNKNOWN_SERVER_ERROR would make an
    /// idempotent producer reuse its sequence numbers, which loses or duplicates records
    /// (KAFKA-14034). After a timeout the producer resends the same batch, so a duplicate is
    /// detected.
    @Override
    public @Nullable ProduceResponse failure(ProduceRequest request, short version) {
        return request.acks() == 0
                ? null
                : api().errorReply(request, version, ErrorCode.REQUEST_TIMED_OUT);
    }

    @Override
    public void handle(
            RequestContext context, ProduceRequest request, Responder<ProduceResponse> reply) {
        // The first condition keeps producers from loading the class.
        if (request.acks() == CopyWrite.ACKS && CopyWrite.matches(request)) {
            append(context, request, reply, ErrorCode.NONE, NOT_TRANSACTIONAL);
            return;
        }
        boolean transactional = hasTransactionalBatch(request);
        ErrorCode rejected = rejection(request, transactional);
        if (rejected != ErrorCode.NONE) {
            append(context, request, reply, rejected, NOT_TRANSACTIONAL);
        } else if (schemas != null && schemas.validator().isActive()) {
            schemas.validate(
                    context,
                    request,
                    invalid -> {
                        Consumer<Function<Partition, VerificationStart>> append =
                                verified ->
                                        appendVerified(
                                                context,
                                                request,
                                                reply,
                                                partition ->
                                                        requireNonNullElse(
                                                                invalid.apply(partition),
                                                                verified.apply(partition)));
                        if (transactional) {
                            transactions.verify(context, request, append);
                        } else {
                            append.accept(NOT_TRANSACTIONAL);
                        }
                    });
        } else if (transactional) {
            transactions.verify(
                    context,
                    request,
                    verified -> appendVerified(context, request, reply, verified));
        } else {
            append(context, request, reply, rejected, NOT_TRANSACTIONAL);
        }
    }

    /// Appends after the transaction or the schemas have been verified. The dispatcher handles
    /// exceptions only from synchronous handler code, so this method closes the connection itself
    /// on an unexpected exception. Otherwise the client would be left waiting.
    private void appendVerified(
            RequestContext context,
            ProduceRequest request,
            Responder<ProduceResponse> reply,
            Function<Partition, VerificationStart> verified) {
        try {
            append(context, request, reply, ErrorCode.NONE, verified);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("handling a verified produce request", bug);
            reply.closeConnection("a verified produce request failed");
        }
    }

    /// @param rejected the error that rejects the whole request, or NONE
    /// @param verified returns a partition's transaction verification result: the
    ///   [VerificationGuard] for the append, or the error that prevents the append
    private void append(
            RequestContext context,
            ProduceRequest request,
            Responder<ProduceResponse> reply,
            ErrorCode rejected,
            Function<Partition, VerificationStart> verified) {
        if (lookup.isAnyInDoubt()
                && hasPartitionInDoubt(context, request)
                && context.connection().disconnect(LeaderDoubt.REASON)) {
            // Nothing is appended, also to other partitions, because the client will retry it all.
            reply.sendNothing();
            return;
        }
        var pending =
                new DelayedProduce(request.acks(), request.timeoutMs(), context, reply, leaders);
        boolean byTopicId = context.apiVersion() >= FIRST_VERSION_BY_ID;
        Map<Object, Set<Integer>> repeated = repeated(request, byTopicId);
        for (TopicProduceData topic : request.topicData()) {
            var topicResponse =
                    new TopicProduceResponse().name(topic.name()).topicId(topic.topicId());
            pending.response().responses().add(topicResponse);
            for (PartitionProduceData data : topic.partitionData()) {
                var partitionResponse = new PartitionProduceResponse().index(data.index());
                topicResponse.partitionResponses().add(partitionResponse);
                if (rejected != ErrorCode.NONE) {
                    pending.failed(partitionResponse, rejected, null);
                } else if (repeated.getOrDefault(key(topic, byTopicId), Set.of())
                        .contains(data.index())) {
                    pending.failed(
                            partitionResponse,
                            ErrorCode.INVALID_REQUEST,
                            "the partition appears more than once in the request");
                } else if (!startAppend(
                        context, topic, data, verified, partitionResponse, pending)) {
                    RejectedBatches.track(
                            context.connection(),
                            arrival(context, topic, data),
                            ErrorCode.of(partitionResponse.errorCode()));
                }
            }
        }
        pending.allStarted();
    }

    private boolean hasPartitionInDoubt(RequestContext context, ProduceRequest request) {
        for (TopicProduceData topic : request.topicData()) {
            for (PartitionProduceData data : topic.partitionData()) {
                if (find(lookup, context, topic, data.index())
                                instanceof PartitionLookup.Found(Partition partition)
                        && partition.isInDoubt()) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Returns the error for a batch that must wait for the retry of an earlier batch on the
    /// connection, or NONE.
    private static ErrorCode earlierRejection(
            RequestContext context,
            TopicProduceData topic,
            PartitionProduceData data,
            Partition partition) {
        RejectedBatches rejected = context.connection().attachment(RejectedBatches.class);
        if (rejected == null || rejected.isEmpty()) {
            return ErrorCode.NONE;
        }
        IncomingBatch arrival = arrival(context, topic, data);
        return arrival == null
                ? ErrorCode.NONE
                : rejected.earlierRejection(arrival, partition.log());
    }

    private static @Nullable IncomingBatch arrival(
            RequestContext context, TopicProduceData topic, PartitionProduceData data) {
        Object key = key(topic, context.apiVersion() >= FIRST_VERSION_BY_ID);
        return RejectedBatches.arrival(key, data.index(), buffer(data.records()));
    }

    /// @return false if the batch is rejected immediately
    private boolean startAppend(
            RequestContext context,
            TopicProduceData topic,
            PartitionProduceData data,
            Function<Partition, VerificationStart> verified,
            PartitionProduceResponse partitionResponse,
            DelayedProduce pending) {
        // The first condition keeps current clients from loading the class.
        if (buffer(data.records()) == null
                && data.records() instanceof SkippedRecords(ErrorCode error)) {
            pending.failed(partitionResponse, error, null);
            return false;
        }
        switch (find(lookup, context, topic, data.index())) {
            case PartitionLookup.NotHosted(ErrorCode error) -> {
                pending.failed(partitionResponse, error, null);
                return false;
            }
            case PartitionLookup.Found(var partition) -> {
                if (InternalTopics.isInternal(partition.topicPartition().topic())) {
                    pending.failed(
                            partitionResponse,
                            ErrorCode.INVALID_TOPIC_EXCEPTION,
                            "clients may not write to an internal topic");
                    return false;
                }
                if (pending.isCopyWrite()) {
                    CopyAppend.start(
                            context.loop(),
                            partition,
                            data,
                            appender.areRecordsChecked(),
                            partitionResponse,
                            pending);
                    return true;
                }
                ErrorCode before = earlierRejection(context, topic, data, partition);
                if (before != ErrorCode.NONE) {
                    pending.failed(
                            partitionResponse,
                            before,
                            "an earlier batch of this producer was rejected and must be retried"
                                    + " first");
                    return false;
                }
                VerificationStart start = verified.apply(partition);
                if (start instanceof VerificationStart.Rejected(var rejection)) {
                    pending.failed(partitionResponse, rejection.error(), rejection.detail());
                    return false;
                }
                pending.onAppendStarted();
                new Append(
                                context,
                                topic,
                                data,
                                partition,
                                start.guard(),
                                partitionResponse,
                                pending)
                        .submit();
                return true;
            }
        }
    }

    /// Connects the append of one batch to its request.
    private final class Append extends PartitionAppend {
        private final RequestContext context;
        private final TopicProduceData topic;
        private final PartitionProduceData data;
        private final VerificationGuard guard;
        private final int leaderEpoch;
        private final PartitionProduceResponse partitionResponse;
        private final DelayedProduce pending;

        Append(
                RequestContext context,
                TopicProduceData topic,
                PartitionProduceData data,
                Partition partition,
                VerificationGuard guard,
                PartitionProduceResponse partitionResponse,
                DelayedProduce pending) {
            super(context.loop(), partition, buffer(data.records()), pending.appendTimeoutMs());
            this.context = context;
            this.topic = topic;
            this.data = data;
            this.guard = guard;
            this.leaderEpoch = partition.leadership().epoch();
            this.partitionResponse = partitionResponse;
            this.pending = pending;
        }

        @Override
        BatchAppender.Result append(Partition target, @Nullable ByteBuf batch) {
            return appender.append(
                    target,
                    batch,
                    pending.awaitsAll(),
                    context.apiVersion() >= FIRST_VERSION_WITH_ZSTD,
                    guard,
                    context.receivedNanos(),
                    this::onValidated);
        }

        @Override
        void onDelayed() {
            pending.onAppendDelayed();
        }

        @Override
        void onEnded(Partition target, BatchAppender.Result outcome, long nanos) {
            try {
                pending.appendResult(
                        partitionResponse,
                        target,
                        leaderEpoch,
                        arrival(context, topic, data),
                        outcome);
                pending.onAppendEnded(nanos);
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                bugs.report("handling a produce request", bug);
                pending.abort();
            }
        }
    }

    /// Looks up a partition of a request. A topic ID that was unknown during authorization is still
    /// treated as unknown, because the topic was never authorized.
    static PartitionLookup.Result find(
            PartitionLookup lookup, RequestContext context, TopicProduceData topic, int partition) {
        boolean byTopicId = context.apiVersion() >= FIRST_VERSION_BY_ID;
        return byTopicId && !context.mayResolve(topic.topicId())
                ? new PartitionLookup.NotHosted(ErrorCode.UNKNOWN_TOPIC_ID)
                : lookup.find(topic.topicId(), topic.name(), partition, byTopicId);
    }

    /// Returns the error that rejects the whole request, or NONE.
    private static ErrorCode rejection(ProduceRequest request, boolean transactional) {
        if (request.acks() < ACKS_ALL || request.acks() > 1) {
            return ErrorCode.INVALID_REQUIRED_ACKS;
        }
        return transactional && request.transactionalId() == null
                ? ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
                : ErrorCode.NONE;
    }

    private static boolean hasTransactionalBatch(ProduceRequest request) {
        for (TopicProduceData topic : request.topicData()) {
            for (PartitionProduceData data : topic.partitionData()) {
                if (BatchValidator.hasTransactionalFlag(buffer(data.records()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Returns the partitions that appear more than once, by topic. Almost always empty.
    private static Map<Object, Set<Integer>> repeated(ProduceRequest request, boolean byTopicId) {
        if (request.topicData().size() == 1
                && request.topicData().getFirst().partitionData().size() == 1) {
            return Map.of();
        }
        Map<Object, Set<Integer>> seen = new HashMap<>();
        Map<Object, Set<Integer>> repeated = new HashMap<>();
        for (TopicProduceData topic : request.topicData()) {
            Object key = key(topic, byTopicId);
            Set<Integer> indexes = seen.computeIfAbsent(key, _ -> new HashSet<>());
            for (PartitionProduceData data : topic.partitionData()) {
                if (!indexes.add(data.index())) {
                    repeated.computeIfAbsent(key, _ -> new HashSet<>()).add(data.index());
                }
            }
        }
        return repeated;
    }

    private static Object key(TopicProduceData topic, boolean byTopicId) {
        Uuid id = topic.topicId();
        return byTopicId ? id : topic.name();
    }

    static @Nullable ByteBuf buffer(@Nullable RecordBytes records) {
        return records instanceof BufferedRecords(ByteBuf buffer) ? buffer : null;
    }
}
