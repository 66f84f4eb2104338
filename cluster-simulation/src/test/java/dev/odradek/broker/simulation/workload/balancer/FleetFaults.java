package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.Fleet.Directory;
import dev.odradek.sim.LinkQuality;
import dev.odradek.sim.SimHost;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimVolume;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The events that a balancer is there for: machines that join, freeze, slow down or never return,
/// and log directories that fill up, stall or fail. They happen beside those of [FaultSwarm].
final class FleetFaults {
    private static final long FREEZE_MS_MIN = 800;
    private static final long FREEZE_MS_MAX = 9_000;
    private static final long STALL_MS_MAX = 15_000;
    private static final long SLOW_MS = 400;
    private static final long FREE_BYTES_MIN = 3_000;
    private static final long NANOS_PER_MS = 1_000_000;

    private final BalancerPlan plan;
    private final Fleet fleet;
    private final SimNetwork network;
    private final TaskQueue queue;
    private final EventCounts events;
    private final SplittableRandom random;

    private Consumer<String> notes = _ -> {};
    private boolean isHealed;

    FleetFaults(
            BalancerPlan plan,
            Fleet fleet,
            SimNetwork network,
            TaskQueue queue,
            EventCounts events,
            SplittableRandom random) {
        this.plan = plan;
        this.fleet = fleet;
        this.network = network;
        this.queue = queue;
        this.events = events;
        this.random = random;
    }

    void notes(Consumer<String> lines) {
        notes = lines;
    }

    /// Limits each directory so that some have much room, and some are above the default bound.
    void limitDisks() {
        List<Directory> directories = fleet.directories();
        long meanBytes =
                directories.stream().mapToLong(each -> each.volume().usedBytes()).sum()
                        / directories.size();
        for (Directory directory : directories) {
            SimVolume volume = directory.volume();
            long drawn = meanBytes * random.nextInt(2, 8);
            volume.capacityBytes(Math.max(drawn, volume.usedBytes() * 9 / 8));
            notes.accept(directory + ": " + volume.usedBytes() + " of " + volume.capacityBytes());
        }
    }

    /// Enlarges the volumes that are about to overflow, as an operator would after an alert, and
    /// those that had no room for a write.
    void enlargeFullDisks() {
        for (Directory directory : fleet.directories()) {
            SimVolume volume = directory.volume();
            if (volume.freeBytes() < Math.max(FREE_BYTES_MIN, volume.capacityBytes() / 100)
                    || volume.hasOverflowed()) {
                volume.capacityBytes(volume.capacityBytes() * 9 / 8);
                notes.accept(directory + " is enlarged to " + volume.capacityBytes());
            }
        }
    }

    /// Schedules a few events at random times.
    void begin() {
        fleet.spares().forEach(spare -> sometime(() -> join(spare)));
        if (plan.hasSlowBroker()) {
            slowDown(fleet.node(plan.slowBroker()));
            return;
        }
        List<Runnable> kinds =
                List.of(
                        this::freeze,
                        this::freeze,
                        this::cutOffFromControllers,
                        this::loseMachines,
                        this::loseMachines,
                        this::failDirectory,
                        this::fillDirectory,
                        this::fillDirectory,
                        this::stallDirectory);
        for (int count = random.nextInt(1, 5); count > 0; count--) {
            sometime(any(kinds));
        }
    }

    /// Prevents further events. [FaultSwarm#heal] ends those that are not permanent.
    void end() {
        isHealed = true;
    }

    private void sometime(Runnable event) {
        queue.schedule(
                random.nextLong(plan.faultsMs()),
                () -> {
                    if (!isHealed) {
                        event.run();
                    }
                });
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Directory anyDirectory() {
        return any(fleet.directories(any(fleet.presentBrokers()).id));
    }

    private void join(ClusterNode spare) {
        notes.accept(spare + " joins");
        events.count(BalancerEvent.BROKER_JOINED);
        fleet.join(spare);
    }

    private void freeze() {
        ClusterNode victim = any(fleet.presentBrokers());
        long durationMs = random.nextLong(FREEZE_MS_MIN, FREEZE_MS_MAX);
        notes.accept(victim + " freezes for " + durationMs + " ms");
        SimProcess process = victim.machine.process();
        process.pause();
        queue.schedule(durationMs, process::resume);
    }

    /// The broker keeps replicating with the other brokers, so they have no reason to report it.
    private void cutOffFromControllers() {
        SimHost victim = any(fleet.presentBrokers()).machine.host();
        long durationMs = random.nextLong(FREEZE_MS_MIN, FREEZE_MS_MAX);
        notes.accept(victim + " cannot reach the controllers for " + durationMs + " ms");
        for (ClusterNode node : fleet.all()) {
            SimHost voter = node.machine.host();
            if (plan.cluster().isVoter(node.id) && !voter.equals(victim)) {
                network.block(victim, voter);
                queue.schedule(durationMs, () -> network.unblock(victim, voter));
            }
        }
    }

    /// Loses one machine, or two that are in the same rack if there are racks.
    private void loseMachines() {
        List<ClusterNode> brokers = fleet.presentBrokers();
        ClusterNode first = any(brokers);
        boolean isPair = random.nextInt(3) == 0;
        List<ClusterNode> victims =
                Stream.concat(
                                Stream.of(first),
                                brokers.stream()
                                        .filter(node -> isPair && node.id != first.id)
                                        .filter(node ->
                                                (node.id - first.id) % Math.max(1, plan.racks())
                                                        == 0))
                        .limit(2)
                        .toList();
        if (brokers.size() - victims.size() >= 2 && fleet.keepsQuorumWithout(victims)) {
            notes.accept(victims + " never return");
            events.count(BalancerEvent.BROKER_LOST, victims.size());
            victims.forEach(fleet::lose);
        }
    }

    private void failDirectory() {
        Directory directory = anyDirectory();
        int id = directory.node().id;
        boolean leavesAnother =
                fleet.directories(id).stream().filter(each -> !each.volume().isBroken()).count()
                        > 1;
        if (leavesAnother && !directory.node().awaitsMaintenance()) {
            notes.accept(directory + " fails");
            events.count(BalancerEvent.DIRECTORY_FAILED);
            fleet.breakDown(directory);
        }
    }

    private void fillDirectory() {
        Directory directory = anyDirectory();
        SimVolume volume = directory.volume();
        long usedBytes = volume.capacityBytes() * random.nextInt(70, 93) / 100;
        notes.accept("another program fills " + directory + " up to " + usedBytes);
        volume.addForeignBytes(Math.max(0, usedBytes - volume.usedBytes()));
    }

    private void stallDirectory() {
        Directory directory = anyDirectory();
        long durationMs = random.nextLong(STALL_MS_MAX);
        notes.accept(directory + " stalls for " + durationMs + " ms");
        directory.device().stall();
        queue.schedule(durationMs, directory.device()::resume);
    }

    /// Slows the disks or the links of a broker for the rest of the faults.
    private void slowDown(ClusterNode victim) {
        if (random.nextBoolean()) {
            notes.accept("the disks of " + victim + " are slow");
            fleet.directories(victim.id).forEach(each -> each.device().slowDown(0, SLOW_MS));
            return;
        }
        notes.accept("the links of " + victim + " are slow");
        var slow = new LinkQuality(SLOW_MS * NANOS_PER_MS, NANOS_PER_MS, 0, 0);
        for (ClusterNode other : fleet.all()) {
            if (!other.equals(victim)) {
                network.quality(victim.machine.host(), other.machine.host(), slow);
            }
        }
    }
}
