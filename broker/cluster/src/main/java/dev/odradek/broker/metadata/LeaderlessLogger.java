package dev.odradek.broker.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LeaderlessReason;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicChange;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs why partitions have no leader, whenever the reason changes.
@OwnedBy("the metadata queue")
public final class LeaderlessLogger implements MetadataPublisher.Subscriber {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderlessLogger.class);

    private final int nodeId;
    private final Map<TopicPartition, LeaderlessReason> known = new TreeMap<>();

    public LeaderlessLogger(int nodeId) {
        this.nodeId = nodeId;
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        var changed = new LinkedHashMap<LeaderlessReason, List<String>>();
        if (!delta.brokers().isEmpty()) {
            List.copyOf(known.keySet()).forEach(id -> update(id, image, changed));
        }
        for (TopicChange topic : delta.topics().changed()) {
            topic.partitions()
                    .forEach((index, partition) -> {
                        if (!partition.hasLeader() || !known.isEmpty()) {
                            update(new TopicPartition(topic.after().name(), index), image, changed);
                        }
                    });
        }
        changed.forEach(this::report);
    }

    private void update(
            TopicPartition id, ClusterImage image, Map<LeaderlessReason, List<String>> changed) {
        TopicImage topic = image.topics().topic(id.topic());
        PartitionRegistration partition = topic == null ? null : topic.partition(id.partition());
        if (partition == null || partition.hasLeader()) {
            known.remove(id);
            return;
        }
        LeaderlessReason reason = LeaderlessReason.of(image, partition);
        if (!reason.equals(known.put(id, reason))) {
            changed.computeIfAbsent(reason, _ -> new ArrayList<>()).add(id.toString());
        }
    }

    private void report(LeaderlessReason reason, List<String> partitions) {
        String line =
                "No leader for " + MetadataChangeLogger.abbreviate(partitions) + ": " + reason;
        if (reason.state() == LeaderlessReason.State.LOST) {
            LOG.warn(line);
        } else if (reason.state() == LeaderlessReason.State.RUNNING
                || !reason.brokers().contains(nodeId)) {
            // This node is fenced while it starts or stops.
            LOG.info(line);
        }
    }
}
