package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The metadata of a partition. Source: Kafka 4.3.1 PartitionRegistration.
///
/// @param replicas the broker IDs, with the preferred leader first
/// @param directories the log directory of each replica, in the same order
/// @param isr the in-sync replicas
/// @param removingReplicas the replicas that an ongoing reassignment removes
/// @param addingReplicas the replicas that an ongoing reassignment adds
/// @param leader the leader, or [#NO_LEADER]
/// @param leaderEpoch incremented with each leader change
/// @param partitionEpoch incremented with every change of the partition
/// @param elr the eligible leader replicas (KIP-966)
/// @param lastKnownElr the last known leader of a leaderless partition, which may be elected if
///   both the ISR and the ELR are empty
public record PartitionRegistration(
        List<Integer> replicas,
        List<Uuid> directories,
        List<Integer> isr,
        List<Integer> removingReplicas,
        List<Integer> addingReplicas,
        int leader,
        LeaderRecoveryState leaderRecoveryState,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> elr,
        List<Integer> lastKnownElr) {

    /// The leader ID of a partition without a leader.
    public static final int NO_LEADER = -1;

    /// The leader ID in a PartitionChangeRecord that leaves the leader and its epoch unchanged.
    public static final int NO_LEADER_CHANGE = -2;

    public PartitionRegistration {
        replicas = List.copyOf(replicas);
        directories = List.copyOf(directories);
        isr = List.copyOf(isr);
        removingReplicas = List.copyOf(removingReplicas);
        addingReplicas = List.copyOf(addingReplicas);
        elr = List.copyOf(elr);
        lastKnownElr = List.copyOf(lastKnownElr);
        if (!directories.isEmpty() && directories.size() != replicas.size()) {
            throw new MetadataReplayException(
                    "The directories "
                            + directories
                            + " of a partition do not match its replicas "
                            + replicas);
        }
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /// Returns `min.insync.replicas` as the controller applies it: at most the number of replicas.
    public int effectiveMinIsr(int configured) {
        return Math.min(configured, replicas.size());
    }

    /// Returns the first replica, or [#NO_LEADER] if there are no replicas.
    public int preferredLeader() {
        return replicas.isEmpty() ? NO_LEADER : replicas.getFirst();
    }

    public boolean isReassigning() {
        return !removingReplicas.isEmpty() || !addingReplicas.isEmpty();
    }

    /// Returns the number of replicas, without those that a reassignment is adding (KIP-352).
    public int replicationFactor() {
        return replicas.size() - addingReplicas.size();
    }

    /// Returns the number of replicas that caps `min.insync.replicas`. An added replica counts once
    /// it can be elected. The controller keeps it in the ELR when it leaves a small ISR, and then
    /// nothing may be committed without it.
    public int establishedReplicas() {
        int count = replicationFactor();
        for (int id : addingReplicas) {
            if (isr.contains(id) || elr.contains(id)) {
                count++;
            }
        }
        return count;
    }

    /// Whether the partition has a leader that rejects writes with `acks=all`.
    public boolean isUnderMinIsr(int minIsr) {
        return hasLeader() && isr.size() < Math.min(minIsr, establishedReplicas());
    }

    /// Returns the replicas that a reassignment waits for. One that lowers the replication factor
    /// also waits for the replicas that it keeps.
    public List<Integer> awaitedReplicas() {
        if (!isReassigning()) {
            return List.of();
        }
        var lagging = targetReplicas().stream().filter(id -> !isr.contains(id)).toList();
        var added = lagging.stream().filter(addingReplicas::contains).toList();
        return added.isEmpty() ? lagging : added;
    }

    /// Whether the partition has a leader, and an ISR smaller than its [#replicationFactor].
    public boolean isUnderReplicated() {
        return hasLeader() && isr.size() < replicationFactor();
    }

    /// Whether a reassignment is adding a replica on the broker, and it is not in the ISR yet.
    public boolean isJoining(int brokerId) {
        return !addingReplicas.isEmpty()
                && addingReplicas.contains(brokerId)
                && !isr.contains(brokerId);
    }

    /// Whether `newIsr` may complete a reassignment that removes the leader. Controllers have
    /// further conditions, which depend on their release.
    public boolean mayRemoveLeader(List<Integer> newIsr) {
        return !removingReplicas.isEmpty()
                && removingReplicas.contains(leader)
                && !removingReplicas.containsAll(newIsr)
                && addingReplicas.stream()
                        .allMatch(id -> newIsr.contains(id) || removingReplicas.contains(id));
    }

    /// Returns the replicas that remain when the ongoing reassignment, if any, has completed.
    public List<Integer> targetReplicas() {
        return removingReplicas.isEmpty()
                ? replicas
                : replicas.stream().filter(id -> !removingReplicas.contains(id)).toList();
    }

    /// Returns the directory of a replica: MIGRATING if it is not known, or null if `brokerId` is
    /// not a replica.
    public @Nullable Uuid directory(int brokerId) {
        int index = replicas.indexOf(brokerId);
        if (index < 0) {
            return null;
        }
        return directories.isEmpty() ? DirectoryId.MIGRATING : directories.get(index);
    }

    static PartitionRegistration of(PartitionRecord record) {
        var directories = record.directories();
        return new PartitionRegistration(
                record.replicas(),
                orMigrating(directories, record.replicas().size()),
                record.isr(),
                record.removingReplicas(),
                record.addingReplicas(),
                record.leader(),
                LeaderRecoveryState.of(record.leaderRecoveryState()),
                record.leaderEpoch(),
                record.partitionEpoch(),
                orElse(record.eligibleLeaderReplicas(), List.of()),
                orElse(record.lastKnownElr(), List.of()));
    }

    /// Returns this partition with a change applied.
    PartitionRegistration merge(PartitionChangeRecord change) {
        var newReplicas = orElse(change.replicas(), replicas);
        boolean leaderChanges = change.leader() != NO_LEADER_CHANGE;
        return new PartitionRegistration(
                newReplicas,
                orMigrating(orElse(change.directories(), directories), newReplicas.size()),
                orElse(change.isr(), isr),
                orElse(change.removingReplicas(), removingReplicas),
                orElse(change.addingReplicas(), addingReplicas),
                leaderChanges ? change.leader() : leader,
                change.leaderRecoveryState() == LeaderRecoveryState.NO_CHANGE
                        ? leaderRecoveryState
                        : LeaderRecoveryState.of(change.leaderRecoveryState()),
                leaderChanges ? leaderEpoch + 1 : leaderEpoch,
                partitionEpoch + 1,
                orElse(change.eligibleLeaderReplicas(), elr),
                orElse(change.lastKnownElr(), lastKnownElr));
    }

    /// Returns the partition's record, in the format that `features` require.
    public PartitionRecord toRecord(Uuid topicId, int partitionId, FeaturesImage features) {
        var record =
                new PartitionRecord()
                        .partitionId(partitionId)
                        .topicId(topicId)
                        .replicas(new ArrayList<>(replicas))
                        .isr(new ArrayList<>(isr))
                        .removingReplicas(new ArrayList<>(removingReplicas))
                        .addingReplicas(new ArrayList<>(addingReplicas))
                        .leader(leader)
                        .leaderRecoveryState(leaderRecoveryState.code())
                        .leaderEpoch(leaderEpoch)
                        .partitionEpoch(partitionEpoch);
        if (features.metadataVersionOrMinimum().isElrSupported()) {
            if (!elr.isEmpty()) {
                record.eligibleLeaderReplicas(new ArrayList<>(elr));
            }
            if (!lastKnownElr.isEmpty()) {
                record.lastKnownElr(new ArrayList<>(lastKnownElr));
            }
        }
        if (features.metadataVersionOrMinimum().isDirectoryAssignmentSupported()) {
            record.directories(new ArrayList<>(directories));
        }
        return record;
    }

    private static <T> List<T> orElse(@Nullable List<T> changed, List<T> current) {
        return changed == null ? current : changed;
    }

    /// Returns one MIGRATING entry per replica if `directories` is empty or has only MIGRATING
    /// entries, otherwise `directories` itself.
    private static List<Uuid> orMigrating(List<Uuid> directories, int replicaCount) {
        return directories.stream().allMatch(DirectoryId.MIGRATING::equals)
                ? DirectoryId.migrating(replicaCount)
                : directories;
    }
}
