package dev.odradek.sim;

import dev.odradek.base.task.TaskQueue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Injects faults into the machines of one run. The fault kinds, their frequency and their duration
/// are drawn once per run, so that each seed tests a different mix.
public final class FaultSwarm {
    private static final long CALLS_TO_CRASH_MAX = 40;
    private static final long CALLS_TO_STRIKE_MAX = 5;
    private static final long JUMP_MS_MAX = 3_600_000;
    private static final Path ROOT = Path.of("/");
    private static final long CALL_MS_MAX = 30;
    private static final long FLUSH_MS_MAX = 300;
    // Beyond the default of log.dir.failure.timeout.ms.
    private static final long LONG_STALL_MS = 40_000;
    private static final int STALLS_PER_LONG_STALL = 12;
    private static final long READ_DELAY_MS_MAX = 1_000;

    private final SimNetwork network;
    private final List<SimMachine> machines;
    private final Nodes nodes;
    // Machines that are subject only to network faults.
    private List<SimMachine> clientMachines = List.of();
    private final RandomGenerator random;
    private final TaskQueue queue;
    private final Set<FaultKind> possible;
    private final List<FaultKind> kinds;
    private final Set<FaultKind> injected = EnumSet.noneOf(FaultKind.class);
    private final Map<FaultKind, Predicate<SimMachine>> delegates = new EnumMap<>(FaultKind.class);
    private double meanGapMs;
    private double meanDurationMs;
    private Predicate<FaultKind> isWanted = _ -> true;
    private boolean healed;

    private Consumer<String> notes = _ -> {};

    /// The nodes that run on the machines.
    public interface Nodes {
        /// Restarts the node of a machine.
        void start(SimMachine machine);

        /// Shuts the node down gracefully, then ends its process.
        default void shutDown(SimMachine machine) {
            machine.kill();
        }

        /// Returns the directories of a machine that are on separate devices.
        default List<Path> directories(SimMachine machine) {
            return List.of(ROOT);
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
        this.possible = Set.copyOf(possible);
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
        this.kinds = new ArrayList<>(drawn);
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

    /// Returns the kinds that have been injected so far.
    public Set<FaultKind> injected() {
        return Collections.unmodifiableSet(injected);
    }

    /// Leaves one kind of fault to code that knows the nodes' data. The swarm restarts the machine
    /// later.
    ///
    /// @param injector returns whether it has injected the fault
    public void delegate(FaultKind kind, Predicate<SimMachine> injector) {
        delegates.put(kind, injector);
    }

    /// Sets the listener that receives a description of each subsequent fault.
    public void notes(Consumer<String> notes) {
        this.notes = notes;
    }

    /// Sets the client machines. They keep running, but their links are subject to faults.
    public void clientMachines(List<SimMachine> clients) {
        clientMachines = List.copyOf(clients);
    }

    /// Limits the mean time between two faults, and makes about a third of them of one kind.
    public void concentrateOn(FaultKind kind, long meanGapMsMax) {
        kinds.addAll(Collections.nCopies(1 + kinds.size() / 3, kind));
        meanGapMs = Math.min(meanGapMs, meanGapMsMax);
    }

    /// Makes faults more frequent and shorter by a factor, for a run with shorter timeouts.
    public void speedUp(int factor) {
        meanGapMs /= factor;
        meanDurationMs /= factor;
    }

    /// Skips each later fault of the timer or of [#strike] whose kind `filter` rejects.
    public void filter(Predicate<FaultKind> filter) {
        isWanted = filter;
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
        boolean _ = offer(kind, victim, CALLS_TO_CRASH_MAX);
    }

    /// Injects a fault now, in addition to those of the timer. A crash or an error in a disk call
    /// hits one of the very next calls.
    ///
    /// @return false if the run does not allow the kind, or its delegate has declined
    public boolean strike(FaultKind kind, SimMachine victim) {
        return possible.contains(kind) && offer(kind, victim, CALLS_TO_STRIKE_MAX);
    }

    private boolean offer(FaultKind kind, SimMachine victim, long callsMax) {
        if (!isWanted.test(kind)) {
            return false;
        }
        Predicate<SimMachine> delegate = delegates.get(kind);
        if (delegate == null) {
            inject(kind, victim, callsMax);
            return true;
        }
        if (!delegate.test(victim)) {
            return false;
        }
        note(kind, victim);
        recoverLater(victim);
        return true;
    }

    private void note(FaultKind kind, SimMachine victim) {
        injected.add(kind);
        notes.accept(kind + " " + victim);
    }

    /// Injects one more fault now, without its delegate.
    public void inject(FaultKind kind, SimMachine victim) {
        inject(kind, victim, CALLS_TO_CRASH_MAX);
    }

    private void inject(FaultKind kind, SimMachine victim, long callsMax) {
        note(kind, victim);
        switch (kind) {
            case KILL -> {
                victim.kill();
                recoverLater(victim);
            }
            case CRASH_IN_CALL -> {
                if (victim.isRunning()) {
                    victim.disk().crashIn(random.nextLong(1, callsMax));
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
                                random.nextInt(1, (int) callsMax),
                                DiskError.INPUT_OUTPUT);
                recoverLater(victim);
            }
            case NEW_MOUNT -> {
                victim.kill();
                victim.disk().remount();
                recoverLater(victim);
            }
            case REPLACED_DISK, DAMAGED_FILE ->
                    throw new IllegalStateException(kind + " has no delegate");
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
            case SLOW_DISK -> slowDown(someDevices(victim));
            case STALLED_DISK -> stall(someDevices(victim));
            case SLOW_READER -> {
                List<SimMachine> all = allMachines();
                SimHost reader = all.get(random.nextInt(all.size())).host();
                reader.readDelayMs(random.nextLong(1, READ_DELAY_MS_MAX));
                queue.schedule(drawMs(meanDurationMs), () -> reader.readDelayMs(0));
            }
        }
    }

    private List<SimDevice> someDevices(SimMachine machine) {
        List<SimDevice> all = nodes.directories(machine).stream().map(machine::device).toList();
        return random.nextBoolean() ? all : List.of(all.get(random.nextInt(all.size())));
    }

    private void slowDown(List<SimDevice> devices) {
        long callMs = random.nextBoolean() ? 0 : random.nextLong(1, CALL_MS_MAX);
        long flushMs = random.nextLong(1, FLUSH_MS_MAX);
        devices.forEach(device -> device.slowDown(callMs, flushMs));
        queue.schedule(drawMs(meanDurationMs), () -> devices.forEach(SimDevice::speedUp));
    }

    private void stall(List<SimDevice> devices) {
        devices.forEach(SimDevice::stall);
        queue.schedule(
                random.nextInt(STALLS_PER_LONG_STALL) == 0 ? LONG_STALL_MS : drawMs(meanDurationMs),
                () -> devices.forEach(SimDevice::resume));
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
