package dev.odradek.log.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CheckpointJournalTest {
    private static final Path DIRECTORY = Path.of("/");
    private static final Path FILE = Path.of("/.odradek-log-start-offset-checkpoint-journal");
    private static final OffsetCheckpoint KIND = OffsetCheckpoint.LOG_START;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final SimDisk device =
            new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.ANY);
    private final Disk disk = device.mount();
    private final CheckpointJournal journal =
            new CheckpointJournal(disk, DIRECTORY, KIND, List.of());

    @BeforeEach
    void writeCheckpoint() throws IOException {
        KIND.write(disk, DIRECTORY, Map.of(ORDERS, 1L));
        journal.reopen();
    }

    private boolean append(long offset) throws IOException {
        return journal.append(Map.of(ORDERS, offset));
    }

    private long offset() throws IOException {
        return KIND.readWithJournal(device.mount(), DIRECTORY).getOrDefault(ORDERS, -1L);
    }

    @Test
    void eachAppendIsDurableAndLeavesNoFileOpen() throws IOException {
        for (long offset = 2; offset <= 4; offset++) {
            assertThat(append(offset)).isTrue();
            assertThat(device.durable(FILE)).isNotEmpty().isEqualTo(device.peek(FILE));
        }
        assertThat(device.openFiles()).isEmpty();

        device.cutPower();

        assertThat(offset()).isEqualTo(4);
    }

    @Test
    void readerStopsAtATornAppend() throws IOException {
        append(2);
        long firstBytes = disk.sizeBytes(FILE);
        append(3);

        try (DiskFile file = disk.open(FILE, Disk.Access.UPDATE)) {
            for (long size = file.sizeBytes() - 1; size >= 0; size--) {
                file.truncate(size);
                assertThat(offset()).as("%d bytes", size).isEqualTo(size < firstBytes ? 1 : 2);
            }
        }
    }

    @Test
    void readerStopsAtAFlippedBit() throws IOException {
        append(2);
        long firstBits = disk.sizeBytes(FILE) * 8;
        append(3);

        for (long bit = 0; bit < 2 * firstBits; bit++) {
            device.flipBit(FILE, bit);
            assertThat(offset()).as("bit %d", bit).isEqualTo(bit < firstBits ? 1 : 2);
            device.flipBit(FILE, bit);
        }
    }

    @Test
    void isVoidOnceTheCheckpointIsReplaced() throws IOException {
        append(2);

        KIND.write(disk, DIRECTORY, Map.of(ORDERS, 1L));

        assertThat(offset()).isEqualTo(1);
        assertThat(append(3)).isFalse();
    }

    @Test
    void reopeningDeletesTheFileDurably() throws IOException {
        append(2);

        journal.reopen();

        assertThat(journal.exists()).isFalse();
        assertThat(device.durable(FILE)).isNull();
    }

    @Test
    void failedAppendIsInDoubtAndRequiresARewrite() throws IOException {
        device.fail(DiskCall.FORCE, FILE::equals, 1, DiskError.NO_SPACE);

        assertThatThrownBy(() -> append(2)).isInstanceOf(IOException.class);

        assertThat(device.openFiles()).isEmpty();
        assertThat(journal.inDoubt()).containsExactly(ORDERS);
        assertThat(append(3)).isFalse();
    }
}
