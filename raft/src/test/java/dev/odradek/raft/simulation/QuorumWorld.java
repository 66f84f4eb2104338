package dev.odradek.raft.simulation;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.NotLeaderException;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.MetadataFileException;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.FaultSwarm;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// A seeded simulation of one to five voters and up to two observers. After a period of faults, the
/// cluster is healed and must replicate new records within a deadline.
final class QuorumWorld {
    static final String CLUSTER_ID = "AAAAAAAAAAAAAAAAAAAAAQ";
    static final NamedInvariant PROGRESS = NamedInvariant.of("ProgressWhenHealed");

    /// No replica finds its log or snapshots corrupt or inconsistent with each other.
    static final NamedInvariant FILES_INTACT = NamedInvariant.of("MetadataFilesIntact");

    private static final long FAULTS_MS = 60_000;
    private static final long PROGRESS_MS_MAX = 30_000;
    private static final int SETTINGS = 60;
    private static final int RESIGNATIONS = 30;
    private static final int DAMAGES = 30;
    // Pending records are written as one batch, which must fit in the smallest segment.
    private static final int MAX_UNWRITTEN_RECORDS = 20;

    private final SplittableRandom workload;
    final SimTasks tasks;
    final SimNetwork network;
    final Ledger ledger = new Ledger();
    final QuorumChecks checks = new QuorumChecks(ledger);
    final CatchUpCheck catchUps = new CatchUpCheck();
    final LateReads lateReads;
    final FileDamage damage;
    final boolean hasDamage;
    final List<Replica> replicas = new ArrayList<>();
    final VoterSet voters;
    final int segmentBytes;
    final long retentionBytes;
    private final TaskQueue clients;
    private final FaultSwarm faults;
    private final boolean hasLateReads;

    QuorumWorld(long seed) {
        var root = new SplittableRandom(seed);
        this.tasks = new SimTasks(new SimClock(), root.split());
        this.network = new SimNetwork(tasks, root.split());
        this.workload = root.split();
        this.clients = tasks.queue("clients", Integer.MAX_VALUE);
        SplittableRandom shape = root.split();
        int voterCount = 1 + shape.nextInt(5);
        int observerCount = shape.nextInt(3);
        this.segmentBytes = 16_384 << shape.nextInt(4);
        this.retentionBytes = shape.nextBoolean() ? segmentBytes : -1;
        List<VoterNode> all = new ArrayList<>();
        for (int id = 1; id <= voterCount; id++) {
            all.add(VoterNode.ofStatic(id, Replica.endpoint(id)));
        }
        this.voters = new VoterSet(all);
        for (int id = 1; id <= voterCount + observerCount; id++) {
            var machine =
                    new SimMachine(
                            tasks,
                            network,
                            "node" + id,
                            root.split(),
                            shape.nextInt(4) == 0 ? MetadataOrder.ANY : MetadataOrder.JOURNALLED);
            replicas.add(new Replica(this, id, id <= voterCount, machine, root.split()));
        }
        this.faults =
                new FaultSwarm(
                        tasks,
                        network,
                        replicas.stream().map(replica -> replica.machine).toList(),
                        EnumSet.complementOf(
                                EnumSet.of(
                                        FaultKind.SHUTDOWN,
                                        FaultKind.DISK_ERROR,
                                        FaultKind.NEW_MOUNT,
                                        FaultKind.DAMAGED_FILE,
                                        FaultKind.SLOW_DISK,
                                        FaultKind.STALLED_DISK,
                                        FaultKind.SLOW_READER,
                                        FaultKind.REPLACED_DISK)),
                        this::start,
                        root.split());
        this.lateReads = new LateReads(root.split());
        this.hasLateReads = hasLateReads(seed);
        this.damage = new FileDamage(root.split());
        this.hasDamage = mayHaveDamage(seed) && voterCount >= 3;
    }

    /// Whether this seed has [FileDamage], provided that it has enough voters.
    static boolean mayHaveDamage(long seed) {
        return seed % 8 == 6;
    }

    /// Whether the leaders of this seed have [LateReads], and resign at random times.
    static boolean hasLateReads(long seed) {
        return seed % 8 == 5;
    }

    /// Reports all further faults and frames to `lines`.
    void trace(Consumer<String> lines) {
        faults.notes(line -> lines.accept("---- " + line));
        network.trace(lines);
    }

    private void start(SimMachine machine) {
        for (Replica replica : replicas) {
            if (replica.machine.equals(machine)) {
                replica.start();
            }
        }
    }

    /// @throws ViolationException if an invariant is violated
    void run() {
        try {
            runWithFaultsAndHeal();
        } catch (RuntimeException e) {
            throw asViolation(e);
        }
    }

    /// Maps a failure of a replica's own checks, which run before the simulation's, to the
    /// corresponding invariant.
    private static RuntimeException asViolation(RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof MetadataFileException || cause instanceof NoSuchFileException) {
                return ViolationException.causedBy(
                        String.valueOf(cause.getMessage())
                                        .contains("that the quorum's leader lacks")
                                ? QuorumChecks.NO_TRUNCATION_BELOW_HIGH_WATERMARK
                                : FILES_INTACT,
                        cause);
            }
        }
        return failure;
    }

    private void runWithFaultsAndHeal() {
        replicas.forEach(Replica::start);
        scheduleAppend(workload.nextLong(5, 500));
        scheduleSnapshot(workload.nextLong(500, 20_000));
        faults.begin();
        if (hasLateReads) {
            lateReads.begin();
            scheduleResignations();
        }
        if (hasDamage) {
            scheduleDamage();
        }
        tasks.runUntil(this::checkInvariants, FAULTS_MS);
        faults.heal();
        lateReads.heal();
        long goal = ledger.end() + 1;
        boolean progress =
                tasks.runUntil(
                        () -> {
                            checkInvariants();
                            return replicas.stream()
                                    .allMatch(r ->
                                            r.isRunning()
                                                    && r.knowsLeader()
                                                    && r.state.endOffset() > goal);
                        },
                        PROGRESS_MS_MAX);
        ViolationException.check(
                progress,
                PROGRESS,
                "not all replicas received new records within %d ms after the last fault",
                PROGRESS_MS_MAX);
        tasks.runUntil(() -> checkInvariants() || damage.isRepaired(), PROGRESS_MS_MAX);
        damage.checkRepaired();
    }

    /// Checks all invariants.
    ///
    /// @return always false, so that `runUntil` continues
    private boolean checkInvariants() {
        for (Replica replica : replicas) {
            if (replica.isRunning()) {
                checks.check(replica);
                catchUps.check(replica);
                damage.check(replica);
            }
        }
        return false;
    }

    private void scheduleAppend(long meanGapMs) {
        clients.schedule(
                workload.nextLong(2 * meanGapMs),
                () -> {
                    for (Replica replica : replicas) {
                        if (replica.isRunning() && replica.state.leads()) {
                            append(replica);
                        }
                    }
                    scheduleAppend(meanGapMs);
                });
    }

    private void append(Replica leader) {
        MetadataQuorum quorum = Objects.requireNonNull(leader.quorum);
        long end = Objects.requireNonNull(leader.store).end().offset();
        if (quorum.nextAppendOffset() - end > MAX_UNWRITTEN_RECORDS) {
            return;
        }
        List<VersionedRecord> records = new ArrayList<>();
        for (int i = workload.nextInt(5); i >= 0; i--) {
            String name = "setting" + workload.nextInt(SETTINGS);
            records.add(StateMachine.setting(name, "value" + workload.nextInt()));
        }
        try {
            quorum.append(leader.state.leadsInEpoch(), records);
        } catch (NotLeaderException e) {
            // The state machine has not been notified of the leader change yet.
        }
    }

    private void scheduleResignations() {
        for (int i = 0; i < RESIGNATIONS; i++) {
            clients.schedule(
                    workload.nextLong(FAULTS_MS), () -> replicas.forEach(Replica::resignIfLeader));
        }
    }

    private void scheduleDamage() {
        for (int i = 0; i < DAMAGES; i++) {
            Replica replica = replicas.get(workload.nextInt(replicas.size()));
            clients.schedule(workload.nextLong(FAULTS_MS), () -> damage.maybeDamage(replica));
        }
    }

    private void scheduleSnapshot(long meanGapMs) {
        clients.schedule(
                workload.nextLong(2 * meanGapMs),
                () -> {
                    Replica replica = replicas.get(workload.nextInt(replicas.size()));
                    if (replica.isRunning()) {
                        replica.state.writeSnapshot();
                    }
                    scheduleSnapshot(meanGapMs);
                });
    }

    /// Returns a hash of the run that depends only on the seed.
    long traceHash() {
        long hash = network.traceHash();
        for (Replica replica : replicas) {
            hash = hash * 31 + replica.machine.disk().traceHash();
        }
        return hash * 31 + tasks.steps();
    }
}
