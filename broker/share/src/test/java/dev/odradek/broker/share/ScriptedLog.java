package dev.odradek.broker.share;

import dev.odradek.broker.partition.TestLogs;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/// A log that models only batch boundaries, readable by both this implementation and Kafka's.
final class ScriptedLog {
    private static final long ABORTED_PRODUCER = 7;

    private final List<Batch> batches = new ArrayList<>();
    private final Random random;
    private final int batchSizeMax;
    private final boolean hasAborted;
    private long endOffset;

    /// @param isAborted whether the batch belongs to an aborted transaction
    record Batch(long firstOffset, long lastOffset, boolean isAborted) {}

    ScriptedLog(Random random, int batchSizeMax, boolean hasAborted) {
        this.random = random;
        this.batchSizeMax = batchSizeMax;
        this.hasAborted = hasAborted;
    }

    long endOffset() {
        return endOffset;
    }

    void append() {
        long last = endOffset + random.nextInt(batchSizeMax);
        batches.add(new Batch(endOffset, last, hasAborted && random.nextInt(4) == 0));
        endOffset = last + 1;
    }

    /// Simulates compaction by removing one whole batch other than the last.
    void compact() {
        if (batches.size() > 1) {
            batches.remove(random.nextInt(batches.size() - 1));
        }
    }

    /// Returns the first offset of a random batch.
    long someStart() {
        return batches.isEmpty() ? 0 : batches.get(random.nextInt(batches.size())).firstOffset();
    }

    /// Returns at most `batchesMax` batches, starting with the one that contains `offset`.
    List<Batch> read(long offset, int batchesMax) {
        return batches.stream()
                .filter(batch -> batch.lastOffset() >= offset)
                .limit(batchesMax)
                .toList();
    }

    static FetchedBatches ours(List<Batch> read) {
        var fetched = new FetchedBatches();
        for (Batch batch : read) {
            fetched.add(batch.firstOffset(), batch.lastOffset(), 100, batch.isAborted());
        }
        return fetched;
    }

    static ByteBuffer kafkas(List<Batch> read) {
        ByteBuf bytes = Unpooled.buffer();
        for (Batch batch : read) {
            var values = new String[(int) (batch.lastOffset() - batch.firstOffset() + 1)];
            Arrays.fill(values, "");
            int at = bytes.writerIndex();
            bytes.writeBytes(
                    batch.isAborted()
                            ? TestLogs.transactional(ABORTED_PRODUCER, 0, values)
                            : TestLogs.batch(values));
            new RecordBatchView().wrap(bytes, at).baseOffset(batch.firstOffset());
        }
        return bytes.nioBuffer();
    }

    static List<AbortedTransaction> aborted(List<Batch> read) {
        for (Batch batch : read) {
            if (batch.isAborted()) {
                return List.of(
                        new AbortedTransaction()
                                .setProducerId(ABORTED_PRODUCER)
                                .setFirstOffset(batch.firstOffset()));
            }
        }
        return List.of();
    }
}
