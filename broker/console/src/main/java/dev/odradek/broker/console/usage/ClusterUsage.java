package dev.odradek.broker.console.usage;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.metadata.BrokerRegistration;
import java.util.Collection;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The sizes and the traffic of the whole cluster. Brokers are queried only while a page shows
/// these figures, and less often in a larger cluster.
///
/// Thread-safe.
public final class ClusterUsage {
    private static final long MAX_AGE_MS_MIN = 2_000;
    private static final long MAX_AGE_MS_MAX = 60_000;

    /// The queries are limited to about this many replicas, and this many brokers, per second.
    private static final int REPLICAS_PER_SECOND = 10_000;

    private static final int BROKERS_PER_SECOND = 20;

    private final ConsoleNode node;
    private final BrokerCache<NodeState> states;
    private final BrokerCache<BrokerReplicas> replicas;
    private volatile @Nullable TopicUsage topics;
    private volatile boolean isChanging;

    public ClusterUsage(ConsoleNode node, WorkerPool pool) {
        this.node = node;
        // After the pool has closed, no page waits for a result.
        Executor workers = pool::tryExecute;
        var local = new LocalUsage(node, workers);
        var peers = new PeerUsage(node, workers);
        this.states =
                new BrokerCache<>(
                        (broker, previous) ->
                                broker.id() == node.nodeId()
                                        ? local.state(previous)
                                        : peers.state(broker, previous),
                        node.clock());
        this.replicas =
                new BrokerCache<>(
                        (broker, previous) ->
                                broker.id() == node.nodeId()
                                        ? local.replicas(previous)
                                        : peers.replicas(broker, previous),
                        node.clock());
    }

    /// Returns the usage of all topics, including those that the caller must hide from its user.
    /// Waits for up to a second; must not be called on an event loop.
    public TopicUsage topics() {
        TopicUsage known = topics;
        long count =
                known == null
                        ? 0
                        : known.brokers().values().values().stream()
                                .mapToLong(BrokerReplicas::replicaCount)
                                .sum();
        var results =
                replicas.get(node.image().brokers().values(), maxAgeMs(count, REPLICAS_PER_SECOND));
        if (known == null || !known.brokers().equals(results)) {
            known = new TopicUsage(results);
            topics = known;
        }
        return known;
    }

    /// Returns the usage of all brokers. Waits like [#topics()].
    public NodeUsage nodes(TopicUsage topics) {
        Collection<BrokerRegistration> brokers = node.image().brokers().values();
        var usage =
                new NodeUsage(
                        states.get(brokers, maxAgeMs(brokers.size(), BROKERS_PER_SECOND)), topics);
        isChanging = usage.isChanging();
        return usage;
    }

    private static long maxAgeMs(long count, int perSecond) {
        return Math.clamp(count * 1000 / perSecond, MAX_AGE_MS_MIN, MAX_AGE_MS_MAX);
    }

    /// Whether any broker had traffic, or figures still to come, when [#nodes] was last called.
    public boolean isChanging() {
        return isChanging;
    }

    /// Frees the results that no page reads any more. Call about once a second; does not block.
    public void tick() {
        if (states.expire()) {
            isChanging = false;
        }
        if (replicas.expire()) {
            topics = null;
        }
    }
}
