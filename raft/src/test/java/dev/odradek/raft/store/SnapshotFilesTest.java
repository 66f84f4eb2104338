package dev.odradek.raft.store;

import static dev.odradek.raft.store.SimulatedStore.DIRECTORY;
import static dev.odradek.raft.store.SimulatedStore.LOG_DIR;
import static dev.odradek.raft.store.SimulatedStore.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.raft.record.MalformedRecordException;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the writing, reading and downloading of snapshot files. No operation may leave a file
/// open.
class SnapshotFilesTest {
    private static final OffsetAndEpoch ID = new OffsetAndEpoch(9, 3);
    private static final List<VersionedRecord> RECORDS = List.of(config("a"), config("b"));

    private final SimDisk disk =
            new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.ANY);
    private final Disk mount = disk.mount();
    private final SnapshotFiles files = new SnapshotFiles(mount, DIRECTORY);
    private final Path path = files.path(ID);

    @BeforeEach
    void createDirectory() throws IOException {
        mount.createDirectories(DIRECTORY);
        mount.syncDirectory(Path.of("/"));
        mount.syncDirectory(LOG_DIR);
    }

    @AfterEach
    void allFilesAreClosed() {
        assertThat(disk.openFiles()).isEmpty();
    }

    private SnapshotWriter create() throws IOException {
        return files.create(ID, 0, 0, "test", (short) 0, null);
    }

    private byte[] write() throws IOException {
        try (var writer = create()) {
            writer.append(RECORDS);
            writer.finish();
        }
        return mount.read(path);
    }

    private List<MetadataBatch> read() throws IOException {
        var batches = new ArrayList<MetadataBatch>();
        try (var reader = files.open(ID)) {
            reader.forEachRemaining(batches::add);
        }
        return batches;
    }

    @Test
    void finishedSnapshotIsDurable() throws IOException {
        byte[] content = write();

        assertThat(disk.durable(path)).isEqualTo(content);
        assertThat(disk.peekNames(DIRECTORY)).containsExactly(SnapshotName.of(ID));
    }

    @Test
    void unfinishedSnapshotIsDeleted() throws IOException {
        try (var writer = create()) {
            writer.append(RECORDS);
        }

        assertThat(disk.peekNames(DIRECTORY)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "FORCE"})
    void failedSnapshotIsDeleted(DiskCall failing) {
        disk.fail(failing, _ -> true, 1, DiskError.INPUT_OUTPUT);

        assertThatIOException().isThrownBy(this::write);
        assertThat(disk.peekNames(DIRECTORY)).isEmpty();
    }

    @Test
    void fillsEachBatchToTheLimitAndWritesItAtOnce() throws IOException {
        write();
        int pairBytes = read().get(1).sizeBytes();
        Path partial = DIRECTORY.resolve("partial");

        try (var writer = new SnapshotWriter(mount, partial, path, 3, 0, pairBytes)) {
            writer.header(0, (short) 0, null);
            long headerBytes = mount.sizeBytes(partial);
            writer.append(List.of(config("a"), config("b"), config("c")));
            assertThat(mount.sizeBytes(partial)).isEqualTo(headerBytes + pairBytes);
            writer.finish();
        }

        assertThat(read()).extracting(batch -> batch.records().size()).containsExactly(0, 2, 1, 0);
    }

    @Test
    void rejectsEveryTruncation() throws IOException {
        byte[] content = write();
        assertThat(files.isIntact(ID, Disk.Access.READ)).isTrue();

        for (int length = 0; length < content.length; length++) {
            mount.writeAtomically(path, Arrays.copyOf(content, length));

            assertThat(files.isIntact(ID, Disk.Access.READ)).as("%d bytes", length).isFalse();
            assertThatThrownBy(this::read).isInstanceOf(MetadataFileException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, without a snapshot footer",
        "11, truncated at byte",
        "12, invalid length at byte"
    })
    void namesTheProblemOfZeroesAfterTheHeader(int zeroes, String problem) throws IOException {
        byte[] content = write();
        int headerBytes = read().getFirst().sizeBytes();
        mount.writeAtomically(
                path, Arrays.copyOf(Arrays.copyOf(content, headerBytes), headerBytes + zeroes));

        assertThatThrownBy(this::read)
                .hasMessageContaining(path.toString())
                .hasMessageContaining(problem);
    }

    @Test
    void reportsFailedChecksumWithItsCause() throws IOException {
        int sizeBytes = write().length;
        disk.flipBit(path, 8L * sizeBytes - 1);

        assertThatThrownBy(this::read)
                .isInstanceOf(MetadataFileException.class)
                .hasCauseInstanceOf(MalformedRecordException.class);
    }

    @Test
    void readsRangeUpToTheEnd() throws IOException {
        byte[] content = write();

        assertThat(ByteBufUtil.getBytes(files.read(ID, 10, 1 << 20)))
                .isEqualTo(Arrays.copyOfRange(content, 10, content.length));
    }

    @Test
    void readFailuresReachTheCaller() throws IOException {
        write();

        disk.fail(DiskCall.READ, _ -> true, 1, DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> files.read(ID, 0, 10)).isInstanceOf(IOException.class);
        disk.fail(DiskCall.READ, _ -> true, 1, DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> files.isIntact(ID, Disk.Access.READ))
                .isInstanceOf(IOException.class);
    }

    @Test
    void finishedDownloadIsDurable() throws IOException {
        byte[] content = write();
        mount.delete(path);
        mount.syncDirectory(DIRECTORY);

        try (var download = new SnapshotDownload(mount, DIRECTORY, ID)) {
            download.write(0, Unpooled.wrappedBuffer(content, 0, 50));
            download.write(50, Unpooled.wrappedBuffer(content, 50, content.length - 50));
            download.finish();
        }

        assertThat(disk.durable(path)).isEqualTo(content);
        assertThat(disk.peekNames(DIRECTORY)).containsExactly(SnapshotName.of(ID));
    }

    @Test
    void downloadWithDamageInItsLastBatchIsDeleted() throws IOException {
        byte[] content = write();
        mount.delete(path);
        content[content.length - 1] ^= 1;

        try (var download = new SnapshotDownload(mount, DIRECTORY, ID)) {
            download.write(0, Unpooled.wrappedBuffer(content));
            assertThatThrownBy(download::finish).isInstanceOf(MetadataFileException.class);
        }

        assertThat(disk.peekNames(DIRECTORY)).isEmpty();
    }

    @Test
    void abandonedDownloadIsDeleted() throws IOException {
        try (var download = new SnapshotDownload(mount, DIRECTORY, ID)) {
            download.write(0, Unpooled.wrappedBuffer(new byte[10]));
        }

        assertThat(disk.peekNames(DIRECTORY)).isEmpty();
    }

    /// Each value lists the names of a file's records, or is absent if there is no such file.
    @ParameterizedTest
    @CsvSource({",,''", ",b,b", "'',b,b", "'',,''", "a,,a", "a,b,a"})
    void initialRecordsComeFromTheFirstSnapshotOrElseTheBootstrapFile(
            @Nullable String inSnapshot, @Nullable String inFile, String expected)
            throws IOException {
        if (inSnapshot != null) {
            files.writeBootstrap((short) 0, null, records(inSnapshot), 0);
        }
        if (inFile != null) {
            BootstrapFile.write(mount, LOG_DIR, records(inFile), 0);
        }

        assertThat(BootstrapFile.initialRecords(mount, LOG_DIR)).isEqualTo(records(expected));
    }

    private static List<VersionedRecord> records(String names) {
        return names.lines().map(SimulatedStore::config).toList();
    }

    @Test
    void formattingThatRunsOutOfSpaceLeavesNoFiles() {
        disk.fail(DiskCall.WRITE, _ -> true, 2, DiskError.NO_SPACE);
        assertThatThrownBy(() -> files.writeBootstrap((short) 0, null, RECORDS, 0))
                .isInstanceOf(IOException.class);
        disk.fail(DiskCall.WRITE, _ -> true, 2, DiskError.NO_SPACE);
        assertThatThrownBy(() -> BootstrapFile.write(mount, DIRECTORY, RECORDS, 0))
                .isInstanceOf(IOException.class);

        assertThat(disk.peekNames(DIRECTORY)).isEmpty();
    }
}
