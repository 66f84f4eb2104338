package dev.odradek.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.Histogram;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.setting.Synonym;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.OffsetSearch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.replica.local.TopicLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that every supported topic setting changes the behavior of the log as soon as it is
/// updated, whether it is set on the topic or as a broker default.
@SuppressWarnings("NullAway.Init") // initialized in open()
class TopicSettingsTest {
    private static final int KIBIBYTE = 1024;

    /// Settings that are covered by other tests.
    private static final Set<String> TESTED_ELSEWHERE =
            Set.of(
                    // ReplicationTest
                    "follower.replication.throttled.replicas",
                    "leader.replication.throttled.replicas",
                    // CleanerTest, CleanerOracleTest
                    "delete.retention.ms",
                    "min.cleanable.dirty.ratio",
                    "min.compaction.lag.ms",
                    // GroupCommitTest, WriteBackTest
                    "flush.messages",
                    "flush.ms",
                    // MirrorConfigsTest, CopyWriteTest
                    "odradek.mirror",
                    // RestoredTopicsTest, RestoreHoldsTest
                    "odradek.restore",
                    // DeadLetterRouteTest
                    "errors.deadletterqueue.group.enable",
                    // PartitionTest
                    "min.insync.replicas",
                    // TopicLogsTest, LocalRetentionTest, SegmentLeaseTest, TieredStartTest
                    "local.retention.bytes",
                    "local.retention.ms",
                    "remote.copy.lag.bytes",
                    "remote.copy.lag.ms",
                    "remote.log.copy.disable",
                    "remote.log.delete.on.disable",
                    "remote.storage.enable",
                    // PreallocateTest
                    "preallocate",
                    // ReplicaApplierTest
                    "unclean.leader.election.enable");

    /// @param given the other settings of the topic
    /// @param value the new value of the setting
    /// @param before the result of `probe` without the change
    /// @param after the result of `probe` with the change
    private record Case(
            String setting,
            Map<String, String> given,
            String value,
            Probe probe,
            Object before,
            Object after) {
        @Override
        public String toString() {
            return setting + "=" + value;
        }
    }

    /// Exercises a new log and returns the observed result.
    private interface Probe {
        Object observe(TopicSettingsTest test, Partition partition, Runnable change);
    }

    private static Case changes(
            String setting, String value, Probe probe, Object before, Object after) {
        return new Case(setting, Map.of(), value, probe, before, after);
    }

    private static Case changes(
            Map<String, String> given,
            String setting,
            String value,
            Probe probe,
            Object before,
            Object after) {
        return new Case(setting, given, value, probe, before, after);
    }

    static Stream<Case> cases() {
        Probe big =
                (test, at, change) -> test.appendAfterChange(at, change, batch(500, 2 * KIBIBYTE));
        Probe old = (test, at, change) -> test.appendAfterChange(at, change, batch(500, 10));
        Probe young = (test, at, change) -> test.appendAfterChange(at, change, batch(5_000, 10));
        Probe threeOf600KiB =
                (test, at, change) -> test.segments(at, change, 600 * KIBIBYTE, 1, 1, 1);
        Probe threeSmall = (test, at, change) -> test.segments(at, change, 10, 1, 1, 1);
        Probe twelveSmall =
                (test, at, change) ->
                        test.segments(at, change, 10, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12);
        Probe early = (test, at, change) -> test.segments(at, change, 10, 500, 900);
        Probe aSecondApart = (test, at, change) -> test.segments(at, change, 10, 1, 999);
        return Stream.of(
                changes("cleanup.policy", "compact", old, "taken", "INVALID_RECORD"),
                changes(
                        Map.of("retention.ms", "100"),
                        "cleanup.policy",
                        "compact",
                        (test, at, change) -> test.startAfterRetention(at, change),
                        3L,
                        0L),
                changes(
                        "compression.type",
                        "gzip",
                        TopicSettingsTest::compression,
                        Compression.NONE,
                        Compression.GZIP),
                changes(
                        Map.of("compression.type", "gzip", "compression.gzip.level", "1"),
                        "compression.gzip.level",
                        "9",
                        TopicSettingsTest::compressesMore,
                        false,
                        true),
                changes(
                        Map.of("compression.type", "lz4", "compression.lz4.level", "1"),
                        "compression.lz4.level",
                        "17",
                        TopicSettingsTest::compressesMore,
                        false,
                        true),
                changes(
                        Map.of("compression.type", "zstd", "compression.zstd.level", "1"),
                        "compression.zstd.level",
                        "19",
                        TopicSettingsTest::compressesMore,
                        false,
                        true),
                changes(
                        Map.of("retention.ms", "100"),
                        "file.delete.delay.ms",
                        "0",
                        TopicSettingsTest::deletedFilesRemain,
                        true,
                        false),
                changes("index.interval.bytes", "0", TopicSettingsTest::indexEntries, 0L, 4L),
                changes("internal.segment.bytes", "100", threeSmall, 1, 3),
                changes(
                        "max.decompressed.message.bytes",
                        "1000",
                        (test, at, change) ->
                                test.appendAfterChange(at, change, gzipped(2 * KIBIBYTE)),
                        "taken",
                        "INVALID_RECORD"),
                changes(
                        "max.decompressed.message.bytes",
                        "1000",
                        (test, at, change) -> test.lookUp(at, change, 500),
                        "offset 0",
                        "INVALID_RECORD"),
                changes(
                        "max.decompressed.message.bytes",
                        "1000",
                        (test, at, change) -> test.lookUp(at, change, OffsetForTime.MAX_TIMESTAMP),
                        "offset 0",
                        "INVALID_RECORD"),
                changes("max.message.bytes", "1000", big, "taken", "MESSAGE_TOO_LARGE"),
                changes(
                        "message.timestamp.after.max.ms",
                        "100",
                        young,
                        "taken",
                        "INVALID_TIMESTAMP"),
                changes(
                        "message.timestamp.before.max.ms",
                        "100",
                        old,
                        "taken",
                        "INVALID_TIMESTAMP"),
                changes(
                        "message.timestamp.type",
                        "LogAppendTime",
                        TopicSettingsTest::timestamp,
                        500L,
                        1_000L),
                changes(
                        "retention.bytes",
                        "0",
                        (test, at, change) -> test.startAfterRetention(at, change),
                        0L,
                        3L),
                changes(
                        "retention.ms",
                        "100",
                        (test, at, change) -> test.startAfterRetention(at, change),
                        0L,
                        3L),
                changes("segment.bytes", "1048576", threeOf600KiB, 1, 3),
                changes(
                        Map.of("index.interval.bytes", "0"),
                        "segment.index.bytes",
                        "100",
                        twelveSmall,
                        1,
                        2),
                changes(
                        Map.of("segment.ms", "1000"),
                        "segment.jitter.ms",
                        "1000",
                        aSecondApart,
                        2,
                        3),
                changes("segment.ms", "100", early, 2, 3),
                changes(
                        Map.of("cleanup.policy", "compact"),
                        "max.compaction.lag.ms",
                        "100",
                        early,
                        2,
                        3));
    }

    private final BrokerConfig broker =
            BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of()));
    private TestLogs logs;
    private BatchAppender appender;

    @BeforeEach
    void open(@TempDir Path directory) {
        logs = new TestLogs(directory);
        appender = new BatchAppender(logs.clock(), UnpooledByteBufAllocator.DEFAULT, () -> true);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void takesEffectImmediately(Case each) {
        LogConfig before = TopicLogs.of(TopicConfig.of(broker, each.given()));
        LogConfig after = TopicLogs.of(TopicConfig.of(broker, with(each.given(), each)));

        Object unchanged = each.probe().observe(this, led(0, before), () -> {});
        Partition changed = led(1, before);
        Object seen = each.probe().observe(this, changed, () -> changed.log().reconfigure(after));

        assertThat(unchanged).isEqualTo(each.before());
        assertThat(seen).isEqualTo(each.after());
    }

    @Test
    void recordsConversionMetricsForRecompressedBatch() {
        Partition plain = led(0, topic(Map.of()));
        BrokerMeters meters = plain.meters().broker();
        Histogram bytes = meters.conversionBytes(ApiKey.PRODUCE);
        compression(plain, () -> {});
        assertThat(bytes.count()).isZero();

        compression(led(1, topic(Map.of("compression.type", "gzip"))), () -> {});
        assertThat(bytes.count()).isEqualTo(meters.conversionMs(ApiKey.PRODUCE).count());
        assertThat(bytes.quantile(1)).isGreaterThan(50);
    }

    private LogConfig topic(Map<String, String> settings) {
        return TopicLogs.of(TopicConfig.of(broker, settings));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void brokerDefaultAppliesToAllTopics(Case each) {
        Setting<?> setting = Objects.requireNonNull(Settings.of(Scope.TOPIC).get(each.setting()));
        for (Synonym synonym : setting.synonyms()) {
            if (synonym.factor() != 1) {
                continue;
            }
            BrokerConfig changed =
                    broker.withDynamic(Map.of(synonym.name(), each.value()), Map.of());
            var given = new HashMap<>(each.given());
            given.remove(each.setting());

            assertThat(TopicLogs.of(TopicConfig.of(changed, given)))
                    .as(synonym.name())
                    .isEqualTo(TopicLogs.of(TopicConfig.of(broker, with(given, each))))
                    .isNotEqualTo(TopicLogs.of(TopicConfig.of(broker, given)));
        }
    }

    @Test
    void coversEverySupportedSetting() {
        var covered = new TreeSet<>(TESTED_ELSEWHERE);
        cases().forEach(each -> covered.add(each.setting()));
        var supported = new TreeSet<String>();
        Settings.of(Scope.TOPIC)
                .forEach((name, setting) -> {
                    if (setting.supportLevel() == SupportLevel.SUPPORTED) {
                        supported.add(name);
                    }
                });

        assertThat(covered).isEqualTo(supported);
    }

    private static Map<String, String> with(Map<String, String> given, Case each) {
        var overrides = new HashMap<>(given);
        overrides.put(each.setting(), each.value());
        return overrides;
    }

    private Partition led(int index, LogConfig config) {
        Partition partition = logs.partition(TestLogs.TOPIC, index, config);
        partition.apply(
                TestLogs.registration(
                        TestLogs.BROKER, 0, List.of(TestLogs.BROKER), List.of(TestLogs.BROKER)));
        return partition;
    }

    // --- Probes ----------------------------------------------------------------------------------

    /// Returns a batch of one record without a key.
    private static ByteBuf batch(long timestampMs, int valueBytes) {
        return batch(timestampMs, null, new byte[valueBytes]);
    }

    private static ByteBuf batch(long timestampMs, byte @Nullable [] key, byte[] value) {
        ByteBuf target = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(target, Codec.of(Compression.NONE))) {
            builder.append(timestampMs, key, value);
            builder.finish();
        }
        return target;
    }

    private static ByteBuf gzipped(int valueBytes) {
        ByteBuf target = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(target, Codec.of(Compression.GZIP))) {
            builder.append(500, null, new byte[valueBytes]);
            builder.finish();
        }
        return target;
    }

    /// Looks up an offset by time in a log whose only record is large and compressed.
    private String lookUp(Partition partition, Runnable change, long timestamp) {
        append(partition, gzipped(2 * KIBIBYTE));
        change.run();
        return switch (OffsetSearch.start(partition, timestamp, new ListOffsetsRequest())
                .resultNow()) {
            case OffsetQuery.Found found -> "offset " + found.offset();
            case OffsetQuery.Failed failed -> failed.error().name();
        };
    }

    private String append(Partition partition, ByteBuf batch) {
        return switch (appender.append(
                partition,
                batch,
                true,
                true,
                VerificationGuard.NONE,
                logs.clock().nanoTime(),
                _ -> {})) {
            case BatchAppender.Appended _ -> "taken";
            case BatchAppender.Rejected rejected -> rejected.error().name();
        };
    }

    private String appendAfterChange(Partition partition, Runnable change, ByteBuf batch) {
        change.run();
        return append(partition, batch);
    }

    /// Appends one keyed batch for each of `timestamps` and returns the segment count. With exactly
    /// two timestamps, first appends a batch and rolls the segment.
    private int segments(Partition partition, Runnable change, int valueBytes, long... timestamps) {
        byte[] key = {1};
        change.run();
        if (timestamps.length == 2) {
            // Roll, so that settings that a segment reads only at creation take effect.
            append(partition, batch(1, key, new byte[valueBytes]));
            partition.log().roll();
        }
        for (long timestamp : timestamps) {
            append(partition, batch(timestamp, key, new byte[valueBytes]));
        }
        return partition.log().segmentCount();
    }

    private long startAfterRetention(Partition partition, Runnable change) {
        for (int i = 0; i < 3; i++) {
            append(partition, batch(500, new byte[] {1}, new byte[10]));
        }
        change.run();
        partition.log().maintenance().applyRetention();
        return partition.log().logStartOffset();
    }

    private Compression compression(Partition partition, Runnable change) {
        change.run();
        append(partition, batch(500, 1_000));
        return first(partition.log()).compression();
    }

    private long timestamp(Partition partition, Runnable change) {
        change.run();
        append(partition, batch(500, 10));
        return first(partition.log()).maxTimestamp();
    }

    private static RecordBatchView first(PartitionLog log) {
        var slice = (LogSlice) log.read(0, 1, ReadBound.LOG_END, true);
        ByteBuf bytes = Unpooled.buffer();
        try {
            slice.readInto(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            slice.release();
        }
        return new RecordBatchView().wrap(bytes, 0);
    }

    private boolean compressesMore(Partition partition, Runnable change) {
        var text = new StringBuilder();
        for (int i = 0; i < 5_000; i++) {
            text.append("record ").append(i * 7919 % 1009).append(" of ").append(i % 97);
        }
        byte[] value = text.toString().getBytes(StandardCharsets.UTF_8);
        append(partition, batch(500, null, value));
        long first = partition.log().sizeBytes();
        change.run();
        append(partition, batch(500, null, value));
        return partition.log().sizeBytes() - first < first;
    }

    private long indexEntries(Partition partition, Runnable change) {
        change.run();
        for (int i = 0; i < 5; i++) {
            append(partition, batch(500 + i, 10));
        }
        partition.log().roll();
        try {
            return Files.size(partition.log().directory().resolve("00000000000000000000.index"))
                    / 8;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns whether the files of deleted segments still exist after a short wait.
    private boolean deletedFilesRemain(Partition partition, Runnable change) {
        change.run();
        append(partition, batch(500, 10));
        partition.log().maintenance().applyRetention();
        boolean soon = partition.log().config().retention().fileDeleteDelayMs() == 0;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (soon && hasDeletedFiles(partition) && System.nanoTime() < deadline) {
            LockSupport.parkNanos(1_000_000);
        }
        return hasDeletedFiles(partition);
    }

    private static boolean hasDeletedFiles(Partition partition) {
        try (var files = Files.list(partition.log().directory())) {
            return files.anyMatch(file -> file.toString().endsWith(".log.deleted"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
