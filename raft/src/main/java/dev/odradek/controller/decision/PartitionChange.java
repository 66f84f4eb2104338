package dev.odradek.controller.decision;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;
import static dev.odradek.metadata.PartitionRegistration.NO_LEADER_CHANGE;

import dev.odradek.base.check.Invariant;
import dev.odradek.controller.decision.ReplicaLogs.Ballot;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// Builds the single record that moves a partition to a target state, with all consequences: the
/// completion of a reassignment, a new leader, eligible leader replicas (ELR, KIP-966), the last
/// known leader, and leader epoch bumps. Source: Kafka 4.3.1 PartitionChangeBuilder.
public final class PartitionChange {
    /// The type of leader election.
    public enum Election {
        /// Elects the preferred replica if it is in the ISR, even if the current leader is healthy.
        PREFERRED,
        /// Elects any in-sync replica, but only if the current leader cannot continue.
        ONLINE,
        /// Like `ONLINE`, but also replaces the current leader by a replica with a better
        /// [LeaderFitness].
        FITTEST,
        /// Like `ONLINE`, but falls back to the live replica with the most records, which may lack
        /// some. The partial copy of a reassignment is never elected.
        UNCLEAN,
        /// Like `UNCLEAN`, on an operator's request: does not wait, and may elect a partial copy.
        FORCED
    }

    /// The constraints on all changes of one partition.
    ///
    /// @param minIsr the effective `min.insync.replicas`
    /// @param acceptableLeader matches brokers that are alive and whose directory for the replica
    ///   is online
    /// @param defaultDirectory returns a broker's directory for a replica without an assignment
    record Rules(
            MetadataVersion version,
            boolean isElrEnabled,
            int minIsr,
            IntPredicate acceptableLeader,
            IntFunction<Uuid> defaultDirectory) {}

    private final Uuid topicId;
    private final int partitionId;
    private final PartitionRegistration current;
    private final Rules rules;
    private final Map<Integer, Uuid> directories = new HashMap<>();
    private List<Integer> isr;
    private List<Integer> replicas;
    private List<Integer> removing;
    private List<Integer> adding;
    private List<Integer> elr;
    private LeaderRecoveryState recoveryState;
    private Election election = Election.ONLINE;
    private int uncleanShutdownBroker = NO_LEADER;
    private LeaderFitness.Ratings ratings = LeaderFitness.Ratings.ALL_HEALTHY;
    private Handovers handovers = Handovers.IMMEDIATE;
    private ReplicaLogs logs = ReplicaLogs.UNKNOWN;

    PartitionChange(Uuid topicId, int partitionId, PartitionRegistration current, Rules rules) {
        this.topicId = topicId;
        this.partitionId = partitionId;
        this.current = current;
        this.rules = rules;
        isr = current.isr();
        replicas = current.replicas();
        removing = current.removingReplicas();
        adding = current.addingReplicas();
        elr = current.elr();
        recoveryState = current.leaderRecoveryState();
        for (int i = 0; i < current.directories().size(); i++) {
            directories.put(current.replicas().get(i), current.directories().get(i));
        }
    }

    public PartitionChange isr(List<Integer> target) {
        isr = List.copyOf(target);
        return this;
    }

    public PartitionChange replicas(
            List<Integer> target, List<Integer> nowRemoving, List<Integer> nowAdding) {
        replicas = List.copyOf(target);
        removing = List.copyOf(nowRemoving);
        adding = List.copyOf(nowAdding);
        return this;
    }

    public PartitionChange recoveryState(LeaderRecoveryState target) {
        recoveryState = target;
        return this;
    }

    public PartitionChange election(Election target) {
        election = target;
        return this;
    }

    PartitionChange ratings(LeaderFitness.Ratings target) {
        ratings = target;
        return this;
    }

    PartitionChange logs(ReplicaLogs known) {
        logs = known;
        return this;
    }

    public PartitionChange handovers(Handovers target) {
        handovers = target;
        return this;
    }

    /// Marks a broker as having shut down uncleanly. It may have lost data, so it belongs in
    /// neither the ISR nor the ELR.
    PartitionChange uncleanShutdown(int brokerId) {
        uncleanShutdownBroker = brokerId;
        return this;
    }

    public PartitionChange directory(int brokerId, Uuid directory) {
        directories.put(brokerId, directory);
        return this;
    }

    /// Returns the record, or empty if nothing changes. An election that waits for logs is left
    /// with the [ReplicaLogs].
    public Optional<VersionedRecord> record() {
        boolean wasConsistent = hasConsistentInput();
        completeReassignment();
        populateElr();
        LeaderElection leaderElection = leaderElection();
        LeaderChoice choice = leaderElection.choose();
        PartitionChangeRecord record = recordOf(choice);
        Invariant.check(
                !wasConsistent
                        || PartitionMembers.of(current)
                                .after(record)
                                .areConsistentWith(choice.leader()),
                "%s would leave the leader, the ISR and the ELR of %s inconsistent",
                record,
                current);
        if (leaderElection.ballot() instanceof Ballot ballot) {
            logs.onChosen(ballot, choice);
        }
        return isEmpty(record)
                ? Optional.empty()
                : Optional.of(
                        new VersionedRecord(record, rules.version().partitionRecordVersion()));
    }

    /// Kafka's controller can leave a partition inconsistent, and it must still be possible to
    /// change that partition.
    private boolean hasConsistentInput() {
        int leader = current.leader();
        int liveLeader =
                current.hasLeader() && rules.acceptableLeader().test(leader) ? leader : NO_LEADER;
        return PartitionMembers.of(current).areConsistentWith(leader)
                && new PartitionMembers(replicas, isr, List.of()).areConsistentWith(liveLeader);
    }

    private LeaderElection leaderElection() {
        return new LeaderElection(
                topicId,
                partitionId,
                current,
                new PartitionMembers(replicas, isr, elr),
                adding,
                election,
                rules,
                ratings,
                logs);
    }

    private PartitionChangeRecord recordOf(LeaderChoice choice) {
        var record = new PartitionChangeRecord().topicId(topicId).partitionId(partitionId);
        changeLeader(record, choice);
        completeWithOnlyTarget(record.leader());
        if (record.leader() == NO_LEADER_CHANGE && !replicas.containsAll(current.replicas())) {
            // Bump the leader epoch, so that a removed replica cannot consider itself a member of
            // the current epoch.
            record.leader(current.leader());
        }
        if (record.isr() != null || (!rules.isElrEnabled() && !isr.isEmpty())) {
            elr = List.of();
        }
        if (!elr.equals(current.elr())) {
            record.eligibleLeaderReplicas(new ArrayList<>(elr));
            ControllerMoment.ELR_CHANGED.reach();
        }
        // Without the ELR, the last member stays in the ISR, as long as it is a replica.
        if (isr.isEmpty() && !rules.isElrEnabled()) {
            isr = current.isr().stream().filter(replicas::contains).toList();
        }
        if (record.isr() == null && !isr.equals(current.isr())) {
            record.isr(new ArrayList<>(isr));
        }
        bumpForOldIsrShrink(record);
        keepLastKnownLeader(record);
        assign(record);
        if (recoveryState != current.leaderRecoveryState()) {
            record.leaderRecoveryState(recoveryState.code());
        }
        return record;
    }

    private static boolean isEmpty(PartitionChangeRecord record) {
        return record.isr() == null
                && record.eligibleLeaderReplicas() == null
                && record.lastKnownElr() == null
                && record.leader() == NO_LEADER_CHANGE
                && record.replicas() == null
                && record.removingReplicas() == null
                && record.addingReplicas() == null
                && record.leaderRecoveryState() == -1
                && record.directories() == null;
    }

    /// Completes a reassignment when all added replicas are in sync. A reassignment that lowers the
    /// replication factor also waits for all remaining replicas, so that it never removes in-sync
    /// replicas early.
    private void completeReassignment() {
        if ((removing.isEmpty() && adding.isEmpty()) || awaitsHandover()) {
            return;
        }
        var keptIsr = without(isr, removing);
        var keptReplicas = without(replicas, removing);
        if (!removing.isEmpty() && (keptIsr.isEmpty() || keptReplicas.isEmpty())) {
            return;
        }
        // A reassignment that replaced another may remove replicas that the earlier one added.
        var added = without(adding, removing);
        boolean narrower = added.size() < without(removing, adding).size();
        if (keptIsr.containsAll(added) && (!narrower || keptIsr.containsAll(keptReplicas))) {
            isr = keptIsr;
            replicas = keptReplicas;
            removing = List.of();
            adding = List.of();
            ControllerMoment.REASSIGNMENT_COMPLETED.reach();
        }
    }

    /// Completes a reassignment whose only target has been elected from outside the ISR. If the
    /// removed replicas never return, no later change would complete it.
    private void completeWithOnlyTarget(int elected) {
        if (!removing.isEmpty() && without(replicas, removing).equals(List.of(elected))) {
            isr = List.of(elected);
            elr = List.of();
            completeReassignment();
        }
    }

    /// Whether the reassignment removes a healthy leader that is not ready to be replaced. If this
    /// change replaces it anyway, no later one would complete the reassignment.
    private boolean awaitsHandover() {
        int leader = current.leader();
        return removing.contains(leader)
                && leaderElection().completeReplica() == leader
                && handovers.mustWait(new PartitionId(topicId, partitionId), leader);
    }

    /// Updates the ELR. A replica that leaves the ISR while the ISR is below its minimum has all
    /// committed records, so it stays eligible to lead.
    private void populateElr() {
        if (!rules.isElrEnabled()) {
            // It may date from before the feature was disabled.
            elr = elr.stream().filter(replicas::contains).toList();
            return;
        }
        if (isr.size() >= rules.minIsr()) {
            elr = List.of();
            return;
        }
        var eligible = new TreeSet<>(elr);
        eligible.addAll(current.isr());
        eligible.removeAll(isr);
        eligible.remove(uncleanShutdownBroker);
        // A replica that was removed from the partition can never lead again. If it stayed in the
        // ELR, it would block the election of the last known leader, which requires an empty ELR.
        eligible.retainAll(replicas);
        elr = List.copyOf(eligible);
    }

    private void changeLeader(PartitionChangeRecord record, LeaderChoice choice) {
        int leader = choice.leader();
        if (leader == current.leader()) {
            return;
        }
        if (elr.contains(leader)) {
            ControllerMoment.ELR_MEMBER_ELECTED.reach();
            isr = List.of(leader);
            // If `min.insync.replicas` has been lowered to 1, the new leader can commit records
            // alone. The other ELR members would lack those records, so the ELR is cleared.
            elr = rules.minIsr() > 1 ? without(elr, isr) : List.of();
        }
        record.leader(leader);
        if (choice instanceof LeaderChoice.Elect elected && elected.isUnclean()) {
            record.isr(new ArrayList<>(List.of(leader)));
            ControllerMoment.UNCLEAN_LEADER_ELECTED.reach();
            if (current.leaderRecoveryState() != LeaderRecoveryState.RECOVERING) {
                record.leaderRecoveryState(LeaderRecoveryState.RECOVERING.code());
            }
        }
    }

    /// Bumps the leader epoch if the ISR shrinks and `metadata.version` is older than 3.6-IV0. In
    /// those versions, a leader learns of an ISR shrink only through a new leader epoch
    /// (KAFKA-15021).
    private void bumpForOldIsrShrink(PartitionChangeRecord record) {
        var newIsr = record.isr();
        if (rules.version().isLeaderEpochBumpRequiredOnIsrShrink()
                && record.leader() == NO_LEADER_CHANGE
                && newIsr != null
                && !newIsr.containsAll(current.isr())) {
            record.leader(current.leader());
        }
    }

    /// Records the replica to elect when neither the ISR nor the ELR has a member left.
    private void keepLastKnownLeader(PartitionChangeRecord record) {
        if (record.leader() >= 0) {
            // Also while the feature is disabled, because it may be enabled again.
            if (!current.lastKnownElr().isEmpty()) {
                record.lastKnownElr(new ArrayList<>());
            }
        } else if (rules.isElrEnabled()) {
            lastKnownLeader(record)
                    .ifPresent(replica -> record.lastKnownElr(new ArrayList<>(List.of(replica))));
        }
    }

    /// Returns the new last known leader, or empty if it does not change.
    private Optional<Integer> lastKnownLeader(PartitionChangeRecord record) {
        if (current.hasLeader()) {
            return record.leader() == NO_LEADER ? Optional.of(current.leader()) : Optional.empty();
        }
        if (!isr.isEmpty()
                || !elr.isEmpty()
                || current.lastKnownElr().stream().anyMatch(replicas::contains)) {
            return Optional.empty();
        }
        // The partition lost its leader before the feature was enabled, or a reassignment removed
        // that leader. Unless its last eligible replica is recorded, none would ever be elected.
        return Stream.concat(current.isr().stream(), current.elr().stream())
                .filter(replicas::contains)
                .findFirst();
    }

    private void assign(PartitionChangeRecord record) {
        if (!replicas.isEmpty()) {
            if (rules.version().isDirectoryAssignmentSupported()) {
                var target = new ArrayList<Uuid>(replicas.size());
                for (int replica : replicas) {
                    Uuid directory = directories.get(replica);
                    target.add(
                            directory == null
                                    ? rules.defaultDirectory().apply(replica)
                                    : directory);
                }
                if (!target.equals(current.directories())) {
                    record.directories(target);
                }
            }
            if (!replicas.equals(current.replicas())) {
                record.replicas(new ArrayList<>(replicas));
            }
        }
        if (!removing.equals(current.removingReplicas())) {
            record.removingReplicas(new ArrayList<>(removing));
        }
        if (!adding.equals(current.addingReplicas())) {
            record.addingReplicas(new ArrayList<>(adding));
        }
    }

    private static List<Integer> without(List<Integer> all, List<Integer> some) {
        return all.stream().filter(id -> !some.contains(id)).toList();
    }
}
