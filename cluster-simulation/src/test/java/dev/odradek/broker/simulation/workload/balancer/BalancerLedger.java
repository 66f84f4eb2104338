package dev.odradek.broker.simulation.workload.balancer;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.client.RequestedMoves;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.Fleet.Directory;
import dev.odradek.broker.simulation.workload.balancer.MetadataTail.Change;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Follows the metadata log, the network and the disks, and passes what the balancer does to the
/// checks. None of them uses the balancer's own account of its actions.
public final class BalancerLedger {
    // A broker may start a directory move this long after the controller has ordered it.
    private static final long ORDER_AGE_MS_MAX = 15_000;
    private static final String FUTURE_SUFFIX = "-future";

    private final RequestedMoves operator;
    private final SimClock clock;
    private final EventCounts events;
    private final Consumer<Throwable> onFailure;
    private final MetadataTail tail;
    private final DiskChecks disks;
    private final PaceCheck pace;
    private final MoveChecks moves;
    private final FenceChecks fences;
    private final DemotionChecks demotions;
    private final Map<Integer, Long> fencedSinceMs = new TreeMap<>();
    private final Deque<Change> settingChanges = new ArrayDeque<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private long lastDirectoryMoveMs;
    private Consumer<String> notes = _ -> {};

    /// @param onFailure receives the violations that are found within a node's call, which could
    ///   catch an exception
    public BalancerLedger(
            BalancerPlan plan,
            Fleet fleet,
            RequestedMoves operator,
            SimClock clock,
            EventCounts events,
            Consumer<Throwable> onFailure) {
        this.operator = operator;
        this.clock = clock;
        this.events = events;
        this.onFailure = onFailure;
        var contacts = new ContactLog(clock);
        this.tail =
                new MetadataTail(fleet.all(), plan.cluster().controllers(), clock, this::onChange);
        this.disks = new DiskChecks(fleet);
        this.pace = new PaceCheck(fleet, events);
        this.moves = new MoveChecks(operator, disks, events);
        this.fences = new FenceChecks(plan, fleet, contacts, tail::clockSpreadMs, events);
        this.demotions = new DemotionChecks(plan, events);
        for (ClusterNode node : fleet.all()) {
            node.observe(role -> contacts.observer(node.id, role));
            node.machine
                    .disk()
                    .onCall((call, path) -> {
                        if (call == DiskCall.CREATE_DIRECTORY) {
                            onNewDirectory(node, path);
                        }
                    });
        }
    }

    void notes(Consumer<String> lines) {
        notes = lines;
        moves.notes(lines);
        fences.notes(lines);
    }

    /// Must be called after each step.
    public void inspect() {
        disks.inspect();
        tail.poll();
        pace.inspect(clock.monotonicMs());
    }

    /// Must be called several times per second.
    void sample() {
        disks.sample(clock.monotonicMs());
    }

    void onFaultsEnded() {
        demotions.onFaultsEnded(states());
    }

    BrokerStates states() {
        return states(image, clock.monotonicMs());
    }

    private BrokerStates states(ClusterImage of, long nowMs) {
        return new BrokerStates(of, RequestedBalance.of(of), fencedSinceMs, nowMs);
    }

    long sizeBytes(TopicPartition partition) {
        return disks.sizeBytes(partition);
    }

    /// See [DiskChecks#reservedBytes].
    long reservedBytes(int brokerId) {
        return disks.reservedBytes(brokerId, image);
    }

    /// Returns the time at which the balancer last started or finished a move.
    long lastMoveMs() {
        return Math.max(moves.lastMoveMs(), lastDirectoryMoveMs);
    }

    private void onChange(Change change) {
        image = change.after();
        fences.onChange(change);
        demotions.onChange(change);
        switch (change.record()) {
            case PartitionChangeRecord record -> onPartitionChange(record, change);
            case TopicRecord record -> moves.onTopicCreated(record.name());
            case PartitionRecord record -> {
                BrokerStates states = states(image, change.latestMs());
                moves.onNewPartition(record.replicas(), states);
                demotions.onNewPartition(record, states);
            }
            case ConfigRecord record when record.name().startsWith(RequestedBalance.PREFIX) -> {
                notes.accept("committed " + record.name() + "=" + record.value());
                settingChanges.add(change);
                moves.onSettingsChange();
            }
            default -> {}
        }
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.fenced()) {
                fencedSinceMs.putIfAbsent(broker.id(), change.earliestMs());
            } else {
                fencedSinceMs.remove(broker.id());
            }
        }
    }

    private void onPartitionChange(PartitionChangeRecord record, Change change) {
        TopicImage topic = requireNonNull(change.before().topics().topic(record.topicId()));
        var partition = new TopicPartition(topic.name(), record.partitionId());
        PartitionRegistration before = requireNonNull(topic.partition(record.partitionId()));
        PartitionRegistration after = ImageDelta.changed(before, record);
        BrokerStates states = states(change.before(), change.latestMs());
        notes.accept(
                "committed %s: replicas %s, adding %s, ISR %s, ELR %s, leader %d"
                        .formatted(
                                partition,
                                after.replicas(),
                                after.addingReplicas(),
                                after.isr(),
                                after.elr(),
                                after.leader()));
        disks.onPartitionChange(partition, before, after, change);
        moves.onPartitionChange(partition, before, after, states, change);
        demotions.onPartitionChange(partition, before, after, states);
    }

    /// A future log that the operator has not requested is the balancer's.
    private void onNewDirectory(ClusterNode node, Path path) {
        String name = String.valueOf(path.getFileName());
        if (!name.endsWith(FUTURE_SUFFIX)) {
            return;
        }
        int dash = name.lastIndexOf('-', name.lastIndexOf('.'));
        var partition =
                new TopicPartition(
                        name.substring(0, dash),
                        Integer.parseInt(name, dash + 1, name.lastIndexOf('.'), 10));
        var target = new Directory(node, requireNonNull(path.getParent()));
        if (operator.hasRequested(partition, node.id, target.path())) {
            return;
        }
        notes.accept(partition + " moves to " + target);
        events.count(BalancerEvent.DIRECTORY_MOVE);
        long nowMs = clock.monotonicMs();
        lastDirectoryMoveMs = nowMs;
        List<RequestedBalance> acting =
                recentSettings(disks.sinceMs(nowMs, ORDER_AGE_MS_MAX))
                        .filter(RequestedBalance::acts)
                        .toList();
        if (acting.stream()
                .noneMatch(settings -> disks.hadRoom(target, partition, settings, nowMs))) {
            onFailure.accept(
                    new ViolationException(
                            acting.isEmpty()
                                    ? MoveChecks.OFF_MEANS_OFF
                                    : DiskChecks.MOVES_FIT_DISKS,
                            "%s with %d bytes moves to %s, which uses %d of %d bytes, with %s",
                            partition,
                            sizeBytes(partition),
                            target,
                            target.volume().usedBytes(),
                            target.volume().capacityBytes(),
                            RequestedBalance.of(image)));
        }
    }

    private Stream<RequestedBalance> recentSettings(long sinceMs) {
        return Stream.concat(
                        settingChanges.stream()
                                .filter(change -> change.latestMs() >= sinceMs)
                                .map(Change::before),
                        Stream.of(image))
                .map(RequestedBalance::of);
    }
}
