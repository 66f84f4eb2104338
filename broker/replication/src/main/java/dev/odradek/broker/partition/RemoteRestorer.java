package dev.odradek.broker.partition;

import java.util.concurrent.CompletableFuture;

/// Restarts the empty logs of a restored topic after their remote segments. See
/// [dev.odradek.metadata.TopicRestore].
@FunctionalInterface
public interface RemoteRestorer {
    /// The restorer of a broker without tiered storage, which never serves such a partition.
    RemoteRestorer NONE = _ -> new CompletableFuture<>();

    /// Starts restoring the log of a partition that has no leader. Does not block, and logs its
    /// failures. The future succeeds when the partition may be served.
    CompletableFuture<Void> restore(Partition partition);
}
