package dev.odradek.broker.simulation.invariant;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// The end of one broker's copy of a partition, across its processes.
public final class ReplicaTail {
    /// Neither replication nor recovery removes a record from the end of a log if the leader has
    /// that record too. Recovery is measured against the intact batches that it finds.
    public static final NamedInvariant NO_NEEDLESS_TRUNCATION =
            NamedInvariant.of("NoNeedlessTruncation");

    private final ClusterNode node;
    private final PartitionDurability known;

    // The replica at its last inspection.
    private PartitionLog log;
    private LeaderEpochs epochs = LeaderEpochs.EMPTY;
    private long localStart;
    private long end;
    private long highWatermark;
    // The leader epoch that the replica had when its end last changed.
    private int leaderEpoch;

    ReplicaTail(ClusterNode node, PartitionDurability known, PartitionLog log) {
        this.node = node;
        this.known = known;
        this.log = log;
    }

    /// Reads what the last process and the faults have left. Must be called before recovery.
    void onProcessStart() {
        long intactEnd =
                ReplicaFiles.intactEnd(
                        node.machine.disk(), log.directory(), known.lineage::epochAt);
        end = Math.min(end, intactEnd);
    }

    /// @throws ViolationException if the log has become shorter without need
    void inspect(Partition replica) {
        PartitionLog current = replica.log();
        int currentEpoch = replica.leadership().epoch();
        if (current.logEndOffset() < end) {
            checkTruncation(replica, currentEpoch);
        } else if (current.logEndOffset() > end) {
            known.exposure.onLogEnd(node.id, current.logEndOffset());
        }
        if (current.logEndOffset() != end) {
            leaderEpoch = currentEpoch;
        }
        log = current;
        epochs = current.epochs();
        localStart = current.localStartOffset();
        end = current.logEndOffset();
        highWatermark = current.highWatermark();
    }

    private void checkTruncation(Partition replica, int currentEpoch) {
        PartitionLog current = replica.log();
        long newEnd = current.logEndOffset();
        // A truncation takes time, during which the replica can learn of further leaders.
        List<Lineage.Term> leaders =
                IntStream.rangeClosed(
                                Math.min(leaderEpoch, currentEpoch),
                                Math.max(leaderEpoch, currentEpoch))
                        .mapToObj(known.lineage::term)
                        .filter(Objects::nonNull)
                        .toList();
        ViolationException.check(
                leaders.stream().anyMatch(leader -> isNeeded(newEnd, leader))
                        || Exemption.IMPAIRED_REPLICA.appliesIf(
                                known.exposure.isImpairedBefore(node.id, newEnd + 1))
                        || Exemption.COMPACTED_COPY_RESTARTS.appliesIf(
                                known.mayRestartCopy(node.id, current))
                        || Exemption.LEADER_HAS_WRONG_EPOCH.appliesIf(
                                known.mayObeyWrongEpoch(replica, newEnd, end, highWatermark))
                        || Exemption.REPLICA_CREATED_AGAIN.appliesIf(isAnotherCopy(current)),
                NO_NEEDLESS_TRUNCATION,
                "%s has cut %s from offset %d to %d with %s, under the leaders %s",
                node,
                known.name,
                end,
                newEnd,
                epochs,
                leaders);
    }

    /// Whether the leader lacks the removed records. Those that it has only in remote storage do
    /// not count, because a follower cannot fetch after them without starting over.
    private boolean isNeeded(long newEnd, Lineage.Term leader) {
        long first = Math.max(newEnd, Math.max(localStart, leader.localStart));
        int epoch = epochs.epochForOffset(first);
        return first >= end
                || !leader.hasRecord(first, epoch)
                || Exemption.COMPACTED_BEFORE_COPY.appliesIf(
                        known.isCompacted() && leader.logEpochs.epochForOffset(first) < epoch);
    }

    private boolean isAnotherCopy(PartitionLog current) {
        Path before = log.directory();
        boolean hasMoved = !Objects.equals(before.getParent(), current.directory().getParent());
        return (hasMoved && node.machine.disk().hasEverHadTrouble(before))
                || (!current.equals(log)
                        && current.logEndOffset() == 0
                        && known.wasRemovedFrom(node.id));
    }
}
