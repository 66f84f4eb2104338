package dev.odradek.broker.simulation.fault;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.simulation.cluster.RecoveryEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.recover.LogManifest;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Lowers the start offset of an epoch in a replica's `leader-epoch-checkpoint`, and makes that
/// replica the leader. A follower that has been down since the previous epoch then gets a
/// divergence among its committed records, which it must not obey.
///
/// The file is still right for the latest batches. Startup therefore misses the damage if the
/// manifest of the clean shutdown is lost too, as after a copy or use by Kafka.
public final class WrongEpochStart implements Workload {
    private final SimCluster cluster;
    private final Topics topics;

    public WrongEpochStart(SimCluster cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
    }

    @Override
    public void begin() {
        ReplicaTrio.await(cluster, topics, trio -> trio.commitEverywhere(() -> leaveBehind(trio)));
    }

    private void leaveBehind(ReplicaTrio trio) {
        cluster.when(
                () -> Outage.canBegin(trio.straggler()),
                () -> {
                    Outage outage = Outage.begin(cluster, trio.straggler());
                    cluster.when(outage::isDown, () -> beginEpoch(trio, outage));
                });
    }

    private void beginEpoch(ReplicaTrio trio, Outage outage) {
        trio.elect(
                trio.follower(),
                () -> trio.commitEverywhere(() -> restartWithDamage(trio, outage)));
    }

    private void restartWithDamage(ReplicaTrio trio, Outage outage) {
        ClusterNode victim = trio.leader();
        cluster.when(
                () -> Outage.canBegin(victim),
                () -> {
                    victim.beforeStart(disk -> {
                        damage(disk, trio);
                        cluster.scheduleUnlessHealed(0, () -> trio.elect(victim, outage::end));
                        return true;
                    });
                    victim.restart();
                });
    }

    /// Changes only records that the victim and the straggler both know to be committed, and only
    /// if the straggler has not really diverged. It may otherwise truncate them on its leader's
    /// word.
    private void damage(Disk disk, ReplicaTrio trio) throws IOException {
        ClusterNode victim = trio.leader();
        if (!(ReplicaFiles.directory(victim, trio.partition()) instanceof Path directory)) {
            return;
        }
        long wrongStart = checkpointedHighWatermark(trio.straggler(), trio.partition()) - 1;
        List<EpochEntry> entries = read(disk, directory);
        int index = (int) entries.stream().filter(each -> each.startOffset() < wrongStart).count();
        if (index == 0 || index == entries.size()) {
            return;
        }
        EpochEntry right = entries.get(index);
        if (right.startOffset() >= checkpointedHighWatermark(victim, trio.partition())
                || right.startOffset() < lastEndOffset(trio.straggler(), trio.partition())) {
            return;
        }
        entries.set(index, new EpochEntry(right.epoch(), wrongStart));
        cluster.durability
                .of(trio.partition())
                .orElseThrow()
                .exposure
                .onWrongEpoch(wrongStart, right.startOffset());
        EpochCheckpoint.write(disk, directory, entries);
        Path logDir = requireNonNull(directory.getParent());
        disk.delete(logDir.resolve(LogManifest.FILE_NAME));
        boolean _ = disk.fileSystemFlush(logDir).flush();
        LogDamage.of(cluster).onHit(victim, trio.partition());
        cluster.events.count(RecoveryEvent.AUXILIARY_FILE_DAMAGED);
        cluster.note("wrong leader epochs in %s of %s: %s".formatted(directory, victim, entries));
    }

    private static long lastEndOffset(ClusterNode node, TopicPartition partition) {
        return node.lastPartitions().stream()
                .filter(each -> each.topicPartition().equals(partition))
                .mapToLong(each -> each.log().logEndOffset())
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /// Returns a modifiable list, which is empty if an earlier fault has destroyed the file.
    private static List<EpochEntry> read(Disk disk, Path directory) throws IOException {
        try {
            return new ArrayList<>(EpochCheckpoint.read(disk, directory));
        } catch (CorruptCheckpointException _) {
            return new ArrayList<>();
        }
    }

    private static long checkpointedHighWatermark(ClusterNode node, TopicPartition partition)
            throws IOException {
        if (!(ReplicaFiles.directory(node, partition) instanceof Path directory)) {
            return 0;
        }
        Path file = directory.resolveSibling(OffsetCheckpoint.HIGH_WATERMARK.fileName());
        try {
            return node.machine.disk().peek(file) instanceof byte[] content
                    ? OffsetCheckpoint.parse(file, content).getOrDefault(partition, 0L)
                    : 0;
        } catch (CorruptCheckpointException _) {
            return 0;
        }
    }
}
