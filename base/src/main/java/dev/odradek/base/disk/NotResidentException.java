package dev.odradek.base.disk;

/// Thrown if a read within [ResidentReads] would block on the device. It has no stack trace,
/// because it only aborts an attempt that the caller repeats on another thread.
public final class NotResidentException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    static final NotResidentException INSTANCE = new NotResidentException();

    private NotResidentException() {
        super("not in memory", null, false, false);
    }
}
