package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.topics.CopiedConfigs;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Warns of source topics whose first copy competes with tiering, retention or compaction.
record RetentionCheck(BlockingCluster source, Problems warnings) {
    private static final List<String> TIERING =
            List.of("remote.storage.enable", "confluent.tier.enable", "redpanda.remote.write");

    /// A low estimate of the rate of a first copy.
    private static final long BYTES_PER_SECOND = 10_000_000;

    /// The time that any first copy may take, with interruptions.
    private static final long FIRST_COPY_MIN_MS = 3_600_000;

    /// @param configs of the topics that have no mirror yet
    /// @param bytes the size of those topics, or null if it is unknown
    /// @param rate the limit of the bytes per second, or 0
    void run(
            Map<String, TopicConfigs> configs,
            RemoteMetadata from,
            @Nullable Long bytes,
            long rate) {
        configs.forEach(this::warnOfTiering);
        warnOfRetention(configs, from);
        long bytesPerSecond = rate == 0 ? BYTES_PER_SECOND : Math.min(rate, BYTES_PER_SECOND);
        long copyMs =
                Math.max(FIRST_COPY_MIN_MS, bytes == null ? 0 : bytes / bytesPerSecond * 1_000);
        configs.forEach((topic, each) -> warnOfTombstones(topic, each, copyMs));
    }

    private void warnOfTiering(String topic, TopicConfigs configs) {
        if (TIERING.stream().map(configs.values()::get).anyMatch("true"::equals)) {
            warnings.add(
                    "Topic ",
                    topic,
                    " is tiered in the source. Its remote records are copied too, but the size may omit them");
        }
    }

    private void warnOfRetention(Map<String, TopicConfigs> configs, RemoteMetadata from) {
        var expiring =
                configs.entrySet().stream()
                        .filter(each -> hasRetention(each.getValue().values()))
                        .map(Map.Entry::getKey)
                        .toList();
        var starts =
                source.call(remote -> LogOffset.START.read(remote, from.partitions(expiring)))
                        .values();
        starts.values().removeIf(start -> start == 0);
        for (String topic :
                starts.keySet().stream().map(TopicPartition::topic).distinct().toList()) {
            warnings.add(
                    "The source already deletes old records of topic ",
                    topic,
                    ". Those that expire before they are copied are skipped and reported. Raise its retention in the source if the target needs them");
        }
    }

    private static boolean hasRetention(Map<String, String> configs) {
        return configs.getOrDefault("cleanup.policy", "").contains("delete")
                && !("-1".equals(configs.get("retention.ms"))
                        && "-1".equals(configs.get("retention.bytes")));
    }

    private void warnOfTombstones(String topic, TopicConfigs configs, long copyMs) {
        long retentionMs = CopiedConfigs.tombstoneRetentionMs(configs);
        if (retentionMs >= 0 && retentionMs < copyMs) {
            warnings.add(
                    "The mirror of the compacted topic ",
                    topic,
                    " halts if its first copy takes longer than delete.retention.ms=%s. Raise that config in the source before the copy starts"
                            .formatted(retentionMs));
        }
    }
}
