package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.Trait;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/// The settings of one [TierWorkload].
///
/// @param hasOnlyStoreFaults whether machines, links and leaders stay undisturbed
/// @param hasLateTopic see [LateTopic]; never with workloads that keep changing the metadata
/// @param retentionMs -1 for no limit, like the other three retention limits
/// @param copyLagMs `remote.copy.lag.ms` (KIP-1241)
/// @param chunkBytes the size of compressed chunks, or 0 for plain objects
/// @param startsAtLastTiered `follower.fetch.last.tiered.offset.enable` (KIP-1023)
record TierPlan(
        boolean hasOnlyStoreFaults,
        boolean hasLateTopic,
        boolean hasMetadataSnapshots,
        int segmentBytes,
        long localRetentionMs,
        long localRetentionBytes,
        long retentionMs,
        long retentionBytes,
        long copyLagMs,
        int chunkBytes,
        boolean startsAtLastTiered,
        boolean losesCheckpoints) {
    static final long UNLIMITED = -1;
    static final int CATALOG_PARTITIONS = 2;

    static TierPlan draw(Scenario scenario, SplittableRandom random) {
        boolean isLocalBySize = random.nextBoolean();
        return new TierPlan(
                scenario.isDisturbedOnlyBy(Trait.TIERING),
                !scenario.hasAny(Trait.BALANCER, Trait.UPGRADE, Trait.GROUPS, Trait.SHARE_GROUPS)
                        && random.nextInt(4) == 0,
                scenario.has(Trait.METADATA_SNAPSHOTS),
                random.nextInt(300, 900),
                isLocalBySize ? UNLIMITED : random.nextLong(200, 1_500),
                isLocalBySize ? random.nextLong(1, 1_000) : UNLIMITED,
                random.nextInt(4) == 0 ? random.nextLong(3_000, 9_000) : UNLIMITED,
                random.nextInt(4) == 0 ? random.nextLong(1_000, 4_000) : UNLIMITED,
                random.nextInt(8) == 0 ? 200 : 0,
                random.nextInt(4) == 0 ? random.nextInt(100, 600) : 0,
                random.nextBoolean(),
                random.nextInt(3) == 0);
    }

    /// Short intervals let a run of a few seconds pass through many copies, deletions and
    /// elections.
    Map<String, String> brokerConfigs() {
        var values = new HashMap<String, String>();
        values.put("metadata.max.idle.interval.ms", "0");
        values.put("log.initial.task.delay.ms", "500");
        values.put("log.retention.check.interval.ms", "400");
        values.put("log.segment.delete.delay.ms", "1000");
        values.put("log.index.interval.bytes", "200");
        values.put("remote.log.storage.system.enable", "true");
        values.put("remote.log.manager.task.interval.ms", "1000");
        values.put("remote.log.manager.task.retry.backoff.ms", "100");
        values.put("remote.log.manager.task.retry.backoff.max.ms", "1000");
        values.put("remote.log.manager.copier.thread.pool.size", "2");
        values.put("remote.log.manager.expiration.thread.pool.size", "2");
        values.put("remote.log.reader.threads", "2");
        values.put(
                "follower.fetch.last.tiered.offset.enable", Boolean.toString(startsAtLastTiered));
        values.put(
                "rlmm.config.remote.log.metadata.topic.num.partitions",
                Integer.toString(CATALOG_PARTITIONS));
        if (chunkBytes > 0) {
            values.put("rsm.config.compression.enabled", "true");
            values.put("rsm.config.chunk.size", Integer.toString(chunkBytes));
        }
        return values;
    }

    /// Returns the configs of a new topic.
    Map<String, String> topicConfigs() {
        var values = new HashMap<>(tiered());
        values.put("internal.segment.bytes", Integer.toString(segmentBytes));
        values.put("retention.ms", Long.toString(retentionMs));
        values.put("retention.bytes", Long.toString(retentionBytes));
        if (copyLagMs > 0) {
            values.put("remote.copy.lag.ms", Long.toString(copyLagMs));
        }
        return values;
    }

    /// Returns the configs that enable tiering.
    Map<String, String> tiered() {
        return Map.of(
                "remote.storage.enable",
                "true",
                "remote.log.copy.disable",
                "false",
                "local.retention.ms",
                localLimit(localRetentionMs),
                "local.retention.bytes",
                localLimit(localRetentionBytes));
    }

    /// A local limit must not exceed the total one, which -2 stands for.
    private static String localLimit(long limit) {
        return Long.toString(limit == UNLIMITED ? -2 : limit);
    }
}
