package dev.odradek.log.node;

import java.nio.file.Path;

/// Receives notifications of log directory failures.
public interface DirectoryListener {
    /// Called when a directory has just failed; nothing more in it is appended or acknowledged.
    /// Runs on the thread that hit the failure, which may hold any locks, and must not block.
    ///
    /// @param isLast whether this was the last online directory
    void onFailure(Path path, String reason, boolean isLast);

    /// Called when the logs of a failed directory have been removed from the node's logs. Called
    /// once per directory, including those that failed before the listener was set. Must not block.
    void onOffline(OfflineDirectory directory);
}
