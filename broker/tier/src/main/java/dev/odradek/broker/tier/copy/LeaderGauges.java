package dev.odradek.broker.tier.copy;

import dev.odradek.log.LogTiering;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import java.util.Objects;

/// The gauges of a tiered partition that this broker leads, computed when they are read.
///
/// Thread-safe.
final class LeaderGauges {
    private final Term term;
    private final Expirer expirer;

    LeaderGauges(Term term, Expirer expirer) {
        this.term = term;
        this.expirer = expirer;
    }

    RemotePartitionId id() {
        return term.id();
    }

    RemoteSegments segments() {
        return Objects.requireNonNullElse(
                term.context().catalog().segments(id()), RemoteSegments.EMPTY);
    }

    /// As in Kafka, a partition whose copying is disabled has no lag.
    LogTiering.Backlog copyLag() {
        PartitionLog log = term.log();
        return log.config().tiering().copies()
                ? log.tiering().backlog()
                : new LogTiering.Backlog(0, 0);
    }

    Deletions.Lag deleteLag() {
        return term.work().deletions().lag();
    }

    long planningMs() {
        return expirer.planningMs();
    }

    int retentionPercent() {
        LogTiering tiering = term.log().tiering();
        return percent(
                segments().sizeBytes() + tiering.bytesAfter(tiering.lastTieredOffset()),
                term.log().config().retention().retentionBytes());
    }

    int localRetentionPercent() {
        PartitionLog log = term.log();
        return percent(log.sizeBytes(), log.config().tiering().localRetentionBytes());
    }

    private static int percent(long bytes, long limitBytes) {
        return limitBytes > 0 ? (int) (100.0 * bytes / limitBytes) : 0;
    }
}
