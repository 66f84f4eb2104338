package dev.odradek.broker.simulation;

import dev.odradek.sim.FaultKind;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// The tiered storage settings and the workload of one run of [TierWorld].
///
/// @param cluster one controller and up to three brokers
/// @param hasOnlyStoreFaults whether machines, links and leaders stay undisturbed
/// @param hasUncleanElections whether the tiered topics may lose committed records
/// @param logDirs the number of log directories of each broker
/// @param retentionMs -1 for no limit, like the other three retention limits
/// @param copyLagMs `remote.copy.lag.ms` (KIP-1241)
/// @param chunkBytes the size of compressed chunks, or 0 for plain objects
/// @param startsAtLastTiered `follower.fetch.last.tiered.offset.enable` (KIP-1023)
record TierPlan(
        ClusterPlan cluster,
        boolean hasOnlyStoreFaults,
        boolean hasUncleanElections,
        boolean hasTransactions,
        int logDirs,
        int segmentBytes,
        long localRetentionMs,
        long localRetentionBytes,
        long retentionMs,
        long retentionBytes,
        long copyLagMs,
        int chunkBytes,
        boolean startsAtLastTiered) {
    static final long UNLIMITED = -1;

    private static final int MAX_LAG_MS = 1_500;

    static TierPlan draw(SplittableRandom random) {
        boolean isUnclean = random.nextInt(6) == 0;
        boolean hasOnlyStoreFaults = !isUnclean && random.nextInt(7) == 0;
        // An unclean election needs a third broker, to keep the remote log metadata available.
        int brokers = isUnclean ? 3 : random.nextInt(8) == 0 ? 1 : random.nextInt(2, 4);
        int replicas = Math.min(brokers, isUnclean || random.nextInt(4) == 0 ? 3 : 2);
        boolean isCombined = !isUnclean && random.nextInt(3) == 0;
        boolean isLocalBySize = random.nextBoolean();
        return new TierPlan(
                new ClusterPlan(
                        1,
                        isCombined,
                        brokers,
                        replicas,
                        Math.min(replicas, 2),
                        random.nextBoolean(),
                        MAX_LAG_MS),
                hasOnlyStoreFaults,
                isUnclean,
                !isUnclean && random.nextInt(5) < 2,
                random.nextInt(3) == 0 ? 2 : 1,
                random.nextInt(300, 900),
                isLocalBySize ? UNLIMITED : random.nextLong(200, 1_500),
                isLocalBySize ? random.nextLong(1, 1_000) : UNLIMITED,
                random.nextInt(4) == 0 ? random.nextLong(3_000, 9_000) : UNLIMITED,
                random.nextInt(4) == 0 ? random.nextLong(1_000, 4_000) : UNLIMITED,
                random.nextInt(8) == 0 ? 200 : 0,
                random.nextInt(4) == 0 ? random.nextInt(100, 600) : 0,
                random.nextBoolean());
    }

    List<Path> logDirPaths() {
        return List.of(Path.of("/disk0"), Path.of("/disk1")).subList(0, logDirs);
    }

    /// Returns the kinds of fault that these settings guarantee to survive.
    Set<FaultKind> survivableFaults() {
        if (hasOnlyStoreFaults) {
            return Set.of();
        }
        Set<FaultKind> kinds = cluster.survivableFaults();
        kinds.add(FaultKind.REPLACED_DISK);
        if (hasUncleanElections) {
            // UncleanElections would kill brokers while they have the only copy of the metadata.
            kinds.removeAll(Set.of(FaultKind.REPLACED_DISK, FaultKind.LONE_POWER_CUT));
        }
        if (logDirs > 1) {
            // The broker would keep running with an offline directory, which healing does not fix.
            kinds.remove(FaultKind.DISK_ERROR);
        }
        return kinds;
    }

    /// Short intervals let a run of a few seconds pass through many copies, deletions and
    /// elections.
    Map<String, String> brokerConfigs() {
        var values = new HashMap<String, String>();
        values.put(
                "log.dirs",
                logDirPaths().stream().map(Path::toString).collect(Collectors.joining(",")));
        values.put("metadata.log.dir", "/metadata");
        values.put("broker.heartbeat.interval.ms", "400");
        values.put("broker.session.timeout.ms", "1200");
        values.put("metadata.max.idle.interval.ms", "0");
        values.put("replica.fetch.backoff.ms", "200");
        values.put("replica.socket.timeout.ms", "3000");
        values.put("odradek.flush.window.ms", "300");
        values.put("log.initial.task.delay.ms", "500");
        values.put("log.retention.check.interval.ms", "400");
        values.put("log.segment.delete.delay.ms", "1000");
        values.put("log.index.interval.bytes", "200");
        values.put("transaction.state.log.num.partitions", "1");
        if (!hasTransactions) {
            // Only the tiered topics flush each record, so the remote log metadata must make itself
            // durable.
            values.put("log.flush.interval.messages", Long.toString(Long.MAX_VALUE));
        }
        if (hasUncleanElections) {
            // The replication factor of the tiered topics. The internal ones have their own.
            values.put("default.replication.factor", "2");
            values.put("unclean.leader.election.interval.ms", "300");
        }
        values.put("remote.log.storage.system.enable", "true");
        values.put("remote.log.manager.task.interval.ms", "1000");
        values.put("remote.log.manager.task.retry.backoff.ms", "100");
        values.put("remote.log.manager.task.retry.backoff.max.ms", "1000");
        values.put("remote.log.manager.copier.thread.pool.size", "2");
        values.put("remote.log.manager.expiration.thread.pool.size", "2");
        values.put("remote.log.reader.threads", "2");
        values.put(
                "follower.fetch.last.tiered.offset.enable", Boolean.toString(startsAtLastTiered));
        values.put("rlmm.config.remote.log.metadata.topic.num.partitions", "2");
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
        if (hasUncleanElections) {
            values.put("unclean.leader.election.enable", "true");
            values.put("min.insync.replicas", "1");
        }
        if (cluster.flushes()) {
            values.put("flush.messages", "1");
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
