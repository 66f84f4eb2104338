package dev.odradek.broker.share;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.partition.RemoteRecords;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.log.ReadBound;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/// A reader whose batches, each with one record, become available when the test says so.
public final class FakeRemoteReader implements RemoteReader {
    /// If positive, the batches are complete, and a read after them continues at this offset.
    public long localStartOffset;

    public List<AbortedTransaction> aborted = List.of();
    public ErrorCode error = ErrorCode.NONE;

    /// The number of results that have not been released.
    public int held;

    private final List<ByteBuf> batches = new ArrayList<>();
    private RemoteWait arrival = new RemoteWait();

    /// Adds the batches at the next offsets, and wakes the waiting readers.
    public void arrive(ByteBuf... downloaded) {
        for (ByteBuf batch : downloaded) {
            batches.add(batch.setLong(BatchLayout.BASE_OFFSET_AT, batches.size()));
        }
        RemoteWait signaled = arrival;
        arrival = new RemoteWait();
        signaled.signal();
    }

    public boolean isAwaited() {
        return arrival.isWatched();
    }

    @Override
    public RemoteRead read(
            Partition partition,
            long offset,
            int bytesMax,
            ReadBound bound,
            boolean atLeastOneBatch) {
        if (offset >= batches.size()) {
            return localStartOffset > 0
                    ? new RemoteRead.Local(localStartOffset)
                    : new RemoteRead.Waiting(arrival, 500, error);
        }
        ByteBuf bytes = Unpooled.buffer();
        batches.subList((int) offset, batches.size())
                .forEach(each -> bytes.writeBytes(each.slice()));
        held++;
        return new RemoteRead.Found(new Records(bytes), aborted);
    }

    private final class Records implements RemoteRecords {
        private final ByteBuf bytes;

        Records(ByteBuf bytes) {
            this.bytes = bytes;
        }

        @Override
        public RemoteRecords narrow(int skippedBytes, int sizeBytes) {
            return new Records(bytes.slice(skippedBytes, sizeBytes));
        }

        @Override
        public List<ByteBuf> buffers() {
            return List.of(bytes.slice());
        }

        @Override
        public boolean isScarce() {
            return false;
        }

        @Override
        public void release() {
            held--;
        }

        @Override
        public int sizeBytes() {
            return bytes.readableBytes();
        }
    }
}
