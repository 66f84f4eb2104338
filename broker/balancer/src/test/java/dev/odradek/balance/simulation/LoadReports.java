package dev.odradek.balance.simulation;

import static dev.odradek.balance.InventedCluster.GIB;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Partition;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.LinkedHashMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The figures that the controller holds, which may differ from the truth.
final class LoadReports {
    /// The way in which figures differ from the truth.
    enum Flaw {
        NONE,
        /// Brokers report only every few minutes.
        LATE,
        /// Some brokers report nothing, or only a part of their replicas.
        MISSING,
        /// Some figures are too high, too low, zero or absurd.
        WRONG
    }

    private final InventedCluster cluster;
    private final RandomGenerator random;
    private final SortedMap<Integer, BrokerLoad> held = new TreeMap<>();
    private Flaw flaw;
    private long grownMs = -1;

    LoadReports(InventedCluster cluster, RandomGenerator random, Flaw flaw) {
        this.cluster = cluster;
        this.random = random;
        this.flaw = flaw;
    }

    /// Receives this round's reports, and returns all figures. Those of a fenced broker remain.
    SortedMap<Integer, BrokerLoad> receive() {
        held.keySet().retainAll(cluster.brokers.keySet());
        cluster.loads().forEach(this::receive);
        return new TreeMap<>(held);
    }

    private void receive(int brokerId, BrokerLoad load) {
        switch (flaw) {
            case NONE -> held.put(brokerId, load);
            case LATE -> {
                if (random.nextInt(3) == 0) {
                    held.put(brokerId, load);
                }
            }
            case MISSING -> {
                if (brokerId % 4 != 0) {
                    held.put(brokerId, random.nextInt(8) == 0 ? partial(load) : load);
                }
            }
            case WRONG -> held.put(brokerId, random.nextInt(4) == 0 ? wrong(load) : load);
        }
    }

    private BrokerLoad partial(BrokerLoad load) {
        var replicas = new LinkedHashMap<>(load.replicas());
        replicas.keySet().removeIf(_ -> random.nextBoolean());
        return new BrokerLoad(
                load.directories(), replicas, load.isPolled(), false, load.reportedMs());
    }

    private BrokerLoad wrong(BrokerLoad load) {
        var directories = new LinkedHashMap<>(load.directories());
        directories.replaceAll((_, it) ->
                new DirectoryLoad(
                        it.path(), wrong(it.capacityBytes()), wrong(it.usedBytes()), it.volume()));
        var replicas = new LinkedHashMap<>(load.replicas());
        replicas.replaceAll((_, it) ->
                new ReplicaLoad(
                        wrong(it.sizeBytes()),
                        wrong(it.bytesInPerSecond()),
                        wrong(it.bytesOutPerSecond())));
        replicas.put(new PartitionId(new Uuid(9, 9), 0), new ReplicaLoad(GIB, 1, 1));
        return new BrokerLoad(directories, replicas, load.isPolled(), true, load.reportedMs());
    }

    private long wrong(long figure) {
        return switch (random.nextInt(100)) {
            case 0, 1, 2 -> 0;
            case 3 -> -1;
            case 4 -> Long.MAX_VALUE;
            default -> (long) (figure * random.nextDouble(0.5, 2));
        };
    }

    void becomeExact() {
        flaw = Flaw.NONE;
    }

    /// Drops all figures, as a change of the controller does.
    void forget() {
        held.clear();
    }

    /// Notes that sizes have changed in a way that only a new report can show.
    void onGrowth() {
        grownMs = cluster.nowMs;
    }

    /// Whether the true space of a broker, and the true size of a partition, follow from the
    /// figures and the metadata.
    boolean reveal(int brokerId, Partition partition) {
        return flaw != Flaw.WRONG
                && held.containsKey(brokerId)
                && held.values().stream().allMatch(load -> load.reportedMs() >= grownMs)
                && partition.isr.stream()
                        .map(held::get)
                        .anyMatch(
                                load -> load != null && load.replicas().containsKey(partition.id));
    }

    /// Whether a broker reports, and the figures show the size of each replica that its usage
    /// lacks. The last figures of an absent broker count too.
    boolean revealArrivals(int brokerId) {
        BrokerLoad load = held.get(brokerId);
        return load != null
                && cluster.partitions().stream()
                        .filter(each -> isMissingFromUsage(brokerId, load, each))
                        .allMatch(
                                each -> each.replicas.stream().anyMatch(id -> showSize(id, each)));
    }

    /// Whether the broker's replica may have been copied, or will be, after its report. Incomplete
    /// figures are current, and their usage includes what they omit.
    private boolean isMissingFromUsage(int brokerId, BrokerLoad load, Partition partition) {
        return partition.sizeBytes > 0
                && partition.replicas.contains(brokerId)
                && !showSize(brokerId, partition)
                && (!partition.isr.contains(brokerId) || load.isComplete());
    }

    private boolean showSize(int brokerId, Partition partition) {
        return held.get(brokerId) instanceof BrokerLoad load
                && load.replicas().get(partition.id) instanceof ReplicaLoad replica
                && replica.sizeBytes() == partition.sizeBytes;
    }
}
