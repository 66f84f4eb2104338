package dev.odradek.controller.balance.slow;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Handovers;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.controller.decision.PartitionChange;
import dev.odradek.controller.decision.PartitionChange.Election;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Moves the leaderships of one broker away while it is ill, and back when it has recovered. All
/// elections are clean, and the replica lists do not change.
///
/// Each election within the ISR waits for a [handover][Handovers]. That of a slow leader has no
/// deadline. A stalled or unreachable leader may never become ready, so its demotion is urgent.
public final class LeaderHandover {
    /// The pause between scans. They repeat because a replica that can lead may join an ISR later.
    public static final long RESCAN_MS = 10_000;

    /// Leaderships return in this many equal steps.
    public static final int RETURN_STEPS = 10;

    /// The pause between steps, in which a relapse can show.
    public static final long RETURN_STEP_MS = 15_000;

    /// The pause between scans while an urgent demotion waits for its deadline.
    private static final long URGENT_RESCAN_MS = 1_000;

    private final BrokerHealth health;
    private final int brokerId;
    private final Set<PartitionId> electedByOperator = new HashSet<>();
    private @Nullable SlicedScan scan;
    private boolean isReturning;
    private boolean isDemoted;
    private boolean awaitsDeadline;
    private long nextScanMs = Long.MIN_VALUE;
    private int stepsLeft;
    private int returnable;

    LeaderHandover(BrokerHealth health) {
        this.health = health;
        this.brokerId = health.brokerId;
    }

    /// Lets the broker keep a leadership that the operator has given it.
    void onOperatorElection(PartitionId partition) {
        electedByOperator.add(partition);
    }

    /// Forgets the operator's elections, which were made before a log directory stalled.
    void onNewStall() {
        electedByOperator.clear();
        hurry();
    }

    /// Skips the pause before the next scan, because more leaderships have to move.
    void hurry() {
        nextScanMs = Long.MIN_VALUE;
    }

    boolean isScanning() {
        return scan != null;
    }

    /// Returns the elections of the next slice of work, if any is due.
    ///
    /// @param isDemoted whether all leaderships move, not only those in stalled directories
    List<VersionedRecord> advance(ClusterView view, boolean isDemoted, long nowMs) {
        if (isReturning != health.isReturning() || this.isDemoted != isDemoted) {
            isReturning = health.isReturning();
            this.isDemoted = isDemoted;
            stepsLeft = RETURN_STEPS;
            scan = null;
            hurry();
        }
        if (scan == null && nowMs >= nextScanMs && isDue(view)) {
            nextScanMs = nowMs + (isReturning ? RETURN_STEP_MS : RESCAN_MS);
            returnable = 0;
            awaitsDeadline = false;
            scan =
                    new SlicedScan(
                            view.index().topicsOf(brokerId),
                            isReturning ? this::giveBack : this::takeAway);
        }
        if (scan == null) {
            return List.of();
        }
        List<VersionedRecord> records = scan.advance(view);
        if (scan.isDone()) {
            scan = null;
            if (awaitsDeadline) {
                nextScanMs = Math.min(nextScanMs, nowMs + URGENT_RESCAN_MS);
            }
            if (isReturning && --stepsLeft == 0) {
                health.onReturned();
            }
        }
        return records;
    }

    private boolean isDue(ClusterView view) {
        return isReturning
                ? !health.hasSymptoms() && view.isActive(brokerId)
                : (isDemoted || health.hasStalledDirectory())
                        && view.index().hasLeaderships(brokerId);
    }

    private Optional<VersionedRecord> takeAway(
            ClusterView view, TopicImage topic, int index, PartitionRegistration partition) {
        var id = new PartitionId(topic.id(), index);
        if (!mustMove(id, partition)) {
            return Optional.empty();
        }
        PartitionChange change = view.change(topic, index, partition).election(Election.FITTEST);
        if (partition.isr().size() > 1) {
            Optional<VersionedRecord> election = change.record();
            return election.isPresent() && defer(view, id, partition) ? Optional.empty() : election;
        }
        return health.isUnreachable() && !partition.elr().isEmpty()
                ? electEligible(change)
                : Optional.empty();
    }

    private boolean mustMove(PartitionId id, PartitionRegistration partition) {
        return partition.leader() == brokerId
                && (isDemoted || health.isStalled(id.topicId(), id.partition(), partition))
                && !electedByOperator.contains(id);
    }

    /// Requests a handover, and returns whether the election must wait for it.
    private boolean defer(ClusterView view, PartitionId id, PartitionRegistration partition) {
        boolean isUrgent =
                health.isUnreachable() || health.isStalled(id.topicId(), id.partition(), partition);
        Handovers.Condition isWanted =
                (now, state) -> now.balancer().mode().acts() && mustMove(id, state);
        boolean defers = view.handovers().deferDemotion(id, brokerId, isUrgent, isWanted);
        awaitsDeadline |= defers && isUrgent;
        return defers;
    }

    /// Replaces a leader that has removed its followers from the ISR because they cannot reach it.
    /// As if it were fenced, it joins them in the ELR, whose members have all committed records.
    private static Optional<VersionedRecord> electEligible(PartitionChange change) {
        return change.isr(List.of())
                .record()
                .filter(record ->
                        record.message() instanceof PartitionChangeRecord elected
                                && elected.leader() >= 0);
    }

    /// Returns every n-th of the remaining leaderships, where n is the number of remaining steps.
    private Optional<VersionedRecord> giveBack(
            ClusterView view, TopicImage topic, int index, PartitionRegistration partition) {
        if (partition.preferredLeader() != brokerId
                || partition.leader() == brokerId
                || !partition.isr().contains(brokerId)
                || view.isDraining(brokerId)
                || returnable++ % stepsLeft != 0) {
            return Optional.empty();
        }
        return view.electPreferred(
                topic,
                index,
                partition,
                (now, state) ->
                        now.balancer().mode().acts()
                                && !now.isDraining(brokerId)
                                && !health.hasSymptoms()
                                && now.ratings().of(brokerId, topic.id(), index, state)
                                        != LeaderFitness.LACKS_LISTENER);
    }
}
