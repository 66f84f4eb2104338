package dev.odradek.controller.decision;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;

import dev.odradek.controller.decision.PartitionChange.Election;
import dev.odradek.controller.decision.ReplicaLogs.Awaited;
import dev.odradek.controller.decision.ReplicaLogs.Ballot;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the leader of a partition, without any side effect. The first row that applies decides.
///
/// | state | choice |
/// | --- | --- |
/// | a member of the ISR is live, or of the ELR if the ISR is empty | the current leader, unless the [Election] asks for another; otherwise the fittest |
/// | no replica is known to be complete, and the last leader is live | by the [ReplicaLogs] |
/// | the election is unclean, and a candidate is live | by the [ReplicaLogs] |
/// | otherwise | wait |
///
/// @param current the state before the change
/// @param target the members after the change
/// @param adding the replicas that a reassignment is still adding
record LeaderElection(
        Uuid topicId,
        int partitionId,
        PartitionRegistration current,
        PartitionMembers target,
        List<Integer> adding,
        Election election,
        PartitionChange.Rules rules,
        LeaderFitness.Ratings ratings,
        ReplicaLogs logs) {
    LeaderChoice choose() {
        int complete = completeReplica();
        if (complete != NO_LEADER) {
            return elect(complete, false);
        }
        Ballot ballot = ballot();
        if (ballot == null) {
            return new LeaderChoice.Wait(
                    Stream.of(target.isr(), target.elr(), current.lastKnownElr(), current.isr())
                            .filter(each -> !each.isEmpty())
                            .findFirst()
                            .orElse(target.replicas()));
        }
        LeaderChoice byLogs = logs.choose(ballot);
        return byLogs instanceof LeaderChoice.Wait
                ? byLogs
                : elect(byLogs.leader(), !target.isr().contains(byLogs.leader()));
    }

    private LeaderChoice elect(int leader, boolean isUnclean) {
        return leader == current.leader()
                ? new LeaderChoice.Keep(leader)
                : new LeaderChoice.Elect(leader, isUnclean);
    }

    /// Returns the best live replica that has all committed records, or NO_LEADER.
    int completeReplica() {
        List<Integer> replicas = target.replicas();
        if (election == Election.PREFERRED && !replicas.isEmpty() && mayLead(replicas.getFirst())) {
            return replicas.getFirst();
        }
        int leader = mayLead(current.leader()) ? current.leader() : NO_LEADER;
        if (leader == NO_LEADER || election == Election.FITTEST) {
            for (int replica : replicas) {
                if (mayLead(replica) && (leader == NO_LEADER || isFitter(replica, leader))) {
                    leader = replica;
                }
            }
        }
        return leader;
    }

    /// Returns the comparison of logs that decides this election, or null if there is none.
    @Nullable Ballot ballot() {
        if (completeReplica() != NO_LEADER) {
            return null;
        }
        int last = lastLeaderIfNoneIsComplete();
        Awaited awaited =
                switch (election) {
                    case FORCED -> Awaited.NONE;
                    case UNCLEAN -> Awaited.LIVE;
                    case PREFERRED, ONLINE, FITTEST -> Awaited.ALL;
                };
        IntPredicate isLive = rules.acceptableLeader();
        if (target.replicas().contains(last) && isLive.test(last)) {
            return new Ballot(
                    topicId, partitionId, current, target.replicas(), last, isLive, awaited);
        }
        if (awaited == Awaited.ALL) {
            return null;
        }
        List<Integer> candidates =
                target.replicas().stream()
                        .filter(id -> election == Election.FORCED || !adding.contains(id))
                        .sorted(Comparator.comparing(adding::contains))
                        .toList();
        for (int first : candidates) {
            if (isLive.test(first)) {
                return new Ballot(
                        topicId, partitionId, current, candidates, first, isLive, awaited);
            }
        }
        return null;
    }

    /// Returns NO_LEADER while a replica with all committed records may still return.
    private int lastLeaderIfNoneIsComplete() {
        if (isInDoubt()) {
            return target.isr().getFirst();
        }
        // The ISR stays empty if the feature is disabled while the partition has no leader.
        boolean noneIsComplete =
                (rules.isElrEnabled() || current.isr().isEmpty())
                        && target.elr().isEmpty()
                        && target.isr().isEmpty();
        return noneIsComplete && current.lastKnownElr().size() == 1
                ? current.lastKnownElr().getFirst()
                : NO_LEADER;
    }

    private boolean isInDoubt() {
        return !current.hasLeader()
                && target.isr().size() == 1
                && logs.isInDoubt(topicId, partitionId);
    }

    private boolean mayLead(int replica) {
        return (target.isr().contains(replica)
                        || (target.isr().isEmpty() && target.elr().contains(replica)))
                && rules.acceptableLeader().test(replica)
                && !isInDoubt();
    }

    private boolean isFitter(int replica, int other) {
        return fitness(replica).compareTo(fitness(other)) < 0;
    }

    private LeaderFitness fitness(int replica) {
        return ratings.of(replica, topicId, partitionId, current);
    }
}
