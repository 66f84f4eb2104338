package dev.odradek.base.task;

/// Thrown if a task is submitted to a closed queue, which means that the node is shutting down.
public final class QueueClosedException extends IllegalStateException {
    public QueueClosedException(String queue) {
        super("queue " + queue + " is closed");
    }
}
