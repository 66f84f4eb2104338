package dev.odradek.groups.shard;

/// The timers of one shard. Implemented by the coordinator runtime, because a shard has no clock of
/// its own.
public interface CoordinatorTimer {
    /// Schedules a call to the shard with `key` after `delayMs`, which is at least 0. Replaces any
    /// timer with the same key.
    void schedule(TimerKey key, long delayMs);

    /// Extends a running timer. May be called on any thread.
    ///
    /// @return false if the timer cannot be extended or the new deadline is not later, in which
    ///   case the shard must process the request
    default boolean postpone(TimerKey key, long delayMs) {
        return false;
    }

    /// Cancels the timer for `key`, if any.
    void cancel(TimerKey key);
}
