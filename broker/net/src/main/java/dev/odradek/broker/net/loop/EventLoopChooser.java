package dev.odradek.broker.net.loop;

import dev.odradek.base.check.OwnedBy;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorChooserFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// Selects the event loop of an accepted connection: the loop with the lowest load. Idle
/// connections add to the load too, because they may become busy later and a connection never moves
/// to another loop. The accepting loop keeps the connection if its load is nearly the lowest,
/// because waking another loop costs as much as serving a request.
///
/// Thread-safe.
public final class EventLoopChooser implements EventExecutorChooserFactory {
    private static final int IDLE_LOAD = 1;
    private static final int BUSY_LOAD = 16;

    /// The accepting loop keeps a connection while its load is at most this far above the lowest.
    private static final int TOLERANCE = 2 * IDLE_LOAD;

    private final AtomicIntegerArray loads;
    private final AtomicInteger listeners = new AtomicInteger();
    private List<EventExecutor> loops = List.of();
    private volatile int active;

    /// @param count the number of event loops
    EventLoopChooser(int count) {
        loads = new AtomicIntegerArray(count);
        active = count;
    }

    /// The number of loops, counted from the first, that receive new connections.
    int active() {
        return active;
    }

    void active(int count) {
        active = count;
    }

    /// Called once, while the event loops are created.
    @Override
    public EventExecutorChooser newChooser(EventExecutor[] all) {
        loops = List.of(all);
        return this::next;
    }

    /// Called on an event loop for each connection that it has accepted, and by other threads for
    /// listening sockets, which are assigned round-robin.
    private EventExecutor next() {
        int candidates = active;
        int currentLoop = currentLoop();
        if (currentLoop < 0) {
            return loops.get(Math.floorMod(listeners.getAndIncrement(), candidates));
        }
        int chosen = currentLoop;
        int lowest =
                currentLoop < candidates ? loads.get(currentLoop) - TOLERANCE : Integer.MAX_VALUE;
        for (int loop = 0; loop < candidates; loop++) {
            int load = loads.get(loop);
            if (load < lowest) {
                chosen = loop;
                lowest = load;
            }
        }
        loads.addAndGet(chosen, BUSY_LOAD);
        return loops.get(chosen);
    }

    /// Tracks a connection on the loop that was selected for it.
    Assignment assignment(EventExecutor loop) {
        return new Assignment(loops.indexOf(loop));
    }

    private int currentLoop() {
        for (int loop = 0; loop < loops.size(); loop++) {
            if (loops.get(loop).inEventLoop()) {
                return loop;
            }
        }
        return -1;
    }

    /// The load that one connection adds to its loop. A new connection counts as busy, so that a
    /// burst of connections is spread evenly.
    @OwnedBy("the connection's event loop")
    public final class Assignment {
        private final int loop;
        private int load = BUSY_LOAD;

        private Assignment(int loop) {
            this.loop = loop;
        }

        /// Updates the load of the connection. Does nothing after [#end].
        public void busy(boolean isBusy) {
            if (load > 0) {
                change(isBusy ? BUSY_LOAD : IDLE_LOAD);
            }
        }

        /// Removes the load of a closed connection.
        public void end() {
            change(0);
        }

        private void change(int newLoad) {
            if (newLoad != load) {
                loads.addAndGet(loop, newLoad - load);
                load = newLoad;
            }
        }
    }
}
