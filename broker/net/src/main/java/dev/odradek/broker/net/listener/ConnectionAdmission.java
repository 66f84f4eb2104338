package dev.odradek.broker.net.listener;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Enforces the connection limits for the listeners of one role. Broker and controller listeners
/// have separate instances, so that clients cannot use up the capacity of controllers. Node and
/// listener limits pause accepting, which leaves clients in the backlog. Per-IP limits reject
/// connections after they are accepted. Source: KIP-402, KIP-612, Kafka's ConnectionQuotas.
///
/// Thread-safe: all state is guarded by this object's monitor, which is a leaf lock.
public final class ConnectionAdmission {
    /// The decision on an accepted connection.
    public enum Decision {
        ADMITTED,
        IP_LIMIT_EXCEEDED,
        IP_RATE_EXCEEDED,
        /// The node is at its limit and the listener is privileged, so another connection must be
        /// closed.
        ADMITTED_WITH_EVICTION
    }

    private static final int PRUNE_IPS_ABOVE = 10_000;

    private final Clock clock;
    // All guarded by this.
    private ConnectionLimits limits;
    private final Map<String, Integer> perListener = new HashMap<>();
    private final Map<InetAddress, Integer> perIp = new HashMap<>();
    private final Map<InetAddress, RateLimiter> rateByIp = new HashMap<>();
    private final Map<String, RateLimiter> rateByListener = new HashMap<>();
    private final RateLimiter rate = perSecond();
    private int total;

    public ConnectionAdmission(Clock clock, ConnectionLimits limits) {
        this.clock = clock;
        this.limits = limits;
    }

    public synchronized void limits(ConnectionLimits changed) {
        limits = changed;
    }

    /// Counts an accepted connection. A rejected connection also counts until [#onClosed] is
    /// called.
    public synchronized Decision admit(ListenerBinding listener, InetAddress ip) {
        long now = clock.nanoTime();
        total++;
        perListener.merge(listener.name(), 1, Integer::sum);
        int ofIp = perIp.merge(ip, 1, Integer::sum);
        rate.count(1, limits.creationRateMax(), now);
        rateByListener
                .computeIfAbsent(listener.name(), _ -> perSecond())
                .count(1, limits.listener(listener.name()).creationRateMax(), now);
        if (ofIp > limits.perIpMax(ip)) {
            return Decision.IP_LIMIT_EXCEEDED;
        }
        if (isTooFast(ip, now)) {
            return Decision.IP_RATE_EXCEEDED;
        }
        return total > limits.connectionsMax()
                ? Decision.ADMITTED_WITH_EVICTION
                : Decision.ADMITTED;
    }

    /// Records that a connection that was passed to [#admit] has closed.
    public synchronized void onClosed(ListenerBinding listener, InetAddress ip) {
        total--;
        perListener.merge(listener.name(), -1, ConnectionAdmission::sumOrNone);
        perIp.merge(ip, -1, ConnectionAdmission::sumOrNone);
    }

    /// Whether the connection counts allow the listener to accept another connection.
    public synchronized boolean hasCapacity(ListenerBinding listener) {
        int ofListener = perListener.getOrDefault(listener.name(), 0);
        return ofListener < limits.listener(listener.name()).connectionsMax()
                && (listener.privileged() || total < limits.connectionsMax());
    }

    /// Returns how long the listener must wait to stay within the connection creation rates, or 0
    /// if it may accept now.
    public synchronized long waitMs(ListenerBinding listener) {
        long now = clock.nanoTime();
        long ofNode = listener.privileged() ? 0 : rate.waitMs(1, limits.creationRateMax(), now);
        RateLimiter own = rateByListener.get(listener.name());
        long ofListener =
                own == null
                        ? 0
                        : own.waitMs(1, limits.listener(listener.name()).creationRateMax(), now);
        return Math.max(ofNode, ofListener);
    }

    private boolean isTooFast(InetAddress ip, long now) {
        int max = limits.perIpRateMax(ip);
        if (max == Integer.MAX_VALUE) {
            return false;
        }
        if (rateByIp.size() > PRUNE_IPS_ABOVE) {
            rateByIp.values().removeIf(other -> other.isIdle(now));
        }
        return !rateByIp.computeIfAbsent(ip, _ -> perSecond()).tryCount(1, max, now);
    }

    /// Returns a limiter that allows bursts of one second's worth of connections.
    private static RateLimiter perSecond() {
        return new RateLimiter(1_000, Long.MAX_VALUE);
    }

    private static @Nullable Integer sumOrNone(int count, int change) {
        return count + change == 0 ? null : count + change;
    }
}
