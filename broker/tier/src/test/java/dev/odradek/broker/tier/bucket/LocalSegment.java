package dev.odradek.broker.tier.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentSource;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A segment file with arbitrary content, and its indexes.
record LocalSegment(
        RemoteSegment segment, byte[] bytes, Map<IndexType, byte[]> indexes, DiskFile records)
        implements SegmentSource, AutoCloseable {
    static final RemotePartitionId PARTITION =
            new RemotePartitionId(
                    Uuid.parse("-Z6vvmajTWKDBUTV6SQAtQ"), new TopicPartition("orders-1.x", 42));

    /// Creates a segment that is half compressible, with an empty time index. It has a transaction
    /// index if its start offset is even.
    static LocalSegment create(Path directory, long startOffset, int sizeBytes) throws IOException {
        byte[] bytes = BucketFixtures.randomBytes(sizeBytes);
        for (int at = 0; at < sizeBytes; at += 200) {
            Arrays.fill(bytes, at, Math.min(sizeBytes, at + 100), (byte) 0);
        }
        return create(directory, startOffset, bytes);
    }

    static LocalSegment create(Path directory, long startOffset, byte[] bytes) throws IOException {
        var indexes = new EnumMap<IndexType, byte[]>(IndexType.class);
        for (IndexType type : IndexType.values()) {
            if (type != IndexType.TRANSACTION || startOffset % 2 == 0) {
                byte[] index =
                        BucketFixtures.randomBytes(
                                type == IndexType.TIMESTAMP ? 0 : 40 + type.ordinal());
                indexes.put(type, index);
                Files.write(directory.resolve(startOffset + "." + type), index);
            }
        }
        Path file = Files.write(directory.resolve(startOffset + ".log"), bytes);
        return new LocalSegment(
                metadata(startOffset, bytes.length),
                bytes,
                indexes,
                new RealDisk().open(file, Disk.Access.READ));
    }

    static RemoteSegment metadata(long startOffset, int sizeBytes) {
        return new RemoteSegment(
                PARTITION,
                new Uuid(-7, startOffset),
                startOffset,
                startOffset + 9,
                1_700_000_000_000L,
                sizeBytes,
                List.of(new EpochEntry(2, startOffset), new EpochEntry(10, startOffset + 5)),
                startOffset % 2 != 0,
                null,
                SegmentState.COPY_FINISHED,
                3,
                1_700_000_000_500L);
    }

    /// Asserts that a store returns the given range.
    void assertRange(
            SegmentStore store, RemoteSegment stored, int position, int sizeBytes, ByteBuf target)
            throws StoreException {
        try {
            store.read(stored, position, sizeBytes, target.writeByte(1).skipBytes(1));
            byte[] expected = Arrays.copyOfRange(bytes, position, position + sizeBytes);
            assertThat(Arrays.mismatch(ByteBufUtil.getBytes(target), expected))
                    .as("%d bytes at %d", sizeBytes, position)
                    .isEqualTo(-1);
        } finally {
            target.release();
        }
    }

    /// Asserts that a store returns all records and indexes.
    void assertStored(SegmentStore store, RemoteSegment stored) throws StoreException {
        assertRange(store, stored, 0, bytes.length, Unpooled.directBuffer());
        for (IndexType type : IndexType.values()) {
            if (indexes.containsKey(type)) {
                assertThat(store.index(stored, type)).as(type.name()).isEqualTo(indexes.get(type));
            } else {
                BucketFixtures.failure(Kind.NOT_FOUND, () -> store.index(stored, type));
            }
        }
    }

    @Override
    public byte @Nullable [] index(IndexType type) {
        return indexes.get(type);
    }

    @Override
    public Path recordsPath() {
        return records.path();
    }

    @Override
    public @Nullable Path indexPath(IndexType type) {
        return indexes.containsKey(type)
                ? recordsPath().resolveSibling(segment.startOffset() + "." + type)
                : null;
    }

    @Override
    public void close() throws IOException {
        records.close();
    }
}
