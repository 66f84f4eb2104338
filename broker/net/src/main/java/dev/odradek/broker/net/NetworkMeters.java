package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.loop.BusyTime;
import dev.odradek.broker.net.loop.EventLoops;
import dev.odradek.broker.net.loop.LoopRole;
import dev.odradek.broker.net.loop.LoopWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// The counters of event loops, listeners and connections. Each event loop updates its own
/// counters, and samples its busy time once a second.
///
/// The counters may be read on any thread.
public final class NetworkMeters {
    private final Clock clock;
    private final Pool brokerPool;
    private final Pool controllerPool;
    private final boolean hasBrokerListener;
    private final List<LoopMeters> loops = new ArrayList<>();
    private final Map<String, ListenerMeters> listeners = new TreeMap<>();

    /// The counters of one listener.
    ///
    /// @param traffic the connection counters, one per event loop
    /// @param blocked the nanoseconds during which the listener accepted no connections because a
    ///   limit was reached
    /// @param loops the indexes of the event loops that serve the listener
    public record ListenerMeters(
            WindowedCounters<AcceptorCounter> acceptorCounters,
            Meter blocked,
            List<WindowedCounters<ConnectionTraffic>> traffic,
            List<Integer> loops) {}

    /// The event loops that correspond to one of Kafka's request handler pools.
    private record Pool(List<Integer> loops, Meter idle) {
        void addIdle(int loop, long idleNanos, long nowNanos) {
            if (loops.contains(loop)) {
                idle.mark(idleNanos / loops.size(), nowNanos);
            }
        }
    }

    private static final class LoopMeters {
        private final WindowedCounters<LoopWork> work;

        // Guarded by this object's monitor, because two threads use these fields: the control loop
        // counts the idle time of an event loop until that event loop starts.
        private long sampledNanos;
        private boolean isStarted;

        LoopMeters(long nowNanos) {
            work = new WindowedCounters<>(LoopWork.class, nowNanos);
            sampledNanos = nowNanos;
        }

        /// Returns the time since the previous call.
        synchronized long advance(long nowNanos) {
            long elapsedNanos = Math.max(0, nowNanos - sampledNanos);
            sampledNanos += elapsedNanos;
            return elapsedNanos;
        }

        synchronized long advanceUnlessStarted(long nowNanos) {
            return isStarted ? 0 : advance(nowNanos);
        }

        synchronized void start() {
            isStarted = true;
        }
    }

    NetworkMeters(Clock clock, EventLoops eventLoops, List<ListenerBinding> listeners) {
        this.clock = clock;
        brokerPool = pool(eventLoops, LoopRole.CLIENTS, clock);
        controllerPool = pool(eventLoops, LoopRole.CONTROL, clock);
        hasBrokerListener = listeners.stream().anyMatch(each -> each.role() == ListenerRole.BROKER);
        int loops = eventLoops.all().size();
        for (int i = 0; i < loops; i++) {
            this.loops.add(new LoopMeters(clock.nanoTime()));
        }
        for (ListenerBinding listener : listeners) {
            var traffic = new ArrayList<WindowedCounters<ConnectionTraffic>>();
            for (int i = 0; i < loops; i++) {
                traffic.add(new WindowedCounters<>(ConnectionTraffic.class, clock.nanoTime()));
            }
            this.listeners.put(
                    listener.name(),
                    new ListenerMeters(
                            new WindowedCounters<>(AcceptorCounter.class, clock.nanoTime()),
                            new Meter("blocked time", TimeUnit.NANOSECONDS, clock),
                            List.copyOf(traffic),
                            numbers(eventLoops, LoopRole.of(listener))));
        }
    }

    private static Pool pool(EventLoops loops, LoopRole role, Clock clock) {
        return new Pool(numbers(loops, role), new Meter("percent", TimeUnit.NANOSECONDS, clock));
    }

    private static List<Integer> numbers(EventLoops loops, LoopRole role) {
        return loops.of(role).stream().map(loops::number).toList();
    }

    /// Records that the event loop calls [#tick] itself from now on. May be called on any thread.
    void start(int loop) {
        loops.get(loop).start();
    }

    /// Counts the loops that have not started as idle. Called on the control loop, once a second.
    void tickUnusedLoops() {
        long nowNanos = clock.nanoTime();
        for (int loop : brokerPool.loops()) {
            long idleNanos = loops.get(loop).advanceUnlessStarted(nowNanos);
            if (idleNanos > 0) {
                brokerPool.addIdle(loop, idleNanos, nowNanos);
            }
        }
    }

    /// Called on each event loop that has started, once a second.
    void tick(int loop) {
        long nowNanos = clock.nanoTime();
        LoopMeters loopMeters = loops.get(loop);
        long elapsedNanos = loopMeters.advance(nowNanos);
        long busyNanos = Math.clamp(BusyTime.sincePreviousCall(), 0, elapsedNanos);
        loopMeters.work.add(LoopWork.BUSY_NANOS, busyNanos);
        loopMeters.work.add(LoopWork.IDLE_NANOS, elapsedNanos - busyNanos);
        loopMeters.work.tick(nowNanos);
        brokerPool.addIdle(loop, elapsedNanos - busyNanos, nowNanos);
        controllerPool.addIdle(loop, elapsedNanos - busyNanos, nowNanos);
        listeners.values().forEach(listener -> listener.traffic().get(loop).tick(nowNanos));
    }

    /// Returns the number of event loops.
    public int loops() {
        return loops.size();
    }

    /// Returns the work counters of the event loop with the given index.
    public WindowedCounters<LoopWork> work(int loop) {
        return loops.get(loop).work;
    }

    /// Returns the fraction of recent time during which an event loop was idle, from 0 to 1.
    public double idleRatio(int loop) {
        WindowedCounters<LoopWork> work = work(loop);
        long idleNanos = work.recent(LoopWork.IDLE_NANOS);
        long nanos = idleNanos + work.recent(LoopWork.BUSY_NANOS);
        return nanos == 0 ? 1 : (double) idleNanos / nanos;
    }

    /// Returns the average [#idleRatio(int)] of the event loops that serve clients, or that of the
    /// control loop on a controller-only node. Event loops of other roles are left out, because
    /// their idle time would hide an overload.
    public double idleRatio() {
        return mainPool().loops().stream().mapToDouble(this::idleRatio).average().orElse(1);
    }

    /// Returns a meter of the idle nanoseconds, averaged over the same event loops as
    /// [#idleRatio()]. Its rate per nanosecond is the idle fraction.
    public Meter idle() {
        return mainPool().idle();
    }

    /// Returns a meter of the idle nanoseconds of the control loop. Its rate per nanosecond is the
    /// idle fraction.
    public Meter controlIdle() {
        return controllerPool.idle();
    }

    private Pool mainPool() {
        return hasBrokerListener ? brokerPool : controllerPool;
    }

    /// Returns the counters of each listener, by name.
    public Map<String, ListenerMeters> listeners() {
        return listeners;
    }

    ListenerMeters listener(String name) {
        return requireNonNull(listeners.get(name));
    }

    /// Returns the current time of the clock with which rates are computed.
    public long nanoTime() {
        return clock.nanoTime();
    }
}
