package dev.odradek.compat.disk;

import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A thin-provisioned disk that has less space than it reports: writes are accepted into memory,
/// and the device rejects them later. Requires root, and enough memory for its contents; the test
/// is skipped if the machine does not allow mounting.
///
/// Not thread-safe.
public final class ThinDisk implements AutoCloseable {
    private static final String REPORTED_SIZE = "600M";
    private static final String ACTUAL_SIZE = "140M";

    /// The file system on the disk.
    public enum FileSystem {
        EXT4("mkfs.ext4", "-q", "-E", "nodiscard,lazy_itable_init=0"),
        XFS("mkfs.xfs", "-q", "-K"),
        /// Overlayfs on ext4, as in a container.
        OVERLAY("mkfs.ext4", "-q", "-E", "nodiscard,lazy_itable_init=0");

        private final List<String> make;

        FileSystem(String... make) {
            this.make = List.of(make);
        }
    }

    private final FileSystem fileSystem;
    private final Path directory;
    private final Path store;
    private final Path image;
    private final Path disk;
    private final Path overlay;
    private final Thread atExit = new Thread(this::cleanUp, "unmount-thin-disk-at-exit");

    private ThinDisk(Path directory, FileSystem fileSystem) {
        this.fileSystem = fileSystem;
        this.directory = directory;
        this.store = directory.resolve("store");
        this.image = store.resolve("image");
        this.disk = directory.resolve("disk");
        this.overlay = directory.resolve("overlay");
    }

    /// Creates and mounts a disk.
    ///
    /// @param name the disk's directory under the tests' work directory; leftovers from an earlier
    ///   run are unmounted and deleted
    public static ThinDisk create(String name, FileSystem fileSystem) {
        Mounts.requireRoot();
        var created = new ThinDisk(Home.work().resolve(name), fileSystem);
        created.cleanUp();
        try {
            for (Path each :
                    List.of(created.store, created.disk, created.overlay, created.lower())) {
                Files.createDirectories(each);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        created.orSkip(
                "mount",
                "-t",
                "tmpfs",
                "-o",
                "size=" + ACTUAL_SIZE,
                "tmpfs",
                created.store.toString());
        created.orSkip("truncate", "-s", REPORTED_SIZE, created.image.toString());
        String[] make = fileSystem.make.toArray(new String[fileSystem.make.size() + 1]);
        make[make.length - 1] = created.image.toString();
        created.orSkip(make);
        created.mount();
        Runtime.getRuntime().addShutdownHook(created.atExit);
        return created;
    }

    private Path lower() {
        return directory.resolve("lower");
    }

    private void mount() {
        orSkip("mount", "-o", "loop", image.toString(), disk.toString());
        if (fileSystem == FileSystem.OVERLAY) {
            Path upper = disk.resolve("upper");
            Path work = disk.resolve("work");
            orSkip("mkdir", "-p", upper.toString(), work.toString());
            String layers = "lowerdir=%s,upperdir=%s,workdir=%s".formatted(lower(), upper, work);
            orSkip("mount", "-t", "overlay", "-o", layers, "overlay", overlay.toString());
        }
    }

    /// Returns the mount point.
    public Path path() {
        return fileSystem == FileSystem.OVERLAY ? overlay : disk;
    }

    /// Syncs the file system from another process.
    public void syncFromOtherProcess() {
        Mounts.run("sync", "-f", path().toString());
    }

    /// Gives the disk the space that it reports, and discards data that exists only in the page
    /// cache. None of its files may be open.
    public void repair() {
        Mounts.unmount(overlay);
        Mounts.unmount(disk);
        Mounts.runOrFail("mount", "-o", "remount,size=" + REPORTED_SIZE, store.toString());
        mount();
    }

    /// Unmounts and deletes the disk.
    @Override
    public void close() {
        cleanUp();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }

    private void cleanUp() {
        Mounts.unmount(overlay);
        Mounts.unmount(disk);
        Mounts.unmount(store);
        Folders.deleteTree(directory);
    }

    private void orSkip(String... command) {
        Mounts.orSkip(this::cleanUp, command);
    }
}
