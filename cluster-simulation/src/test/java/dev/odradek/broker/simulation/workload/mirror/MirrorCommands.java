package dev.odradek.broker.simulation.workload.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.mirror.Mirror;
import dev.odradek.broker.mirror.MirrorStop;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.groups.Waivers;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.sim.SimHost;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimProcess;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the commands of `odradek-mirror.sh` on machines of their own. While the faults last, it
/// kills and pauses them, and cuts their links to the source.
final class MirrorCommands {
    static final Selection ALL = Selection.of(ClusterPlan.MIRROR_PREFIX + ".*");

    private static final long INTERVAL_MS = 1_000;
    private static final long STOP_TIMEOUT_MS = 15_000;
    private static final long FAULT_MS_MAX = 3_000;
    private static final long LONG_FAULT_MS_MAX = 8_000;
    private static final int STOP_STEPS_MAX = 300;

    private interface StopCall {
        CompletableFuture<MirrorStop.Result> run(
                MirrorStop stop, RemoteCluster source, RemoteCluster target);
    }

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final List<SourceBroker> brokers = new ArrayList<>();
    private final List<SimMachine> copiers;
    private final SimMachine stopper;
    private final Map<String, Mirror> running = new TreeMap<>();
    private final Set<TopicPartition> aborted = new TreeSet<>();
    private String stopStatus = "has not begun";
    private boolean isEnded;
    private long stepsUntilKill;

    MirrorCommands(SimCluster cluster, SourceCluster source) {
        this.cluster = cluster;
        this.random = cluster.newRandom();
        while (brokers.size() < SourceCluster.BROKERS) {
            brokers.add(new SourceBroker(cluster, source, brokers));
        }
        this.copiers =
                Stream.generate(cluster::newClientMachine)
                        .limit(random.nextInt(3) == 0 ? 1 : 2)
                        .toList();
        this.stopper = cluster.newClientMachine();
    }

    void begin() {
        copiers.forEach(this::startCopier);
        cluster.scheduleUnlessHealed(random.nextLong(FAULT_MS_MAX), this::disturb);
    }

    void end() {
        isEnded = true;
        copiers.forEach(SimMachine::kill);
    }

    private void startCopier(SimMachine machine) {
        if (isEnded || machine.isRunning()) {
            return;
        }
        var options =
                new Mirror.Options(ALL, ALL, random.nextInt(5) == 0 ? 3_000 : 0, null, INTERVAL_MS);
        start(
                machine,
                (source, target) -> {
                    var mirror =
                            new Mirror(source, target, machine.clock(), random.split(), options);
                    running.put(machine.toString(), mirror);
                    mirror.start();
                });
    }

    private void disturb() {
        SimMachine copier = copiers.get(random.nextInt(copiers.size()));
        long durationMs =
                random.nextLong(random.nextInt(4) == 0 ? LONG_FAULT_MS_MAX : FAULT_MS_MAX);
        switch (random.nextInt(4)) {
            case 0 -> {
                SimHost broker = brokers.get(random.nextInt(brokers.size())).machine.host();
                cluster.note(
                        "mirror: cut " + broker + " from " + copier + " for " + durationMs + " ms");
                cluster.network.block(broker, copier.host());
                cluster.operator.schedule(
                        durationMs, () -> cluster.network.unblock(broker, copier.host()));
            }
            case 1 -> {
                cluster.note("mirror: PAUSE " + copier + " for " + durationMs + " ms");
                copier.process().pause();
                cluster.operator.schedule(durationMs, copier.process()::resume);
            }
            default -> {
                cluster.note("mirror: KILL " + copier + " for " + durationMs + " ms");
                cluster.events.count(MirrorEvent.COPIER_KILLED);
                copier.kill();
                cluster.operator.schedule(durationMs, () -> startCopier(copier));
            }
        }
        cluster.scheduleUnlessHealed(random.nextLong(2 * FAULT_MS_MAX), this::disturb);
    }

    boolean isStopping() {
        return stopper.isRunning();
    }

    /// Runs one `stop --now`, which may fail or be interrupted.
    void stopNow(Selection topics, Runnable onSuccess) {
        onStopStatus("begins for " + topics + " with --now");
        stop(topics, (stop, _, _) -> stop.now(Selection.ALL), _ -> onSuccess.run());
    }

    /// Runs one planned `stop`, which may fail or be interrupted.
    ///
    /// @param unblocked the topics for which `unblock-groups` is run first, whether or not it fails
    void stopAsPlanned(
            Selection topics,
            Selection groups,
            @Nullable Selection unblocked,
            Consumer<StopReport> onSuccess) {
        onStopStatus(
                "begins for %s and groups %s, unblocking %s".formatted(topics, groups, unblocked));
        stop(
                topics,
                (stop, source, target) ->
                        (unblocked == null
                                        ? completedFuture(true)
                                        : unblock(source, target, unblocked))
                                .thenCompose(_ -> stop.planned(source, groups)),
                result ->
                        onSuccess.accept(
                                new StopReport(topics, groups, result.warnings(), aborted)));
    }

    private static CompletableFuture<String> unblock(
            RemoteCluster source, RemoteCluster target, Selection topics) {
        return source.refresh()
                .thenCompose(view -> Waivers.grant(view, target, topics))
                .handle((_, failure) -> failure == null ? "" : MirrorException.reason(failure));
    }

    private void stop(Selection topics, StopCall call, Consumer<MirrorStop.Result> onSuccess) {
        start(
                stopper,
                (source, target) -> {
                    var stop =
                            new MirrorStop(
                                    target,
                                    stopper.clock(),
                                    topics,
                                    STOP_TIMEOUT_MS,
                                    this::onStopStatus,
                                    this::onAbort);
                    // As in the command, finding a live bootstrap server precedes the timeout.
                    var _ =
                            target.refresh()
                                    .thenCompose(_ -> call.run(stop, source, target))
                                    .whenComplete((result, failure) ->
                                            cluster.operator.execute(() -> {
                                                stopper.kill();
                                                if (failure == null) {
                                                    onStopStatus("returned " + result);
                                                    onSuccess.accept(result);
                                                } else {
                                                    onStopStatus(
                                                            "failed: "
                                                                    + MirrorException.reason(
                                                                            failure));
                                                }
                                            }));
                });
        stepsUntilKill = random.nextInt(3) == 0 ? random.nextInt(STOP_STEPS_MAX) : Long.MAX_VALUE;
    }

    private void onAbort(UnfinishedTransaction open) {
        aborted.add(open.partition());
        onStopStatus("aborts " + open);
    }

    /// Must be called after each step while a mirror is closing, which is when an interruption
    /// matters.
    void maybeInterruptStop() {
        if (isStopping() && stepsUntilKill-- == 0) {
            stopper.kill();
            onStopStatus("was killed");
            cluster.events.count(MirrorEvent.STOP_INTERRUPTED);
        }
    }

    private void onStopStatus(String status) {
        stopStatus = status;
        cluster.note("mirror: the stop " + status);
    }

    private void start(SimMachine machine, BiConsumer<RemoteCluster, RemoteCluster> command) {
        SimProcess process = machine.start();
        TaskQueue loop = process.queue("mirror", Integer.MAX_VALUE);
        Supplier<PeerChannels> channels =
                () ->
                        new PeerChannels(
                                machine.host().peers(process, List.of(loop)), machine.clock(), 0);
        List<PeerAddress> sources = brokers.stream().map(broker -> broker.address).toList();
        List<PeerAddress> targets =
                cluster.setup.initialBrokerIds().stream().map(ClusterPlan::brokerAddress).toList();
        loop.execute(() ->
                command.accept(
                        RemoteCluster.source(channels.get(), sources, loop),
                        RemoteCluster.target(channels.get(), targets, loop)));
    }

    @Override
    public String toString() {
        return "the stop %s; the copiers report %s"
                .formatted(
                        stopStatus,
                        running.values().stream()
                                .map(each -> each.obstacles() + " " + each.copier().progress())
                                .toList());
    }
}
