package dev.odradek.log;

/// Runs a log's blocking background work: syncing and deleting files.
public interface LogScheduler {
    /// Runs `task` on a worker thread as soon as possible.
    void run(Runnable task);

    /// Runs `task` on a worker thread after `delayMs`, unless the logs are closed first.
    void schedule(long delayMs, Runnable task);

    /// Like [#schedule], but for a flush that acknowledgements wait for, which must not queue
    /// behind background work.
    default void awaitedFlush(long delayMs, Runnable flush) {
        if (delayMs > 0) {
            schedule(delayMs, flush);
        } else {
            run(flush);
        }
    }

    /// Signals that `log` has unflushed records. Called at most once until its next flush starts.
    /// An implementation may schedule a flush to bound data loss; the default does nothing.
    default void onUnflushedData(PartitionLog log) {}

    /// Whether the flush backlog is so large that new appends must be flushed before they count as
    /// committed.
    default boolean isBehind() {
        return false;
    }

    default DamageListener damageListener() {
        return DamageListener.NONE;
    }
}
