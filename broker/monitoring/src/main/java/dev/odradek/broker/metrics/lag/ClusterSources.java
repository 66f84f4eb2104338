package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a partition from this broker's replica if that is in sync, and otherwise from its leader.
@OwnedBy("the queue of ConsumerLags")
final class ClusterSources implements LagSources {
    private final NodeContext node;
    private final Partitions partitions;
    private final LocalReads localReads;
    private final LeaderReads leaderReads;
    private final DeniedTopics deniedRanges;

    ClusterSources(NodeContext node, Partitions partitions) {
        this.node = node;
        this.partitions = partitions;
        this.localReads = new LocalReads(partitions, node.coldReads());
        this.leaderReads = new LeaderReads(node);
        this.deniedRanges = new DeniedTopics(node.clock(), "Describe", "lag");
    }

    @Override
    public @Nullable PartitionRoute route(TopicPartition partition) {
        ClusterImage image = node.image();
        TopicImage topic = image.topics().topic(partition.topic());
        PartitionRegistration state = topic == null ? null : topic.partition(partition.partition());
        if (topic == null || state == null || !state.hasLeader()) {
            return null;
        }
        Partition local = partitions.get(partition);
        // A follower on a stalled disk falls behind long before it leaves the ISR.
        boolean isCurrent =
                local != null
                        && local.topicId().equals(topic.id())
                        && local.leadership().epoch() == state.leaderEpoch()
                        && state.isr().contains(node.nodeId())
                        && (local.isLeader() || !local.log().isStalled());
        Map<String, String> overrides = image.configs().ofTopic(topic.name());
        return new PartitionRoute(
                partition,
                topic.id(),
                state.leader(),
                state.leaderEpoch(),
                isCompacted(overrides),
                TopicConfig.overrideOrDefault(overrides, TopicSettings.REMOTE_STORAGE_ENABLE),
                local != null && isCurrent ? local.log().io().path() : null);
    }

    /// Avoids building a whole [TopicConfig] for each partition.
    private boolean isCompacted(Map<String, String> overrides) {
        List<String> policy =
                overrides.containsKey(TopicSettings.CLEANUP_POLICY.name())
                        ? TopicConfig.overrideOrDefault(overrides, TopicSettings.CLEANUP_POLICY)
                        : node.live().current().get(LogSettings.LOG_CLEANUP_POLICY);
        return policy.contains("compact");
    }

    @Override
    public @Nullable ReadableRange localRange(PartitionRoute route) {
        Partition local = partitions.get(route.id());
        if (local == null) {
            return null;
        }
        PartitionLog log = local.log();
        LogOffsets offsets = log.offsets();
        if (local.leadership() instanceof Leadership.Leading leading
                && offsets.highWatermark() < leading.startOffset()) {
            // A new leader does not know yet how far its predecessor had committed (KIP-207).
            return null;
        }
        return new ReadableRange(
                offsets.logStartOffset(),
                log.tiering().hasRemoteRecords()
                        ? log.localStartOffset()
                        : offsets.logStartOffset(),
                offsets.lastStableOffset(),
                offsets.highWatermark());
    }

    @Override
    public void requestRanges(
            int leader,
            List<PartitionRoute> routes,
            Consumer<Map<TopicPartition, ReadableRange>> then) {
        var client = BrokerClient.of(node, ChannelNames.CONSUMER_LAG, LeaderRanges.TIMEOUT_MS);
        LeaderRanges.request(client, leader, routes, deniedRanges, then);
    }

    @Override
    public void read(ReadSource source, List<RecordRead> reads, Consumer<Supplier<Response>> then) {
        if (source.kind() == ReadSource.Kind.DIRECTORY) {
            localReads.read(source, reads, response -> then.accept(() -> response));
        } else {
            leaderReads.read(source, reads, then);
        }
    }
}
