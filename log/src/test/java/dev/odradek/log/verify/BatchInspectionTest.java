package dev.odradek.log.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.log.Batches;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Inspects a compacted segment, whose batches have three records each.
@SuppressWarnings("NullAway.Init") // JUnit sets the field
class BatchInspectionTest {
    private static final List<Long> OFFSETS = List.of(10L, 14L, 87L, 100L, 103L, 106L, 109L, 400L);
    private static final int BATCH_BYTES = batchAt(0).readableBytes();

    @TempDir Path directory;

    private final byte[] content =
            ByteBufUtil.getBytes(
                    Unpooled.wrappedBuffer(
                            OFFSETS.stream()
                                    .map(BatchInspectionTest::batchAt)
                                    .toArray(ByteBuf[]::new)));

    private static ByteBuf batchAt(long offset) {
        return Batches.batch().offset(offset).of("a", "b", "c");
    }

    /// Returns the base offsets of the intact batches, for a visitor that trusts all headers.
    private List<Long> intactFrom(int index, long offset, int chunkBytes) throws IOException {
        Path path = Files.write(directory.resolve("segment"), content);
        var intact = new ArrayList<Long>();
        var visitor =
                new BatchVisitor() {
                    @Override
                    public void onBatch(RecordBatchView batch, int position) {
                        intact.add(batch.baseOffset());
                    }

                    @Override
                    public boolean trusts(RecordBatchView header, int position) {
                        return true;
                    }
                };
        try (DiskFile file = new RealDisk().open(path, Disk.Access.READ)) {
            new BatchInspection(SegmentExtent.of(path, 0, 1_000, content.length), visitor)
                    .from(index * BATCH_BYTES, offset)
                    .finish(file, chunkBytes);
        }
        return intact;
    }

    @ParameterizedTest
    @ValueSource(ints = {61, 100, 200, 4096})
    void startsAtAnyOffsetOfABatch(int chunkBytes) throws IOException {
        for (int index = 0; index < OFFSETS.size(); index++) {
            for (int delta = 0; delta < 3; delta++) {
                assertThat(intactFrom(index, OFFSETS.get(index) + delta, chunkBytes))
                        .isEqualTo(OFFSETS.subList(index, OFFSETS.size()));
            }
        }
    }

    @Test
    void wrongOffsetOrLengthCostsAtMostTheNeighbors() throws IOException {
        for (int bit = 0; bit < Byte.SIZE * BatchLayout.PREFIX_BYTES; bit++) {
            int position = OFFSETS.indexOf(100L) * BATCH_BYTES + bit / Byte.SIZE;
            byte mask = (byte) (1 << (bit % Byte.SIZE));

            content[position] ^= mask;
            assertThat(intactFrom(0, 0, 100))
                    .as("bit %d", bit)
                    .startsWith(10L, 14L)
                    .endsWith(106L, 109L, 400L);
            content[position] ^= mask;
        }
    }
}
