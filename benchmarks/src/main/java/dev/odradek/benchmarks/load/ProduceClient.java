package dev.odradek.benchmarks.load;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ProduceResponse.PartitionProduceResponse;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Produces batches round-robin to several partitions over one connection, and checks that each
/// response has no error and a higher offset than the previous one.
public final class ProduceClient extends LoadClient {
    private final List<Batch> batches;
    private final Map<Integer, Long> offsets = new HashMap<>();
    private int turn;

    /// A Produce request for one partition.
    ///
    /// @param port the port of the partition leader
    /// @param batchBytes the size of the record batch in the request
    public record Batch(int port, ByteBuffer frame, int batchBytes, int records) {
        /// @param acks 0, 1 or -1
        /// @param seed the random seed for the record values
        public static Batch of(
                Topic topic, int partition, short acks, RecordShape shape, long seed) {
            ByteBuf batch = shape.batch(seed);
            int batchBytes = batch.readableBytes();
            return new Batch(
                    topic.port(partition),
                    Frames.produce(topic, partition, acks, batch),
                    batchBytes,
                    shape.recordsPerBatch());
        }
    }

    /// @param batches the batches to send round-robin; all must have the same size and the same
    ///   leader
    public ProduceClient(LoadLoop loop, Tally tally, List<Batch> batches) {
        super(loop, batches.getFirst().port(), tally);
        this.batches = List.copyOf(batches);
    }

    @Override
    ByteBuffer next() {
        ByteBuffer frame = batches.get(turn).frame();
        turn = turn + 1 == batches.size() ? 0 : turn + 1;
        return frame;
    }

    @Override
    void onResponse(ByteBuf body, long dueNanos, long nanos) {
        ProduceResponse response = Frames.response(Apis.PRODUCE, body);
        PartitionProduceResponse partition =
                response.responses().getFirst().partitionResponses().getFirst();
        if (partition.errorCode() != 0) {
            tally().onError("Produce: error code " + partition.errorCode());
            return;
        }
        Long before = offsets.put(partition.index(), partition.baseOffset());
        if (before != null && partition.baseOffset() <= before) {
            tally().onError(
                            "received offset "
                                    + partition.baseOffset()
                                    + " after offset "
                                    + before);
        }
        Batch batch = batches.getFirst();
        tally().onCompleted(batch.batchBytes(), batch.records());
    }
}
