package dev.odradek.raft.store;

import dev.odradek.raft.record.UnsupportedRecordException;
import java.nio.file.Path;

/// A file of the quorum is not what it must be. The message is one line that says which file, what
/// is wrong with it, and what to do.
public final class MetadataFileException extends RuntimeException {
    private final Path file;

    /// @param remedy what the operator can do, as an imperative
    public MetadataFileException(Path file, String what, String remedy) {
        super(file + ": " + what + "; " + remedy);
        this.file = file;
    }

    public MetadataFileException(Path file, String what, String remedy, Throwable cause) {
        super(file + ": " + what + "; " + remedy, cause);
        this.file = file;
    }

    /// An intact file with a record of a newer release.
    ///
    /// @param where position in the file, such as `offset 12`
    static MetadataFileException unsupported(
            Path file, String where, UnsupportedRecordException cause) {
        return new MetadataFileException(
                file,
                "this release cannot read the record at " + where + " (" + cause.getMessage() + ")",
                "keep the directory as it is, and start the Apache Kafka release that the cluster runs",
                cause);
    }

    public Path file() {
        return file;
    }
}
