package dev.odradek.base.disk;

import dev.odradek.base.check.Invariant;
import java.util.concurrent.atomic.AtomicInteger;

/// A reference-counted handle to an open file. The last release closes the file through its
/// [FileCloser]. Thread-safe.
public final class FileLease {
    private final DiskFile file;
    private final FileCloser closer;
    private final AtomicInteger references = new AtomicInteger(1);

    FileLease(DiskFile file, FileCloser closer) {
        this.closer = closer;
        this.file = file;
    }

    /// Returns the file, which is valid until the caller releases its reference.
    public DiskFile file() {
        return file;
    }

    /// Adds a reference to a lease that the caller already holds.
    public FileLease retain() {
        Invariant.check(
                tryRetain(), "lease of %s was retained after its last release", file.path());
        return this;
    }

    /// Releases one reference.
    public void release() {
        if (releasesLast()) {
            closer.close(file);
        }
    }

    /// Like [#release], but the last release only queues the file in its [FileCloser].
    void releaseWithoutClosing() {
        if (releasesLast()) {
            closer.enqueue(file);
        }
    }

    private boolean releasesLast() {
        int left = references.decrementAndGet();
        if (left < 0) {
            Invariant.check(false, "lease of %s was released too many times", file.path());
        }
        return left == 0;
    }

    boolean tryRetain() {
        while (true) {
            int count = references.get();
            if (count <= 0) {
                return false;
            }
            if (references.compareAndSet(count, count + 1)) {
                return true;
            }
        }
    }
}
