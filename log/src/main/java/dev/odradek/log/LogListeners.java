package dev.odradek.log;

/// The callbacks through which a log reports events. A replica move passes them to the new log.
/// Thread-safe.
public final class LogListeners {
    volatile Runnable onRequiredFlush = () -> {};
    volatile Runnable onRoll = () -> {};
    volatile Runnable onLogStartRaised = () -> {};
    volatile Runnable onRepaired = () -> {};

    LogListeners() {}

    /// Sets the listener to call after each required flush, when [PartitionLog#committableOffset]
    /// has advanced or [PartitionLog#failure] explains why it will not. It runs on a worker thread
    /// with no lock held.
    public void onRequiredFlush(Runnable listener) {
        onRequiredFlush = listener;
    }

    /// Sets the listener to call after each roll, once the flush of the closed segment has
    /// succeeded or failed. It runs on a worker thread with no lock held.
    public void onRoll(Runnable listener) {
        onRoll = listener;
    }

    /// Sets the listener to call when the log start offset advances. It may run with any lock held,
    /// so it must only leave a note for another thread.
    public void onLogStartRaised(Runnable listener) {
        onLogStartRaised = listener;
    }

    /// Sets the listener to call after each step of a repair that may have made records readable or
    /// moved the last stable offset. It must not block on the log, whose segments lock may be held.
    public void onRepaired(Runnable listener) {
        onRepaired = listener;
    }
}
