package dev.odradek.compat.disk;

import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A disk that has less room than it claims, as a thin volume may have: what is written to it stays
/// in memory, and the device refuses it later. It needs root and memory for what it holds; where
/// the machine does not allow it the test is skipped.
///
/// Threads: one.
public final class ThinDisk implements AutoCloseable {
    private static final String CLAIMED = "600M";
    private static final String ROOM = "140M";

    /// What is on the disk.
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

    /// Makes one and mounts it.
    ///
    /// @param name of the folder below the tests' work folder in which it lies; what an earlier run
    ///   left there is unmounted and deleted
    public static ThinDisk create(String name, FileSystem fileSystem) {
        Mounts.needRoot();
        var made = new ThinDisk(Home.work().resolve(name), fileSystem);
        made.cleanUp();
        try {
            for (Path each : List.of(made.store, made.disk, made.overlay, made.lower())) {
                Files.createDirectories(each);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        made.orSkip("mount", "-t", "tmpfs", "-o", "size=" + ROOM, "tmpfs", made.store.toString());
        made.orSkip("truncate", "-s", CLAIMED, made.image.toString());
        String[] make = fileSystem.make.toArray(new String[fileSystem.make.size() + 1]);
        make[make.length - 1] = made.image.toString();
        made.orSkip(make);
        made.mount();
        Runtime.getRuntime().addShutdownHook(made.atExit);
        return made;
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

    /// Where it is mounted.
    public Path path() {
        return fileSystem == FileSystem.OVERLAY ? overlay : disk;
    }

    /// Syncs its file system as any other process may.
    public void syncByNeighbour() {
        Mounts.run("sync", "-f", path().toString());
    }

    /// Gives it the room that it claims to have, and forgets what only memory has of it. Nobody may
    /// have a file of it open.
    public void mend() {
        Mounts.unmount(overlay);
        Mounts.unmount(disk);
        Mounts.must("mount", "-o", "remount,size=" + CLAIMED, store.toString());
        mount();
    }

    /// Unmounts it and deletes it.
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
