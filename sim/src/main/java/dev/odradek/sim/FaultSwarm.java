package dev.odradek.sim;

import dev.odradek.base.task.TaskQueue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Injects faults into the machines of one run. The fault kinds, their frequency and their duration
/// are drawn once per run, so that each seed tests a different mix.
public final class FaultSwarm {
    private static final long CALLS_TO_CRASH_MAX = 40;
    private static final long JUMP_MS_MAX = 3_600_000;
    private static final Path ROOT = Path.of("/");
    private static final long CALL_MS_MAX = 30;
    private static final long FLUSH_MS_MAX = 300;
    // Below the default of log.dir.failure.timeout.ms.
    private static final long STALL_MS_MAX = 20_000;
    private static final long READ_DELAY_MS_MAX = 1_000;

    private final SimNetwork network;
    private final List<SimMachine> machines;
    private final Nodes nodes;
    // Machines that are subject only to network faults.
    private List<SimMachine> clientMachines = List.of();
    private final RandomGenerator random;
    private final TaskQueue queue;
    private final List<FaultKind> kinds;
    private final double meanGapMs;
    private final double meanDurationMs;
    private boolean healed;
    // Whether one machine has lost data that all others must keep.
    private boolean awaitingCatchUp;
    private Consumer<String> notes = _ -> {};

    /// The nodes that run on the machines.
    public interface Nodes {
        /// Restarts the node of a machine.
        void start(SimMachine machine);

        /// Shuts the node down gracefully, then ends its process.
        default void shutDown(SimMachine machine) {
            machine.kill();
        }

        /// Empties the log directories of a machine that is not running.
        default void replaceDisk(SimMachine machine) {
            throw new UnsupportedOperationException(
                    "The disk of " + machine + " is not replaceable");
        }

        /// Returns whether any single machine can safely lose its unflushed data.
        default boolean isFullyReplicated() {
            return false;
        }

        /// Returns false while a crash could leave a partition without a leader for good.
        default boolean toleratesCrashes() {
            return true;
        }
    }

    /// Creates a swarm that injects no faults until [#begin] is called.
    ///
    /// @param possible the fault kinds that the run allows
    public FaultSwarm(
            SimTasks tasks,
            SimNetwork network,
            List<SimMachine> machines,
            Set<FaultKind> possible,
            Nodes nodes,
            RandomGenerator random) {
        this.network = network;
        this.machines = List.copyOf(machines);
        this.nodes = nodes;
        this.random = random;
        this.queue = tasks.queue("faults", Integer.MAX_VALUE);
        Set<FaultKind> drawn = EnumSet.noneOf(FaultKind.class);
        for (FaultKind kind : FaultKind.values()) {
            // A run draws nothing for the later kinds that it excludes, so that adding a kind keeps
            // the recorded seeds valid.
            boolean isDrawn = possible.contains(kind) || kind.compareTo(FaultKind.CLOCK_JUMP) <= 0;
            if (isDrawn && random.nextBoolean() && possible.contains(kind)) {
                drawn.add(kind);
            }
        }
        this.kinds = List.copyOf(drawn);
        this.meanGapMs = 300 * Math.pow(30, random.nextDouble());
        this.meanDurationMs = 50 * Math.pow(100, random.nextDouble());
        network.quality(drawQuality());
    }

    private LinkQuality drawQuality() {
        return new LinkQuality(
                random.nextLong(20_000, 3_000_000),
                (long) (20_000 * Math.pow(1000, random.nextDouble())),
                random.nextInt(3) == 0 ? random.nextDouble() * 0.05 : 0,
                random.nextInt(3) == 0 ? random.nextDouble() * 0.005 : 0);
    }

    /// Returns whether this run includes faults of the given kind.
    public boolean has(FaultKind kind) {
        return kinds.contains(kind);
    }

    /// Sets the listener that receives a description of each subsequent fault.
    public void notes(Consumer<String> notes) {
        this.notes = notes;
    }

    /// Sets the client machines. They keep running, but their links are subject to faults.
    public void clientMachines(List<SimMachine> clients) {
        clientMachines = List.copyOf(clients);
    }

    public void begin() {
        if (!kinds.isEmpty()) {
            next();
        }
    }

    /// Ends all faults: restores all links and disks, and restarts or resumes all nodes.
    public void heal() {
        healed = true;
        network.unblockAll();
        network.quality(LinkQuality.GOOD);
        for (SimMachine machine : machines) {
            machine.disk().cancelCrash();
            machine.disk().cancelFailures();
            machine.recoverDevices();
            recover(machine);
        }
        allMachines().forEach(machine -> machine.host().readDelayMs(0));
        notes.accept("healed");
    }

    private void next() {
        queue.schedule(
                drawMs(meanGapMs),
                () -> {
                    if (!healed) {
                        inject(kinds.get(random.nextInt(kinds.size())));
                        next();
                    }
                });
    }

    private long drawMs(double mean) {
        return (long) (-Math.log(1 - random.nextDouble()) * mean);
    }

    private void inject(FaultKind kind) {
        SimMachine victim = machines.get(random.nextInt(machines.size()));
        awaitingCatchUp &= !nodes.isFullyReplicated();
        if ((awaitingCatchUp || !nodes.toleratesCrashes()) && endsProcesses(kind)) {
            return;
        }
        notes.accept(kind + " " + victim);
        switch (kind) {
            case KILL -> {
                victim.kill();
                recoverLater(victim);
            }
            case CRASH_IN_CALL -> {
                if (victim.isRunning()) {
                    victim.disk().crashIn(random.nextLong(1, CALLS_TO_CRASH_MAX));
                }
                recoverLater(victim);
            }
            case SHUTDOWN -> {
                if (victim.isRunning() && !victim.process().isPaused()) {
                    nodes.shutDown(victim);
                }
                recoverLater(victim);
            }
            case DISK_ERROR -> {
                DiskCall[] calls = {DiskCall.WRITE, DiskCall.FORCE, DiskCall.READ, DiskCall.OPEN};
                victim.disk()
                        .fail(
                                calls[random.nextInt(calls.length)],
                                _ -> true,
                                random.nextInt(1, (int) CALLS_TO_CRASH_MAX),
                                DiskError.INPUT_OUTPUT);
                recoverLater(victim);
            }
            case LONE_POWER_CUT -> {
                if (nodes.isFullyReplicated()) {
                    awaitingCatchUp = true;
                    machines.forEach(machine -> machine.disk().cancelCrash());
                    victim.cutPower();
                    recoverLater(victim);
                }
            }
            case REPLACED_DISK -> {
                if (nodes.isFullyReplicated()) {
                    awaitingCatchUp = true;
                    for (SimMachine machine : machines) {
                        machine.disk().cancelCrash();
                        machine.disk().cancelFailures();
                    }
                    victim.cutPower();
                    nodes.replaceDisk(victim);
                    recoverLater(victim);
                }
            }
            case POWER_CUT -> {
                victim.cutPower();
                recoverLater(victim);
            }
            case POWER_CUT_OF_ALL -> {
                machines.forEach(SimMachine::cutPower);
                machines.forEach(this::recoverLater);
            }
            case PAUSE -> {
                victim.process().pause();
                recoverLater(victim);
            }
            case ISOLATE -> {
                List<SimMachine> others = allMachines();
                others.remove(victim);
                blockBoth(List.of(victim), others);
            }
            case SPLIT -> {
                List<SimMachine> one = new ArrayList<>();
                List<SimMachine> two = new ArrayList<>();
                allMachines().forEach(machine -> (random.nextBoolean() ? one : two).add(machine));
                blockBoth(one, two);
            }
            case ONE_WAY -> {
                List<SimMachine> others = allMachines();
                blockForAWhile(victim, others.get(random.nextInt(others.size())));
            }
            case CLOCK_JUMP -> victim.skewWallMs(random.nextLong(-JUMP_MS_MAX, JUMP_MS_MAX));
            case SLOW_DISK -> {
                SimDevice device = victim.device(ROOT);
                device.slowDown(
                        random.nextBoolean() ? 0 : random.nextLong(1, CALL_MS_MAX),
                        random.nextLong(1, FLUSH_MS_MAX));
                queue.schedule(drawMs(meanDurationMs), device::speedUp);
            }
            case STALLED_DISK -> {
                SimDevice device = victim.device(ROOT);
                device.stall();
                queue.schedule(Math.min(drawMs(meanDurationMs), STALL_MS_MAX), device::resume);
            }
            case SLOW_READER -> {
                List<SimMachine> all = allMachines();
                SimHost reader = all.get(random.nextInt(all.size())).host();
                reader.readDelayMs(random.nextLong(1, READ_DELAY_MS_MAX));
                queue.schedule(drawMs(meanDurationMs), () -> reader.readDelayMs(0));
            }
        }
    }

    private static boolean endsProcesses(FaultKind kind) {
        return switch (kind) {
            case KILL,
                    CRASH_IN_CALL,
                    SHUTDOWN,
                    DISK_ERROR,
                    LONE_POWER_CUT,
                    REPLACED_DISK,
                    POWER_CUT,
                    POWER_CUT_OF_ALL ->
                    true;
            case PAUSE, ISOLATE, SPLIT, ONE_WAY, CLOCK_JUMP, SLOW_DISK, STALLED_DISK, SLOW_READER ->
                    false;
        };
    }

    private List<SimMachine> allMachines() {
        List<SimMachine> all = new ArrayList<>(machines);
        all.addAll(clientMachines);
        return all;
    }

    private void blockBoth(List<SimMachine> one, List<SimMachine> two) {
        for (SimMachine a : one) {
            for (SimMachine b : two) {
                blockForAWhile(a, b);
                blockForAWhile(b, a);
            }
        }
    }

    private void blockForAWhile(SimMachine from, SimMachine to) {
        if (from.equals(to)) {
            return;
        }
        network.block(from.host(), to.host());
        queue.schedule(drawMs(meanDurationMs), () -> network.unblock(from.host(), to.host()));
    }

    private void recoverLater(SimMachine machine) {
        queue.schedule(
                drawMs(meanDurationMs),
                () -> {
                    if (!healed) {
                        recover(machine);
                    }
                });
    }

    private void recover(SimMachine machine) {
        if (!machine.isRunning()) {
            nodes.start(machine);
        } else if (machine.process().isPaused()) {
            machine.process().resume();
        }
    }
}
