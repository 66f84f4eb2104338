package dev.odradek.broker.metadata.metrics;

import dev.odradek.base.measure.CachedSupplier;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.time.Clock;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.QuorumMeters;
import dev.odradek.raft.driver.QuorumStatus;
import dev.odradek.raft.record.OffsetAndEpoch;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/// Registers the metrics of this node's replica of the metadata log.
public final class QuorumMetrics {
    private static final int UNKNOWN = -1;
    private static final QuorumStatus NONE =
            new QuorumStatus(
                    "unattached",
                    0,
                    UNKNOWN,
                    false,
                    ReplicaKey.of(UNKNOWN),
                    UNKNOWN,
                    new OffsetAndEpoch(0, 0),
                    0,
                    0,
                    false,
                    false);

    private QuorumMetrics() {}

    public static void add(Metrics metrics, MetadataQuorum quorum, Clock clock) {
        var status = new CachedSupplier<>(clock, quorum::status, NONE);
        Map<String, Supplier<?>> values = new LinkedHashMap<>();
        put(values, status, "current-state", QuorumStatus::role);
        put(values, status, "current-leader", QuorumStatus::leaderId);
        put(values, status, "current-vote", each -> each.voted().id());
        put(
                values,
                status,
                "current-vote-directory-id",
                each -> each.voted().directoryId().toString());
        put(values, status, "current-epoch", QuorumStatus::epoch);
        put(values, status, "high-watermark", QuorumStatus::highWatermark);
        put(values, status, "log-end-offset", each -> each.logEnd().offset());
        put(values, status, "log-end-epoch", each -> each.logEnd().epoch());
        put(values, status, "number-of-voters", QuorumStatus::voters);
        put(values, status, "number-of-observers", QuorumStatus::observers);
        put(values, status, "uncommitted-voter-change", each -> each.isChangingVoters() ? 1 : 0);
        // Always 0, because every voter's address is in the config or in the log.
        values.put("number-unknown-voter-connections", () -> 0);

        QuorumMeters meters = quorum.meters();
        values.put("append-records-rate", meters.appended()::oneMinuteRate);
        values.put("fetch-records-rate", meters.fetched()::oneMinuteRate);
        values.put("commit-latency-avg", mean(meters.commits()));
        values.put("commit-latency-max", () -> meters.commits().quantile(1));
        values.put("election-latency-avg", mean(meters.elections()));
        values.put("election-latency-max", () -> meters.elections().quantile(1));
        values.put("poll-idle-ratio-avg", quorum.load()::idleShare);
        metrics.add("kafka.server:type=raft-metrics", new Metric.Group(values));
        metrics.gauge(
                "odradek.server:type=Quorum,name=HasLeader",
                () -> status.get().hasLiveLeader() ? 1 : 0);
        metrics.gauge(
                "odradek.server:type=Quorum,name=IsDamaged",
                () -> status.get().isDamaged() ? 1 : 0);

        String snapshots = "kafka.server:type=SnapshotEmitter,name=LatestSnapshotGenerated";
        metrics.gauge(snapshots + "Bytes", meters::snapshotBytes);
        metrics.gauge(snapshots + "AgeMs", () -> clock.wallMs() - meters.snapshotMs());
    }

    private static void put(
            Map<String, Supplier<?>> values,
            Supplier<QuorumStatus> status,
            String name,
            Function<QuorumStatus, ?> value) {
        values.put(name, () -> value.apply(status.get()));
    }

    private static Supplier<?> mean(Histogram histogram) {
        return () -> histogram.read("Mean");
    }
}
