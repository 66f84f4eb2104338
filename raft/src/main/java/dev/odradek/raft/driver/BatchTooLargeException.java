package dev.odradek.raft.driver;

/// Thrown if records that must be committed together do not fit into one batch. Nothing was
/// appended.
public final class BatchTooLargeException extends RuntimeException {
    public BatchTooLargeException(int sizeBytes, int sizeBytesMax) {
        super("The batch size of " + sizeBytes + " bytes exceeds the maximum of " + sizeBytesMax);
    }
}
