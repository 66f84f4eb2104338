package dev.odradek.broker.node;

import dev.odradek.metadata.MetadataReplayException;
import dev.odradek.raft.record.UnsupportedRecordException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A directory that the node cannot run without has failed. The message is a single line for the
/// operator that gives the failure, the directory and the remedy.
public final class StorageLostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private StorageLostException(String line, @Nullable Throwable cause) {
        super(line, cause);
    }

    public static StorageLostException ofMetadata(Path directory, String reason) {
        return new StorageLostException(
                "the metadata directory " + directory + " has failed (" + reason + "); " + REMEDY,
                null);
    }

    public static StorageLostException ofMetadata(Path directory, Throwable cause) {
        if (cause.getCause() instanceof UnsupportedRecordException) {
            return new StorageLostException(String.valueOf(cause.getMessage()), cause);
        }
        if (cause instanceof MetadataReplayException) {
            // The disk is healthy: another release wrote metadata that this release does not
            // support.
            return new StorageLostException(
                    "failed to replay the cluster metadata ("
                            + cause.getMessage()
                            + "); start a release that supports it, or downgrade the cluster's"
                            + " features with kafka-features.sh",
                    cause);
        }
        return new StorageLostException(
                "the metadata directory " + directory + " has failed (" + cause + "); " + REMEDY,
                cause);
    }

    public static StorageLostException ofLastLogDirectory(Path directory, String reason) {
        return new StorageLostException(
                "all log directories have failed, the last being "
                        + directory
                        + " ("
                        + reason
                        + "); "
                        + REMEDY,
                null);
    }

    public static StorageLostException ofUnreportedFailure(Path directory, long timeoutMs) {
        return new StorageLostException(
                "timed out after "
                        + timeoutMs
                        + " ms (log.dir.failure.timeout.ms) notifying the controller that log"
                        + " directory "
                        + directory
                        + " has failed; "
                        + REMEDY,
                null);
    }

    private static final String REMEDY =
            "repair the disk or free up space on it, then restart the node";
}
