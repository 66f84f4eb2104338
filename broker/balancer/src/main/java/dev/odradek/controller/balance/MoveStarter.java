package dev.odradek.controller.balance;

import dev.odradek.balance.Move;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Handovers;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.controller.decision.PartitionChange;
import dev.odradek.controller.partition.ReassignmentControl;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Writes the balancer's records. It checks each move against the newest image once more, so that
/// neither an outdated plan nor a bug in the planner can cost a partition a replica.
@OwnedBy("the controller's queue")
final class MoveStarter {
    /// The maximum number of moves or elections in one task on the controller's queue.
    static final int BATCH_MAX = 50;

    private final MetadataWriter metadata;
    private final Observations observations;
    private final MoveLedger ledger;
    private final ArrayDeque<PartitionId> elections = new ArrayDeque<>();
    private boolean isAppending;

    MoveStarter(MetadataWriter metadata, Observations observations, MoveLedger ledger) {
        this.metadata = metadata;
        this.observations = observations;
        this.ledger = ledger;
    }

    /// Whether the batch that is being appended is the balancer's.
    boolean isAppending() {
        return isAppending;
    }

    /// Starts those `moves` that are still valid, and returns them.
    List<Move> start(List<Move> moves, long nowMs) {
        ClusterView view = metadata.view();
        var records = new ArrayList<VersionedRecord>();
        var started = new ArrayList<Move>();
        var seen = new HashSet<PartitionId>();
        for (Move move : moves) {
            if (seen.add(move.partition()) && start(view, move, nowMs, records)) {
                started.add(move);
            }
        }
        if (!append(records)) {
            return List.of();
        }
        ledger.countDropped(moves.size() - started.size());
        started.forEach(move -> ledger.onStarted(move, nowMs));
        electSome();
        return started;
    }

    private boolean start(ClusterView view, Move move, long nowMs, List<VersionedRecord> records) {
        int index = move.partition().partition();
        TopicImage topic = view.image().topics().topic(move.partition().topicId());
        PartitionRegistration partition = topic == null ? null : topic.partition(index);
        if (topic == null
                || partition == null
                || partition.partitionEpoch() != move.partitionEpoch()
                || !view.balancer().mode().acts()) {
            return false;
        }
        return switch (move.change()) {
            case Move.Directory directory ->
                    observations.directoryMoves().start(move.partition(), directory, nowMs);
            case Move.Replicas replicas -> {
                if (!isSafe(view, partition, replicas.to())) {
                    yield false;
                }
                PartitionChange change =
                        ReassignmentControl.redirect(view, topic, index, partition, replicas.to());
                replicas.directories().forEach(change::directory);
                boolean copies = !partition.isr().containsAll(replicas.receivers());
                boolean elects =
                        !copies
                                && mayLead(
                                        view,
                                        move.partition(),
                                        partition,
                                        replicas.to().getFirst());
                boolean electsLater =
                        elects && view.handovers().mustWait(move.partition(), partition.leader());
                if (electsLater) {
                    elections.add(move.partition());
                } else if (elects) {
                    change.election(PartitionChange.Election.PREFERRED);
                }
                yield change.record().map(records::add).orElse(electsLater);
            }
        };
    }

    /// Whether `target` keeps the replication factor, and adds only brokers that can copy now.
    private static boolean isSafe(
            ClusterView view, PartitionRegistration partition, List<Integer> target) {
        var added = target.stream().filter(id -> !partition.replicas().contains(id)).toList();
        return partition.hasLeader()
                && Set.copyOf(target).size() == target.size()
                && target.size() >= partition.targetReplicas().size()
                && added.stream().allMatch(id -> view.isActive(id) && !view.isDraining(id));
    }

    /// Queues the election of the preferred leaders of partitions whose reassignment has finished.
    void electLater(List<PartitionId> finished) {
        elections.addAll(finished);
    }

    /// Runs a batch of the queued elections, and returns whether any were queued.
    boolean electSome() {
        ClusterView view = metadata.view();
        if (!view.balancer().mode().acts()) {
            elections.clear();
        }
        var batch = new HashSet<PartitionId>();
        var records = new ArrayList<VersionedRecord>();
        while (batch.size() < BATCH_MAX && !elections.isEmpty()) {
            PartitionId id = elections.remove();
            if (batch.add(id)) {
                election(view, id).ifPresent(records::add);
            }
        }
        append(records);
        return !batch.isEmpty();
    }

    private Optional<VersionedRecord> election(ClusterView view, PartitionId id) {
        TopicImage topic = view.image().topics().topic(id.topicId());
        PartitionRegistration partition = topic == null ? null : topic.partition(id.partition());
        if (topic == null || partition == null) {
            return Optional.empty();
        }
        Handovers.Condition isWanted =
                (now, state) ->
                        now.balancer().mode().acts()
                                && mayLead(now, id, state, state.preferredLeader());
        if (partition.leader() != partition.preferredLeader() && isWanted.test(view, partition)) {
            // Counted now, because its record may have to wait for a handover.
            ledger.countElection();
        }
        return view.electPreferred(topic, id.partition(), partition, isWanted);
    }

    /// Whether the leadership may be handed to a broker. Such an election is always clean.
    private boolean mayLead(
            ClusterView view, PartitionId id, PartitionRegistration partition, int brokerId) {
        // The rating also covers a stalled metadata directory, and slowness that this controller
        // has not seen for long enough to call the broker slow.
        LeaderFitness fitness =
                view.ratings().of(brokerId, id.topicId(), id.partition(), partition);
        return partition.hasLeader()
                && partition.isr().contains(brokerId)
                && fitness.compareTo(LeaderFitness.SLOW) < 0
                && !view.isDraining(brokerId)
                && !observations.slow().brokers().contains(brokerId);
    }

    private boolean append(List<VersionedRecord> records) {
        isAppending = true;
        try {
            return records.isEmpty() || metadata.append(records);
        } finally {
            isAppending = false;
        }
    }
}
