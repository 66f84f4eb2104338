package dev.odradek.broker.console.usage;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.usage.BrokerCache.Target;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/// The sizes, the traffic, the problems and the old clients of the whole cluster. Brokers are
/// queried only while a page shows these figures, and less often in a larger cluster.
///
/// Thread-safe.
public final class ClusterUsage {
    private static final long MAX_AGE_MS_MIN = 2_000;
    private static final long MAX_AGE_MS_MAX = 60_000;

    /// The queries are limited to about this many replicas, and this many brokers, per second.
    private static final int REPLICAS_PER_SECOND = 10_000;

    private static final int BROKERS_PER_SECOND = 20;

    /// The interval at which an idle overview looks for activity on other brokers.
    private static final int TICKS_PER_PROBE = 10;

    private final ConsoleNode node;
    private final Executor workers;
    private final BrokerCache<NodeState> states;
    private final BrokerCache<BrokerReplicas> replicas;
    private final ControllerPoll controllerPoll;
    private final BrokerCache<ControllerPoll.Result> controllers;
    private final BrokerCache<OldClientReport> oldClients;
    private final LatestTopicUsage topics;
    private volatile boolean isChanging;
    private volatile boolean areSumsOutdated;
    private volatile boolean areReportsPending;

    /// Used only by [#tick].
    private long ticks;

    /// @param pool must not be the pool that handles requests, because requests wait for its tasks
    public ClusterUsage(ConsoleNode node, WorkerPool pool) {
        this.node = node;
        // After the pool has closed, no page waits for a result.
        this.workers = pool::tryExecute;
        this.topics = new LatestTopicUsage(workers);
        var local = new LocalUsage(node, workers);
        var peers = new PeerUsage(node, workers);
        this.controllerPoll = new ControllerPoll(node);
        this.controllers =
                new BrokerCache<>(
                        controllerPoll::status,
                        (before, after) -> !before.status().equals(after.status()),
                        node.clock());
        this.states =
                new BrokerCache<>(
                        (broker, previous) ->
                                broker.id() == node.nodeId()
                                        ? local.state(previous)
                                        : peers.state(broker, previous),
                        NodeState::differsFrom,
                        node.clock());
        this.oldClients =
                new BrokerCache<>(
                        (broker, _) ->
                                broker.id() == node.nodeId()
                                        ? local.oldClients()
                                        : peers.oldClients(broker),
                        (_, _) -> false,
                        node.clock());
        this.replicas =
                new BrokerCache<>(
                        (broker, previous) ->
                                broker.id() == node.nodeId()
                                        ? local.replicas(previous)
                                        : peers.replicas(broker, previous),
                        (before, after) -> before.sizeBytes() != after.sizeBytes(),
                        node.clock());
    }

    /// Returns the usage of all topics, including those that the caller must hide from its user.
    /// Waits for up to a second; must not be called on an event loop.
    public TopicUsage topics() {
        // Pages need both results. With both queries in flight, a slow broker delays them only
        // once.
        refreshStates();
        ClusterImage image = node.image();
        var results =
                replicas.get(
                        image.brokers().values().stream().map(Target::of).toList(),
                        maxAgeMs(topics.replicaCount(), REPLICAS_PER_SECOND));
        TopicUsage usage = topics.of(results, image.topics().byName().values());
        areSumsOutdated = !usage.brokers().equals(results);
        return usage;
    }

    /// Returns the usage of all brokers and topics. Waits like [#topics()].
    public NodeUsage nodes() {
        refreshControllers();
        TopicUsage topicUsage = topics();
        var usage = new NodeUsage(states(), topicUsage);
        isChanging = usage.isChanging();
        return usage;
    }

    /// Returns the old clients of all brokers. Waits like [#topics()].
    public ClusterOldClients oldClients() {
        List<Target> brokers = stateTargets();
        var results = oldClients.get(brokers, stateMaxAgeMs(brokers));
        return new ClusterOldClients(results.values(), results.missing());
    }

    /// Returns the problems of all brokers. Waits like [#topics()].
    public ClusterHealth brokerHealth() {
        return health(new BrokerCache.Results<>(Map.of(), Map.of()));
    }

    /// Like [#brokerHealth], with the controllers.
    public ClusterHealth nodeHealth() {
        return health(controllers.get(controllerPoll.targets(), MAX_AGE_MS_MIN));
    }

    private ClusterHealth health(BrokerCache.Results<ControllerPoll.Result> others) {
        BrokerCache.Results<NodeState> brokers = states();
        var nodes = new TreeMap<Integer, NodeStatus>();
        others.values().forEach((id, result) -> nodes.put(id, result.status()));
        brokers.values().forEach((id, state) -> nodes.put(id, state.status()));
        var missing = new TreeMap<>(others.missing());
        missing.putAll(brokers.missing());
        areReportsPending = missing.containsValue(BrokerCache.PENDING);
        return new ClusterHealth(nodes, missing, node::isTiered);
    }

    private BrokerCache.Results<NodeState> states() {
        List<Target> brokers = stateTargets();
        return states.get(brokers, stateMaxAgeMs(brokers));
    }

    /// This broker knows its own state even while it is fenced.
    private List<Target> stateTargets() {
        return node.image().brokers().values().stream()
                .map(each ->
                        new Target(
                                each.id(),
                                each.epoch(),
                                each.fenced() && each.id() != node.nodeId()))
                .toList();
    }

    private void refreshStates() {
        List<Target> brokers = stateTargets();
        states.refresh(brokers, stateMaxAgeMs(brokers));
    }

    private void refreshControllers() {
        controllers.refresh(controllerPoll.targets(), MAX_AGE_MS_MIN);
    }

    private static long stateMaxAgeMs(List<Target> brokers) {
        return maxAgeMs(brokers.size(), BROKERS_PER_SECOND);
    }

    private static long maxAgeMs(long count, int perSecond) {
        return Math.clamp(count * 1000 / perSecond, MAX_AGE_MS_MIN, MAX_AGE_MS_MAX);
    }

    /// Returns whether a broker has reported a change since the last call, or the last page had
    /// traffic or figures still to come. Does not block.
    public boolean hasChanged() {
        return states.hasChanged()
                || replicas.hasChanged()
                || controllers.hasChanged()
                || areReportsPending
                || isChanging
                || areSumsOutdated;
    }

    /// Frees the results that no page reads any more, and looks for activity on behalf of an idle
    /// overview. Call about once a second, from one thread; does not block.
    ///
    /// @param isWatched whether an overview is waiting for a change
    public void tick(boolean isWatched) {
        oldClients.expire();
        boolean showsControllers = !controllers.expire();
        if (states.expire()) {
            areReportsPending = false;
            isChanging = false;
        } else if (isWatched && ++ticks % TICKS_PER_PROBE == 0) {
            workers.execute(this::refreshStates);
            if (showsControllers) {
                workers.execute(this::refreshControllers);
            }
        }
        if (replicas.expire()) {
            topics.clear();
            areSumsOutdated = false;
        }
    }
}
