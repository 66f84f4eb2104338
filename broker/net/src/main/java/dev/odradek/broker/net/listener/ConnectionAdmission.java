package dev.odradek.broker.net.listener;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides which connections may come through the listeners of one role: clients take no place from
/// controllers. Limits of node and listener make accepting wait, so that clients stand in the
/// backlog; limits of an IP refuse what was accepted. Source: KIP-402, KIP-612, Kafka's
/// ConnectionQuotas.
///
/// Thread-safe: everything is behind this object's lock, which is a leaf.
public final class ConnectionAdmission {
    /// What is done with a connection that was accepted.
    public enum Verdict {
        ADMITTED,
        TOO_MANY_OF_IP,
        TOO_FAST_OF_IP,
        /// The node is full and the listener is privileged: another connection has to go.
        ADMITTED_IN_PLACE_OF_ANOTHER
    }

    private static final int PRUNE_IPS_ABOVE = 10_000;

    private final Clock clock;
    // All guarded by this.
    private ConnectionLimits limits;
    private final Map<String, Integer> perListener = new HashMap<>();
    private final Map<InetAddress, Integer> perIp = new HashMap<>();
    private final Map<InetAddress, RateLimiter> rateOfIp = new HashMap<>();
    private final Map<String, RateLimiter> rateOfListener = new HashMap<>();
    private final RateLimiter rate = perSecond();
    private int total;

    public ConnectionAdmission(Clock clock, ConnectionLimits limits) {
        this.clock = clock;
        this.limits = limits;
    }

    public synchronized void limits(ConnectionLimits changed) {
        limits = changed;
    }

    synchronized int total() {
        return total;
    }

    /// Counts a connection that was accepted. One that is refused counts as well until [#ended].
    public synchronized Verdict admit(ListenerBinding listener, InetAddress ip) {
        long now = clock.nanoTime();
        total++;
        perListener.merge(listener.name(), 1, Integer::sum);
        int ofIp = perIp.merge(ip, 1, Integer::sum);
        rate.count(1, limits.creationRateMax(), now);
        rateOfListener
                .computeIfAbsent(listener.name(), _ -> perSecond())
                .count(1, limits.listener(listener.name()).creationRateMax(), now);
        if (ofIp > limits.perIpMax(ip)) {
            return Verdict.TOO_MANY_OF_IP;
        }
        if (isTooFast(ip, now)) {
            return Verdict.TOO_FAST_OF_IP;
        }
        return total > limits.connectionsMax()
                ? Verdict.ADMITTED_IN_PLACE_OF_ANOTHER
                : Verdict.ADMITTED;
    }

    /// A connection that was given to [#admit] is closed.
    public synchronized void ended(ListenerBinding listener, InetAddress ip) {
        total--;
        perListener.merge(listener.name(), -1, ConnectionAdmission::sumOrNone);
        perIp.merge(ip, -1, ConnectionAdmission::sumOrNone);
    }

    /// Whether the listener may accept now as far as numbers go.
    public synchronized boolean hasPlace(ListenerBinding listener) {
        int ofListener = perListener.getOrDefault(listener.name(), 0);
        return ofListener < limits.listener(listener.name()).connectionsMax()
                && (listener.privileged() || total < limits.connectionsMax());
    }

    /// How long the listener has to wait to keep within the rates; 0 for not at all.
    public synchronized long waitMs(ListenerBinding listener) {
        long now = clock.nanoTime();
        long ofNode = listener.privileged() ? 0 : rate.waitMs(1, limits.creationRateMax(), now);
        RateLimiter own = rateOfListener.get(listener.name());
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
        if (rateOfIp.size() > PRUNE_IPS_ABOVE) {
            rateOfIp.values().removeIf(other -> other.isIdle(now));
        }
        return !rateOfIp.computeIfAbsent(ip, _ -> perSecond()).tryCount(1, max, now);
    }

    /// Connections may come in bursts of what one second allows.
    private static RateLimiter perSecond() {
        return new RateLimiter(1_000, Long.MAX_VALUE);
    }

    private static @Nullable Integer sumOrNone(int count, int change) {
        return count + change == 0 ? null : count + change;
    }
}
