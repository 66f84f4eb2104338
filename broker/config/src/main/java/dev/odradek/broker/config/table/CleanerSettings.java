package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;

/// Settings of the log cleaner, which compacts logs.
public final class CleanerSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Boolean> LOG_CLEANER_ENABLE =
            TABLE.booleanOf("log.cleaner.enable", true)
                    .doc(
                            "Whether the log cleaner runs. Without it, compacted topics grow"
                                    + " without limit.");

    public static final Setting<Integer> LOG_CLEANER_THREADS =
            TABLE.intOf("log.cleaner.threads", 1)
                    .atLeast(0)
                    .clusterWide()
                    .doc("The number of threads that compact logs.");

    public static final Setting<Double> LOG_CLEANER_IO_MAX_BYTES_PER_SECOND =
            TABLE.doubleOf("log.cleaner.io.max.bytes.per.second", Double.MAX_VALUE)
                    .in(Unit.BYTES_PER_SECOND)
                    .clusterWide()
                    .doc("The limit on the combined read and write rate of the log cleaner.");

    public static final Setting<Long> LOG_CLEANER_DEDUPE_BUFFER_SIZE =
            TABLE.longOf("log.cleaner.dedupe.buffer.size", 128 * 1024 * 1024)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .doc(
                            "The memory for the map of record keys that compaction builds,"
                                    + " shared by all cleaner threads.");

    public static final Setting<Integer> LOG_CLEANER_IO_BUFFER_SIZE =
            TABLE.intOf("log.cleaner.io.buffer.size", 524_288)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .doc(
                            "The memory for the cleaner's read and write buffers, shared by all"
                                    + " cleaner threads.");

    public static final Setting<Double> LOG_CLEANER_IO_BUFFER_LOAD_FACTOR =
            TABLE.doubleOf("log.cleaner.io.buffer.load.factor", 0.9)
                    .whenNotPositive(0.9)
                    .clusterWide()
                    .doc(
                            "The maximum fill ratio of the cleaner's key map. A higher ratio"
                                    + " compacts more of a log in one pass but causes more hash"
                                    + " collisions.");

    public static final Setting<Long> LOG_CLEANER_BACKOFF_MS =
            TABLE.longOf("log.cleaner.backoff.ms", 15_000)
                    .atLeast(0)
                    .whenNotPositive(100L)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "How long the cleaner waits before checking again when no log needs"
                                    + " compaction.");

    public static final Setting<Double> LOG_CLEANER_MIN_CLEANABLE_RATIO =
            TABLE.doubleOf("log.cleaner.min.cleanable.ratio", 0.5)
                    .between(0, 1)
                    .clusterWide()
                    .doc(
                            "The fraction of a log that must be uncompacted before the cleaner"
                                    + " compacts it.");

    public static final Setting<Long> LOG_CLEANER_DELETE_RETENTION_MS =
            TABLE.longOf("log.cleaner.delete.retention.ms", 86_400_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .whenUnreadable(Long.MAX_VALUE)
                    .doc("How long a tombstone remains readable in a compacted topic.");

    public static final Setting<Long> LOG_CLEANER_MIN_COMPACTION_LAG_MS =
            TABLE.longOf("log.cleaner.min.compaction.lag.ms", 0)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .whenUnreadable(Long.MAX_VALUE)
                    .doc(
                            "The minimum age that a record must reach before it can be"
                                    + " compacted.");

    public static final Setting<Long> LOG_CLEANER_MAX_COMPACTION_LAG_MS =
            TABLE.longOf("log.cleaner.max.compaction.lag.ms", Long.MAX_VALUE)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .whenUnreadable(Long.MAX_VALUE)
                    .doc(
                            "The age at which an uncompacted record makes its log eligible for"
                                    + " compaction, regardless of the cleanable ratio.");

    private CleanerSettings() {}
}
