package dev.odradek.broker.request.legacy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.FrameProgress;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.request.produce.SkippedRecords;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.legacy.RejectedMessagesException;
import dev.odradek.wire.legacy.UpConversion;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.ValidationRules;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One Produce request of an old client, from its conversion to its response. The converted batches
/// are kept as long as the buffer of the request (its frame), and the connection's next request
/// waits until both are released.
@OwnedBy("the connection's event loop, or the worker while it converts")
final class ConvertedProduce implements Responder<ProduceResponse>, FrameProgress {
    private static final Logger log = LoggerFactory.getLogger(ConvertedProduce.class);
    private static final BugLog bugs = new BugLog(log);

    /// The time slice of one request on a conversion worker. After it, the request queues again
    /// behind those of other producers to convert its remaining partitions.
    private static final long TURN_NANOS = 20_000_000;

    private final ProduceAdapter adapter;
    private final RequestContext context;
    private final ProduceRequest request;
    private final Responder<ProduceResponse> responder;
    private final SequencedMap<Partition, MessageSet> sets = new LinkedHashMap<>();
    private final List<ByteBuf> batches = new ArrayList<>();
    private long heldBytes;
    private long conversionNanos;

    private record MessageSet(PartitionProduceData data, ByteBuf bytes) {}

    ConvertedProduce(
            ProduceAdapter adapter,
            RequestContext context,
            ProduceRequest request,
            Responder<ProduceResponse> responder) {
        this.adapter = adapter;
        this.context = context;
        this.request = request;
        this.responder = responder;
    }

    /// Adds a partition's message set to those to convert, or marks it as rejected if this broker
    /// is not the leader. Null records and a repeated partition are left for the Produce handler to
    /// reject.
    void add(Partition partition, PartitionProduceData data) {
        if (!partition.isLeader()) {
            data.records(skip(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER, 0));
        } else if (data.records() instanceof BufferedRecords(ByteBuf bytes)) {
            sets.putIfAbsent(partition, new MessageSet(data, bytes));
        }
    }

    void start() {
        if (sets.isEmpty()) {
            append();
            return;
        }
        // Retain the message sets, because the connection may close and release the request's
        // buffer before the worker has finished.
        sets.values().forEach(set -> set.bytes().retain());
        delayed();
        awaitTurn();
    }

    private void awaitTurn() {
        if (!adapter.conversions().submit(this::takeTurn)) {
            sets.values().forEach(set -> set.bytes().release());
            closeConnection("the node is stopping");
        }
    }

    /// Converts partitions on a worker for one time slice, and then queues the request again or
    /// starts its append. While memory is scarce, it ignores the time slice. Otherwise partly
    /// converted requests could hold all the memory while they are queued, and no task could start.
    private void takeTurn() {
        long startedNanos = adapter.clock().nanoTime();
        long nanos;
        do {
            var next = sets.pollFirstEntry();
            MessageSet set = next.getValue();
            set.data().records(convertAndRelease(next.getKey(), set.bytes()));
            nanos = adapter.clock().nanoTime() - startedNanos;
        } while (!sets.isEmpty() && (nanos < TURN_NANOS || adapter.conversions().isScarce()));
        conversionNanos += nanos;
        if (!sets.isEmpty()) {
            awaitTurn();
            return;
        }
        responder.frameProgress().recordConversion(conversionNanos, heldBytes);
        if (!context.loop().tryExecute(this::append)) {
            releaseBatches();
        }
    }

    private RecordBytes convertAndRelease(Partition partition, ByteBuf set) {
        try {
            // Once the request's converted batches have reached their size limit, its other
            // partitions get a retriable error, so the producer sends them again.
            boolean fits = heldBytes < adapter.conversions().resultBytesMax();
            return fits ? convert(partition, set) : skip(partition, ErrorCode.REQUEST_TIMED_OUT, 0);
        } catch (RejectedMessagesException e) {
            // Log the reason for the rejection, because old Produce responses have no field for it.
            log.debug(
                    "Rejected the messages from {} for {}: {}",
                    context.connection(),
                    partition.topicPartition(),
                    e.getMessage());
            BatchAppender.count(e.fault(), 1, partition.meters().broker(), context.receivedNanos());
            return skip(partition, e.error(), set.readableBytes());
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("converting produced messages", bug);
            return skip(partition, ErrorCode.REQUEST_TIMED_OUT, 0);
        } finally {
            set.release();
        }
    }

    private RecordBytes convert(Partition partition, ByteBuf set) {
        ValidationRules rules = BatchAppender.rules(partition.log().config(), true, true);
        ByteBuf batch =
                Unpooled.buffer(
                        BatchLayout.HEADER_BYTES
                                + Math.min(set.readableBytes(), rules.batchBytesMax()));
        batches.add(batch);
        int count;
        try {
            count = UpConversion.convert(set, rules, batch);
        } finally {
            heldBytes += batch.capacity();
            adapter.conversions().hold(batch.capacity());
        }
        if (!batch.isReadable()) {
            partition.meters().recordAppend(0, 0, context.receivedNanos());
            return new SkippedRecords(ErrorCode.NONE);
        }
        // Count the records in the conversion metric only if the batch needs no other codec.
        // Otherwise the append recompresses them, and counts them itself.
        Codec target = rules.targetCodec();
        if (target == null
                || target.compression().id()
                        == new RecordBatchView().wrap(batch, 0).compressionId()) {
            partition.meters().markNow(Traffic.PRODUCE_CONVERSIONS, count);
        }
        return new BufferedRecords(batch);
    }

    private RecordBytes skip(Partition partition, ErrorCode error, int sizeBytes) {
        partition.meters().recordRejection(error, sizeBytes, context.receivedNanos());
        return new SkippedRecords(error);
    }

    private void append() {
        try {
            recordWork(conversionNanos);
            adapter.delegate().handle(context, request, this);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("handling a converted produce request", bug);
            closeConnection("a converted produce request failed");
        }
    }

    private void releaseBatches() {
        batches.forEach(ByteBuf::release);
        batches.clear();
        adapter.conversions().release(heldBytes);
        heldBytes = 0;
    }

    /// Releases the converted batches and sends the response. Replaces KAFKA_STORAGE_ERROR, which
    /// old clients do not know and so would not retry.
    @Override
    public void send(ProduceResponse response) {
        releaseBatches();
        for (var topic : response.responses()) {
            for (var partition : topic.partitionResponses()) {
                if (partition.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()) {
                    partition.errorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
                }
            }
        }
        responder.send(response);
    }

    @Override
    public void sendNothing() {
        releaseBatches();
        responder.sendNothing();
    }

    @Override
    public void closeConnection(String reason) {
        releaseBatches();
        responder.closeConnection(reason);
    }

    @Override
    public FrameProgress frameProgress() {
        return this;
    }

    @Override
    public void delayed() {
        responder.frameProgress().delayed();
    }

    @Override
    public void recordWork(long nanos) {
        responder.frameProgress().recordWork(nanos);
    }

    @Override
    public void finished() {
        releaseBatches();
        responder.frameProgress().finished();
    }
}
