package dev.odradek.broker.fetch;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The preferred read replicas of one fetch, as chosen by a [CustomReplicaSelector].
///
/// The first read of a partition only notes that it needs a selection, so the plug-in sees only
/// partitions that this broker leads and the consumer may read. The fetch then calls [#resolve] and
/// reads again.
///
/// Thread-safe, because reads may continue on a worker.
public final class ReplicaSelection {
    /// The result of [#preferred] before the plug-in has been called.
    static final int PENDING = -2;

    private final CustomReplicaSelector selector;
    private final RequestContext consumer;
    private final String rack;

    /// The fetch offsets of the partitions that wait for a selection.
    private final Map<Partition, Long> pending = Collections.synchronizedMap(new LinkedHashMap<>());

    private final Map<Partition, Integer> selected = new ConcurrentHashMap<>();
    private volatile boolean isAbandoned;

    ReplicaSelection(CustomReplicaSelector selector, RequestContext consumer, String rack) {
        this.selector = selector;
        this.consumer = consumer;
        this.rack = rack;
    }

    /// Returns the broker ID of the preferred follower, [ReplicaSelector#NONE] or [#PENDING].
    int preferred(Partition partition, long offset) {
        if (isAbandoned || !(partition.leadership() instanceof Leadership.Leading)) {
            return ReplicaSelector.NONE;
        }
        Integer known = selected.get(partition);
        if (known == null) {
            pending.put(partition, offset);
            return PENDING;
        }
        return known;
    }

    boolean hasPending() {
        return !isAbandoned && !pending.isEmpty();
    }

    /// Calls the plug-in for the pending partitions, and then runs `onResolved` on the consumer's
    /// event loop. Called on that loop.
    void resolve(Runnable onResolved) {
        Map<Partition, Long> offsets;
        synchronized (pending) {
            offsets = new LinkedHashMap<>(pending);
            pending.clear();
        }
        selector.call(
                consumer.loop(),
                () -> offsets.forEach(this::select),
                isInTime -> {
                    isAbandoned = !isInTime || !selected.keySet().containsAll(offsets.keySet());
                    onResolved.run();
                });
    }

    private void select(Partition partition, long offset) {
        if (!isAbandoned) {
            selected.put(partition, selector.select(consumer, rack, partition, offset));
        }
    }
}
