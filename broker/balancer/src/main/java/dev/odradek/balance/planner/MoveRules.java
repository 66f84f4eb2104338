package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.PlanInput;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import java.util.BitSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides whether a move is allowed. All goals use these rules, so none can undo an earlier one.
///
/// A move replaces replicas one for one, and the controller removes the old ones only when the new
/// ones are in sync, so no move lowers the number of copies (`MovesKeepCopies`). [Schedule] decides
/// when an allowed move may start.
final class MoveRules {
    /// The minimum time between two moves of a partition for evenness.
    static final long REST_MS = 60 * 60_000;

    private final Projection cluster;
    private final PartitionTable partitions;
    private final BitSet planned = new BitSet();
    private final BitSet held = new BitSet();
    private final BitSet resting = new BitSet();
    private final BitSet changingDirectory = new BitSet();
    private final BitSet stayingRacks = new BitSet();
    private final BitSet testedTopics = new BitSet();
    private final BitSet excludedTopics = new BitSet();
    private final TombstoneLifetimes tombstones;
    private final boolean areRacksComplete;
    private final boolean areAllPaced;

    /// The dead brokers must have been determined.
    MoveRules(Projection cluster) {
        this.cluster = cluster;
        partitions = cluster.partitions;
        PlanInput input = cluster.input;
        tombstones = new TombstoneLifetimes(input.image().configs());
        input.memory()
                .heldUntilMs()
                .forEach((id, untilMs) -> mark(held, id, input.nowMs() < untilMs));
        input.memory()
                .movedMs()
                .forEach((id, ms) -> mark(resting, id, input.nowMs() - ms < REST_MS));
        input.directoryMoves().forEach(move -> mark(changingDirectory, move.partition(), true));
        var staying = cluster.brokers(ProjectedBroker::stays);
        staying.forEach(broker -> stayingRacks.set(broker.rack));
        areRacksComplete = staying.stream().allMatch(broker -> broker.rackName() != null);
        areAllPaced = cluster.brokers.stream().allMatch(broker -> broker.isPaced || broker.isGone);
    }

    private void mark(BitSet set, PartitionId id, boolean applies) {
        int partition = applies ? partitions.find(id) : -1;
        if (partition >= 0) {
            set.set(partition);
        }
    }

    /// Returns the fraction of the disk bound up to which `goal` fills a directory. Less urgent
    /// goals leave room for growth, or [Goal#DISKS] would soon move their replicas away again.
    static double fill(Goal goal) {
        return switch (goal) {
            case REBUILD, DRAIN -> 1;
            case DISKS, RACKS -> 0.975;
            case LEADERS, REPLICAS -> 0.95;
        };
    }

    private static boolean isEvacuation(Goal goal) {
        return goal == Goal.REBUILD || goal == Goal.DRAIN;
    }

    /// Whether every broker that stays has a rack.
    boolean areRacksComplete() {
        return areRacksComplete;
    }

    /// Whether the plan already has a move for the partition. It gets no second one.
    boolean isPlanned(int partition) {
        return planned.get(partition);
    }

    void markPlanned(int partition) {
        planned.set(partition);
    }

    /// Whether the partition has moved within [#REST_MS].
    boolean isResting(int partition) {
        return resting.get(partition);
    }

    boolean isExcluded(int partition) {
        int topic = partitions.topicOf(partition);
        if (!testedTopics.get(topic)) {
            testedTopics.set(topic);
            excludedTopics.set(
                    topic, cluster.input.settings().isExcluded().test(partitions.topicName(topic)));
        }
        return excludedTopics.get(topic);
    }

    /// Returns the reason why `goal` must not move the partition, or null if there is none.
    @Nullable Hindrance check(Goal goal, int partition) {
        if (cluster.impaired.get(partition)) {
            PartitionRegistration registration = partitions.registration(partition);
            if (!registration.hasLeader()) {
                return Hindrance.OFFLINE;
            }
            if (registration.isReassigning()) {
                return Hindrance.MOVING;
            }
        }
        if (changingDirectory.get(partition)
                && !(goal == Goal.REBUILD
                        && cluster.input.stuck().stalls().containsKey(partitions.id(partition)))) {
            return Hindrance.MOVING;
        }
        if (!isEvacuation(goal) && isExcluded(partition)) {
            return Hindrance.EXCLUDED;
        }
        return held.get(partition) ? Hindrance.HELD : null;
    }

    /// Whether the partition may move merely to even out load.
    boolean mayEvenOut(int partition) {
        return !isResting(partition) && mayEvenOutAfterRest(partition);
    }

    /// Like [#mayEvenOut], but regardless of when the partition last moved.
    boolean mayEvenOutAfterRest(int partition) {
        return !planned.get(partition)
                && !cluster.impaired.get(partition)
                && check(Goal.REPLICAS, partition) == null;
    }

    /// Returns the reason why `target` cannot replace `source`, or null if it can.
    @Nullable Hindrance check(
            Goal goal, int partition, ProjectedBroker source, ProjectedBroker target) {
        if (!target.stays() || target.isCordoned || hosts(partition, target)) {
            return Hindrance.NO_BROKER;
        }
        if (!keepsRacks(partition, source, target)
                || (goal == Goal.REPLICAS && crowdsRack(partition, source, target))) {
            return Hindrance.RACKS;
        }
        // A rebuilt replica is useful even if it never leads.
        if (target.lacksListener && goal != Goal.REBUILD) {
            return Hindrance.LISTENER;
        }
        if (!target.isGone && !isEvacuation(goal) && !isPaced(partition, source, target)) {
            return Hindrance.UNPACED;
        }
        if (!target.disks.fits(partitions.bytes(partition), fill(goal))) {
            return Hindrance.NO_ROOM;
        }
        if (!target.mayCopy()) {
            return Hindrance.UNAVAILABLE;
        }
        if (isSizeAwaited(partition)) {
            return Hindrance.UNMEASURED;
        }
        // A rebuild accepts the risk, because the partition has too few copies until it is done.
        return goal != Goal.REBUILD && mayOutlastTombstones(partition)
                ? Hindrance.TOMBSTONES
                : null;
    }

    /// Whether a Kafka leader may remove a tombstone before the copy reaches it. The estimate
    /// assumes that the copy shares the pace with as many others as possible, and leaves a margin
    /// of half.
    private boolean mayOutlastTombstones(int partition) {
        if (areAllPaced) {
            return false;
        }
        double copyMs =
                1000.0
                        * partitions.bytes(partition)
                        * MoveSlots.PER_BROKER
                        / cluster.input.settings().bytesPerSecond();
        return 2 * copyMs > tombstones.ms(partitions.topicName(partitions.topicOf(partition)))
                && isLedBy(partition, leader -> !leader.isPaced);
    }

    private boolean isLedBy(int partition, Predicate<ProjectedBroker> matches) {
        PartitionRegistration registration = partitions.registration(partition);
        return registration.hasLeader() && matches.test(cluster.broker(registration.leader()));
    }

    /// Whether the partition's size is only an estimate or that of a replica outside the ISR, and
    /// its leader is about to replace it.
    private boolean isSizeAwaited(int partition) {
        return isLedBy(partition, leader -> leader.isAwaited)
                && (partitions.sizeBytes[partition] == PartitionTable.UNKNOWN_SIZE
                        || partitions.registration(partition).isr().stream()
                                .allMatch(id -> cluster.broker(id).isAwaited));
    }

    private boolean hosts(int partition, ProjectedBroker broker) {
        return cluster.position(partition, broker) >= 0
                || (cluster.impaired.get(partition)
                        && partitions.registration(partition).replicas().contains(broker.id));
    }

    /// The records come from the leader, so the copy is paced if the target or the leader paces it.
    private boolean isPaced(int partition, ProjectedBroker source, ProjectedBroker target) {
        return target.isPaced || (source.isPaced && isLedBy(partition, leader -> leader.isPaced));
    }

    /// Checks `MovesKeepRacks`, both for now and for the time when fenced brokers have returned.
    private boolean keepsRacks(int partition, ProjectedBroker source, ProjectedBroker target) {
        if (source.rack == target.rack || (source.isDraining && !stayingRacks.get(source.rack))) {
            return true;
        }
        return !losesRack(partition, source, target, broker -> !broker.isDead)
                && !losesRack(partition, source, target, broker -> !broker.isGone);
    }

    private boolean losesRack(
            int partition,
            ProjectedBroker source,
            ProjectedBroker target,
            Predicate<ProjectedBroker> isUp) {
        return isUp.test(source)
                && !cluster.isInOfflineDirectory(partition, source)
                && othersIn(source.rack, partition, source, isUp) == 0
                && othersIn(target.rack, partition, source, isUp) > 0;
    }

    /// Whether a move that keeps all racks would fill them less evenly, such as from 2 + 2 replicas
    /// to 3 + 1. A cluster that spans two sites relies on that split for `min.insync.replicas`.
    private boolean crowdsRack(int partition, ProjectedBroker source, ProjectedBroker target) {
        int remaining = othersIn(source.rack, partition, source);
        return remaining > 0 && othersIn(target.rack, partition, source) > remaining;
    }

    /// Returns the lowest value of [#othersIn] among the racks that stay.
    int fewestInAnyRack(int partition, ProjectedBroker source) {
        int fewest = Integer.MAX_VALUE;
        for (int rack = stayingRacks.nextSetBit(0);
                rack >= 0 && fewest > 0;
                rack = stayingRacks.nextSetBit(rack + 1)) {
            fewest = Math.min(fewest, othersIn(rack, partition, source));
        }
        return fewest;
    }

    /// Counts the partition's replicas in `rack`, apart from that of `source` and lost ones.
    int othersIn(int rack, int partition, ProjectedBroker source) {
        return othersIn(rack, partition, source, broker -> !broker.isDead);
    }

    private int othersIn(
            int rack, int partition, ProjectedBroker source, Predicate<ProjectedBroker> isUp) {
        int count = 0;
        for (int position = cluster.start(partition);
                position < cluster.end(partition);
                position++) {
            ProjectedBroker other = cluster.brokerAt(position);
            if (other.rack == rack
                    && other.id != source.id
                    && isUp.test(other)
                    && !cluster.isInOfflineDirectory(partition, other)) {
                count++;
            }
        }
        return count;
    }

    /// Whether the broker's existing replica may become the preferred leader.
    boolean mayLead(int partition, ProjectedBroker broker) {
        return broker.mayLead()
                && (!cluster.impaired.get(partition) || cluster.isInSync(partition, broker));
    }
}
