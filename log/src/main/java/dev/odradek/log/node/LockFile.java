package dev.odradek.log.node;

import dev.odradek.base.disk.DirectoryLock;
import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/// The file that a node locks while it uses a directory, so that no other node or Apache Kafka
/// broker writes there. Source: Kafka classes LogManager, KafkaRaftManager.
public final class LockFile {
    public static final String NAME = ".lock";

    private LockFile() {}

    /// Locks a directory for this process. Call it only once per directory: closing any descriptor
    /// of the file releases the lock of the whole process.
    ///
    /// @param setting the setting that names the directory, such as `log.dirs`
    /// @throws LogDirectoryException if another process holds the lock, or the file cannot be
    ///   locked
    public static DirectoryLock acquire(Disk disk, Path directory, String setting) {
        DirectoryLock lock;
        try {
            lock = disk.tryLock(directory.resolve(NAME));
        } catch (IOException e) {
            throw new LogDirectoryException(
                    directory,
                    "failed to acquire the lock ("
                            + e
                            + "); check the permissions and the disk, or change "
                            + setting,
                    e);
        }
        if (lock == null) {
            throw new LogDirectoryException(
                    directory,
                    "is locked by another process; stop the other broker, or change " + setting,
                    null,
                    true);
        }
        return lock;
    }
}
