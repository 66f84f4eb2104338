package dev.odradek.compat.disk;

import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// An ext4 file system in an image file, mounted through a loop device, whose power can be cut.
/// Data that has not reached the device by then is lost after the next mount, which replays the
/// journal. Requires root; the test is skipped if the machine does not allow mounting.
///
/// Not thread-safe.
public final class Ext4Image implements AutoCloseable {
    private static final int MIB = 1 << 20;

    private final Path directory;
    private final Path image;
    private final Path mountPoint;
    private final Thread atExit = new Thread(this::cleanUp, "unmount-at-exit");

    private Ext4Image(Path directory) {
        this.directory = directory;
        this.image = directory.resolve("ext4.img");
        this.mountPoint = directory.resolve("mnt");
    }

    /// Creates and mounts a file system.
    ///
    /// @param name the image's directory under the tests' work directory; leftovers from an earlier
    ///   run are unmounted and deleted
    /// @param sizeBytes the size of the file system, which is preallocated so that the underlying
    ///   disk cannot run out of space first
    public static Ext4Image create(String name, long sizeBytes) {
        Mounts.requireRoot();
        Path directory = Home.work().resolve(name);
        var created = new Ext4Image(directory);
        Mounts.unmount(created.mountPoint);
        Folders.deleteTree(directory);
        try {
            Files.createDirectories(created.mountPoint);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        created.orSkip("fallocate", "-l", Long.toString(sizeBytes), created.image.toString());
        created.orSkip(
                "mkfs.ext4",
                "-q",
                "-E",
                "nodiscard,lazy_itable_init=0,lazy_journal_init=0",
                created.image.toString());
        created.orSkip(
                "mount", "-o", "loop", created.image.toString(), created.mountPoint.toString());
        Runtime.getRuntime().addShutdownHook(created.atExit);
        return created;
    }

    /// Returns the mount point.
    public Path path() {
        return mountPoint;
    }

    /// Cuts the power: nothing more reaches the device, and every write fails. The journal's last
    /// transaction is not written either.
    public void cut() {
        int error = FileSystemShutdown.withoutLogFlush(mountPoint);
        if (error != 0) {
            Requirement.notAllowed("EXT4_IOC_SHUTDOWN failed with errno " + error);
        }
    }

    /// Remounts the file system after a cut. None of its files may be open.
    public void powerUp() {
        Mounts.runOrFail("umount", mountPoint.toString());
        Mounts.runOrFail("mount", "-o", "loop", image.toString(), mountPoint.toString());
    }

    /// Flushes the file system to the device.
    public void sync() {
        Mounts.runOrFail("sync", "-f", mountPoint.toString());
    }

    /// Measures the sequential write rate to the device, in bytes per second.
    public double sequentialBytesPerSecond(long bytes) {
        Path file = mountPoint.resolve("sequential");
        ByteBuffer block = ByteBuffer.allocateDirect(MIB);
        long beginning = System.nanoTime();
        try (var channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (long at = 0; at < bytes; at += block.capacity()) {
                block.clear();
                while (block.hasRemaining()) {
                    channel.write(block);
                }
            }
            channel.force(true);
            double seconds = (System.nanoTime() - beginning) / 1e9;
            Files.delete(file);
            return bytes / seconds;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Unmounts the file system and deletes the image.
    @Override
    public void close() {
        cleanUp();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }

    private void cleanUp() {
        Mounts.unmount(mountPoint);
        Folders.deleteTree(directory);
    }

    private void orSkip(String... command) {
        Mounts.orSkip(this::cleanUp, command);
    }
}
