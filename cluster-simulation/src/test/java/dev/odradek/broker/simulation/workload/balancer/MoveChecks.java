package dev.odradek.broker.simulation.workload.balancer;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.client.RequestedMoves;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.broker.simulation.workload.balancer.MetadataTail.Change;
import dev.odradek.broker.simulation.workload.balancer.MetadataTail.Epoch;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks each change of a partition's replicas that the operator has not requested.
public final class MoveChecks {
    public static final NamedInvariant MOVES_KEEP_COPIES = NamedInvariant.of("MovesKeepCopies");
    public static final NamedInvariant MOVES_KEEP_RACKS = NamedInvariant.of("MovesKeepRacks");
    public static final NamedInvariant OPERATOR_WINS = NamedInvariant.of("OperatorWins");
    public static final NamedInvariant OFF_MEANS_OFF = NamedInvariant.of("OffMeansOff");
    public static final NamedInvariant NO_EARLY_REBUILD = NamedInvariant.of("NoEarlyRebuild");

    static final int MOVES_PER_BROKER_MAX = 4;

    private static final long STUCK_AFTER_MS = 35_000;

    private final RequestedMoves operator;
    private final DiskChecks disks;
    private final EventCounts events;
    // The balancer's moves in progress, with the epoch of the controller that started them.
    private final Map<TopicPartition, Epoch> running = new TreeMap<>();
    // The partitions that the present controller has moved since the settings last changed.
    private final Set<TopicPartition> moved = new HashSet<>();

    // The start of each partition's latest reassignment, also an operator's.
    private final Map<TopicPartition, Long> startedMs = new HashMap<>();

    private @Nullable Epoch epoch;
    private long lastMoveMs;
    private Consumer<String> notes = _ -> {};

    /// A change of a partition's target by the balancer.
    private record Move(
            TopicPartition partition,
            PartitionRegistration before,
            PartitionRegistration after,
            BrokerStates states,
            Change change) {
        List<Integer> leaving() {
            return Replicas.without(Replicas.target(before), Replicas.target(after));
        }

        List<Integer> joining() {
            return Replicas.without(after.replicas(), before.replicas());
        }

        void check(boolean holds, NamedInvariant invariant, String breach) {
            ViolationException.check(
                    holds,
                    invariant,
                    "the balancer %s: %s changes from %s to %s with %s",
                    breach,
                    partition,
                    before,
                    after,
                    states);
        }
    }

    MoveChecks(RequestedMoves operator, DiskChecks disks, EventCounts events) {
        this.operator = operator;
        this.disks = disks;
        this.events = events;
    }

    void notes(Consumer<String> lines) {
        notes = lines;
    }

    /// Returns the time at which the balancer last started or finished a reassignment.
    long lastMoveMs() {
        return lastMoveMs;
    }

    void onTopicCreated(String name) {
        running.keySet().removeIf(each -> each.topic().equals(name));
        moved.removeIf(each -> each.topic().equals(name));
    }

    void onSettingsChange() {
        moved.clear();
    }

    /// Checks that a new partition avoids drained brokers if it can.
    void onNewPartition(List<Integer> replicas, BrokerStates states) {
        long others = states.ids().stream().filter(states::isUsable).count();
        ViolationException.check(
                !states.settings().acts()
                        || others < replicas.size()
                        || replicas.stream().noneMatch(states::isDrained),
                OPERATOR_WINS,
                "a new partition is placed on %s with %s",
                replicas,
                states);
    }

    void onPartitionChange(
            TopicPartition partition,
            PartitionRegistration before,
            PartitionRegistration after,
            BrokerStates states,
            Change change) {
        if (!change.epoch().equals(epoch)) {
            epoch = change.epoch();
            moved.clear();
        }
        if (!before.isReassigning()) {
            startedMs.put(partition, change.earliestMs());
        }
        var move = new Move(partition, before, after, states, change);
        if (Replicas.target(before).equals(Replicas.target(after))) {
            Epoch started = after.isReassigning() ? null : running.remove(partition);
            if (started != null) {
                lastMoveMs = change.latestMs();
                checkCopies(move);
                events.count(
                        BalancerEvent.MOVE_FINISHED_BY_NEXT_CONTROLLER,
                        started.equals(epoch) ? 0 : 1);
            }
        } else if (operator.hasRequested(partition, before, after)) {
            operator.onApplied(partition, before, after);
            events.count(
                    BalancerEvent.MOVE_OVERRULED_BY_OPERATOR,
                    running.remove(partition) == null ? 0 : 1);
        } else {
            onMove(move);
        }
    }

    private void onMove(Move move) {
        BalancerEvent reason = reason(move);
        notes.accept(
                "%s of %s from %s to %s"
                        .formatted(
                                reason,
                                move.partition(),
                                Replicas.target(move.before()),
                                Replicas.target(move.after())));
        events.count(reason);
        lastMoveMs = move.change().latestMs();
        running.remove(move.partition());
        if (move.after().isReassigning()) {
            running.put(move.partition(), move.change().epoch());
        }
        move.check(move.states().settings().acts(), OFF_MEANS_OFF, "moves although it is off");
        checkOperator(move, reason);
        checkCopies(move);
        checkWaits(move);
        checkRacks(move);
        checkCount(move);
        move.joining().forEach(id -> disks.checkArrival(move.partition(), id, move.change()));
        if (reason == BalancerEvent.LEADERS_MOVE || reason == BalancerEvent.REPLICAS_MOVE) {
            checkOptional(move);
        }
        moved.add(move.partition());
    }

    /// Returns the most important goal that a move can serve.
    private BalancerEvent reason(Move move) {
        BrokerStates states = move.states();
        List<Integer> leaving = move.leaving();
        if (leaving.isEmpty()) {
            return Replicas.target(move.before()).stream().anyMatch(states::isDrained)
                    ? BalancerEvent.DRAIN_MOVE
                    : BalancerEvent.LEADERS_MOVE;
        } else if (leaving.stream().anyMatch(id -> states.isLost(move.before(), id))
                || unblocksRebuild(move)) {
            return BalancerEvent.REBUILD_MOVE;
        } else if (leaving.stream().anyMatch(states::isDrained)) {
            return BalancerEvent.DRAIN_MOVE;
        } else if (addsRack(move, _ -> true)
                || addsRack(move, id -> !states.isLost(move.before(), id))) {
            return BalancerEvent.RACKS_MOVE;
        }
        return leaving.stream().anyMatch(id -> wasFull(move, id))
                ? BalancerEvent.DISKS_MOVE
                : BalancerEvent.REPLICAS_MOVE;
    }

    private static boolean addsRack(Move move, Predicate<Integer> counts) {
        BrokerStates states = move.states();
        return states.racks(Replicas.target(move.after()).stream().filter(counts)).size()
                > states.racks(Replicas.target(move.before()).stream().filter(counts)).size();
    }

    /// Whether a move changes a long-running reassignment of a partition that has lost a replica.
    private boolean unblocksRebuild(Move move) {
        BrokerStates states = move.states();
        return move.before().isReassigning()
                && move.before().replicas().stream()
                        .anyMatch(id ->
                                states.isLost(move.before(), id)
                                        || (states.isFenced(id) && states.isDrained(id)))
                && mayBeStuck(move.partition(), states);
    }

    private boolean mayBeStuck(TopicPartition partition, BrokerStates states) {
        return Exemption.MOVE_MAY_BE_STUCK.appliesIf(
                states.nowMs() - startedMs.getOrDefault(partition, 0L) >= STUCK_AFTER_MS);
    }

    private boolean wasFull(Move move, int brokerId) {
        return disks.wasFull(brokerId, move.states(), move.change().earliestMs());
    }

    private void checkOperator(Move move, BalancerEvent reason) {
        BrokerStates states = move.states();
        move.check(
                !states.settings().excludes(move.partition())
                        || reason == BalancerEvent.REBUILD_MOVE
                        || reason == BalancerEvent.DRAIN_MOVE
                        || move.before().isReassigning(),
                OPERATOR_WINS,
                "moves an excluded topic");
        move.check(
                move.joining().stream().noneMatch(states::isDrained),
                OPERATOR_WINS,
                "fills a drained broker");
        if (move.before().isReassigning()) {
            events.count(BalancerEvent.MOVE_REDIRECTED);
            move.check(
                    Replicas.target(move.before()).stream()
                                    .anyMatch(id ->
                                            states.isLost(move.before(), id)
                                                    || states.isDrained(id)
                                                    || wasFull(move, id))
                            || unblocksRebuild(move),
                    OPERATOR_WINS,
                    "changes a reassignment whose target is usable");
        }
    }

    private static void checkCopies(Move move) {
        PartitionRegistration before = move.before();
        PartitionRegistration after = move.after();
        move.check(
                Set.copyOf(Replicas.target(after)).size() >= Replicas.target(before).size(),
                MOVES_KEEP_COPIES,
                "lowers the replication factor");
        // A new replica that the operator has abandoned can raise the ISR above the replication
        // factor.
        int inSync = Replicas.without(before.isr(), before.addingReplicas()).size();
        move.check(
                after.isr().size() >= Math.min(inSync, Replicas.target(before).size()),
                MOVES_KEEP_COPIES,
                "shrinks the ISR");
        move.check(
                after.hasLeader()
                        ? after.leaderRecoveryState() == LeaderRecoveryState.RECOVERED
                                || after.leader() == before.leader()
                                || Exemption.ELECTION_COMPLETES_MOVE.appliesIf(
                                        Replicas.target(before).equals(List.of(after.leader())))
                        : !before.hasLeader(),
                MOVES_KEEP_COPIES,
                "leaves no leader, or elects one uncleanly");
    }

    private static void checkWaits(Move move) {
        BrokerStates states = move.states();
        for (int id : move.leaving()) {
            if (states.isFenced(id)
                    && !states.isDrained(id)
                    && !move.before().addingReplicas().contains(id)) {
                move.check(states.isDead(id), NO_EARLY_REBUILD, "rebuilds before dead.ms");
                move.check(
                        !states.isMassFailure(
                                states.ids(),
                                other -> states.isFenced(other) && !states.isDrained(other)),
                        NO_EARLY_REBUILD,
                        "rebuilds although a rack or a third of the brokers is gone");
            }
        }
    }

    private static void checkRacks(Move move) {
        BrokerStates states = move.states();
        PartitionRegistration before = move.before();
        List<Integer> target = Replicas.target(move.after());
        if (Exemption.MOVE_ABANDONED.appliesIf(
                before.isReassigning()
                        && Set.copyOf(target).equals(Set.copyOf(Replicas.original(before))))) {
            return;
        }
        // During a mass failure, dead.ms makes no broker dead. The racks may then be kept both for
        // now and for the time when the fenced brokers have returned.
        move.check(
                keepsRacks(move, states::isDead)
                        || (states.isMassFailure(states.ids(), states::isFenced)
                                && keepsRacks(move, states::isFenced)
                                && keepsRacks(
                                        move, id -> states.isFenced(id) && states.isDrained(id))),
                MOVES_KEEP_RACKS,
                "lowers the number of live racks");
    }

    private static boolean keepsRacks(Move move, IntPredicate isDown) {
        BrokerStates states = move.states();
        PartitionRegistration before = move.before();
        Set<String> available =
                states.racks(
                        states.ids().stream()
                                .filter(id -> !states.isDrained(id) && !isDown.test(id)));
        Set<String> earlier =
                states.racks(
                        Replicas.target(before).stream()
                                .filter(id -> !before.addingReplicas().contains(id))
                                .filter(id -> !isDown.test(id))
                                .filter(id -> !states.isInFailedDirectory(before, id))
                                .filter(id -> !(states.isDrained(id) && states.isFenced(id))));
        earlier.retainAll(available);
        Set<String> later =
                states.racks(Replicas.target(move.after()).stream().filter(id -> !isDown.test(id)));
        return later.size() >= earlier.size();
    }

    private void checkCount(Move move) {
        var partitions = Replicas.of(move.change().after());
        running.keySet().retainAll(partitions.keySet());
        BrokerStates states = move.states();
        boolean rebuilds =
                unblocksRebuild(move)
                        || move.leaving().stream()
                                .anyMatch(id ->
                                        states.isLost(move.before(), id)
                                                || (states.isFenced(id) && states.isDrained(id)));
        int spareSlots =
                rebuilds && move.partition().topic().equals(InternalTopics.REMOTE_LOG_METADATA)
                        ? 1
                        : 0;
        for (int id : move.joining()) {
            long count =
                    running.keySet().stream()
                            .filter(each -> !(rebuilds && mayBeStuck(each, states)))
                            .map(each -> requireNonNull(partitions.get(each)))
                            .filter(each ->
                                    each.addingReplicas().contains(id)
                                            || each.removingReplicas().contains(id))
                            .filter(each ->
                                    !Exemption.MOVES_OF_FENCED_BROKER.appliesIf(
                                            rebuilds && states.isStalled(each)))
                            .count();
            move.check(
                    count <= MOVES_PER_BROKER_MAX + spareSlots,
                    PaceCheck.MOVES_ARE_PACED,
                    "has " + count + " moves on broker " + id);
        }
    }

    /// Checks a move that only evens out the load.
    private void checkOptional(Move move) {
        BrokerStates states = move.states();
        move.check(states.settings().balances(), OFF_MEANS_OFF, "evens out the load in mode heal");
        move.check(
                !moved.contains(move.partition()),
                HealedBalance.BALANCER_RESTS,
                "moves a partition twice within an hour");
        List<Integer> hosts =
                Replicas.of(states.image()).values().stream()
                        .flatMap(each -> each.replicas().stream())
                        .toList();
        move.check(
                hosts.stream()
                        .noneMatch(id ->
                                states.isFenced(id) && !states.isDead(id) && !states.isDrained(id)),
                NO_EARLY_REBUILD,
                "evens out the load while a broker is briefly away");
    }
}
