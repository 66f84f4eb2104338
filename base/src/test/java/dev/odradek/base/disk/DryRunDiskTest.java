package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DryRunDiskTest {
    private final DryRunDisk disk = new DryRunDisk(file -> file.endsWith("blank"), _ -> false);
    private final Path root;
    private final Path file;

    DryRunDiskTest(@TempDir Path root) throws IOException {
        this.root = root;
        this.file = Files.writeString(root.resolve("file"), "0123456789");
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private String text(Path path) throws IOException {
        return new String(disk.read(path), StandardCharsets.UTF_8);
    }

    @Test
    void keepsWritesAndTruncationsInMemory() throws IOException {
        try (DiskFile open = disk.open(file, Disk.Access.UPDATE)) {
            open.truncate(8);
            open.write(bytes("ab"), 8);
            open.write(bytes("x"), 2);
        }

        assertThat(text(file)).isEqualTo("01x34567ab");
        assertThat(file).hasContent("0123456789");
    }

    @Test
    void keepsCreationsRenamesDeletionsAndLocksInMemory() throws IOException {
        disk.createDirectories(root.resolve("a/b"));
        disk.rename(file, root.resolve("a/b/moved"));
        disk.rename(root.resolve("a"), root.resolve("c"));
        disk.writeAtomically(root.resolve("new"), new byte[1]);

        assertThat(disk.tryLock(root.resolve(".lock"))).isNotNull();
        assertThat(disk.tryLock(root.resolve(".lock"))).isNull();
        assertThat(disk.list(root)).containsExactly(".lock", "c", "new");
        assertThat(text(root.resolve("c/b/moved"))).isEqualTo("0123456789");
        assertThat(new RealDisk().list(root)).containsExactly("file");
    }

    @Test
    void ignoresLaterAppendsAndNoticesDeletions() throws IOException {
        assertThat(disk.list(root)).containsExactly("file");
        assertThat(disk.sizeBytes(file)).isEqualTo(10);

        Files.writeString(file, "more", StandardOpenOption.APPEND);
        assertThat(text(file)).isEqualTo("0123456789");
        assertThat(disk.isOutdated()).isFalse();

        Files.delete(file);
        assertThat(disk.isOutdated()).isTrue();
    }

    @Test
    void showsSelectedFilesAsEmpty() throws IOException {
        assertThat(text(Files.writeString(root.resolve("blank"), "records"))).isEmpty();
    }

    @Test
    void keepsListedBlankFileThatAnotherProcessDeletes() throws IOException {
        Path blank = Files.writeString(root.resolve("blank"), "records");
        assertThat(disk.list(root)).contains("blank");

        Files.delete(blank);

        assertThat(disk.lastModifiedMs(blank)).isZero();
        try (DiskFile open = disk.open(blank, Disk.Access.UPDATE)) {
            assertThat(open.sizeBytes()).isZero();
        }
        assertThat(disk.delete(blank)).isTrue();
        assertThat(disk.exists(blank)).isFalse();
    }

    @Test
    void noticesTruncationByAnotherProcess() throws IOException {
        assertThat(disk.sizeBytes(file)).isEqualTo(10);

        Files.writeString(file, "01");

        assertThatThrownBy(() -> text(file)).hasMessageContaining("truncated");
        assertThat(disk.isOutdated()).isTrue();
    }
}
