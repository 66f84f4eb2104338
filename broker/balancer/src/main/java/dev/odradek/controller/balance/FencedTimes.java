package dev.odradek.controller.balance;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The time since which this node has seen each broker fenced. Standby controllers keep it too, so
/// a failover does not start the wait for a rebuild again. A timer starts when this node learns
/// that the fence is committed, so it never overstates how long a broker has been fenced.
@OwnedBy("the controller's queue")
final class FencedTimes {
    private final Map<Integer, Long> sinceMs = new HashMap<>();
    private Map<Integer, BrokerRegistration> brokers = Map.of();

    @SuppressWarnings("ReferenceEquality") // Images share the maps that did not change.
    void onCommitted(ClusterImage committed, long nowMs) {
        if (committed.brokers() == brokers) {
            return;
        }
        forgetUnfenced(committed);
        brokers = committed.brokers();
        for (BrokerRegistration broker : brokers.values()) {
            if (broker.fenced()) {
                sinceMs.putIfAbsent(broker.id(), nowMs);
            }
        }
    }

    /// Stops the timers of the brokers that are not fenced in `image`, which may be uncommitted.
    void forgetUnfenced(ClusterImage image) {
        boolean hasStopped =
                sinceMs.keySet()
                        .removeIf(id -> {
                            BrokerRegistration broker = image.broker(id);
                            return broker == null || !broker.fenced();
                        });
        if (hasStopped) {
            // The next commit starts them again if the unfencing is discarded.
            brokers = Map.of();
        }
    }

    /// Stops all timers, because a broker may have been unfenced in records that this node skipped.
    void clear() {
        sinceMs.clear();
        brokers = Map.of();
    }

    /// Returns the time for each broker that is fenced in `image`.
    SortedMap<Integer, Long> snapshot(ClusterImage image, long nowMs) {
        var times = new TreeMap<Integer, Long>();
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.fenced()) {
                times.put(broker.id(), sinceMs.getOrDefault(broker.id(), nowMs));
            }
        }
        return Collections.unmodifiableSortedMap(times);
    }
}
