package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.BATCH_BYTES;
import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.atOffsets;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SegmentInventoryFileTest {
    private final RecoveryFixture log;
    private final SegmentInventory inventory;

    SegmentInventoryFileTest() throws IOException {
        log = new RecoveryFixture();
        log.segment(0, atOffsets("0 1"));
        log.segment(2, atOffsets("2 3"));
        log.segment(4);
        log.abortIndex(2, "1:0-2/3");
        inventory = SegmentInventory.of(log.open(0, 2, 4), 4);
        log.write(SegmentFiles.INVENTORY, inventory.encode());
    }

    private SegmentInventory read() throws IOException {
        return SegmentInventory.read(log.disk(), DIRECTORY);
    }

    @ParameterizedTest
    @CsvSource({"1, -1", "2, 2", "3, 2", "4, 4"})
    void listsTheSegmentsThatAreFlushedToTheirEnd(long flushedOffset, long endOffset)
            throws IOException {
        assertThat(SegmentInventory.of(log.open(0, 2, 4), flushedOffset).endOffset())
                .isEqualTo(endOffset);
    }

    @Test
    void anyFlippedBitInvalidatesTheFile() throws IOException {
        assertThat(read()).isEqualTo(inventory);

        for (int bit = 0; bit < Byte.SIZE * inventory.encode().length; bit++) {
            log.sim.flipBit(SegmentInventory.file(DIRECTORY), bit);
            assertThat(read()).as("bit %d", bit).isEqualTo(SegmentInventory.EMPTY);
            log.sim.flipBit(SegmentInventory.file(DIRECTORY), bit);
        }
    }

    @Test
    void limitedInventoryListsNoMoreThanTheSegmentsHave() throws IOException {
        log.segment(2, atOffsets("2"));
        log.abortIndex(2, "");

        SegmentInventory limited = inventory.limitedTo(log.open(2, 4));

        assertThat(limited.entries()).containsOnlyKeys(2L, 4L);
        assertThat(limited.entry(2)).isEqualTo(new SegmentInventory.Entry(BATCH_BYTES, 0));
    }

    @Test
    void fullDiskDeletesTheFileDurably() throws IOException {
        log.sim.fail(DiskCall.WRITE, _ -> true, 1, DiskError.NO_SPACE);

        assertThat(inventory.writeOrDelete(log.disk(), DIRECTORY))
                .isEqualTo(SegmentInventory.EMPTY);

        assertThat(log.names("")).noneMatch(name -> name.contains("inventory"));
        assertThat(log.unsynced()).isEmpty();
    }
}
