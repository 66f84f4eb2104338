package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RealDiskTest {
    @TempDir private Path directory;
    private final Disk disk = new RealDisk();

    @Test
    void gatheringWriteIsContiguous() throws IOException {
        try (var file = disk.open(directory.resolve("f"), Disk.Access.CREATE)) {
            long written = file.write(new ByteBuffer[] {bytes("ab"), bytes(""), bytes("cde")}, 3);

            assertThat(written).isEqualTo(5);
            assertThat(file.sizeBytes()).isEqualTo(8);
            assertThat(readAll(file, 3)).isEqualTo("abcde");
        }
    }

    @Test
    void deviceReadsNeedNoAlignment() throws IOException {
        var random = new Random(1);
        var content = new byte[600_001];
        random.nextBytes(content);
        Files.write(directory.resolve("f"), content);

        try (var file = disk.open(directory.resolve("f"), Disk.Access.READ_DEVICE)) {
            for (int position : new int[] {0, 1, 4_095, 4_096, 300_007, 600_000, 600_001}) {
                var target = ByteBuffer.allocate(1 + random.nextInt(content.length));
                int expected = Math.min(target.capacity(), content.length - position);

                assertThat(file.read(target, position)).isEqualTo(expected);
                assertThat(target.flip()).isEqualTo(ByteBuffer.wrap(content, position, expected));
            }
        }
    }

    @Test
    void directoriesOfOneFileSystemShareDevice() throws IOException {
        disk.createDirectories(directory.resolve("a"));

        assertThat(disk.device(directory.resolve("a"))).isEqualTo(disk.device(directory));
    }

    /// Like the file systems of Windows, that of a ZIP file has no Unix attributes.
    @Test
    void deviceIsUnknownWithoutUnixAttributes() throws IOException {
        try (var zip =
                FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
            assertThat(disk.device(zip.getPath("/"))).isEqualTo(Disk.UNKNOWN_DEVICE);
        }
    }

    @Test
    void readPastEndReturnsZero() throws IOException {
        try (var file = disk.open(directory.resolve("f"), Disk.Access.WRITE)) {
            file.write(bytes("abc"), 0);

            assertThat(file.read(ByteBuffer.allocate(8), 3)).isZero();
            assertThat(file.read(ByteBuffer.allocate(8), 1)).isEqualTo(2);
        }
    }

    @Test
    void atomicWriteReplacesFileAndLeavesNoTemporaryFile() throws IOException {
        Path file = directory.resolve("checkpoint");

        disk.writeAtomically(file, "a longer first content".getBytes(StandardCharsets.UTF_8));
        disk.writeAtomically(file, "second".getBytes(StandardCharsets.UTF_8));

        assertThat(new String(disk.read(file), StandardCharsets.UTF_8)).isEqualTo("second");
        assertThat(disk.list(directory)).containsExactly("checkpoint");
    }

    @Test
    void accessModeDeterminesWhetherFileMustExist() throws IOException {
        Path file = directory.resolve("f");

        assertThatThrownBy(() -> disk.open(file, Disk.Access.READ))
                .isInstanceOf(NoSuchFileException.class);
        disk.open(file, Disk.Access.CREATE).close();
        assertThatThrownBy(() -> disk.open(file, Disk.Access.CREATE))
                .isInstanceOf(FileAlreadyExistsException.class);
    }

    @Test
    void lockIsExclusiveUntilClosed() throws IOException {
        Path file = directory.resolve(".lock");
        DirectoryLock held = Objects.requireNonNull(disk.tryLock(file));

        assertThat(disk.tryLock(file)).isNull();
        held.close();

        try (var again = disk.tryLock(file)) {
            assertThat(again).isNotNull();
        }
    }

    @Test
    void deletesTreeRecursively() throws IOException {
        Path tree = directory.resolve("topic-0");
        disk.createDirectories(tree.resolve("inner"));
        disk.writeAtomically(tree.resolve("inner/f"), new byte[] {1});

        disk.deleteTree(tree);
        disk.deleteTree(tree);

        assertThat(disk.exists(tree)).isFalse();
    }

    @Test
    void unwrapsDirectoryIteratorException() {
        var failure = new IOException("Structure needs cleaning");
        DirectoryStream<Path> damaged =
                entries(() -> {
                    throw new DirectoryIteratorException(failure);
                });

        assertThatThrownBy(() -> RealDisk.names(damaged)).isSameAs(failure);
    }

    @Test
    void listSkipsUndecodableNames() throws IOException {
        List<Path> there = List.of(Path.of("notes-\uFFFD"), Path.of("b"), Path.of("a"));

        assertThat(RealDisk.names(entries(there::iterator))).containsExactly("a", "b");
    }

    private static DirectoryStream<Path> entries(Iterable<Path> entries) {
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return entries.iterator();
            }

            @Override
            public void close() {}
        };
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String readAll(DiskFile file, long position) throws IOException {
        var buffer = ByteBuffer.allocate(64);
        file.read(buffer, position);
        return new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8);
    }
}
