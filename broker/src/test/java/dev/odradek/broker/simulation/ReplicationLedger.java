package dev.odradek.broker.simulation;

import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks the observed state of each partition and checks the replication invariants. After each
/// event it inspects the next broker in turn, and fully checks only the replicas that have changed.
final class ReplicationLedger {
    static final String LOG_REACHES_HIGH_WATERMARK = "LogReachesHighWatermark";
    static final String HIGH_WATERMARK_MONOTONE = "HighWatermarkMonotone";
    static final String ONE_LEADER_PER_EPOCH = "OneLeaderPerEpoch";
    static final String LEADER_COMPLETENESS = "LeaderCompleteness";
    static final String COMMITTED_EPOCHS_AGREE = "CommittedEpochsAgree";
    static final String COMMITTED_ON_ALL_IN_SYNC = "CommittedOnAllInSync";
    static final String COMMITTED_IS_FLUSHED = "CommittedIsFlushed";

    private final List<ClusterNode> nodes;
    private final Map<PartitionKey, PartitionFacts> facts = new HashMap<>();
    private int turn;

    private record PartitionKey(Uuid topicId, int partition) {}

    /// The state of a partition, combined from all its replicas.
    private static final class PartitionFacts {
        private long committed;
        private int newestEpoch = -1;
        private final Map<Integer, Integer> leaders = new HashMap<>();
        // The leader epoch of the last record below each high watermark.
        private final Map<Long, Integer> epochBefore = new HashMap<>();
    }

    /// The state of a replica at its last inspection.
    static final class ReplicaObservation {
        private long highWatermark;
        // The highest high watermark so far, and whether the log was empty when it last had it.
        private long peak;
        private boolean wasEmptyAtPeak;
        private @Nullable Leadership leadership;
        // The leader learned of a change before its metadata showed the ELR.
        private boolean lacksEligible;
        private int copies;
        // Logs may have been reopened since, and a reopened log does not know of all earlier
        // flushes.
        private boolean logsOpened;
    }

    ReplicationLedger(List<ClusterNode> nodes) {
        this.nodes = nodes;
    }

    /// Returns the highest high watermark that any replica has now or had at an earlier inspection.
    long committed(Uuid topicId, int partition) {
        PartitionFacts known = facts.get(new PartitionKey(topicId, partition));
        long committed = known == null ? 0 : known.committed;
        for (ClusterNode node : nodes) {
            for (Partition each : node.partitions()) {
                if (each.topicId().equals(topicId)
                        && each.topicPartition().partition() == partition) {
                    committed = Math.max(committed, each.log().highWatermark());
                }
            }
        }
        return committed;
    }

    /// Inspects the next broker.
    ///
    /// @throws ViolationException if an invariant does not hold
    void inspect() {
        turn = turn + 1 < nodes.size() ? turn + 1 : 0;
        ClusterNode node = nodes.get(turn);
        // A replica that is eligible to lead may come back without the records committed in the
        // meantime.
        int copies = 0;
        for (ClusterNode each : nodes) {
            copies += each.partitions().size();
        }
        for (Partition partition : node.partitions()) {
            ReplicaObservation seen = node.seen(partition);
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
                    highWatermark != seen.highWatermark || !leadership.equals(seen.leadership);
            if (changed || otherReplicasChanged(node, partition, seen, copies)) {
                seen.lacksEligible = false;
                seen.logsOpened = !changed || seen.copies != copies;
                seen.copies = copies;
                inspect(node, partition, seen, highWatermark);
                seen.highWatermark = highWatermark;
                seen.leadership = leadership;
            }
            if (highWatermark >= seen.peak) {
                seen.peak = highWatermark;
                seen.wasEmptyAtPeak = log.logStartOffset() == log.logEndOffset();
            }
        }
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
        PartitionFacts known =
                facts.computeIfAbsent(
                        new PartitionKey(
                                partition.topicId(), partition.topicPartition().partition()),
                        _ -> new PartitionFacts());
        PartitionLog log = partition.log();
        check(
                highWatermark >= seen.peak || isRestartingEmptyLog(partition, seen),
                HIGH_WATERMARK_MONOTONE,
                node,
                partition,
                "the high watermark fell from " + seen.peak + " to " + highWatermark);
        if (partition.leadership() instanceof Leading leading) {
            Integer leader = known.leaders.putIfAbsent(leading.epoch(), node.id);
            check(
                    leader == null || leader == node.id,
                    ONE_LEADER_PER_EPOCH,
                    node,
                    partition,
                    "node " + leader + " is the leader in the same epoch");
            if (leading.epoch() > known.newestEpoch) {
                known.newestEpoch = leading.epoch();
                check(
                        log.logEndOffset() >= known.committed,
                        LEADER_COMPLETENESS,
                        node,
                        partition,
                        "records are committed up to offset " + known.committed);
            }
            if (seen.leadership instanceof Leading) {
                if (leading.epoch() == known.newestEpoch) {
                    long committed = Math.max(known.committed, highWatermark);
                    checkInSync(node, partition, seen, leading, committed);
                } else if (highWatermark > seen.highWatermark) {
                    checkInSync(node, partition, seen, leading, highWatermark);
                }
            }
        }
        known.committed = Math.max(known.committed, highWatermark);
        // A tiered log that crashes while it restarts may claim remote records without epochs.
        if (highWatermark > log.localStartOffset()) {
            int epoch = log.epochs().epochForOffset(highWatermark - 1);
            Integer elsewhere = known.epochBefore.putIfAbsent(highWatermark, epoch);
            check(
                    elsewhere == null || elsewhere == epoch,
                    COMMITTED_EPOCHS_AGREE,
                    node,
                    partition,
                    "the record before offset "
                            + highWatermark
                            + " has epoch "
                            + epoch
                            + " in "
                            + log.epochs()
                            + ", but on another replica it has epoch "
                            + elsewhere);
        }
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
        if (registration == null) {
            seen.lacksEligible = true;
        } else {
            eligible.addAll(registration.elr());
        }
        for (ClusterNode node : nodes) {
            if (eligible.contains(node.id) && !node.lacksRecords()) {
                for (Partition copy : node.partitions()) {
                    if (isReplicaOf(copy, partition) && !isLater(copy, leading)) {
                        // An earlier process may have flushed these records after its checkpoint.
                        boolean wasCommittedEarlier =
                                partition.log().highWatermark() == seen.highWatermark
                                        && copy.log()
                                                .maintenance()
                                                .hasUnflushedFromEarlierProcess();
                        checkReplica(
                                node,
                                copy,
                                !seen.logsOpened && !wasCommittedEarlier,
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

    /// Whether a replica was removed and added again without this leader's knowledge, so that it is
    /// not the replica that the leader tracks.
    private static boolean isLater(Partition copy, Leading leading) {
        return copy.leadership().epoch() > leading.epoch();
    }

    /// Returns the partition's registration in the leader's metadata, or null if its partition
    /// epoch differs from the leader's.
    private static @Nullable PartitionRegistration registration(
            ClusterNode leader, Partition partition, Leading leading) {
        PartitionRegistration known =
                leader.image()
                        .topics()
                        .partition(partition.topicId(), partition.topicPartition().partition());
        return known != null && known.partitionEpoch() == leading.partitionEpoch() ? known : null;
    }

    private static void checkReplica(
            ClusterNode node,
            Partition copy,
            boolean knowsItsFlushes,
            Leading leading,
            long committed) {
        boolean complete = copy.log().logEndOffset() >= committed;
        if (!complete || (knowsItsFlushes && copy.log().awaitsFlush(committed))) {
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

    private static void check(
            boolean holds, String invariant, ClusterNode node, Partition partition, String detail) {
        if (!holds) {
            throw new ViolationException(
                    invariant,
                    "%s has %s with log end offset %d as %s; %s",
                    node,
                    partition.topicPartition(),
                    partition.log().logEndOffset(),
                    partition.leadership(),
                    detail);
        }
    }
}
