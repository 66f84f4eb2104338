package dev.odradek.broker.simulation.invariant;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the replication invariants. After each step it inspects the node that has run, and fully
/// checks only the replicas that have changed. After a loss that [Durability] permits, it continues
/// from the records that are left.
public final class ReplicationLedger {
    public static final NamedInvariant LOG_REACHES_HIGH_WATERMARK =
            NamedInvariant.of("LogReachesHighWatermark");
    public static final NamedInvariant HIGH_WATERMARK_MONOTONE =
            NamedInvariant.of("HighWatermarkMonotone");
    public static final NamedInvariant ONE_LEADER_PER_EPOCH =
            NamedInvariant.of("OneLeaderPerEpoch");
    public static final NamedInvariant LEADER_COMPLETENESS =
            NamedInvariant.of("LeaderCompleteness");
    public static final NamedInvariant COMMITTED_EPOCHS_AGREE =
            NamedInvariant.of("CommittedEpochsAgree");
    public static final NamedInvariant COMMITTED_ON_ALL_IN_SYNC =
            NamedInvariant.of("CommittedOnAllInSync");
    public static final NamedInvariant COMMITTED_IS_FLUSHED =
            NamedInvariant.of("CommittedIsFlushed");

    private static final int NOT_COMMITTED = Integer.MIN_VALUE;

    private final List<ClusterNode> nodes;
    private final Durability durability;
    private final Set<ClusterNode> withoutEpochFiles = new HashSet<>();
    private final Map<ClusterNode, NodeObservation> observations = new IdentityHashMap<>();
    // The checks of the last step that had to wait for the inspections of the workloads.
    private final List<Runnable> deferredChecks = new ArrayList<>();

    /// The state of a node at its last inspection.
    private static final class NodeObservation {
        private final Map<Partition, ReplicaObservation> replicas = new IdentityHashMap<>();
        private final Map<PartitionDurability, ReplicaTail> tails = new IdentityHashMap<>();
        private @Nullable SimProcess process;
        private long steps;
        private int powerCuts;
        private int diskReplacements;
        private boolean hasEnded;
    }

    /// The state of a replica at its last inspection.
    private static final class ReplicaObservation {
        private final PartitionDurability known;
        private final ReplicaTail tail;
        private long logStart;
        private long localStart;
        private long logEnd;
        private long highWatermark;
        private long committed;
        // The highest high watermark so far, and the state of the log when it last had it.
        private long peak;
        private LeaderEpochs epochsAtPeak = LeaderEpochs.EMPTY;
        private boolean wasEmptyAtPeak;
        private @Nullable Leadership leadership;
        // The leader learned of a change before its metadata showed the ELR.
        private boolean lacksEligible;
        private int copies;
        // Logs may have been reopened since, and a reopened log does not know of all earlier
        // flushes.
        private boolean logsOpened;

        ReplicaObservation(PartitionDurability known, ReplicaTail tail) {
            this.known = known;
            this.tail = tail;
        }
    }

    public ReplicationLedger(List<ClusterNode> nodes) {
        this.nodes = nodes;
        this.durability = new Durability(nodes);
    }

    public void onEpochFilesDeleted(ClusterNode node) {
        withoutEpochFiles.add(node);
    }

    public Durability durability() {
        return durability;
    }

    /// See [Durability#committed].
    public long committed(Uuid topicId, int partition) {
        return durability.committed(topicId, partition);
    }

    /// Must be called after each step.
    ///
    /// @throws ViolationException if an invariant does not hold
    public void inspect() {
        deferredChecks.forEach(Runnable::run);
        deferredChecks.clear();
        durability.inspectBalancers();
        for (ClusterNode node : nodes) {
            NodeObservation seen = observations.computeIfAbsent(node, _ -> new NodeObservation());
            inspectProcess(node, seen);
            if (seen.powerCuts != node.machine.disk().powerCuts()) {
                seen.powerCuts = node.machine.disk().powerCuts();
                durability.onPowerCut(node);
            }
            if (seen.diskReplacements != node.diskReplacements()) {
                seen.diskReplacements = node.diskReplacements();
                durability.onDiskReplaced(node);
            }
        }
    }

    private void inspectProcess(ClusterNode node, NodeObservation seen) {
        SimProcess process = node.machine.process();
        if (!process.equals(seen.process)) {
            seen.process = process;
            seen.replicas.clear();
            seen.tails.values().forEach(ReplicaTail::onProcessStart);
        } else if (seen.hasEnded || (seen.steps == process.steps() && !process.hasEnded())) {
            return;
        }
        seen.steps = process.steps();
        seen.hasEnded = process.hasEnded();
        durability.onImage(node.lastImage());
        if (seen.hasEnded) {
            // A replica may have responded or fetched in the step in which it crashed.
            for (Partition partition : node.lastPartitions()) {
                ReplicaObservation last = observation(node, seen, partition);
                followLeader(node, partition, last);
                last.known.exposure.onLogEnd(node.id, partition.log().logEndOffset());
            }
        } else {
            inspectReplicas(node, seen);
        }
    }

    private ReplicaObservation observation(
            ClusterNode node, NodeObservation observed, Partition partition) {
        ReplicaObservation seen = observed.replicas.get(partition);
        if (seen == null) {
            PartitionDurability known = durability.of(partition);
            ReplicaTail tail =
                    observed.tails.computeIfAbsent(
                            known, _ -> new ReplicaTail(node, known, partition.log()));
            seen = new ReplicaObservation(known, tail);
            observed.replicas.put(partition, seen);
        }
        return seen;
    }

    private void followLeader(ClusterNode node, Partition partition, ReplicaObservation seen) {
        PartitionLog log = partition.log();
        if (partition.leadership() instanceof Leading leading
                && (seen.logEnd != log.logEndOffset()
                        || seen.highWatermark != log.highWatermark()
                        || seen.logStart != log.logStartOffset()
                        || seen.localStart != log.localStartOffset()
                        || !Objects.equals(leading, seen.leadership))) {
            seen.logStart = log.logStartOffset();
            seen.localStart = log.localStartOffset();
            seen.logEnd = log.logEndOffset();
            if (seen.known.lineage.term(leading.epoch()) instanceof Lineage.Term term
                    && term.leaderId != node.id) {
                check(
                        false,
                        ONE_LEADER_PER_EPOCH,
                        node,
                        partition,
                        "node " + term.leaderId + " is the leader in the same epoch");
            }
            durability.onLeader(seen.known, node, log, leading);
        }
    }

    private void inspectReplicas(ClusterNode node, NodeObservation observed) {
        // A replica that is eligible to lead may come back without the records committed in the
        // meantime.
        int copies = 0;
        for (ClusterNode each : nodes) {
            copies += each.partitions().size();
        }
        for (Partition partition : node.partitions()) {
            ReplicaObservation seen = observation(node, observed, partition);
            followLeader(node, partition, seen);
            PartitionLog log = partition.log();
            long highWatermark = log.highWatermark();
            // Runs after every step, so the message is built only for a violation.
            if (log.logEndOffset() < highWatermark) {
                check(
                        false,
                        LOG_REACHES_HIGH_WATERMARK,
                        node,
                        partition,
                        "records are committed up to offset " + highWatermark);
            }
            Leadership leadership = partition.leadership();
            boolean changed =
                    highWatermark != seen.highWatermark
                            || !Objects.equals(leadership, seen.leadership);
            if (changed || otherReplicasChanged(node, partition, seen, copies)) {
                seen.lacksEligible = false;
                seen.logsOpened = !changed || seen.copies != copies;
                seen.copies = copies;
                inspect(node, partition, seen, highWatermark);
                seen.highWatermark = highWatermark;
                seen.committed = seen.known.lineage.committed();
                seen.leadership = leadership;
            }
            if (highWatermark >= seen.peak) {
                seen.peak = highWatermark;
                seen.epochsAtPeak = log.epochs();
                seen.wasEmptyAtPeak = log.logStartOffset() == log.logEndOffset();
            }
            seen.tail.inspect(partition);
            if (log.logStartOffset() > seen.known.deleted.retainedFrom()) {
                onUnexplainedLogStart(node, log, seen.known);
            }
        }
    }

    /// Looks for a cause, and leaves it to the workloads to report one that only they can judge.
    private void onUnexplainedLogStart(
            ClusterNode node, PartitionLog log, PartitionDurability known) {
        DeletedPrefix deleted = known.deleted;
        long logStart = log.logStartOffset();
        if (known.name.topic().equals(InternalTopics.SHARE_GROUP_STATE)) {
            long neededFrom = ShareStateLog.neededFrom(node, log, deleted.retainedFrom());
            deleted.discardBefore(Math.min(logStart, neededFrom));
        }
        deferredChecks.add(() -> deleted.checkLogStart(known.name, node.id, logStart));
    }

    /// Whether an empty follower has restarted its log and has not committed a record since. If the
    /// leader's log starts inside a batch, the follower restarts at the base offset of that batch
    /// in order to append it. Its high watermark covers no record before or after that restart, and
    /// must be back at its peak as soon as it covers one.
    private static boolean isRestartingEmptyLog(Partition partition, ReplicaObservation seen) {
        return seen.wasEmptyAtPeak
                && !(partition.leadership() instanceof Leading)
                && partition.log().highWatermark() == partition.log().logStartOffset();
    }

    /// Whether the replicas that a leader relies on may have changed although the leader itself has
    /// not.
    private static boolean otherReplicasChanged(
            ClusterNode node, Partition partition, ReplicaObservation seen, int copies) {
        return partition.leadership() instanceof Leading leading
                && (seen.copies != copies
                        || (seen.lacksEligible && registration(node, partition, leading) != null));
    }

    private void inspect(
            ClusterNode node, Partition partition, ReplicaObservation seen, long highWatermark) {
        PartitionDurability known = seen.known;
        PartitionLog log = partition.log();
        if (highWatermark < seen.peak && mayHaveFallen(node, partition, seen)) {
            seen.peak = highWatermark;
        }
        check(
                highWatermark >= seen.peak
                        || Exemption.EMPTY_LOG_RESTARTS.appliesIf(
                                isRestartingEmptyLog(partition, seen)),
                HIGH_WATERMARK_MONOTONE,
                node,
                partition,
                "the high watermark fell from " + seen.peak + " to " + highWatermark);
        if (partition.leadership() instanceof Leading leading
                && seen.leadership instanceof Leading) {
            if (leading.epoch() == requireNonNull(known.lineage.newest()).epoch) {
                checkInSync(node, partition, seen, leading, known.lineage.committed());
            } else if (highWatermark > seen.highWatermark) {
                checkInSync(node, partition, seen, leading, highWatermark);
            }
        }
        if (highWatermark > log.logStartOffset()
                && !isStartInterrupted(node, partition)
                && !Exemption.EPOCH_FILE_DELETED.appliesIf(
                        highWatermark <= log.localStartOffset()
                                && withoutEpochFiles.contains(node))) {
            int epoch = log.epochs().epochForOffset(highWatermark - 1);
            int expected =
                    highWatermark <= known.lineage.committed()
                            ? known.lineage.epochAt(highWatermark - 1)
                            : NOT_COMMITTED;
            if (epoch != expected
                    && !Exemption.COMPACTED_BEFORE_COPY.appliesIf(
                            expected != NOT_COMMITTED
                                    && epoch < expected
                                    && isHighWatermarkInGap(node, log))
                    && !Exemption.DELETED_RECORD_WITHOUT_EPOCH.appliesIf(
                            epoch == -1
                                    && expected != NOT_COMMITTED
                                    && isDeletedWithoutEpoch(known.deleted, log, highWatermark - 1))
                    && !Exemption.PERMITTED_LOSS.appliesIf(
                            known.isLostRecord(highWatermark - 1, epoch))) {
                check(
                        false,
                        COMMITTED_EPOCHS_AGREE,
                        node,
                        partition,
                        "the record before its high watermark %d has epoch %d in %s, but %s"
                                .formatted(
                                        highWatermark,
                                        epoch,
                                        log.epochs(),
                                        expected == NOT_COMMITTED
                                                ? "no leader has committed it"
                                                : "it was committed in epoch " + expected));
            }
        }
    }

    /// Whether the replica's high watermark has a permitted reason to be below its peak.
    private static boolean mayHaveFallen(
            ClusterNode node, Partition partition, ReplicaObservation seen) {
        PartitionDurability known = seen.known;
        long highWatermark = partition.log().highWatermark();
        return Exemption.PERMITTED_LOSS.appliesIf(
                        known.isLostRecord(
                                seen.peak - 1, seen.epochsAtPeak.epochForOffset(seen.peak - 1)))
                || Exemption.COMPACTED_COPY_RESTARTS.appliesIf(
                        known.mayRestartCopy(node.id, partition.log()))
                || Exemption.CUT_BEFORE_DAMAGE.appliesIf(
                        !partition.mayBeInSync()
                                && known.exposure.isImpairedBefore(node.id, highWatermark + 1))
                || Exemption.LEADER_HAS_WRONG_EPOCH.appliesIf(
                        known.mayObeyWrongEpoch(partition, highWatermark, seen.peak, seen.peak));
    }

    private static boolean isDeletedWithoutEpoch(
            DeletedPrefix deleted, PartitionLog log, long offset) {
        return deleted.mayBeRevived(offset)
                || offset < Math.min(deleted.retainedFrom(), log.localStartOffset());
    }

    private static boolean isStartInterrupted(ClusterNode node, Partition partition) {
        PartitionLog log = partition.log();
        if (log.logEndOffset() > log.localStartOffset()
                || log.epochs().epochForOffset(log.logEndOffset() - 1) >= 0) {
            return false;
        }
        PartitionRegistration known = registration(node, partition);
        return Exemption.INTERRUPTED_REMOTE_START.appliesIf(
                known == null || !(known.isr().contains(node.id) || known.elr().contains(node.id)));
    }

    /// Checks that every replica in the ISR or ELR has all committed records, as durably as
    /// configured.
    private void checkInSync(
            ClusterNode leader,
            Partition partition,
            ReplicaObservation seen,
            Leading leading,
            long committed) {
        Set<Integer> eligible = new LinkedHashSet<>(leading.isr());
        PartitionRegistration registration = registration(leader, partition, leading);
        if (registration == null
                || Exemption.MINIMUM_ISR_BEFORE_IMAGE.appliesIf(
                        !registration.elr().isEmpty()
                                && seen.known.isAheadOfImage(partition.log()))) {
            seen.lacksEligible = true;
        } else {
            // Another node may already have published the image that clears the ELR.
            registration.elr().stream().filter(seen.known::isEligible).forEach(eligible::add);
        }
        for (ClusterNode node : nodes) {
            if (eligible.contains(node.id)) {
                for (Partition copy : node.partitions()) {
                    if (isReplicaOf(copy, partition)
                            && !isLater(copy, leading)
                            && !isOldCopy(node, copy, leader)) {
                        // An earlier process may have flushed these records after its checkpoint.
                        boolean wasCommittedEarlier =
                                (partition.log().highWatermark() == seen.highWatermark
                                                || committed <= seen.committed)
                                        && copy.log()
                                                .maintenance()
                                                .hasUnflushedFromEarlierProcess();
                        checkReplica(
                                node,
                                copy,
                                !seen.logsOpened && !wasCommittedEarlier,
                                seen.known.exposure,
                                leading,
                                committed);
                    }
                }
            }
        }
    }

    private static boolean isReplicaOf(Partition copy, Partition of) {
        return copy.topicId().equals(of.topicId())
                && copy.topicPartition().equals(of.topicPartition());
    }

    private static boolean isOldCopy(ClusterNode node, Partition copy, ClusterNode leader) {
        if (node.isServing()) {
            return false;
        }
        var known = registration(leader, copy);
        Uuid assigned = known == null ? null : known.directory(node.id);
        Uuid actual = node.directoryId(requireNonNull(copy.log().directory().getParent()));
        return Exemption.OLD_COPY_BEFORE_REGISTRATION.appliesIf(
                !actual.equals(assigned)
                        && node.logDirs().stream()
                                .filter(node::hasHadDiskTrouble)
                                .map(node::directoryId)
                                .anyMatch(each -> each.equals(assigned)));
    }

    /// Whether a replica was removed and added again without this leader's knowledge, so that it is
    /// not the replica that the leader tracks.
    private static boolean isLater(Partition copy, Leading leading) {
        return copy.leadership().epoch() > leading.epoch();
    }

    private static @Nullable PartitionRegistration registration(
            ClusterNode node, Partition partition) {
        return node.image()
                .topics()
                .partition(partition.topicId(), partition.topicPartition().partition());
    }

    /// Returns the partition's registration in the leader's metadata, or null if its partition
    /// epoch differs from the leader's.
    private static @Nullable PartitionRegistration registration(
            ClusterNode leader, Partition partition, Leading leading) {
        PartitionRegistration known = registration(leader, partition);
        return known != null && known.partitionEpoch() == leading.partitionEpoch() ? known : null;
    }

    private static void checkReplica(
            ClusterNode node,
            Partition copy,
            boolean knowsItsFlushes,
            Exposure exposure,
            Leading leading,
            long committed) {
        boolean complete = copy.log().logEndOffset() >= committed;
        boolean holds = complete && !(knowsItsFlushes && lacksFlush(node, copy.log(), committed));
        if (!holds
                && !Exemption.IMPAIRED_REPLICA.appliesIf(
                        exposure.hasLostBefore(node.id, committed))) {
            check(
                    false,
                    complete ? COMMITTED_IS_FLUSHED : COMMITTED_ON_ALL_IN_SYNC,
                    node,
                    copy,
                    "records are committed up to offset "
                            + committed
                            + " with this replica eligible under "
                            + leading);
        }
    }

    /// Fewer than `flush.messages` records may be committed before their flush becomes due. Only
    /// the disk knows of a flush that an earlier process has not checkpointed.
    private static boolean lacksFlush(ClusterNode node, PartitionLog log, long committed) {
        return log.awaitsFlush(committed)
                && committed - log.recoveryPoint() >= log.config().flush().messages()
                && !ReplicaFiles.isDurable(node.machine.disk(), log, committed - 1);
    }

    private static void check(
            boolean holds,
            NamedInvariant invariant,
            ClusterNode node,
            Partition partition,
            String detail) {
        if (!holds) {
            throw new ViolationException(
                    invariant,
                    "%s has %s with offsets %d until %d as %s; %s",
                    node,
                    partition.topicPartition(),
                    partition.log().logStartOffset(),
                    partition.log().logEndOffset(),
                    partition.leadership(),
                    detail);
        }
    }

    private static boolean isHighWatermarkInGap(ClusterNode node, PartitionLog log) {
        List<Long> batchEnds = new ArrayList<>();
        ReplicaFiles.scan(
                node.machine.disk(),
                log,
                0,
                log.highWatermark(),
                batch -> batchEnds.add(batch.nextOffset()));
        return log.config().compaction().enabled() && !batchEnds.contains(log.highWatermark());
    }
}
