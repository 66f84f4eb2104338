package dev.odradek.log.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the validation, durability and disk access of the offset and time indexes.
final class BufferedIndexTest {
    private static final long BASE = 100;

    private final SimulatedIndexFile file = new SimulatedIndexFile();
    private final OffsetIndex index = file.offsetIndex(BASE);

    @AfterEach
    void close() {
        file.close();
    }

    private void fill(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            index.append(BASE + i, i);
        }
        index.seal();
    }

    @Test
    void isWrittenOnlyWhenTheDeviceHasExactlyTheEntries() throws IOException {
        for (int i = 0; i < 2; i++) {
            index.append(BASE + i, i);
            assertWrittenAfterWriteAndForce();
        }
        index.truncateTo(BASE + 1);
        assertWrittenAfterWriteAndForce();
        assertThat(file.content()).hasSize(OffsetIndex.ENTRY_BYTES);
    }

    private void assertWrittenAfterWriteAndForce() throws IOException {
        assertThat(index.isInFile()).isFalse();
        assertThat(index.isWritten()).isFalse();

        index.write();
        assertThat(index.isInFile()).isTrue();
        assertThat(index.isWritten()).isFalse();

        index.forceWritten();
        assertThat(index.isWritten()).isTrue();
        assertThat(file.isDurable()).isTrue();
    }

    @Test
    void failedSyncIsRepeated() throws IOException {
        fill(1);
        file.disk.fail(DiskCall.FORCE, _ -> true, 1, DiskError.INPUT_OUTPUT);
        assertThatThrownBy(index::force).isInstanceOf(IOException.class);
        assertThat(index.isWritten()).isFalse();
        file.calls.clear();

        index.force();
        index.force();

        assertThat(file.calls).containsExactly(DiskCall.FORCE);
    }

    @Test
    void resumedIndexesNeedNoSync() throws IOException {
        TimeIndex times = file.timeIndex(BASE);
        index.resume(1, BASE);
        times.resume(1, new TimeIndex.Entry(5, BASE));

        index.force();
        times.force();

        assertThat(file.calls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "2147483647, true", "2147483648, false"})
    void holdsOffsetsThatFitInAnInt(long relativeOffset, boolean fits) {
        assertThat(index.canAppend(BASE + relativeOffset)).isEqualTo(fits);
    }

    @Test
    void ignoresAnOffsetThatDoesNotIncrease() throws IOException {
        index.append(BASE, 10);
        index.append(BASE, 20);

        assertThat(index.floor(BASE)).isEqualTo(new OffsetIndex.Entry(BASE, 10));
    }

    @Test
    void lookupAtTheEndNeedsNoReadAfterATruncation() throws IOException {
        fill(200);
        index.truncateTo(BASE + 100);
        file.calls.clear();

        assertThat(index.floor(BASE + 99).position()).isEqualTo(99);
        assertThat(file.calls).isEmpty();
    }

    @Test
    void findsEveryEntryAmongUnevenOffsets() throws IOException {
        for (int i = 0; i < 600; i++) {
            index.append(BASE + (long) i * i * i, i);
        }
        index.seal();

        for (int i = 0; i < 600; i++) {
            assertThat(index.floor(BASE + (long) i * i * i).position()).isEqualTo(i);
        }
    }

    @Test
    void reportsAFileThatHasLostEntries() throws IOException {
        fill(10);
        file.write(Arrays.copyOf(file.content(), 9 * OffsetIndex.ENTRY_BYTES));

        assertThatThrownBy(() -> index.floor(BASE))
                .isInstanceOf(CorruptIndexException.class)
                .hasMessageContaining("ends unexpectedly at byte 72");
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, 0, true",
        "1, -1, 0, false",
        "1, 0, -1, false",
        "2, 5, 1, true",
        "2, 5, 0, false",
        "2, 5, 49, true",
        "2, 5, 50, false"
    })
    void checksTheLastOffsetEntry(int count, int relativeOffset, int position, boolean isValid)
            throws IOException {
        int size = count * OffsetIndex.ENTRY_BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(size).position(size - OffsetIndex.ENTRY_BYTES);
        file.write(bytes.putInt(relativeOffset).putInt(position).array());

        if (isValid) {
            index.open(size, 50);
            assertThat(index.lastOffset()).isEqualTo(BASE + relativeOffset);
        } else {
            assertThatThrownBy(() -> index.open(size, 50))
                    .isInstanceOf(CorruptIndexException.class);
        }
    }

    @Test
    void opensATimeIndexWhoseOnlyEntryIsAtTheBaseOffset() throws IOException {
        file.write(ByteBuffer.allocate(TimeIndex.ENTRY_BYTES).putLong(5).array());
        TimeIndex times = file.timeIndex(BASE);

        times.open(TimeIndex.ENTRY_BYTES);

        assertThat(times.last()).isEqualTo(new TimeIndex.Entry(5, BASE));
    }

    @Test
    void errorForAnUntrimmedTimeIndexNamesItsFirstAndLastEntries() throws IOException {
        int size = 2 * TimeIndex.ENTRY_BYTES;
        file.write(ByteBuffer.allocate(size).putLong(5).array());

        assertThatThrownBy(() -> file.timeIndex(BASE).open(size))
                .isInstanceOf(CorruptIndexException.class)
                .hasMessageContaining("last entry " + new TimeIndex.Entry(0, BASE))
                .hasMessageContaining("first entry " + new TimeIndex.Entry(5, BASE));
    }
}
