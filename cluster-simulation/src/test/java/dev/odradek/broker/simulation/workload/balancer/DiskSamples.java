package dev.odradek.broker.simulation.workload.balancer;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.Fleet.Directory;
import dev.odradek.log.PartitionLog;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The history of the space in all log directories, and of the sizes of all replicas. Retention,
/// tiering and compaction shrink each replica at a different time, so a sample has bounds for the
/// figures that a broker can have reported.
final class DiskSamples {
    private final Fleet fleet;
    private final List<Gauge> gauges;
    private final List<Sample> samples = new ArrayList<>();

    /// The extremes of a volume's usage since the previous sample.
    record Space(long capacityBytes, long usedBytesMin, long usedBytesMax) {}

    record Replica(TopicPartition partition, int brokerId) {}

    /// @param leastSizes the committed bytes of each partition, but no more than its leader has
    /// @param greatestSizes the bytes of the largest replica of each partition
    /// @param replicaSizes the bytes of each replica on a running broker
    /// @param running the IDs of the running brokers
    /// @param hasStall whether a log directory is stalled
    record Sample(
            long timeMs,
            Map<Directory, Space> spaces,
            Map<TopicPartition, Long> leastSizes,
            Map<TopicPartition, Long> greatestSizes,
            Map<Replica, Long> replicaSizes,
            Set<Integer> running,
            boolean hasStall) {
        long sizeBytesMin(TopicPartition partition) {
            return leastSizes.getOrDefault(partition, 0L);
        }

        long sizeBytesMax(TopicPartition partition) {
            return greatestSizes.getOrDefault(partition, 0L);
        }

        long sizeBytes(TopicPartition partition, int brokerId) {
            return replicaSizes.getOrDefault(new Replica(partition, brokerId), 0L);
        }

        long roomBytesMin(Directory directory, RequestedBalance settings) {
            Space space = requireNonNull(spaces.get(directory));
            return settings.boundBytes(space.capacityBytes()) - space.usedBytesMax();
        }

        long roomBytesMax(Directory directory, RequestedBalance settings) {
            Space space = requireNonNull(spaces.get(directory));
            return settings.boundBytes(space.capacityBytes()) - space.usedBytesMin();
        }
    }

    private static final class Gauge {
        private final Directory directory;
        private final SimVolume volume;
        private long usedBytesMin;
        private long usedBytesMax;

        Gauge(Directory directory) {
            this.directory = directory;
            this.volume = directory.volume();
        }

        void update() {
            usedBytesMin = Math.min(usedBytesMin, volume.usedBytes());
            usedBytesMax = Math.max(usedBytesMax, volume.usedBytes());
        }

        void reset() {
            usedBytesMin = volume.usedBytes();
            usedBytesMax = usedBytesMin;
        }
    }

    DiskSamples(Fleet fleet) {
        this.fleet = fleet;
        this.gauges = fleet.directories().stream().map(Gauge::new).toList();
    }

    /// Must be called after each step.
    void inspect() {
        gauges.forEach(Gauge::update);
    }

    /// Adds a sample of the present state.
    void add(long nowMs) {
        if (samples.isEmpty()) {
            gauges.forEach(Gauge::reset);
        }
        samples.add(measure(nowMs));
        gauges.forEach(Gauge::reset);
    }

    Sample last() {
        return samples.getLast();
    }

    /// Returns the present state, followed by the samples that were at most `ageMs` old at
    /// `timeMs`.
    List<Sample> recent(long timeMs, long ageMs) {
        List<Sample> found = new ArrayList<>(List.of(measure(last().timeMs())));
        long sinceMs = timeMs - ageMs;
        for (Sample sample : samples.reversed()) {
            if (sample.timeMs() < sinceMs) {
                break;
            }
            found.add(sample);
            if (Exemption.FIGURES_OF_STALLED_DISK.appliesIf(sample.hasStall())) {
                sinceMs = Math.min(sinceMs, sample.timeMs() - ageMs);
            }
        }
        return found;
    }

    private Sample measure(long nowMs) {
        var spaces = new HashMap<Directory, Space>();
        boolean hasStall = false;
        for (Gauge gauge : gauges) {
            spaces.put(
                    gauge.directory,
                    new Space(
                            gauge.volume.capacityBytes(), gauge.usedBytesMin, gauge.usedBytesMax));
            hasStall |= gauge.directory.device().isStalled();
        }
        var least = new HashMap<>(samples.isEmpty() ? Map.of() : last().leastSizes());
        var greatest = new HashMap<TopicPartition, Long>();
        var replicaSizes = new HashMap<Replica, Long>();
        var running = new HashSet<Integer>();
        var led = new HashSet<TopicPartition>();
        for (ClusterNode node : fleet.presentBrokers()) {
            if (node.machine.isRunning()) {
                running.add(node.id);
            }
            for (Partition replica : node.partitions()) {
                TopicPartition name = replica.topicPartition();
                PartitionLog log = replica.log();
                long sizeBytes = log.sizeBytes();
                replicaSizes.put(new Replica(name, node.id), sizeBytes);
                greatest.merge(name, sizeBytes, Math::max);
                if (replica.isLeader()
                        && led.add(name)
                        && log.highWatermark() == log.logEndOffset()) {
                    least.put(name, sizeBytes);
                } else if (replica.isLeader()) {
                    least.computeIfPresent(name, (_, bytes) -> Math.min(bytes, sizeBytes));
                }
            }
        }
        if (!samples.isEmpty()) {
            // The controller keeps the last figures of a partition without a leader.
            last().greatestSizes()
                    .forEach((name, bytes) ->
                            greatest.merge(name, led.contains(name) ? 0 : bytes, Math::max));
        }
        return new Sample(nowMs, spaces, least, greatest, replicaSizes, running, hasStall);
    }
}
