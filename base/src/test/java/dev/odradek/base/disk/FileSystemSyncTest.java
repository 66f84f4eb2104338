package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
class FileSystemSyncTest {
    @Test
    void flushIsReliableOnlyIfFileSystemReportsAllErrors(@TempDir Path directory)
            throws IOException {
        boolean reports =
                LinuxSync.reportsAllErrors(
                        System.getProperty("os.version"), Files.getFileStore(directory).type());
        try (FileSystemFlush whole = new RealDisk().fileSystemFlush(directory)) {
            assertThat(whole.flush()).as("before watch() is called").isFalse();
            assertThat(whole.flush()).isEqualTo(reports);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "6.18.44-fc-v3296, ext4, true",
        "5.17.0, xfs, true",
        "5.17-rc3, btrfs, true",
        "10.2.1, ext2, true",
        "6.1.0-28-amd64, tmpfs, true",
        "5.15.0-119-generic, ext4, false",
        "4.18.0-553.el8_10.x86_64, xfs, false",
        "6.1.0-28-amd64, overlay, false",
        "6.1.0-28-amd64, fuseblk, false",
        "6.1.0-28-amd64, nfs4, false",
        "unknown, ext4, false",
        "6, ext4, false",
    })
    void errorReportingDependsOnKernelAndFileSystem(
            String kernel, String fileSystem, boolean reports) {
        assertThat(LinuxSync.reportsAllErrors(kernel, fileSystem)).isEqualTo(reports);
    }

    @Test
    void flushOfMissingDirectoryIsUnreliable(@TempDir Path directory) {
        try (FileSystemFlush whole = new RealDisk().fileSystemFlush(directory.resolve("none"))) {
            whole.watch();
            assertThat(whole.flush()).isFalse();
        }
    }

    @Test
    void incarnationIsStableAndUniquePerDirectory(@TempDir Path directory) throws IOException {
        var disk = new RealDisk();
        Path other = Files.createDirectory(directory.resolve("other"));

        String incarnation = disk.incarnation(directory);

        assumeThat(incarnation).as("a kernel with unique mount IDs").isNotNull();
        assertThat(disk.incarnation(directory)).isEqualTo(incarnation);
        assertThat(disk.incarnation(other)).isNotEqualTo(incarnation);
    }
}
