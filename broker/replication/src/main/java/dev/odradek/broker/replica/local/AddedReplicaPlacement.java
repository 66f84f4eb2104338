package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.log.DiskVolume;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LocalReplicaChanges;
import dev.odradek.metadata.LocalReplicaChanges.LocalReplica;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// While the balancer acts, chooses the log directory of a replica that a reassignment adds without
/// naming one. The usual choice, the directory with the fewest logs, may be the fullest.
///
/// The size of such a replica is unknown here, so replicas are spread over the directories in
/// proportion to their room below `odradek.balancer.disk.percent`.
@OwnedBy("the metadata queue")
public final class AddedReplicaPlacement implements MetadataPublisher.Subscriber {
    private final int brokerId;
    private final LogDirectories logs;
    private final Partitions partitions;
    private final Supplier<BalancerSettings> settings;

    private static final class Candidate {
        final Path path;

        /// Negative if the directory is above the bound.
        final long roomBytes;

        int incomingReplicas;

        Candidate(Path path, long roomBytes) {
            this.path = path;
            this.roomBytes = roomBytes;
        }

        long roomForNextReplica() {
            int shares = incomingReplicas + 1;
            return roomBytes >= 0 ? roomBytes / shares : roomBytes * shares;
        }
    }

    public AddedReplicaPlacement(
            int brokerId,
            LogDirectories logs,
            Partitions partitions,
            Supplier<BalancerSettings> settings) {
        this.brokerId = brokerId;
        this.logs = logs;
        this.partitions = partitions;
        this.settings = settings;
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        // In the first image, a replica without a log may be in an offline directory.
        if (!settings.get().mode().acts()
                || logs.paths().size() < 2
                || delta.before().broker(brokerId) == null) {
            return;
        }
        List<TopicPartition> added =
                LocalReplicaChanges.of(delta.topics(), brokerId).followers().entrySet().stream()
                        .filter(each -> needsDirectory(each.getKey(), each.getValue()))
                        .map(Map.Entry::getKey)
                        .toList();
        List<Candidate> candidates = added.isEmpty() ? List.of() : candidates();
        if (candidates.isEmpty()) {
            return;
        }
        for (TopicPartition id : added) {
            Candidate best =
                    Collections.max(
                            candidates, Comparator.comparingLong(Candidate::roomForNextReplica));
            best.incomingReplicas++;
            logs.moves().preferUnlessPreferred(id, best.path);
        }
    }

    private boolean needsDirectory(TopicPartition id, LocalReplica replica) {
        Uuid assigned = replica.partition().directory(brokerId);
        return replica.isNew()
                && replica.partition().isJoining(brokerId)
                && assigned != null
                && DirectoryId.isReserved(assigned)
                && logs.get(id) == null;
    }

    private List<Candidate> candidates() {
        Set<Path> stalled = logs.stalledFor(1);
        Map<Path, Candidate> candidates = new LinkedHashMap<>();
        for (Path path : logs.paths()) {
            DiskVolume space =
                    logs.isCordoned(path) || stalled.contains(path)
                            ? DiskVolume.UNKNOWN
                            : logs.volume(path);
            if (space.isKnown()) {
                long reserveBytes =
                        space.capacityBytes() / 100 * (100 - settings.get().diskPercent());
                candidates.put(path, new Candidate(path, space.usableBytes() - reserveBytes));
            }
        }
        for (Partition partition : partitions.all()) {
            Candidate host =
                    partition.isAdding(brokerId)
                            ? candidates.get(partition.log().io().path())
                            : null;
            if (host != null) {
                host.incomingReplicas++;
            }
        }
        return List.copyOf(candidates.values());
    }
}
