package dev.odradek.broker.restore;

import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.ClusterClient.RequestFailedException;
import dev.odradek.broker.plugin.RestoreClient;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.log.remote.TierCoverage;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which recorded segments are orphaned. It must be created after the segments were read,
/// so that none of them belongs to a topic that is newer than its view of the cluster.
final class OrphanSearch {
    /// @param segments ordered by start offset; may be empty
    record Orphans(String reason, List<RemoteSegment> segments) {}

    private final RestoreClient client;
    private final Map<String, Uuid> topicIds;
    private final Map<String, List<ClusterClient.Partition>> partitions = new HashMap<>();

    OrphanSearch(RestoreClient client) {
        this.client = client;
        this.topicIds = client.topicIds();
    }

    /// @throws RequestFailedException with the reason if that cannot be decided
    Orphans find(RemotePartitionId id, RemoteSegments segments) {
        // The list of topics omits those that the client may not describe, but this call fails.
        List<ClusterClient.Partition> ofName =
                partitions.computeIfAbsent(id.topic(), name -> client.partitions(Set.of(name)));
        if (ofName.isEmpty() == topicIds.containsKey(id.topic())) {
            throw new RequestFailedException("its topic is being created or deleted. Try again");
        }
        ClusterClient.Partition partition =
                ofName.stream()
                        .filter(each -> each.index() == id.partition())
                        .findAny()
                        .orElse(null);
        if (partition == null || !id.topicId().equals(topicIds.get(id.topic()))) {
            return new Orphans(
                    "the partition does not exist",
                    segments.all().stream()
                            .filter(each -> each.state() != SegmentState.DELETE_STARTED)
                            .toList());
        }
        checkServed(partition);
        TierCoverage log = leaderLog(id, segments);
        TierCoverage.Gap gap = log.firstGap();
        if (gap != null) {
            throw new RequestFailedException(
                    "no segment matches its offsets %d to %d. See the log of broker %d"
                            .formatted(gap.firstOffset(), gap.lastOffset(), partition.leader()));
        }
        return new Orphans("the log has lost these records", log.orphans());
    }

    private void checkServed(ClusterClient.Partition partition) {
        Map<String, String> configs =
                client.topicSettings(Set.of(partition.topic()))
                        .getOrDefault(partition.topic(), Map.of());
        if (partition.leader() < 0) {
            throw new RequestFailedException("it has no leader");
        }
        if (configs.containsKey(TopicSettings.RESTORE.name())) {
            throw new RequestFailedException("it is being restored");
        }
        if (!Boolean.parseBoolean(configs.get(TopicSettings.REMOTE_STORAGE_ENABLE.name()))) {
            throw new RequestFailedException(
                    "it has remote segments, but is not tiered. Set remote.storage.enable=true to"
                            + " keep them, or remote.log.delete.on.disable=true to delete them");
        }
    }

    /// The result has the exact offsets of only those epochs that occur in the segments.
    private TierCoverage leaderLog(RemotePartitionId id, RemoteSegments segments) {
        var bounding = new TreeSet<Integer>();
        for (RemoteSegment segment : segments.all()) {
            for (EpochEntry entry : segment.epochs()) {
                bounding.add(Math.max(0, entry.epoch() - 1));
                bounding.add(entry.epoch());
            }
        }
        RestoreClient.LeaderLog log = client.leaderLog(id.topic(), id.partition(), bounding);
        LeaderEpochs epochs = LeaderEpochs.EMPTY.assign(0, 0);
        for (var end : new TreeMap<>(log.epochEnds()).entrySet()) {
            epochs = epochs.assign(end.getKey() + 1, end.getValue());
        }
        return new TierCoverage(
                segments,
                epochs.truncateFromStart(log.startOffset()),
                log.startOffset(),
                log.localStartOffset(),
                log.endOffset());
    }
}
