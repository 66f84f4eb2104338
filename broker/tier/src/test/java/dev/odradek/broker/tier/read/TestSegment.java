package dev.odradek.broker.tier.read;

import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Builds the records and indexes of a remote segment. Every batch has one record.
final class TestSegment {
    private static final int INDEX_INTERVAL_BYTES = 4096;

    private final long startOffset;
    private final ByteBuf records = Unpooled.buffer();
    private final ByteBuf offsets = Unpooled.buffer();
    private final ByteBuf aborts = Unpooled.buffer();
    private final Map<Long, Integer> positions = new HashMap<>();
    private final Map<IndexType, byte[]> overrides = new EnumMap<>(IndexType.class);
    private long nextOffset;
    private int indexedPosition;
    private boolean promisesTransactionIndex;
    private byte @Nullable [] bytes;

    TestSegment(long startOffset) {
        this.startOffset = startOffset;
        this.nextOffset = startOffset;
    }

    /// Adds batches whose values have the given size.
    TestSegment batches(int count, int valueBytes) {
        var value = new byte[valueBytes];
        for (int i = 0; i < count; i++) {
            add(batch(value));
        }
        return this;
    }

    private static ByteBuf batch(byte[] value) {
        ByteBuf batch = Unpooled.buffer(value.length + 100);
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            builder.append(1_000, (byte[]) null, value);
            builder.finish();
        }
        return batch;
    }

    /// Adds a message without key and value, in the format of magic 0 or 1.
    TestSegment legacy(int magic) {
        ByteBuf body = Unpooled.buffer().writeByte(magic).writeByte(0);
        if (magic == 1) {
            body.writeLong(1_000);
        }
        body.writeInt(-1).writeInt(-1);
        var crc = new CRC32();
        crc.update(body.nioBuffer());
        return add(
                Unpooled.buffer()
                        .writeLong(0)
                        .writeInt(Integer.BYTES + body.readableBytes())
                        .writeInt((int) crc.getValue())
                        .writeBytes(body));
    }

    TestSegment transactional(long producerId) {
        return add(TestLogs.transactional(producerId, 0, "t"));
    }

    TestSegment commit(long producerId) {
        return marker(producerId, true);
    }

    TestSegment abort(long producerId, long firstOffset, long lastStableOffset) {
        aborts.writeShort(0).writeLong(producerId).writeLong(firstOffset);
        aborts.writeLong(nextOffset).writeLong(lastStableOffset);
        return marker(producerId, false);
    }

    private TestSegment marker(long producerId, boolean committed) {
        return add(
                ControlRecords.markerBatch(
                        producerId, (short) 0, 1_000, new EndTxnMarker(committed, 0)));
    }

    /// Leaves out offsets, as compaction does.
    TestSegment skip(int count) {
        nextOffset += count;
        return this;
    }

    /// Sets a snapshot with one producer.
    ///
    /// @param openSinceOffset the first offset of its open transaction, or -1
    TestSegment snapshot(long openSinceOffset) {
        ByteBuf entries = Unpooled.buffer().writeInt(1).writeLong(7).writeShort(0).writeInt(0);
        entries.writeLong(0).writeInt(0).writeLong(1_000).writeInt(0).writeLong(openSinceOffset);
        var crc = new CRC32C();
        crc.update(entries.nioBuffer());
        ByteBuf file =
                Unpooled.buffer().writeShort(1).writeInt((int) crc.getValue()).writeBytes(entries);
        return index(IndexType.PRODUCER_SNAPSHOT, ByteBufUtil.getBytes(file));
    }

    /// Replaces the content of an index.
    TestSegment index(IndexType type, byte[] content) {
        overrides.put(type, content);
        return this;
    }

    /// Makes the metadata promise a transaction index, as that of Kafka 3 always does.
    TestSegment fromKafka3() {
        promisesTransactionIndex = true;
        return this;
    }

    private TestSegment add(ByteBuf batch) {
        int position = records.writerIndex();
        if (position - indexedPosition > INDEX_INTERVAL_BYTES) {
            offsets.writeInt((int) (nextOffset - startOffset)).writeInt(position);
            indexedPosition = position;
        }
        positions.put(nextOffset, position);
        records.writeBytes(batch.setLong(0, nextOffset++));
        return this;
    }

    long nextOffset() {
        return nextOffset;
    }

    int position(long offset) {
        return Objects.requireNonNull(positions.get(offset));
    }

    /// Returns the array that the store serves, so that a test can damage it.
    byte[] bytes() {
        if (bytes == null) {
            bytes = ByteBufUtil.getBytes(records);
        }
        return bytes;
    }

    Map<IndexType, byte[]> indexes() {
        Map<IndexType, byte[]> indexes = new EnumMap<>(IndexType.class);
        indexes.put(IndexType.OFFSET, ByteBufUtil.getBytes(offsets));
        indexes.put(IndexType.LEADER_EPOCH, new byte[0]);
        if (aborts.isReadable()) {
            indexes.put(IndexType.TRANSACTION, ByteBufUtil.getBytes(aborts));
        }
        indexes.putAll(overrides);
        return indexes;
    }

    RemoteSegment metadata(RemotePartitionId partition, Uuid id) {
        return new RemoteSegment(
                partition,
                id,
                startOffset,
                nextOffset - 1,
                1_000,
                records.writerIndex(),
                List.of(new EpochEntry(0, startOffset)),
                !aborts.isReadable() && !promisesTransactionIndex,
                null,
                SegmentState.COPY_FINISHED,
                TestLogs.BROKER,
                0);
    }
}
