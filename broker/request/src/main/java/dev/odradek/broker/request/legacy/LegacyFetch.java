package dev.odradek.broker.request.legacy;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.request.legacy.LegacyFetchState.Completed;
import dev.odradek.broker.request.legacy.LegacyFetchState.CompletedRead;
import dev.odradek.broker.request.legacy.LegacyFetchState.Converting;
import dev.odradek.broker.request.legacy.LegacyFetchState.Loading;
import dev.odradek.broker.request.legacy.LegacyFetchState.Queued;
import dev.odradek.broker.request.legacy.LegacyFetchState.Reading;
import dev.odradek.broker.request.legacy.LegacyFetchState.ScarceLoans;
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

/// Serves one Fetch request of an old client: reads batches with the handler of the current
/// versions, loads them into the page cache, converts them to messages, and responds.
/// [LegacyFetchState] draws these steps.
///
/// An old client advances its offset only past messages. So if a read returns only transaction
/// markers or batches that compaction has emptied, the fetch itself must read on after them, and
/// wait at the end of the log.
@OwnedBy("the connection's event loop; a worker during the conversion")
final class LegacyFetch implements Responder<FetchResponse> {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(LegacyFetch.class));
    private static final String ACTIVITY = "converting records for an old consumer";

    private static final int FIRST_VERSION_WITH_MAGIC_1 = 2;
    private static final int FIRST_VERSION_WITH_SOFT_LIMITS = 3;

    /// The modulus that turns a request's arrival time into an arbitrary first partition. It is
    /// prime so that even the round values of a coarse clock select all partitions.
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
    private LegacyFetchState state = new Reading(false, false);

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
        runStep(this::readAll);
    }

    private void readAll() {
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
        // Before version 3, the order of the partitions in a request has no meaning, so start at an
        // arbitrary one. That serves all of them even if the client reconnects for each fetch.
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
    }

    private void read(List<FetchedPartition> wanted) {
        var current =
                new FetchRequest()
                        // As in Kafka 3.9, the debugging replica ID (-2) counts as a consumer.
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
    }

    private int remainingMs() {
        return (int) Math.max(0, deadlineMs - adapter.clock().monotonicMs());
    }

    /// Receives the result of a read from the handler of the current Fetch versions, on any thread.
    @Override
    public void send(FetchResponse read) {
        int readBytes = takeBatches(read);
        onLoop(() -> onRead(read, readBytes));
    }

    /// Hands the batches of a read over to their partitions, and returns their total size.
    private int takeBatches(FetchResponse read) {
        int readBytes = 0;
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
        return readBytes;
    }

    private void onRead(FetchResponse read, int readBytes) {
        Reading reading = expect(Reading.class);
        if (read.responses().isEmpty()) {
            complete(() -> responder.send(read));
        } else {
            order.forEach(this::applyLegacyErrors);
            state = reading.loading(readBytes);
            load(0);
        }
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

    /// Loads the batches of the partitions from index `from` of [#order] into the page cache, and
    /// then starts the next step. The threads of the log directory wait for the disk instead of a
    /// conversion worker, so a slow disk delays no other conversion.
    private void load(int from) {
        Loading loading = expect(Loading.class);
        for (int i = from; i < order.size(); i++) {
            if (order.get(i).stored() instanceof LogSlice slice
                    && !slice.lease().file().isResident(slice.position(), slice.sizeBytes())) {
                int index = i;
                adapter.coldReads()
                        .load(
                                slice.lease(),
                                slice.position(),
                                slice.sizeBytes(),
                                slice::onDiskError,
                                failure -> onLoop(() -> onLoaded(index, slice, failure)));
                return;
            }
        }
        if (order.stream().allMatch(partition -> partition.stored() == null)) {
            respond(loading.read());
        } else {
            submit(loading);
        }
    }

    /// Queues the fetch for a worker. Only one queued fetch may keep tiered batches whose memory
    /// other readers need, so that both old and current consumers of tiered records make progress.
    /// Other fetches release such batches, and read them again after a worker has run their
    /// conversion.
    private void submit(Loading loading) {
        List<FetchedPartition> borrowers =
                order.stream().filter(FetchedPartition::hasScarceLoan).toList();
        if (borrowers.isEmpty()) {
            state = loading.queued(ScarceLoans.NONE);
        } else if (adapter.scarceLoans().tryAcquire()) {
            state = loading.queued(ScarceLoans.KEPT);
        } else {
            state = loading.queued(ScarceLoans.RETURNED);
            borrowers.forEach(FetchedPartition::releaseStored);
        }
        if (!adapter.conversions().submit(conversion)) {
            closeConnection("the node is shutting down");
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

    /// Converts the batches that were read. Called on a worker.
    private void convert() {
        if (!bugs.run(ACTIVITY, this::convertPartitions)) {
            onLoop(this::onBug);
        }
    }

    private void convertPartitions() {
        Queued queued = expect(Queued.class);
        releaseLoanPermit();
        state = queued.converting();
        long startNanos = adapter.clock().nanoTime();
        var converter =
                new DownConverter(
                        (byte) (context.apiVersion() < FIRST_VERSION_WITH_MAGIC_1 ? 0 : 1),
                        adapter.conversions().shareBytes(),
                        adapter.conversions().batchBytesMax());

        int sizeBytes = 0;
        for (FetchedPartition partition : order) {
            if (partition.stored() != null
                    && !converter.isFull()
                    && context.connection().isOpen()) {
                partition.convert(converter, Math.max(0, request.maxBytes()) - sizeBytes);
                sizeBytes += partition.sizeBytes();
                if (partition.isSkipping() && sizeBytes == 0) {
                    // Keep the response empty, so that this partition can be read again after its
                    // batches without messages. If a later partition added messages, the next fetch
                    // might have to skip the same batches again.
                    break;
                }
            }
        }
        long nanos = adapter.clock().nanoTime() - startNanos;
        responder.frameProgress().recordConversion(nanos, converter.workBytes());
        boolean hasMessages = sizeBytes > 0;
        onLoop(() -> onConverted(nanos, hasMessages));
    }

    private void onConverted(long nanos, boolean hasMessages) {
        Converting converting = expect(Converting.class);
        CompletedRead latest = converting.read();
        responder.frameProgress().recordWork(nanos);
        order.forEach(FetchedPartition::releaseStored);
        order.forEach(skipped::remember);
        List<FetchedPartition> skipping =
                order.stream().filter(FetchedPartition::isSkipping).toList();
        boolean readsOn =
                !skipping.stream().allMatch(skipped::willResume)
                        || (!latest.isLast()
                                && (converting.hasReturnedLoans()
                                        || order.stream().anyMatch(FetchedPartition::hasSkipped)));
        // Never read past skipped batches for a follower: its fetch offset acknowledges records, so
        // only the follower may advance it.
        if (readsOn && !hasMessages && !isFollower()) {
            state = new Reading(remainingMs() == 0, latest.hasHadBatches());
            context.fetchAdmission().refund(latest.sizeBytes());
            long startNanos = adapter.clock().nanoTime();
            read(skipping.isEmpty() ? order : skipping);
            responder.frameProgress().recordWork(adapter.clock().nanoTime() - startNanos);
        } else {
            respond(latest);
        }
    }

    private void respond(CompletedRead latest) {
        if (latest.hasHadBatches()) {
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

    /// Runs the next step on the event loop, or abandons the fetch if the loop is closed.
    private void onLoop(Runnable step) {
        if (!context.loop().tryExecute(() -> runStep(step))) {
            context.connection().onLoop(this::abandon);
        }
    }

    /// Runs a step, or abandons the fetch if the connection is closed.
    private void runStep(Runnable step) {
        if (!context.connection().isOpen()) {
            abandon();
        } else if (!bugs.run(ACTIVITY, step)) {
            onBug();
        }
    }

    /// Abandons a queued fetch when its connection closes. In any other state, a read, a load or a
    /// worker may be using the batches, so the next step abandons the fetch. A worker may be
    /// changing [#state] right now, so only the queue can tell whether the fetch is still queued.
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
        if (!(state instanceof Completed)) {
            releaseLoanPermit();
            state = new Completed();
            context.connection().removeCloseListener(onClosed);
            outcome.run();
        }
    }

    /// Releases the permit to keep tiered batches whose memory other readers need, if this fetch
    /// holds it. The caller must then leave the state [Queued].
    private void releaseLoanPermit() {
        if (state instanceof Queued queued && queued.loans() == ScarceLoans.KEPT) {
            adapter.scarceLoans().release();
        }
    }

    private <S extends LegacyFetchState> S expect(Class<S> expected) {
        Invariant.check(
                expected.isInstance(state), "an old client's fetch is %s, not %s", state, expected);
        return expected.cast(state);
    }
}
