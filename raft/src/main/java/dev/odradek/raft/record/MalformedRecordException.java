package dev.odradek.raft.record;

/// Thrown if bytes in the metadata log or a snapshot are not a record that this release can read.
public sealed class MalformedRecordException extends RuntimeException
        permits UnsupportedRecordException {
    public MalformedRecordException(String message) {
        super(message);
    }

    public MalformedRecordException(String message, Throwable cause) {
        super(message, cause);
    }
}
