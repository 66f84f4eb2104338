package dev.odradek.base.task;

/// Work that almost always returns at once but may block, such as a write to the page cache. See
/// [TaskQueue#runDetached]. None of the methods throws.
public interface BlockingCall {
    /// Does the work. The queue may run other tasks concurrently, so this method must not touch
    /// state that is confined to the queue.
    void run();

    /// Reports that [#run] has not returned in time and that the queue continues without it. Called
    /// at most once, on any thread, before [#complete]. Must not block.
    void overdue();

    /// Called on the queue after [#run] has returned.
    void complete();
}
