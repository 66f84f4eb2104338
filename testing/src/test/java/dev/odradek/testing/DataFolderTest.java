package dev.odradek.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DataFolderTest {
    @TempDir Path parent;

    @Test
    void closeDeletesFolderRecursively() throws IOException {
        DataFolder folder = DataFolder.create(parent);
        Files.writeString(Files.createDirectory(folder.path().resolve("node-1")).resolve("a"), "a");

        folder.close();

        assertThat(parent).isEmptyDirectory();
    }

    /// POSIX locks belong to the process, so only the kernel's table shows whether one was lost.
    @Test
    @EnabledOnOs(OS.LINUX)
    void secondDirectoryKeepsTheLockOfTheFirst() throws IOException {
        try (DataFolder first = DataFolder.create(parent);
                DataFolder second = DataFolder.create(parent)) {
            assertThat(Files.readString(Path.of("/proc/locks")))
                    .contains(lockedInode(first), lockedInode(second));
        }
    }

    @Test
    void deletesFoldersAbandonedByKilledProcess() throws IOException {
        Path abandoned = Files.createDirectory(parent.resolve("odradek-test-1"));
        Files.createFile(abandoned.resolve("in-use"));
        Path unrelated = Files.createDirectory(parent.resolve("somebody-else"));

        try (DataFolder mine = DataFolder.create(parent)) {
            assertThat(abandoned).as("too recent to count as abandoned").exists();

            DataFolder.deleteAbandoned(parent, Long.MAX_VALUE);

            assertThat(abandoned).doesNotExist();
            assertThat(mine.path()).as("in use").exists();
            assertThat(unrelated).exists();
        }
    }

    private static String lockedInode(DataFolder folder) throws IOException {
        return ":" + Files.getAttribute(folder.path().resolve("in-use"), "unix:ino") + " ";
    }
}
