package dev.odradek.base.disk;

/// Non-blocking file reads for threads that must not wait for a device, such as event loops. Within
/// [#attempt], every file read either finds its bytes in memory or aborts the attempt.
///
/// ```
/// if (!ResidentReads.attempt(lookUp)) {
///     pool.execute(lookUp);    // retry on a thread that may block
/// }
/// ```
///
/// A read can still block if a page is evicted between the residency check and the read.
public final class ResidentReads {
    private static final ScopedValue<Boolean> IN_ATTEMPT = ScopedValue.newInstance();

    private ResidentReads() {}

    /// Runs `reads`, and aborts at the first read that would block.
    ///
    /// @return false if the attempt was aborted; its earlier side effects remain
    public static boolean attempt(Runnable reads) {
        try {
            ScopedValue.where(IN_ATTEMPT, true).run(reads);
            return true;
        } catch (NotResidentException e) {
            return false;
        }
    }

    /// Whether this thread is within an attempt.
    static boolean isInAttempt() {
        return IN_ATTEMPT.isBound();
    }

    /// Called by every implementation of [DiskFile#read] before it reads.
    ///
    /// @throws NotResidentException within an attempt, if the read would block
    public static void check(DiskFile file, long position, long sizeBytes) {
        if (isInAttempt() && !file.isResident(position, sizeBytes)) {
            throw NotResidentException.INSTANCE;
        }
    }

    /// Called before an operation that may always block, such as opening a file.
    ///
    /// @throws NotResidentException within an attempt
    public static void checkMayBlock() {
        if (isInAttempt()) {
            throw NotResidentException.INSTANCE;
        }
    }
}
