package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.Fleet.Directory;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.broker.simulation.workload.balancer.DiskSamples.Sample;
import dev.odradek.broker.simulation.workload.balancer.MetadataTail.Change;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Checks that the balancer's moves fit into the log directories. The balancer decides on reported
/// figures, so a move passes if it fitted at some recent time.
public final class DiskChecks {
    public static final NamedInvariant MOVES_FIT_DISKS = NamedInvariant.of("MovesFitDisks");

    /// The age up to which the balancer may rely on figures.
    private static final long FIGURES_AGE_MS_MAX = 15_000;

    /// While replicas leave a broker, the planner keeps its estimate of the other files in each
    /// directory, and lowers it only by as much as their total has shrunk.
    private static final long FULLNESS_AGE_MS_MAX = 200_000;

    /// The planner remembers the size of a moved partition for a minute, even if it shrinks.
    private static final long SIZES_AGE_MS_MAX = 60_000 + FIGURES_AGE_MS_MAX;

    private final Fleet fleet;
    private final DiskSamples samples;
    private final List<Arrival> arrivals = new ArrayList<>();
    private final Map<DiskSamples.Replica, Long> joinedIsrMs = new HashMap<>();

    // The time at which the leader of each partition joined the ISR.
    private final Map<TopicPartition, Long> leaderJoinedMs = new HashMap<>();

    /// The start of a move that adds a replica to a broker.
    private record Arrival(TopicPartition partition, int brokerId, long timeMs) {}

    DiskChecks(Fleet fleet) {
        this.fleet = fleet;
        this.samples = new DiskSamples(fleet);
    }

    /// Must be called after each step.
    void inspect() {
        samples.inspect();
    }

    /// Returns the time `ageMs` ago, or that long before a stall in this period began.
    long sinceMs(long nowMs, long ageMs) {
        return Math.min(nowMs - ageMs, samples.recent(nowMs, ageMs).getLast().timeMs());
    }

    void sample(long nowMs) {
        samples.add(nowMs);
    }

    void onPartitionChange(
            TopicPartition partition,
            PartitionRegistration before,
            PartitionRegistration after,
            Change change) {
        after.isr().stream()
                .filter(id -> !before.isr().contains(id))
                .forEach(id ->
                        joinedIsrMs.put(new DiskSamples.Replica(partition, id), change.latestMs()));
        leaderJoinedMs.put(
                partition,
                joinedIsrMs.getOrDefault(
                        new DiskSamples.Replica(partition, after.leader()), Long.MIN_VALUE));
    }

    /// Returns the size of the largest replica.
    long sizeBytes(TopicPartition partition) {
        return samples.last().sizeBytesMax(partition);
    }

    private List<Sample> recent(long timeMs) {
        return samples.recent(timeMs, FIGURES_AGE_MS_MAX);
    }

    /// Brokers measure at different times, so any recent size may go with any recent usage.
    private static long sizeBytesMin(TopicPartition partition, List<Sample> recent) {
        return recent.stream().mapToLong(each -> each.sizeBytesMin(partition)).min().orElseThrow();
    }

    /// Whether a condition holds for the sizes that the brokers may have reported.
    private boolean holdsForSizes(
            List<Sample> recent, Predicate<ToLongFunction<TopicPartition>> condition) {
        long sinceMs = recent.getLast().timeMs();
        return condition.test(partition -> sizeBytesMin(partition, recent))
                || Exemption.LEADER_MEASURED_WHILE_COPYING.appliesIf(
                        condition.test(partition ->
                                leaderJoinedMs.getOrDefault(partition, Long.MIN_VALUE) >= sinceMs
                                        ? 0
                                        : sizeBytesMin(partition, recent)));
    }

    private static long sizeBytesMax(TopicPartition partition, List<Sample> recent) {
        return recent.stream().mapToLong(each -> each.sizeBytesMax(partition)).max().orElseThrow();
    }

    /// Checks a move of the balancer that adds a replica to a broker, together with the earlier
    /// moves to that broker.
    void checkArrival(TopicPartition partition, int brokerId, Change change) {
        var settings = RequestedBalance.of(change.before());
        var partitions = Replicas.of(change.after());
        arrivals.removeIf(each -> {
            PartitionRegistration now = partitions.get(each.partition());
            return now == null
                    || !now.replicas().contains(each.brokerId())
                    || (each.partition().equals(partition) && each.brokerId() == brokerId);
        });
        List<Sample> recent = recent(change.earliestMs());
        ViolationException.check(
                holdsForSizes(
                        recent,
                        sizes ->
                                fits(partition, brokerId, recent.getFirst(), sizes, settings)
                                        || Exemption.RECENT_FIGURES.appliesIf(
                                                recent.stream()
                                                        .anyMatch(sample ->
                                                                fits(
                                                                        partition, brokerId, sample,
                                                                        sizes, settings)))),
                MOVES_FIT_DISKS,
                "%s with %d bytes is added to broker %d, whose directories have %s bytes left below %d%%, after %s",
                partition,
                sizeBytes(partition),
                brokerId,
                fleet.directories(brokerId).stream()
                        .map(each -> samples.last().roomBytesMax(each, settings))
                        .toList(),
                settings.diskPercent(),
                arrivals);
        arrivals.add(new Arrival(partition, brokerId, change.earliestMs()));
    }

    private boolean fits(
            TopicPartition partition,
            int brokerId,
            Sample sample,
            ToLongFunction<TopicPartition> sizes,
            RequestedBalance settings) {
        LongSummaryStatistics room =
                fleet.directories(brokerId).stream()
                        .mapToLong(each -> Math.max(0, sample.roomBytesMax(each, settings)))
                        .summaryStatistics();
        long sizeBytes = sizes.applyAsLong(partition);
        long arrivingBytes =
                arrivals.stream()
                        .filter(each ->
                                each.brokerId() == brokerId && each.timeMs() > sample.timeMs())
                        .mapToLong(each -> sizes.applyAsLong(each.partition()))
                        .sum();
        return room.getMax() > 0
                && room.getMax() >= sizeBytes
                && room.getSum() >= sizeBytes + arrivingBytes;
    }

    /// Whether a replica fitted into a directory at some recent time.
    boolean hadRoom(
            Directory directory, TopicPartition partition, RequestedBalance settings, long timeMs) {
        List<Sample> recent = recent(timeMs);
        return holdsForSizes(
                recent,
                sizes ->
                        recent.stream()
                                .anyMatch(sample ->
                                        sample.roomBytesMax(directory, settings)
                                                >= sizes.applyAsLong(partition)));
    }

    /// Whether a directory of a broker was above the bound at some recent time, or would have been
    /// with the replicas that are being added to the broker, and the backlog of the others.
    boolean wasFull(int brokerId, BrokerStates states, long timeMs) {
        List<Directory> directories = fleet.directories(brokerId);
        long ageMs = directories.size() == 1 ? FIGURES_AGE_MS_MAX : FULLNESS_AGE_MS_MAX;
        List<Sample> recent = recent(timeMs);
        long sinceMs = recent.getLast().timeMs();
        List<Sample> sizes = samples.recent(timeMs, SIZES_AGE_MS_MAX);
        return samples.recent(timeMs, ageMs).stream()
                .anyMatch(sample -> {
                    // The planner reserves the rest of a copy that its figures show as unfinished.
                    Sample figures = sample.timeMs() >= sinceMs ? sample : recent.getFirst();
                    long arrivingBytes = arrivingBytes(brokerId, states.image(), figures, sizes);
                    return directories.stream()
                            .anyMatch(each ->
                                    sample.roomBytesMin(each, states.settings()) < arrivingBytes);
                });
    }

    /// Returns the bytes that a broker needs for its replicas to be as large as any of their peers.
    long reservedBytes(int brokerId, ClusterImage image) {
        return arrivingBytes(brokerId, image, samples.last(), List.of(samples.last()));
    }

    /// Returns the size of the replicas that are being added to a broker, plus the bytes that its
    /// other replicas lacked in `figures`.
    private static long arrivingBytes(
            int brokerId, ClusterImage image, Sample figures, List<Sample> recent) {
        long bytes = 0;
        for (var each : Replicas.of(image).entrySet()) {
            TopicPartition name = each.getKey();
            if (each.getValue().addingReplicas().contains(brokerId)) {
                bytes += sizeBytesMax(name, recent);
            } else if (figures.running().contains(brokerId)
                    && each.getValue().replicas().contains(brokerId)) {
                bytes += sizeBytesMax(name, recent) - figures.sizeBytes(name, brokerId);
            }
        }
        return bytes;
    }
}
