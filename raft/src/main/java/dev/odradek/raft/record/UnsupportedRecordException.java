package dev.odradek.raft.record;

/// A record that this release cannot parse, in a batch with a valid CRC. The file is intact: a
/// newer release wrote it.
public final class UnsupportedRecordException extends MalformedRecordException {
    public UnsupportedRecordException(MalformedRecordException cause) {
        super(String.valueOf(cause.getMessage()), cause);
    }
}
