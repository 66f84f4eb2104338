package dev.odradek.broker.request.legacy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.LogSlice;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.legacy.DownConverter;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// One fetch of an old client.
///
/// ```
///   read with the current handler -> load what is not in the page cache -> convert -> respond
///     ^                                                                      |
///     +------------------ only markers or emptied batches -------------------+
/// ```
///
/// An old client advances only past messages, so the fetch itself must read on after batches that
/// have none, and wait at the end of the log.
@OwnedBy("the connection's event loop; a worker during the conversion")
final class LegacyFetch implements Responder<FetchResponse> {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(LegacyFetch.class));
    private static final String ACTIVITY = "converting records for an old consumer";

    private static final int FIRST_VERSION_WITH_MAGIC_1 = 2;
    private static final int FIRST_VERSION_WITH_SOFT_LIMITS = 3;

    /// Spreads the times of a coarse clock over all partitions.
    private static final int LARGE_PRIME = 999_983;

    private final FetchAdapter adapter;
    private final RequestContext context;
    private final FetchRequest request;
    private final Responder<FetchResponse> responder;
    private final Map<FetchKey, FetchedPartition> partitions = new LinkedHashMap<>();
    private final Runnable conversion = this::convert;
    private final Runnable onClosed = this::onClosed;
    private SkippedOffsets skipped = new SkippedOffsets();
    private List<FetchedPartition> order = List.of();
    private long deadlineMs;
    private int readBytes;
    private int sizeBytes;
    // Set at the deadline, so that a steady flow of markers cannot delay the response.
    private boolean isLastRead;
    // False if nothing was read, as when a quota denies the fetch.
    private boolean hasHadTurn;
    private boolean hasLoanPermit;
    private boolean hasReturnedLoans;
    private boolean completed;

    LegacyFetch(
            FetchAdapter adapter,
            RequestContext context,
            FetchRequest request,
            Responder<FetchResponse> responder) {
        this.adapter = adapter;
        this.context = context;
        this.request = request;
        this.responder = responder;
    }

    void start() {
        onLoop(() -> {
            boolean hasHardLimit = context.apiVersion() < FIRST_VERSION_WITH_SOFT_LIMITS;
            for (FetchTopic topic : request.topics()) {
                for (var partition : topic.partitions()) {
                    var key = new FetchKey(Uuid.ZERO, topic.topic(), partition.partition());
                    partitions.put(
                            key,
                            new FetchedPartition(
                                    key, partition, hasHardLimit, adapter.conversions(), context));
                }
            }
            // Before version 3, the order has no meaning. An arbitrary start is fair even to a
            // client that reconnects for each fetch.
            int fallback = hasHardLimit ? (int) (context.receivedNanos() % LARGE_PRIME) : 0;
            order = FetchRotation.of(context.connection()).order(partitions, fallback);
            skipped = SkippedOffsets.onFetch(context.connection());
            for (FetchedPartition partition : order) {
                if (!isFollower() && find(partition) instanceof Partition hosted) {
                    skipped.resume(partition, hosted);
                }
            }
            deadlineMs = adapter.clock().monotonicMs() + request.maxWaitMs();
            context.connection().whenClosed(onClosed);
            read(order);
        });
    }

    private void read(List<FetchedPartition> wanted) {
        long startNanos = adapter.clock().nanoTime();
        var current =
                new FetchRequest()
                        // Kafka 3.9 treats the debugging ID like any consumer.
                        .replicaId(Math.max(ReplicaIds.CONSUMER, request.replicaId()))
                        .maxWaitMs(remainingMs())
                        .minBytes(request.minBytes())
                        .maxBytes(
                                Math.clamp(
                                        request.maxBytes(), 0, adapter.conversions().shareBytes()));
        for (FetchedPartition partition : wanted) {
            current.topics()
                    .add(
                            new FetchTopic()
                                    .topic(partition.key().topic())
                                    .partitions(List.of(partition.request())));
        }
        adapter.handleAsCurrent(
                isFollower()
                        ? context
                        : context.admittedBy(new UncountedReads(context.fetchAdmission())),
                current,
                this);
        responder.frameProgress().recordWork(adapter.clock().nanoTime() - startNanos);
    }

    private int remainingMs() {
        return (int) Math.max(0, deadlineMs - adapter.clock().monotonicMs());
    }

    /// Receives the result of a read.
    @Override
    public void send(FetchResponse read) {
        readBytes = 0;
        for (FetchableTopicResponse topic : read.responses()) {
            for (var data : topic.partitions()) {
                var key = new FetchKey(Uuid.ZERO, topic.topic(), data.partitionIndex());
                readBytes +=
                        data.records() instanceof ReleasableRecords records
                                ? records.sizeBytes()
                                : 0;
                Objects.requireNonNull(partitions.get(key)).onRead(data);
            }
        }
        hasHadTurn |= readBytes > 0;
        onLoop(() -> {
            if (read.responses().isEmpty()) {
                complete(() -> responder.send(read));
            } else {
                order.forEach(this::applyLegacyErrors);
                load(0);
            }
        });
    }

    @Override
    public void sendNothing() {
        closeConnection("the fetch has no response");
    }

    @Override
    public void closeConnection(String reason) {
        complete(() -> {
            partitions.values().forEach(FetchedPartition::release);
            responder.closeConnection(reason);
        });
    }

    private void applyLegacyErrors(FetchedPartition partition) {
        ErrorCode error = ErrorCode.of(partition.response().errorCode());
        if ((error == ErrorCode.NONE || error == ErrorCode.OFFSET_OUT_OF_RANGE)
                && find(partition) instanceof Partition hosted) {
            if (hosted.log().config().messages().codec() instanceof Codec codec
                    && codec.compression() == Compression.ZSTD) {
                partition.rejectZstdTopic();
            } else if (!isFollower() && !adapter.allowsConversion().test(partition.key().topic())) {
                partition.rejectConversion();
            }
        }
    }

    /// Leaves the wait for a disk to the threads of its directory, so it delays no other
    /// conversion.
    private void load(int from) {
        for (int i = from; i < order.size(); i++) {
            if (order.get(i).stored() instanceof LogSlice slice
                    && !slice.lease().file().isResident(slice.position(), slice.sizeBytes())) {
                int index = i;
                adapter.coldReads()
                        .load(
                                slice.lease(),
                                slice.position(),
                                slice.sizeBytes(),
                                failure -> onLoop(() -> onLoaded(index, slice, failure)));
                return;
            }
        }
        if (order.stream().allMatch(partition -> partition.stored() == null)) {
            respond();
        } else {
            submit();
        }
    }

    /// Only one queued fetch keeps scarce loans, so that both old and current consumers of tiered
    /// records make progress. The others read again at their turn.
    private void submit() {
        List<FetchedPartition> borrowers =
                order.stream().filter(FetchedPartition::hasScarceLoan).toList();
        hasLoanPermit = !borrowers.isEmpty() && adapter.scarceLoans().tryAcquire();
        hasReturnedLoans = !borrowers.isEmpty() && !hasLoanPermit;
        if (hasReturnedLoans) {
            borrowers.forEach(FetchedPartition::releaseStored);
        }
        if (!adapter.conversions().submit(conversion)) {
            closeConnection("the node is shutting down");
        }
    }

    private void releaseLoanPermit() {
        if (hasLoanPermit) {
            hasLoanPermit = false;
            adapter.scarceLoans().release();
        }
    }

    private void onLoaded(int index, LogSlice slice, @Nullable IOException failure) {
        if (failure == null) {
            adapter.coldReads()
                    .prefetch(slice.lease(), (long) slice.position() + slice.sizeBytes());
        } else {
            order.get(index).onLoadFailure(failure);
        }
        load(index + 1);
    }

    /// Called on a worker.
    private void convert() {
        releaseLoanPermit();
        if (!bugs.run(ACTIVITY, this::convertPartitions)) {
            onLoop(this::onBug);
        }
    }

    private void convertPartitions() {
        long startNanos = adapter.clock().nanoTime();
        var converter =
                new DownConverter(
                        (byte) (context.apiVersion() < FIRST_VERSION_WITH_MAGIC_1 ? 0 : 1),
                        adapter.conversions().shareBytes(),
                        adapter.conversions().batchBytesMax());

        for (FetchedPartition partition : order) {
            if (partition.stored() != null
                    && !converter.isFull()
                    && context.connection().isOpen()) {
                partition.convert(converter, Math.max(0, request.maxBytes()) - sizeBytes);
                sizeBytes += partition.sizeBytes();
                if (partition.isSkipping() && sizeBytes == 0) {
                    // It keeps its turn: the next fetch may start at the same offset again.
                    break;
                }
            }
        }
        long nanos = adapter.clock().nanoTime() - startNanos;
        responder.frameProgress().recordConversion(nanos, converter.workBytes());
        onLoop(() -> onConverted(nanos));
    }

    private void onConverted(long nanos) {
        responder.frameProgress().recordWork(nanos);
        order.forEach(FetchedPartition::releaseStored);
        order.forEach(skipped::remember);
        List<FetchedPartition> skipping =
                order.stream().filter(FetchedPartition::isSkipping).toList();
        boolean readsOn =
                !skipping.stream().allMatch(skipped::willResume)
                        || (!isLastRead
                                && (hasReturnedLoans
                                        || order.stream().anyMatch(FetchedPartition::hasSkipped)));
        // A follower's offset acknowledges records, so only the follower may advance it.
        if (readsOn && sizeBytes == 0 && !isFollower()) {
            isLastRead = remainingMs() == 0;
            context.fetchAdmission().refund(readBytes);
            read(skipping.isEmpty() ? order : skipping);
        } else {
            respond();
        }
    }

    private void respond() {
        if (hasHadTurn) {
            FetchRotation.of(context.connection()).onResponse(order);
        }
        var topics = new ArrayList<FetchableTopicResponse>();
        var sorted = new ArrayList<>(partitions.values());
        // As in Kafka, unknown partitions follow the others, which keep the order of the request.
        sorted.sort(Comparator.comparing(FetchedPartition::isUnknown));
        for (FetchedPartition partition : sorted) {
            FetchKey key = partition.key();
            if (topics.isEmpty() || !topics.getLast().topic().equals(key.topic())) {
                topics.add(new FetchableTopicResponse().topic(key.topic()));
            }
            topics.getLast().partitions().add(partition.response());
            if (partition.sizeBytes() > 0 && find(partition) instanceof Partition hosted) {
                count(partition, hosted);
            }
        }
        complete(() -> responder.send(new FetchResponse().responses(topics)));
    }

    private void count(FetchedPartition sent, Partition hosted) {
        if (sent.records() > 0) {
            hosted.meters().markNow(Traffic.FETCH_CONVERSIONS, sent.records());
        }
        if (!isFollower()) {
            hosted.meters().markNow(Traffic.BYTES_OUT, sent.sizeBytes());
            hosted.traffic().onConsumerRead(sent.sizeBytes());
        }
    }

    private boolean isFollower() {
        return request.replicaId() >= 0;
    }

    private @Nullable Partition find(FetchedPartition partition) {
        FetchKey key = partition.key();
        return adapter.lookup().find(key.topicId(), key.topic(), key.partition(), false)
                        instanceof PartitionLookup.Found(Partition hosted)
                ? hosted
                : null;
    }

    /// Runs the next step, unless the connection or its event loop is closed.
    private void onLoop(Runnable step) {
        boolean isAccepted =
                context.loop()
                        .tryExecute(() -> {
                            if (!context.connection().isOpen()) {
                                abandon();
                            } else if (!bugs.run(ACTIVITY, step)) {
                                onBug();
                            }
                        });
        if (!isAccepted) {
            context.connection().onLoop(this::abandon);
        }
    }

    private void onClosed() {
        if (adapter.conversions().cancel(conversion)) {
            abandon();
        }
    }

    private void onBug() {
        closeConnection("a Fetch request failed");
    }

    private void abandon() {
        complete(() -> {
            partitions.values().forEach(FetchedPartition::release);
            responder.send(new FetchResponse());
        });
    }

    private void complete(Runnable outcome) {
        if (!completed) {
            completed = true;
            releaseLoanPermit();
            context.connection().removeCloseListener(onClosed);
            outcome.run();
        }
    }
}
