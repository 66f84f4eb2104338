package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;

/// Settings for committed offsets and the offsets topic.
public final class OffsetSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Integer> OFFSET_METADATA_MAX_BYTES =
            TABLE.intOf("offset.metadata.max.bytes", 4096)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The maximum size of the metadata that a client may store with a"
                                    + " committed offset.");

    public static final Setting<Integer> OFFSETS_LOAD_BUFFER_SIZE =
            TABLE.intOf("offsets.load.buffer.size", 5 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The amount of data read at a time when the coordinator loads a"
                                    + " partition of the offsets topic.");

    public static final Setting<Integer> OFFSETS_TOPIC_NUM_PARTITIONS =
            TABLE.intOf("offsets.topic.num.partitions", 50)
                    .atLeast(1)
                    .high()
                    .doc(
                            "The number of partitions of the offsets topic. Do not change it"
                                    + " after the topic has been created.");

    public static final Setting<Short> OFFSETS_TOPIC_REPLICATION_FACTOR =
            TABLE.shortOf("offsets.topic.replication.factor", 3)
                    .atLeast(1)
                    .high()
                    .doc(
                            "The replication factor of the offsets topic. The topic is not"
                                    + " created until this many brokers are available.");

    public static final Setting<Integer> OFFSETS_TOPIC_SEGMENT_BYTES =
            TABLE.intOf("offsets.topic.segment.bytes", 100 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The segment size of the offsets topic. Smaller segments are"
                                    + " compacted sooner, which speeds up loading.");

    public static final Setting<Integer> OFFSETS_TOPIC_COMPRESSION_CODEC =
            TABLE.intOf("offsets.topic.compression.codec", 0)
                    .high()
                    .doc(
                            "The compression codec of the offsets topic, by ID: 0 none, 1 gzip,"
                                    + " 2 snappy, 3 lz4, 4 zstd.");

    public static final Setting<Integer> OFFSETS_RETENTION_MINUTES =
            TABLE.intOf("offsets.retention.minutes", 10_080)
                    .atLeast(1)
                    .in(Unit.MINUTES)
                    .high()
                    .doc(
                            "How long committed offsets are retained for a group without"
                                    + " members, or for a partition that the group no longer"
                                    + " consumes.");

    public static final Setting<Long> OFFSETS_RETENTION_CHECK_INTERVAL_MS =
            TABLE.longOf("offsets.retention.check.interval.ms", 600_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc("How often the coordinator checks for expired offsets.");

    public static final Setting<Integer> OFFSETS_COMMIT_TIMEOUT_MS =
            TABLE.intOf("offsets.commit.timeout.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How long an offset commit waits to be replicated in the offsets"
                                    + " topic before it times out.");

    private OffsetSettings() {}
}
