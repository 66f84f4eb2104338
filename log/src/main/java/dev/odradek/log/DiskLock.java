package dev.odradek.log;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.TaskLock;
import dev.odradek.base.task.LoopGuard;
import java.nio.file.Path;

/// A log lock that is held during I/O. Event loop threads must not block on it, so they may only
/// call `tryLock`.
@SuppressWarnings("serial") // Never serialized.
final class DiskLock extends TaskLock {
    private final Path directory;

    /// @param directory the partition directory
    DiskLock(Path directory) {
        this.directory = directory;
    }

    @Override
    public void lock() {
        LoopGuard.checkBlocking("takes a write lock of", directory);
        super.lock();
    }

    /// Asserts that this thread holds the lock. The components of a log each have their own
    /// reference to it, so `@GuardedBy` cannot check a call from one to another.
    void checkHeld() {
        if (!isHeldByCurrentThread()) {
            throw new BrokenInvariantException(
                    "the log in " + directory + " is accessed without its lock");
        }
    }
}
