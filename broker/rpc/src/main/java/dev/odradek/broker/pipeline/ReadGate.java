package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;

/// Controls whether a socket is read. Each reason to pause is held and lifted independently.
@OwnedBy("the socket's event loop")
public abstract class ReadGate {
    /// A reason why reading is paused.
    public enum Hold {
        /// The request memory budget is exhausted.
        MEMORY,
        /// The connection has read as far ahead as it may.
        OUTSTANDING,
        /// A request of the connection is waiting for disk I/O.
        DISK,
        /// A request of the connection is waiting for heap.
        HEAP,
        /// The client is not reading its responses.
        UNSENT,
        /// An authentication step is being evaluated.
        AUTHENTICATION,
        /// The client has exceeded its quota.
        THROTTLED,
        /// A connection limit has been reached.
        LIMIT,
        /// Accepting a connection has just failed.
        FAILED,
        /// The node is not ready yet or is shutting down, or the connection is about to be closed.
        STOPPED
    }

    private final Clock clock;
    private final OnOpen onOpen;
    private int holds;
    private boolean opening;
    private long heldSinceNanos;

    /// Called when a gate opens.
    public interface OnOpen {
        /// Runs as an event loop task after the last hold was lifted, before reading resumes.
        ///
        /// @param heldNanos how long the gate was closed
        void run(long heldNanos);
    }

    protected ReadGate(Clock clock, OnOpen onOpen) {
        this.clock = clock;
        this.onOpen = onOpen;
    }

    /// Starts or stops reading from the socket.
    protected abstract void setReading(boolean isReading);

    /// Submits a task to the socket's event loop.
    protected abstract void execute(Runnable task);

    public boolean isOpen() {
        return holds == 0;
    }

    public boolean isHeld(Hold reason) {
        return (holds & bit(reason)) != 0;
    }

    public void hold(Hold reason) {
        if (holds == 0) {
            setReading(false);
            if (!opening) {
                heldSinceNanos = clock.nanoTime();
            }
        }
        holds |= bit(reason);
    }

    public void lift(Hold reason) {
        if (!isHeld(reason)) {
            return;
        }
        holds &= ~bit(reason);
        if (holds == 0 && !opening) {
            opening = true;
            execute(this::open);
        }
    }

    private void open() {
        opening = false;
        if (holds == 0) {
            onOpen.run(clock.nanoTime() - heldSinceNanos);
        }
        if (holds == 0) {
            setReading(true);
        }
    }

    private static int bit(Hold reason) {
        return 1 << reason.ordinal();
    }
}
