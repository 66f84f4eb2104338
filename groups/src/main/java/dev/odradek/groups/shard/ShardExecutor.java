package dev.odradek.groups.shard;

import java.util.function.Consumer;

/// Lets a shard continue on the coordinator's task queue after an asynchronous call.
@FunctionalInterface
public interface ShardExecutor {
    /// Enqueues an operation on the shard, after those already queued. May be called on any thread.
    ///
    /// @param future the future that depends on the operation; if the shard has been unloaded, it
    ///   fails and the operation does not run
    void submit(ResponseFuture<?> future, Consumer<CoordinatorResult> operation);
}
