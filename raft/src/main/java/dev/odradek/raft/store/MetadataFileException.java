package dev.odradek.raft.store;

import dev.odradek.raft.record.UnsupportedRecordException;
import java.nio.file.Path;

/// Thrown if a quorum file is corrupt, missing or unsupported. The message is one line that names
/// the file, the problem and the remedy.
public final class MetadataFileException extends RuntimeException {
    /// The remedy for a damaged log or snapshot, which may be the only copy of the metadata.
    static final String RESTORE =
            "restore the file, or, if a majority of the controllers runs, replace this metadata directory; see \"Recover a damaged metadata log\" in the recovery runbook";

    /// @param remedy what the operator can do, in the imperative
    public MetadataFileException(Path file, String problem, String remedy) {
        super(file + ": " + problem + "; " + remedy);
    }

    public MetadataFileException(Path file, String problem, String remedy, Throwable cause) {
        super(file + ": " + problem + "; " + remedy, cause);
    }

    /// Returns the exception for an intact file that contains a record from a newer release.
    ///
    /// @param where the position in the file, such as `offset 12`
    static MetadataFileException unsupported(
            Path file, String where, UnsupportedRecordException cause) {
        return new MetadataFileException(
                file,
                "this release cannot read the record at " + where + " (" + cause.getMessage() + ")",
                "keep the directory as it is, and start the Apache Kafka release that the cluster runs",
                cause);
    }
}
