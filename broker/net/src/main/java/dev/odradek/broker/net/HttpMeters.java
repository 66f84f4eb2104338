package dev.odradek.broker.net;

import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.base.time.Clock;

/// Counts the authentications on the HTTP port.
///
/// Thread-safe: writes are guarded by this object's monitor.
public final class HttpMeters {
    private final Clock clock;
    private final WindowedCounters<ConnectionTraffic> traffic;

    public HttpMeters(Clock clock) {
        this.clock = clock;
        this.traffic = new WindowedCounters<>(ConnectionTraffic.class, clock.nanoTime());
    }

    public synchronized void succeeded() {
        traffic.add(ConnectionTraffic.AUTHENTICATIONS, 1);
    }

    public synchronized void failed() {
        traffic.add(ConnectionTraffic.FAILED_AUTHENTICATIONS, 1);
    }

    /// Called about once a second.
    public synchronized void tick() {
        traffic.tick(clock.nanoTime());
    }

    /// Returns the counters. Callers must not modify them.
    public WindowedCounters<ConnectionTraffic> traffic() {
        return traffic;
    }
}
