package dev.odradek.broker.partition;

import org.jspecify.annotations.Nullable;

/// The state of tiered storage on this broker, for the console and the health check. Thread-safe;
/// no method blocks.
public interface RemoteStatus {
    /// The status of a broker without tiered storage.
    RemoteStatus NONE =
            new RemoteStatus() {
                @Override
                public @Nullable Usage usage(Partition partition) {
                    return null;
                }

                @Override
                public @Nullable String failure() {
                    return null;
                }
            };

    /// @param remoteBytes the size of the partition's finished copies
    /// @param lagBytes the size of the closed local segments that have not been copied yet
    record Usage(long remoteBytes, int remoteSegments, long lagBytes, int lagSegments) {}

    /// @return null if the partition is not tiered, or its remote log metadata is not loaded yet
    @Nullable Usage usage(Partition partition);

    /// Returns a one-line description of why remote storage is failing, or null if it is not.
    @Nullable String failure();
}
