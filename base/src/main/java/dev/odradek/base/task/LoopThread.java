package dev.odradek.base.task;

/// A thread of an event loop.
public interface LoopThread {
    /// Whether the thread is currently running the loop, so that all connections of the loop wait
    /// for it. False inside [BlockingCall#run]. Only the thread itself may call this.
    boolean ownsLoop();

    /// Whether the current thread owns an event loop.
    static boolean isOwner() {
        return Thread.currentThread() instanceof LoopThread thread && thread.ownsLoop();
    }
}
