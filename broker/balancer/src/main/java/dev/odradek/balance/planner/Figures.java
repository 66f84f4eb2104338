package dev.odradek.balance.planner;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.PlanInput;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.wire.codec.Uuid;
import java.util.Arrays;
import java.util.BitSet;

/// Applies the brokers' load figures to a projection.
///
/// The figures lag behind the image, so the image decides where a replica is, and the figures only
/// how large and busy it is. A partition counts with the highest figure of any replica. Figures
/// that cannot be true are ignored.
final class Figures {
    private static final long MAX_SIZE_BYTES = 1L << 50;
    private static final long MAX_BYTES_PER_SECOND = 1L << 36;

    /// The time within which a change shows in a broker's figures, unless they are late. Several
    /// times the interval at which Kafka brokers are polled.
    static final long LATE_MS = 60_000;

    private final Projection cluster;
    private final PartitionTable partitions;

    /// The positions of the replicas that have a valid size.
    private final BitSet reported = new BitSet();

    /// The partitions for which a live in-sync replica has a valid size.
    private final BitSet measuredInSync = new BitSet();

    private Figures(Projection cluster) {
        this.cluster = cluster;
        partitions = cluster.partitions;
    }

    static void apply(Projection cluster, SourceSizes sourceSizes) {
        new Figures(cluster).apply(sourceSizes);
    }

    private void apply(SourceSizes sourceSizes) {
        PlanInput input = cluster.input;
        cluster.brokers(broker -> !broker.isGone).forEach(this::read);
        cluster.brokers(broker -> broker.isGone).forEach(this::read);
        sourceSizes.apply();
        partitions.meanBytes =
                Arrays.stream(partitions.sizeBytes)
                        .filter(size -> size >= 0)
                        .asDoubleStream()
                        .average()
                        .orElse(0);
        var recent = new BitSet();
        input.memory().movedMs().keySet().stream()
                .mapToInt(partitions::find)
                .filter(p -> p >= 0)
                .forEach(recent::set);
        partitions.all().forEach(partition -> account(partition, recent.get(partition)));
        input.directoryMoves().forEach(this::expect);
        for (ProjectedBroker broker : cluster.brokers) {
            if (broker.figures != null && broker.figures.isComplete()) {
                broker.disks.applyBaseline(
                        input.memory().baselines().get(broker.id), broker.figures.reportedMs());
            }
        }
    }

    private void read(ProjectedBroker broker) {
        if (broker.figures == null) {
            return;
        }
        double maxBytes = maxBytes(broker);
        broker.figures
                .replicas()
                .forEach((id, load) -> {
                    int partition = partitions.find(id);
                    if (partition < 0 || load.sizeBytes() < 0 || load.sizeBytes() > maxBytes) {
                        return;
                    }
                    int position = cluster.position(partition, broker);
                    if (position >= 0) {
                        reported.set(position);
                        ProjectedVolume volume = cluster.volumeAt(position);
                        if (volume != null) {
                            volume.ownBytes += (double) load.sizeBytes();
                        }
                    } else if (cluster.impaired.get(partition)) {
                        readLeaving(partition, broker, load);
                    }
                    // The last figures of an absent broker are used only if no in-sync replica has
                    // any. The others may be those of an unfinished copy.
                    if (isLiveAndInSync(partition, broker, position)) {
                        measuredInSync.set(partition);
                    }
                    if (!broker.isGone || !measuredInSync.get(partition)) {
                        partitions.sizeBytes[partition] =
                                Math.max(partitions.sizeBytes[partition], load.sizeBytes());
                        raise(partitions.writeRate, partition, load.bytesInPerSecond());
                        raise(partitions.readRate, partition, load.bytesOutPerSecond());
                    }
                });
    }

    /// Looks up the ISR only for an impaired partition: in the others, every replica is in sync.
    private boolean isLiveAndInSync(int partition, ProjectedBroker broker, int position) {
        if (broker.isGone) {
            return false;
        }
        return cluster.impaired.get(partition)
                ? cluster.isInSync(partition, broker)
                : position >= 0;
    }

    private static double maxBytes(ProjectedBroker broker) {
        return broker.disks.isMeasured() ? broker.disks.capacityBytes() : (double) MAX_SIZE_BYTES;
    }

    private static void raise(float[] rates, int partition, long rate) {
        if (rate <= MAX_BYTES_PER_SECOND) {
            rates[partition] = Math.max(rates[partition], (float) rate);
        }
    }

    private void readLeaving(int partition, ProjectedBroker broker, ReplicaLoad load) {
        Uuid id = partitions.registration(partition).directory(broker.id);
        ProjectedVolume volume = id == null ? null : broker.disks.find(id);
        if (volume != null) {
            volume.ownBytes += (double) load.sizeBytes();
            volume.projectedBytes -= (double) load.sizeBytes();
            if (cluster.hasReplica(
                    partition,
                    target -> target.isGone || cluster.isInOfflineDirectory(partition, target))) {
                volume.stalledBytes += (double) load.sizeBytes();
            }
            broker.disks.hasDepartures = true;
        }
    }

    private void account(int partition, boolean hasMovedRecently) {
        if (partitions.sizeBytes[partition] == PartitionTable.UNKNOWN_SIZE && isNew(partition)) {
            partitions.sizeBytes[partition] = 0;
        }
        boolean isImpaired = cluster.impaired.get(partition);
        for (int position = cluster.start(partition);
                position < cluster.end(partition);
                position++) {
            cluster.account(partition, position, 1);
            ProjectedBroker broker = cluster.brokerAt(position);
            if (broker.isGone || broker.figures == null || !broker.disks.isMeasured()) {
                continue;
            }
            // An in-sync replica that incomplete figures omit is already part of the usage.
            boolean mayGrow =
                    (isImpaired && !cluster.isInSync(partition, broker))
                            || (reported.get(position)
                                    ? hasMovedRecently
                                    : broker.figures.isComplete());
            if (mayGrow && !cluster.isInOfflineDirectory(partition, broker)) {
                expectRest(partition, position, broker.figures);
            } else if (cluster.input.nowMs() - broker.figures.reportedMs() >= LATE_MS) {
                reserveRest(partition, broker);
            }
        }
        if (isImpaired) {
            for (int brokerId : partitions.registration(partition).removingReplicas()) {
                reserveRest(partition, cluster.broker(brokerId));
            }
        }
    }

    /// Keeps moves from starting in the space of a replica that may have been copied since it was
    /// measured. Even one that is being removed occupies its volume until then.
    private void reserveRest(int partition, ProjectedBroker broker) {
        Uuid id = partitions.registration(partition).directory(broker.id);
        if (id == null || broker.figures == null || !broker.figures.isComplete()) {
            return;
        }
        ReplicaLoad load = broker.figures.replicas().get(partitions.id(partition));
        double measured = load == null ? 0 : (double) Math.max(0, load.sizeBytes());
        ProjectedVolume volume = broker.disks.find(id);
        if (volume != null) {
            volume.peakBytes += Math.max(0, partitions.bytes(partition) - measured);
        }
    }

    /// Whether the leader's complete figures omit the partition, which was then created since.
    private boolean isNew(int partition) {
        BrokerLoad leader = cluster.input.loads().get(partitions.registration(partition).leader());
        return leader != null
                && leader.isComplete()
                && !leader.replicas().containsKey(partitions.id(partition));
    }

    /// Reserves the bytes that a replica lacks, or lacked when it was measured.
    private void expectRest(int partition, int position, BrokerLoad figures) {
        ReplicaLoad load =
                reported.get(position) ? figures.replicas().get(partitions.id(partition)) : null;
        double rest = partitions.bytes(partition) - (load == null ? 0 : load.sizeBytes());
        double assumed = partitions.sizeBytes[partition] == PartitionTable.UNKNOWN_SIZE ? rest : 0;
        ProjectedVolume volume = cluster.volumeAt(position);
        if (volume == null) {
            cluster.brokerAt(position).disks.expectAnywhere(rest, assumed);
        } else {
            volume.expect(rest);
            volume.assumedBytes += assumed;
        }
    }

    private void expect(RunningDirectoryMove move) {
        int partition = partitions.find(move.partition());
        if (partition < 0
                || !move.from()
                        .equals(partitions.registration(partition).directory(move.brokerId()))) {
            return;
        }
        BrokerDisks disks = cluster.broker(move.brokerId()).disks;
        ProjectedVolume from = disks.find(move.from());
        ProjectedVolume to = disks.find(move.to());
        if (from != null && to != null) {
            double bytes = partitions.bytes(partition);
            double rest =
                    move.remainingBytes() < 0
                            ? bytes
                            : Math.min(bytes, (double) move.remainingBytes());
            from.projectedBytes -= bytes;
            to.ownBytes += bytes - rest;
            to.expect(rest);
            disks.hasDepartures = true;
            disks.hasDirectoryMove = true;
        }
    }
}
