package dev.odradek.raft.store;

import static dev.odradek.raft.store.DamagePolicy.REFUSE;
import static dev.odradek.raft.store.SimulatedStore.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Tests that the [FlushMark] never claims more than the log has flushed, and costs few syncs.
class FlushMarkTest {
    private static final Path FILE = DIRECTORY.resolve(FlushMark.FILE_NAME);

    private final SimulatedStore node;

    FlushMarkTest() throws IOException {
        node = SimulatedStore.filled(3);
    }

    private FlushMark mark() throws IOException {
        return FlushMark.read(node.disk.mount(), DIRECTORY);
    }

    private void failNextWrite(DiskError error) {
        node.disk.fail(DiskCall.WRITE, FILE::equals, 1, error);
    }

    @Test
    void newLogIsDurablyMarkedAsOpen() throws IOException {
        var fresh = new SimulatedStore();

        assertThat(fresh.unsynced(FlushMark.FILE_NAME)).isEmpty();
        assertThat(FlushMark.read(fresh.disk.mount(), DIRECTORY))
                .isEqualTo(new FlushMark(0, -1, true));
    }

    @Test
    void flushRaisesTheMarkWithoutSync() throws IOException {
        assertThat(mark()).isEqualTo(new FlushMark(12, 3, true));
        assertThat(node.unsynced(FlushMark.FILE_NAME)).hasSize(1);
    }

    @Test
    void closeIsRecordedAndReleasesAllFiles() throws IOException {
        node.store.log().read(0, 1);

        node.store.close();

        assertThat(mark()).isEqualTo(new FlushMark(12, 3, false));
        assertThat(node.disk.openFiles()).isEmpty();
    }

    @Test
    void truncationLowersTheMarkDurably() throws IOException {
        node.restart(REFUSE).log().truncateTo(9);

        assertThat(mark().offset()).isEqualTo(9);
        assertThat(node.unsynced(FlushMark.FILE_NAME)).isEmpty();
    }

    @Test
    void replacingTheLogResetsTheMarkDurably() throws IOException {
        node.restart(REFUSE).replaceLogWith(node.snapshot(6, 4));

        assertThat(mark().offset()).isZero();
        assertThat(node.unsynced(FlushMark.FILE_NAME)).isEmpty();
    }

    @Test
    void anyFlippedBitInvalidatesTheMark() throws IOException {
        for (int bit = 0; bit < 8 * node.disk.mount().sizeBytes(FILE); bit++) {
            node.disk.flipBit(FILE, bit);
            assertThat(mark()).as("bit %d", bit).isEqualTo(FlushMark.NONE);
            node.disk.flipBit(FILE, bit);
        }
    }

    @Test
    void fullDiskOnlyDelaysRaisingTheMark() throws IOException {
        node.append(3, 1);
        failNextWrite(DiskError.NO_SPACE);
        node.store.log().flush();

        node.store.log().flush();

        assertThat(mark().offset()).isEqualTo(13);
    }

    @Test
    void fullDiskDoesNotFailClose() throws IOException {
        failNextWrite(DiskError.NO_SPACE);

        node.store.close();

        assertThat(node.restart(REFUSE).end().offset()).isEqualTo(12);
    }

    @Test
    void brokenDiskFailsTheFlush() throws IOException {
        node.append(3, 1);
        failNextWrite(DiskError.INPUT_OUTPUT);

        assertThatThrownBy(node.store.log()::flush).isInstanceOf(IOException.class);
    }

    @Test
    void logIsNotTruncatedUnlessTheMarkIsLowered() throws IOException {
        MetadataLog log = node.restart(REFUSE).log();
        failNextWrite(DiskError.NO_SPACE);

        assertThatThrownBy(() -> log.truncateTo(9)).isInstanceOf(IOException.class);
        assertThat(log.endOffset()).isEqualTo(12);
    }

    @Test
    void markIsIgnoredAfterTheVisibleFilesWereDeleted() throws IOException {
        node.store.close();
        for (String name : node.disk.peekNames(DIRECTORY)) {
            if (!name.startsWith(".")) {
                node.disk.mount().delete(DIRECTORY.resolve(name));
            }
        }

        assertThat(node.restart(REFUSE).end().offset()).isZero();
    }
}
