package dev.odradek.sim;

import dev.odradek.base.disk.FileSystemFlush;
import java.nio.file.Path;

/// Simulates a descriptor for `syncfs` and the interpretation of its results.
final class SimFileSystemFlush implements FileSystemFlush {
    private final SimDisk disk;
    private final SimMount mount;
    private final Path directory;
    private int seenFailures;
    private boolean proves = true;
    private boolean closed;

    SimFileSystemFlush(SimDisk disk, SimMount mount, Path directory) {
        this.disk = disk;
        this.mount = mount;
        this.directory = directory;
        this.seenFailures = disk.failedWrites().seenAtOpen();
    }

    @Override
    public boolean flush() {
        disk.beforeAccess(DiskCall.SYNC_FILE_SYSTEM, directory);
        boolean isProven = flushNow();
        disk.afterAccess(DiskCall.SYNC_FILE_SYSTEM, directory);
        return isProven;
    }

    private boolean flushNow() {
        synchronized (disk) {
            if (closed) {
                return false;
            }
            DiskError error = disk.begin(mount, DiskCall.SYNC_FILE_SYSTEM, directory, 0);
            if (error == null) {
                disk.writeBack();
            } else {
                disk.journal().files().forEach(disk::failWriteBack);
            }
            if (disk.failedWrites().hasUnseen(seenFailures)) {
                seenFailures = disk.failedWrites().report();
                proves = false;
            }
            disk.end(mount, DiskCall.SYNC_FILE_SYSTEM, directory);
            return proves && disk.reportsFailedWrites();
        }
    }

    @Override
    public void close() {
        synchronized (disk) {
            closed = true;
        }
    }
}
