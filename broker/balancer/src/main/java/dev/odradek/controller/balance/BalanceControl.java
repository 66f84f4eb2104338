package dev.odradek.controller.balance;

import static dev.odradek.controller.balance.BalancerLog.BUGS;
import static dev.odradek.controller.balance.BalancerLog.LOG;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.balance.directory.DirectoryMoveOrders;
import dev.odradek.controller.balance.slow.SlowBrokers;
import dev.odradek.controller.balance.slow.SlownessStatus;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.MissingListeners;
import dev.odradek.controller.spi.BalancerConfig;
import dev.odradek.controller.topic.Avoidance;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.record.VersionedRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The balancer's place in the controller. It runs a [BalancerLoop] while this node is the active
/// controller and the mode is not `off`. Otherwise it only times fenced brokers.
///
/// The notification methods never throw, so a bug in the balancer cannot stop the controller.
@OwnedBy("the controller's queue")
public final class BalanceControl {
    private final TaskQueue queue;
    private final TaskExecutor worker;
    private final Clock clock;
    private final MetadataWriter metadata;
    private final long sessionTimeoutMs;
    private final Observations observations;
    private final SlowBrokerLoop slowLoop;
    private final MoveLedger ledger = new MoveLedger();
    private BalancerConfig config = BalancerConfig.DEFAULTS;
    private boolean isActive;
    private long activeSinceMs;
    private @Nullable BalancerLoop loop;
    private volatile BalancerStatus status =
            BalancerStatus.idle(
                    false,
                    config.settings(),
                    List.of(),
                    BalancerStatus.Counters.ZERO,
                    SlownessStatus.NONE);

    /// @param worker runs the planner, one plan at a time
    /// @param sessionTimeoutMs `broker.session.timeout.ms`
    public BalanceControl(
            TaskQueue queue,
            TaskExecutor worker,
            Clock clock,
            MetadataWriter metadata,
            SlowBrokers slow,
            long sessionTimeoutMs) {
        this.queue = queue;
        this.worker = worker;
        this.clock = clock;
        this.metadata = metadata;
        this.sessionTimeoutMs = sessionTimeoutMs;
        observations =
                new Observations(
                        new FencedTimes(), new LoadTable(), slow, new DirectoryMoveOrders());
        slowLoop = new SlowBrokerLoop(queue, clock, metadata, slow, this::replan, this::publish);
    }

    /// Returns the receiver of the brokers' load figures.
    public LoadTable loads() {
        return observations.loads();
    }

    /// Returns the heartbeat handler that delivers the orders for directory moves.
    public DirectoryMoveOrders directoryMoves() {
        return observations.directoryMoves();
    }

    /// Returns the latest status. May be called from any thread.
    public BalancerStatus status() {
        return status;
    }

    /// Notifies the balancer that this node has become, or has ceased to be, the active controller.
    public void onActive(boolean isActive) {
        this.isActive = isActive;
        activeSinceMs = clock.monotonicMs();
        BUGS.run(
                "starting or stopping the balancer",
                () -> {
                    observations.directoryMoves().clear();
                    reconfigure();
                });
    }

    /// Notifies the balancer of a batch that this node has appended.
    ///
    /// @param before the image without the batch
    public void onAppended(ClusterImage before, List<VersionedRecord> records) {
        BUGS.run(
                "passing new records to the balancer",
                () -> {
                    observations.fenced().forgetUnfenced(metadata.view().image());
                    reconfigureIfChanged();
                    if (loop != null) {
                        loop.onAppended(before, records);
                    }
                });
    }

    /// Notifies the balancer of a committed batch, on an active or a standby controller.
    public void onCommitted(ClusterImage committed) {
        BUGS.run(
                "passing committed records to the balancer",
                () -> {
                    observations.fenced().onCommitted(committed, clock.monotonicMs());
                    reconfigureIfChanged();
                });
    }

    /// Notifies the balancer that a snapshot has replaced the metadata.
    public void onSnapshot(ClusterImage committed) {
        observations.fenced().clear();
        onCommitted(committed);
    }

    /// Returns the brokers that new partitions should avoid, each with the strongest reason. Empty
    /// unless the balancer acts.
    public Map<Integer, Avoidance> avoidedBrokers(ClusterView view) {
        BalancerSettings settings = view.balancer();
        if (!settings.mode().acts()) {
            return Map.of();
        }
        var avoided = new HashMap<Integer, Avoidance>();
        observations.slow().brokers().forEach(id -> avoided.put(id, Avoidance.SLOW));
        status.brokers().stream()
                .filter(BalancerStatus.Broker::isFull)
                .forEach(broker -> avoided.put(broker.id(), Avoidance.FULL));
        MissingListeners.of(view).keySet().forEach(id -> avoided.put(id, Avoidance.LACKS_LISTENER));
        observations.slow().unreachable().forEach(id -> avoided.put(id, Avoidance.UNREACHABLE));
        settings.drain().forEach(id -> avoided.put(id, Avoidance.DRAINED));
        long nowMs = clock.monotonicMs();
        observations
                .fenced()
                .snapshot(view.image(), nowMs)
                .forEach((id, sinceMs) -> {
                    if (avoided.containsKey(id) || nowMs - sinceMs >= settings.deadMs()) {
                        avoided.put(id, Avoidance.DOWN);
                    }
                });
        return avoided;
    }

    /// Reads the settings from the newest image, because the node's configuration follows the log
    /// with a delay. No move can therefore come after the record that turns the balancer off.
    private BalancerConfig currentConfig() {
        ClusterView view = metadata.view();
        return view.configs().balancer(view.image().configs());
    }

    @SuppressWarnings("ReferenceEquality") // The config is cached until it is parsed again.
    private void reconfigureIfChanged() {
        if (currentConfig() != config) {
            reconfigure();
        }
    }

    private void reconfigure() {
        BalancerMode was = loop == null ? BalancerMode.OFF : config.settings().mode();
        config = currentConfig();
        BalancerMode mode = isActive ? config.settings().mode() : BalancerMode.OFF;
        if (isActive && mode != was) {
            LOG.info("The balancer's mode is now {}", MoveLedger.lowerCase(mode));
        }
        slowLoop.setMode(mode);
        observations.loads().setMode(mode);
        if (!mode.acts()) {
            observations.directoryMoves().withdraw();
        }
        if (loop != null && mode == BalancerMode.OFF) {
            loop.close();
            loop = null;
            ledger.clear();
        } else if (loop != null) {
            loop.discardPlans();
        } else if (mode != BalancerMode.OFF) {
            var schedule = new PlanSchedule(clock.monotonicMs(), activeSinceMs + sessionTimeoutMs);
            loop =
                    new BalancerLoop(
                            queue,
                            worker,
                            clock,
                            metadata,
                            observations,
                            ledger,
                            schedule,
                            this::publish);
        }
        publish();
    }

    private void replan() {
        if (loop != null) {
            loop.discardPlans();
        }
    }

    private void publish() {
        var idle =
                BalancerStatus.idle(
                        isActive,
                        config.settings(),
                        config.problems(),
                        ledger.counters(),
                        observations.slow().status());
        status = loop == null ? idle : loop.describe(idle);
    }
}
