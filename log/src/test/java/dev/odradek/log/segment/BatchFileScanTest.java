package dev.odradek.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.log.Batches;
import dev.odradek.log.segment.BatchFileScan.End;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class BatchFileScanTest {
    @TempDir Path path;

    private DiskFile file(ByteBuf... batches) throws IOException {
        DiskFile file = new RealDisk().open(path.resolve("x.log"), Disk.Access.WRITE);
        file.truncate(0);
        long at = 0;
        for (ByteBuf batch : batches) {
            ByteBuffer bytes = batch.nioBuffer();
            at += bytes.remaining();
            file.write(bytes, at - bytes.remaining());
        }
        return file;
    }

    @Test
    void scansBatchesSmallerAndLargerThanChunk() throws IOException {
        ByteBuf[] batches = new ByteBuf[40];
        for (int i = 0; i < batches.length; i++) {
            batches[i] = Batches.batch().offset(i).ofSize(1, i * 37);
        }
        try (DiskFile file = file(batches)) {
            for (int chunk : new int[] {61, 100, 777, 1 << 20}) {
                for (boolean whole : new boolean[] {true, false}) {
                    try (var scan = new BatchFileScan(file, 0, (int) file.sizeBytes(), chunk)) {
                        int count = 0;
                        while (whole ? scan.nextWhole() : scan.next()) {
                            assertThat(scan.batch().baseOffset()).isEqualTo(count);
                            assertThat(scan.batch().sizeBytes())
                                    .isEqualTo(batches[count].readableBytes());
                            count++;
                        }
                        assertThat(count).isEqualTo(40);
                        assertThat(scan.end()).isEqualTo(End.COMPLETE);
                    }
                }
            }
        }
    }

    @Test
    void oversizedBatchLengthEndsScanAsCutOff() throws IOException {
        ByteBuf good = Batches.batch().of("a");
        ByteBuf oversized = Batches.batch().of("b");
        oversized.setInt(8, Integer.MAX_VALUE - 100);
        try (DiskFile file = file(good, oversized);
                var scan = new BatchFileScan(file, 0, (int) file.sizeBytes(), 4096)) {
            assertThat(scan.nextWhole()).isTrue();
            assertThat(scan.nextWhole()).isFalse();
            assertThat(scan.end()).isEqualTo(End.CUT_OFF);
            assertThat(scan.nextPosition()).isEqualTo(good.readableBytes());
        }
    }

    @Test
    void trailingZerosEndScanAsMalformed() throws IOException {
        ByteBuf zeros = Unpooled.buffer().writeZero(1000);
        try (DiskFile file = file(Batches.batch().of("a"), zeros);
                var scan = new BatchFileScan(file, 0, (int) file.sizeBytes(), 4096)) {
            assertThat(scan.next()).isTrue();
            assertThat(scan.next()).isFalse();
            assertThat(scan.end()).isEqualTo(End.MALFORMED);
        }
    }

    @Test
    void crcMismatchEndsScanBeforeBatch() throws IOException {
        ByteBuf good = Batches.batch().of("a");
        ByteBuf bad = Batches.batch().of("b");
        bad.setByte(bad.writerIndex() - 2, 'z');
        try (DiskFile file = file(good, bad);
                var scan = new BatchFileScan(file, 0, (int) file.sizeBytes(), 4096)) {
            assertThat(scan.nextWhole()).isTrue();
            assertThat(scan.nextWhole()).isFalse();
            assertThat(scan.end()).isEqualTo(End.CRC_MISMATCH);
            assertThat(scan.nextPosition()).isEqualTo(good.readableBytes());
        }
    }

    /// The CRC of such a batch is still valid.
    @ParameterizedTest
    @CsvSource({"5, 8, 6", "261, 7, 262", "261, 6, 261"})
    void searchSkipsABatchWhoseBaseOffsetIsPartlyZeroed(long offset, int zeroedBytes, long expected)
            throws IOException {
        ByteBuf zeros = Unpooled.buffer().writeZero(100);
        ByteBuf touched = Batches.batch().offset(offset).of("a").setZero(0, zeroedBytes);
        try (DiskFile file = file(zeros, touched, Batches.batch().offset(offset + 1).of("b"));
                var scan = new BatchFileScan(file, 0, (int) file.sizeBytes(), 4096)) {
            assertThat(scan.next()).isFalse();

            assertThat(scan.skipDamage(0, 1_000)).isTrue();

            assertThat(scan.next()).isTrue();
            assertThat(scan.batch().baseOffset()).isEqualTo(expected);
        }
    }
}
