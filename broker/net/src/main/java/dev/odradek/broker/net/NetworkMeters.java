package dev.odradek.broker.net;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.loop.BusyTime;
import dev.odradek.broker.net.loop.EventLoops;
import dev.odradek.broker.net.loop.LoopRole;
import dev.odradek.broker.net.loop.LoopWork;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/// The counters of event loops, listeners and connections. Each event loop updates its own
/// counters, and samples its busy time once a second.
///
/// The counters may be read on any thread.
public final class NetworkMeters {
    private final Clock clock;
    private final EventLoops eventLoops;
    private final Pool brokerPool;
    private final Pool controllerPool;
    private final boolean hasBrokerListener;
    private final List<LoopMeters> loops = new ArrayList<>();
    private final Map<String, ListenerMeters> listeners = new ConcurrentSkipListMap<>();

    /// The counters of one listener.
    ///
    /// @param traffic the connection counters, one per event loop
    /// @param blocked the nanoseconds during which the listener accepted no connections because a
    ///   limit was reached
    /// @param role the role of the event loops that serve the listener
    public record ListenerMeters(
            WindowedCounters<AcceptorCounter> acceptorCounters,
            Meter blocked,
            List<WindowedCounters<ConnectionTraffic>> traffic,
            LoopRole role) {}

    /// The event loops that correspond to one of Kafka's request handler pools.
    private record Pool(LoopRole role, Meter idle) {}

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
        this.eventLoops = eventLoops;
        brokerPool = pool(LoopRole.CLIENTS, clock);
        controllerPool = pool(LoopRole.CONTROL, clock);
        hasBrokerListener = listeners.stream().anyMatch(each -> each.role() == ListenerRole.BROKER);
        int loops = eventLoops.all().size();
        for (int i = 0; i < loops; i++) {
            this.loops.add(new LoopMeters(clock.nanoTime()));
        }
    }

    /// Returns the counters of a listener, and creates them if the listener is new.
    ListenerMeters add(ListenerBinding listener) {
        return listeners.computeIfAbsent(listener.name(), _ -> create(LoopRole.of(listener)));
    }

    private ListenerMeters create(LoopRole role) {
        var traffic = new ArrayList<WindowedCounters<ConnectionTraffic>>();
        for (int i = 0; i < loops.size(); i++) {
            traffic.add(new WindowedCounters<>(ConnectionTraffic.class, clock.nanoTime()));
        }
        return new ListenerMeters(
                new WindowedCounters<>(AcceptorCounter.class, clock.nanoTime()),
                new Meter("blocked time", TimeUnit.NANOSECONDS, clock),
                List.copyOf(traffic),
                role);
    }

    /// Removes the counters of all listeners but the named ones.
    void retain(Set<String> names) {
        listeners.keySet().retainAll(names);
    }

    private static Pool pool(LoopRole role, Clock clock) {
        return new Pool(role, new Meter("percent", TimeUnit.NANOSECONDS, clock));
    }

    /// Returns the indexes of the event loops that receive a role's new connections.
    List<Integer> activeLoops(LoopRole role) {
        return eventLoops.of(role).stream().map(eventLoops::number).toList();
    }

    /// Returns the indexes of the event loops that are [in service][EventLoops#isInService].
    List<Integer> loopsInService() {
        return eventLoops.all().stream()
                .filter(eventLoops::isInService)
                .map(eventLoops::number)
                .toList();
    }

    private void addIdle(Pool pool, int loop, long idleNanos, long nowNanos) {
        List<EventLoop> active = eventLoops.of(pool.role());
        if (active.contains(eventLoops.all().get(loop))) {
            pool.idle().mark(idleNanos / active.size(), nowNanos);
        }
    }

    /// Records that the event loop calls [#tick] itself from now on. May be called on any thread.
    void start(int loop) {
        loops.get(loop).start();
    }

    /// Counts the loops that have not started as idle. Called on the control loop, once a second.
    void tickUnusedLoops() {
        long nowNanos = clock.nanoTime();
        for (int loop = 0; loop < loops.size(); loop++) {
            long idleNanos = loops.get(loop).advanceUnlessStarted(nowNanos);
            if (idleNanos > 0) {
                addIdle(brokerPool, loop, idleNanos, nowNanos);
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
        addIdle(brokerPool, loop, elapsedNanos - busyNanos, nowNanos);
        addIdle(controllerPool, loop, elapsedNanos - busyNanos, nowNanos);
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
        return activeLoops(mainPool().role()).stream()
                .mapToDouble(this::idleRatio)
                .average()
                .orElse(1);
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

    /// Returns the current time of the clock with which rates are computed.
    public long nanoTime() {
        return clock.nanoTime();
    }
}
