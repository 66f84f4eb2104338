package dev.odradek.broker;

import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.node.StartFailedException;
import dev.odradek.broker.storage.StorageException;
import dev.odradek.log.node.LogDirectoryException;
import dev.odradek.raft.store.MetadataFileException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Describes why a node failed to start.
///
/// @param line one line for the operator
/// @param bug the exception if it is unexpected, so that its stack trace is needed; otherwise null
/// @param isPermanent whether every start will fail like this until the operator acts
public record StartFailure(String line, @Nullable Throwable bug, boolean isPermanent) {
    private StartFailure(String line, @Nullable Throwable bug) {
        this(line, bug, false);
    }

    private static boolean isPermanent(Throwable refusal) {
        return switch (refusal) {
            case InvalidSettingException e -> !e.mayPass();
            case LogDirectoryException e -> !e.mayPass();
            case StorageException _, MetadataFileException _ -> true;
            default -> false;
        };
    }

    /// @param thrown thrown while the node was opened or started
    public static StartFailure of(Throwable thrown) {
        return switch (thrown) {
            case CompletionException e when e.getCause() instanceof Throwable cause -> of(cause);
            case InvalidSettingException _,
                    StorageException _,
                    BindFailedException _,
                    LogDirectoryException _,
                    MetadataFileException _,
                    StartFailedException _ ->
                    new StartFailure(
                            String.valueOf(thrown.getMessage()), null, isPermanent(thrown));
            case IOException e when DiskFailureKind.of(e) == DiskFailureKind.FULL ->
                    new StartFailure(
                            "Fatal error during startup: "
                                    + e.getMessage()
                                    + "; grow that file system or delete unrelated files, and start the node again",
                            null);
            case IOException e -> new StartFailure("Fatal error during startup: " + e, null);
            case OutOfMemoryError e ->
                    new StartFailure(
                            "Fatal error during startup: "
                                    + e.getMessage()
                                    + "; allow this process more threads (ulimit -u, or the limit"
                                    + " of its service or container) or more memory"
                                    + " (KAFKA_HEAP_OPTS)",
                            null);
            default ->
                    new StartFailure("Fatal error during startup. " + BugLog.PLEASE_REPORT, thrown);
        };
    }
}
