package dev.odradek.broker.node;

import dev.odradek.metadata.MetadataReplayException;
import dev.odradek.raft.record.UnsupportedRecordException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The node has lost a directory that it cannot be without. The message is one line for the
/// operator: what, where, what to do.
public final class StorageLostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private StorageLostException(String line, @Nullable Throwable cause) {
        super(line, cause);
    }

    public static StorageLostException ofMetadata(Path directory, String reason) {
        return new StorageLostException(
                "the metadata directory " + directory + " has failed (" + reason + "); " + TO_DO,
                null);
    }

    public static StorageLostException ofMetadata(Path directory, Throwable cause) {
        if (cause.getCause() instanceof UnsupportedRecordException) {
            return new StorageLostException(String.valueOf(cause.getMessage()), cause);
        }
        if (cause instanceof MetadataReplayException) {
            // The disk is well: another release wrote what this one does not know.
            return new StorageLostException(
                    "the cluster's metadata cannot be followed ("
                            + cause.getMessage()
                            + "); start a release that knows it, or lower the cluster's features with kafka-features.sh",
                    cause);
        }
        return new StorageLostException(
                "the metadata directory " + directory + " has failed (" + cause + "); " + TO_DO,
                cause);
    }

    public static StorageLostException ofLast(Path directory, String reason) {
        return new StorageLostException(
                "no log directory is left, the last was "
                        + directory
                        + " ("
                        + reason
                        + "); "
                        + TO_DO,
                null);
    }

    public static StorageLostException untold(Path directory, long timeoutMs) {
        return new StorageLostException(
                "the controller could not be told within "
                        + timeoutMs
                        + " ms (log.dir.failure.timeout.ms) that log directory "
                        + directory
                        + " has failed; "
                        + TO_DO,
                null);
    }

    private static final String TO_DO = "mend the disk, or make room on it, and start again";
}
