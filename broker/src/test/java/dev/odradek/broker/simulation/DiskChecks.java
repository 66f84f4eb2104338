package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.Fleet.Directory;
import dev.odradek.broker.simulation.MetadataTail.Change;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimVolume;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Samples the space of all log directories, and checks that the balancer's moves fit into them.
/// The balancer decides on reported figures, so a move passes if it fitted at some recent time.
final class DiskChecks {
    static final NamedInvariant MOVES_FIT_DISKS = NamedInvariant.of("MovesFitDisks");

    /// The age up to which the balancer may rely on figures.
    private static final long FIGURES_AGE_MS_MAX = 15_000;

    /// While replicas leave a broker, the planner keeps its estimate of the other files in each
    /// directory, and lowers it only by as much as their total has shrunk.
    private static final long FULLNESS_AGE_MS_MAX = 200_000;

    private final Fleet fleet;
    private final List<Sample> samples = new ArrayList<>();
    private final List<Arrival> arrivals = new ArrayList<>();

    private record Space(long capacityBytes, long usedBytes) {
        long roomBytes(RequestedBalance settings) {
            return settings.boundBytes(capacityBytes) - usedBytes;
        }
    }

    private record Replica(TopicPartition partition, int brokerId) {}

    /// @param sizes the committed bytes of the largest replica of each partition
    /// @param replicaSizes the bytes of each replica on a running broker
    /// @param running the IDs of the running brokers
    private record Sample(
            long timeMs,
            Map<Directory, Space> spaces,
            Map<TopicPartition, Long> sizes,
            Map<Replica, Long> replicaSizes,
            Set<Integer> running) {
        long sizeBytes(TopicPartition partition) {
            return sizes.getOrDefault(partition, 0L);
        }

        long roomBytes(Directory directory, RequestedBalance settings) {
            return requireNonNull(spaces.get(directory)).roomBytes(settings);
        }
    }

    /// The start of a move that adds a replica to a broker.
    private record Arrival(TopicPartition partition, int brokerId, long timeMs) {}

    DiskChecks(Fleet fleet) {
        this.fleet = fleet;
    }

    void sample(long nowMs) {
        samples.add(measure(nowMs));
    }

    private Sample measure(long nowMs) {
        var spaces = new HashMap<Directory, Space>();
        for (Directory directory : fleet.directories()) {
            SimVolume volume = directory.volume();
            spaces.put(directory, new Space(volume.capacityBytes(), volume.usedBytes()));
        }
        var sizes = new HashMap<>(samples.isEmpty() ? Map.of() : samples.getLast().sizes());
        var replicaSizes = new HashMap<Replica, Long>();
        var running = new HashSet<Integer>();
        for (ClusterNode node : fleet.presentBrokers()) {
            if (node.machine.isRunning()) {
                running.add(node.id);
            }
            for (Partition replica : node.partitions()) {
                PartitionLog log = replica.log();
                replicaSizes.put(new Replica(replica.topicPartition(), node.id), log.sizeBytes());
                if (log.highWatermark() == log.logEndOffset()) {
                    sizes.merge(replica.topicPartition(), log.sizeBytes(), Math::max);
                }
            }
        }
        return new Sample(nowMs, spaces, sizes, replicaSizes, running);
    }

    long sizeBytes(TopicPartition partition) {
        return samples.getLast().sizeBytes(partition);
    }

    private List<Sample> recent(long timeMs) {
        return since(timeMs - FIGURES_AGE_MS_MAX);
    }

    private List<Sample> since(long timeMs) {
        return samples.reversed().stream().takeWhile(sample -> sample.timeMs() >= timeMs).toList();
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
                recent.stream().anyMatch(sample -> fits(partition, brokerId, sample, settings)),
                MOVES_FIT_DISKS,
                "%s with %d bytes is added to broker %d, whose directories have %s bytes left below %d%%, after %s",
                partition,
                sizeBytes(partition),
                brokerId,
                fleet.directories(brokerId).stream()
                        .map(each -> samples.getLast().roomBytes(each, settings))
                        .toList(),
                settings.diskPercent(),
                arrivals);
        arrivals.add(new Arrival(partition, brokerId, change.earliestMs()));
    }

    private boolean fits(
            TopicPartition partition, int brokerId, Sample sample, RequestedBalance settings) {
        LongSummaryStatistics room =
                fleet.directories(brokerId).stream()
                        .mapToLong(each -> Math.max(0, sample.roomBytes(each, settings)))
                        .summaryStatistics();
        long sizeBytes = sample.sizeBytes(partition);
        long arrivingBytes =
                arrivals.stream()
                        .filter(each ->
                                each.brokerId() == brokerId && each.timeMs() > sample.timeMs())
                        .mapToLong(each -> sample.sizeBytes(each.partition()))
                        .sum();
        return room.getMax() > 0
                && room.getMax() >= sizeBytes
                && room.getSum() >= sizeBytes + arrivingBytes;
    }

    /// Whether a replica fitted into a directory at some recent time.
    boolean hadRoom(
            Directory directory, TopicPartition partition, RequestedBalance settings, long timeMs) {
        return recent(timeMs).stream()
                .anyMatch(sample ->
                        sample.roomBytes(directory, settings) >= sample.sizeBytes(partition));
    }

    /// Whether a directory of a broker was above the bound at some recent time, or would have been
    /// with the replicas that are being added to the broker, and the backlog of the others.
    boolean wasFull(int brokerId, BrokerStates states, long timeMs) {
        // The broker's figures may be newer than the last sample.
        Sample now = measure(timeMs);
        List<Directory> directories = fleet.directories(brokerId);
        long ageMs = directories.size() == 1 ? FIGURES_AGE_MS_MAX : FULLNESS_AGE_MS_MAX;
        return Stream.concat(Stream.of(now), since(timeMs - ageMs).stream())
                .anyMatch(sample -> {
                    // The planner reserves the rest of a copy that its figures show as unfinished.
                    Sample figures = sample.timeMs() >= timeMs - FIGURES_AGE_MS_MAX ? sample : now;
                    long arrivingBytes = arrivingBytes(brokerId, states, figures, now);
                    return directories.stream()
                            .anyMatch(each ->
                                    sample.roomBytes(each, states.settings()) < arrivingBytes);
                });
    }

    /// Returns the size of the replicas that are being added to a broker, plus the bytes that its
    /// other replicas lacked in `figures`.
    private static long arrivingBytes(
            int brokerId, BrokerStates states, Sample figures, Sample now) {
        long bytes = 0;
        for (var each : Replicas.of(states.image()).entrySet()) {
            long sizeBytes = now.sizeBytes(each.getKey());
            if (each.getValue().addingReplicas().contains(brokerId)) {
                bytes += sizeBytes;
            } else if (figures.running().contains(brokerId)
                    && each.getValue().replicas().contains(brokerId)) {
                long copiedBytes =
                        figures.replicaSizes()
                                .getOrDefault(new Replica(each.getKey(), brokerId), 0L);
                bytes += Math.max(0, sizeBytes - copiedBytes);
            }
        }
        return bytes;
    }
}
