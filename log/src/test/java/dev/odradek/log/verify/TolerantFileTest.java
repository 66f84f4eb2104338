package dev.odradek.log.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TolerantFileTest {
    private static final Path PATH = Path.of("/segment");
    private static final int BLOCK_BYTES = 4096;
    private static final int UNREADABLE_BLOCKS_MAX = 256;

    private final SimDisk disk =
            new SimDisk(new Random(1), new SimClock(), MetadataOrder.JOURNALLED);
    private final byte[] content = new byte[3 * BLOCK_BYTES];
    private final DiskFile file;
    private final TolerantFile tolerant;

    TolerantFileTest() throws IOException {
        new Random(1).nextBytes(content);
        file = disk.mount().open(PATH, Disk.Access.CREATE);
        file.write(ByteBuffer.wrap(content), 0);
        tolerant = new TolerantFile(PATH, file);
    }

    @Test
    void replacesOnlyTheUnreadableBlockWithZeros() throws IOException {
        // The whole range fails. Of its three blocks, the second fails again.
        failRead(1);
        failRead(2);

        byte[] read = read(100, content.length - 200);

        Arrays.fill(content, BLOCK_BYTES, 2 * BLOCK_BYTES, (byte) 0);
        assertThat(read).isEqualTo(Arrays.copyOfRange(content, 100, content.length - 100));
        assertThat(tolerant.faults()).containsOnlyKeys((long) BLOCK_BYTES);
    }

    @Test
    void errorThatDoesNotRecurIsNoFault() throws IOException {
        failRead(1);
        long callsBefore = disk.calls();

        assertThat(read(0, content.length)).isEqualTo(content);
        assertThat(tolerant.faults()).isEmpty();
        assertThat(disk.calls() - callsBefore).as("one read, then one per block").isEqualTo(4);
    }

    @Test
    void givesUpOnADiskWithTooManyUnreadableBlocks() throws IOException {
        for (int i = 0; i < 2 * (UNREADABLE_BLOCKS_MAX + 1); i++) {
            failRead(1);
        }

        assertThat(read(0, 1)).containsOnly(0);
        for (int i = 1; i < UNREADABLE_BLOCKS_MAX; i++) {
            read(0, 1);
        }

        assertThatThrownBy(() -> read(0, 1)).isInstanceOf(IOException.class);
    }

    @Test
    void closedFileIsNotDamaged() throws IOException {
        file.close();

        assertThatThrownBy(() -> read(0, 1)).isInstanceOf(ClosedChannelException.class);
    }

    @Test
    void padsShortAndMissingFilesWithZeros() throws IOException {
        var missing = new TolerantFile(PATH, null);

        assertThat(read(content.length - 1, 3)).containsExactly(content[content.length - 1], 0, 0);
        assertThat(tolerant.faults()).containsOnlyKeys((long) content.length);
        assertThat(tolerant.sizeBytes()).isEqualTo(content.length);
        assertThat(missing.read(ByteBuffer.allocate(3), 0)).isEqualTo(3);
        assertThat(missing.faults()).containsEntry(0L, "the file is missing");
        assertThat(missing.sizeBytes()).isZero();
    }

    /// Fails a read, counting only those that no earlier call of this method fails.
    private void failRead(int nth) {
        disk.fail(DiskCall.READ, PATH::equals, nth, DiskError.INPUT_OUTPUT);
    }

    private byte[] read(long position, int sizeBytes) throws IOException {
        byte[] bytes = new byte[sizeBytes];
        Arrays.fill(bytes, (byte) 1);
        assertThat(tolerant.read(ByteBuffer.wrap(bytes), position)).isEqualTo(sizeBytes);
        return bytes;
    }
}
