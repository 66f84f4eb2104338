package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.broker.simulation.client.RequestedMoves;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.Fleet.Directory;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimVolume;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Checks the state that a cluster must reach once the faults have ended: no more moves, and no
/// breach of the first four goals without a reported obstacle.
public final class HealedBalance {
    public static final NamedInvariant BALANCER_RESTS = NamedInvariant.of("BalancerRests");
    public static final NamedInvariant HEALED_OR_EXPLAINED = NamedInvariant.of("HealedOrExplained");

    // Longer than the time from one move to the next, which includes a report and a plan.
    private static final long QUIET_MS = 8_000;
    // The balancer's figures lag behind, and it may keep some distance from the bound.
    private static final int MARGIN_PERCENT = 5;

    private final Fleet fleet;
    private final BalancerLedger ledger;
    private final RequestedMoves operator;
    private final BrokerStates states;
    private final Map<TopicPartition, PartitionRegistration> partitions;
    private final List<Breach> breaches = new ArrayList<>();

    /// @param goals the goals whose obstacles can explain the breach
    /// @param hasRemedy whether a move that is plainly allowed would end the breach
    private record Breach(Set<Goal> goals, String subject, boolean hasRemedy) {}

    /// Takes a snapshot of the cluster.
    public HealedBalance(Fleet fleet, BalancerLedger ledger, RequestedMoves operator) {
        this.operator = operator;
        this.fleet = fleet;
        this.ledger = ledger;
        this.states = ledger.states();
        this.partitions = Replicas.of(states.image());
    }

    /// @throws ViolationException if the cluster has not reached the state yet
    public void check(EventCounts events) {
        long quietMs = states.nowMs() - ledger.lastMoveMs();
        ViolationException.check(
                quietMs >= QUIET_MS, BALANCER_RESTS, "the last move was %d ms ago", quietMs);
        checkReplication();
        if (!states.settings().acts()) {
            return;
        }
        partitions.forEach(this::findBreaches);
        fleet.directories().forEach(this::findBreach);
        List<Obstacle> obstacles =
                statuses().flatMap(status -> status.obstacles().stream()).toList();
        for (Breach breach : breaches) {
            ViolationException.check(
                    !breach.hasRemedy()
                            && obstacles.stream()
                                    .anyMatch(each -> breach.goals().contains(each.goal())),
                    HEALED_OR_EXPLAINED,
                    "%s remains with %s and the obstacles %s",
                    breach,
                    states,
                    obstacles);
        }
        events.count(BalancerEvent.OBSTACLE, breaches.isEmpty() ? 0 : 1);
        events.count(BalancerEvent.REBUILD_BRAKED, mayBeBraked() ? 1 : 0);
    }

    private void checkReplication() {
        for (int id : states.ids()) {
            ViolationException.check(
                    fleet.isLost(id) ? states.isDead(id) : states.isActive(id),
                    Timeline.PROGRESS,
                    "broker %d has not reached its final state: %s",
                    id,
                    states);
        }
        fleet.checkRecovered();
    }

    private void findBreaches(TopicPartition name, PartitionRegistration partition) {
        List<Integer> target = Replicas.target(partition);
        for (int id : target) {
            String subject = "replica %d of %s in %s".formatted(id, name, partition.replicas());
            if (states.isLost(partition, id)) {
                boolean isDrained = states.isDrained(id);
                breaches.add(
                        new Breach(
                                isDrained ? Set.of(Goal.REBUILD, Goal.DRAIN) : Set.of(Goal.REBUILD),
                                subject,
                                (isDrained || !mayBeBraked())
                                        && hasReplacement(
                                                name, partition, id, ledger.sizeBytes(name))));
            } else if (states.isDrained(id)) {
                breaches.add(
                        new Breach(Set.of(Goal.DRAIN, Goal.REBUILD), subject, isDrainPossible()));
            }
        }
        Set<String> racks = states.racks(target.stream());
        Set<String> usable = states.racks(states.ids().stream().filter(states::isUsable));
        if (target.stream().allMatch(states::isUsable)
                && isWhole(partition)
                && !states.settings().excludes(name)
                && racks.size() < Math.min(target.size(), usable.size())) {
            boolean hasRemedy =
                    candidates(name, partition, ledger.sizeBytes(name))
                            .anyMatch(id -> !racks.contains(states.rack(id)));
            breaches.add(new Breach(Set.of(Goal.RACKS), name + " on " + target, hasRemedy));
        }
    }

    /// An unregistered broker counts while it has replicas. Brokers that were drained before they
    /// were lost may or may not count.
    private boolean mayBeBraked() {
        List<Integer> all =
                Stream.concat(
                                states.ids().stream(),
                                partitions.values().stream()
                                        .flatMap(each -> each.replicas().stream()))
                        .distinct()
                        .toList();
        List<Integer> remaining =
                all.stream().filter(id -> !(states.isDrained(id) && states.isFenced(id))).toList();
        return states.isMassFailure(all, states::isFenced)
                || states.isMassFailure(remaining, states::isFenced);
    }

    /// A drain that cannot be completed moves nothing, so there must be room for all of it.
    private boolean isDrainPossible() {
        List<Integer> drain = states.settings().drain();
        long totalBytes = partitions.keySet().stream().mapToLong(ledger::sizeBytes).sum();
        return drain.size() == 1
                && partitions.entrySet().stream()
                        .filter(each -> each.getValue().replicas().contains(drain.getFirst()))
                        .allMatch(each ->
                                isWhole(each.getValue())
                                        && hasReplacement(
                                                each.getKey(),
                                                each.getValue(),
                                                drain.getFirst(),
                                                totalBytes));
    }

    private static boolean isWhole(PartitionRegistration partition) {
        return partition.isr().size() == partition.replicas().size();
    }

    private boolean hasReplacement(
            TopicPartition name, PartitionRegistration partition, int leaving, long sizeBytes) {
        Set<String> racks = states.racks(partition.replicas().stream().filter(id -> id != leaving));
        return candidates(name, partition, sizeBytes)
                .anyMatch(id ->
                        states.rack(id).equals(states.rack(leaving))
                                || !racks.contains(states.rack(id)));
    }

    /// Returns the brokers that could take a replica now, with room to spare in each directory.
    private Stream<Integer> candidates(
            TopicPartition name, PartitionRegistration partition, long sizeBytes) {
        if (partition.isReassigning()) {
            return Stream.empty();
        }
        return states.ids().stream()
                .filter(id ->
                        states.isUsable(id)
                                && !Exemption.TARGET_NOT_READY.appliesIf(
                                        isReportedSlow(id) || isHeldByStalledMoves(id))
                                && !partition.replicas().contains(id))
                .filter(id ->
                        fleet.directories(id).stream()
                                .filter(each -> !each.volume().isBroken())
                                .allMatch(each ->
                                        roomBytes(each)
                                                > sizeBytes
                                                        + ledger.reservedBytes(id)
                                                        + marginBytes(each)))
                .filter(_ -> !Exemption.MOVE_WAS_CANCELED.appliesIf(operator.hasCanceled(name)));
    }

    /// Whether the broker has reached its limit with moves that wait for a fenced target.
    private boolean isHeldByStalledMoves(int id) {
        long moves =
                partitions.values().stream()
                        .filter(each -> each.addingReplicas().stream().anyMatch(states::isFenced))
                        .filter(each ->
                                each.addingReplicas().contains(id)
                                        || each.removingReplicas().contains(id))
                        .count();
        return mayBeBraked() && moves >= MoveChecks.MOVES_PER_BROKER_MAX;
    }

    private void findBreach(Directory directory) {
        int id = directory.node().id;
        if (states.ids().contains(id)
                && states.isUsable(id)
                && !directory.volume().isBroken()
                && roomBytes(directory) < -marginBytes(directory)) {
            breaches.add(new Breach(Set.of(Goal.DISKS), directory.toString(), false));
        }
    }

    private long roomBytes(Directory directory) {
        SimVolume volume = directory.volume();
        return states.settings().boundBytes(volume.capacityBytes()) - volume.usedBytes();
    }

    private static long marginBytes(Directory directory) {
        return directory.volume().capacityBytes() * MARGIN_PERCENT / 100;
    }

    /// A broker counts as slow for some minutes after it has recovered.
    private boolean isReportedSlow(int id) {
        return statuses()
                .flatMap(status -> status.brokers().stream())
                .anyMatch(broker -> broker.id() == id && broker.isSlow());
    }

    private Stream<BalancerStatus> statuses() {
        return fleet.all().stream()
                .map(ClusterNode::balancerStatus)
                .filter(status -> status != null && status.isActive());
    }
}
