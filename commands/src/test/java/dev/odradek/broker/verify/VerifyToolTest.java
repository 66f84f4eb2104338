package dev.odradek.broker.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The log has the segments 0, 10 and 20, each with ten batches of one record.
@SuppressWarnings("NullAway.Init") // injected by JUnit
class VerifyToolTest {
    @TempDir private Path data;

    private record Result(int status, String out, String err) {}

    @BeforeEach
    void writeLog() throws IOException {
        MetaProperties.of("cluster", 1, new Uuid(31, 1)).write(new RealDisk(), data);
        LogDirectories logs = open();
        PartitionLog log =
                logs.create(new TopicPartition("orders", 0), new Uuid(7, 7), LogConfig.defaults());
        for (int offset = 0; offset < 30; offset++) {
            if (offset > 0 && offset % 10 == 0) {
                log.roll();
            }
            var _ = log.appendAsFollower(batchAt(offset));
        }
        log.highWatermark(30);
        logs.close(1);
    }

    private static ByteBuf batchAt(long offset) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            builder.append(1_000, null, "value".getBytes(UTF_8));
            builder.finish();
        }
        var view = new RecordBatchView().wrap(batch, 0);
        view.baseOffset(offset);
        view.partitionLeaderEpoch(0);
        return batch;
    }

    private LogDirectories open() {
        var clock = new SimClock();
        return LogDirectories.open(
                clock,
                new SimTasks(clock, new SplittableRandom(1)),
                new HandleCache(new RealDisk(), 100),
                new Random(1),
                LogDirectorySettings.defaults(List.of(data), null, 1),
                _ -> LogConfig.defaults());
    }

    private static Result verify(Object... arguments) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var errors = new PrintStream(err, true, UTF_8);
        int status =
                VerifyTool.run(
                        Arrays.stream(arguments).map(Object::toString).toList(),
                        new PrintStream(out, true, UTF_8),
                        errors,
                        new VerifyProgress(new SimClock(), errors, false));
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    private Path file(long baseOffset, Kind kind) {
        return SegmentFiles.path(data.resolve("orders-0"), baseOffset, kind);
    }

    /// Changes the last byte of a batch.
    private void damage(long offset) throws IOException {
        Path file = file(offset / 10 * 10, Kind.LOG);
        byte[] content = Files.readAllBytes(file);
        content[content.length / 10 * (int) (offset % 10 + 1) - 1] ^= 1;
        Files.write(file, content);
    }

    private Map<Path, String> allFiles() throws IOException {
        var files = new TreeMap<Path, String>();
        try (var paths = Files.walk(data)) {
            for (Path file : paths.toList()) {
                files.put(file, Files.getLastModifiedTime(file) + " " + Files.size(file));
            }
        }
        return files;
    }

    @Test
    void acceptsIntactDirectory() {
        Result result = verify(data);

        assertThat(result.out())
                .endsWith("in 3 segments of 1 log. No damage found.\n")
                .hasLineCount(1);
        assertThat(result.status()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0,9", "10,19"})
    void findsASegmentThatOnlyTheInventoryLists(long baseOffset, long lastOffset)
            throws IOException {

        Files.delete(data.resolve(".kafka_cleanshutdown"));
        for (Kind kind : Kind.values()) {
            Files.deleteIfExists(file(baseOffset, kind));
        }

        Result result = verify(data, "--json");

        assertThat(result.status()).isEqualTo(VerifyReport.DAMAGED);
        assertThat(result.out())
                .contains("\"firstOffset\":%d,\"lastOffset\":%d".formatted(baseOffset, lastOffset));
    }

    @Test
    void listsEachDamagedRangeAndChangesNothing() throws IOException {
        damage(3);
        damage(7);
        damage(25);
        Map<Path, String> before = allFiles();

        Result result = verify(data, "--json");

        assertThat(result.status()).isEqualTo(VerifyReport.DAMAGED);
        assertThat(result.out())
                .containsSubsequence(
                        "\"firstOffset\":3,\"lastOffset\":3",
                        "\"firstOffset\":7,\"lastOffset\":7",
                        "\"firstOffset\":25,\"lastOffset\":25");
        assertThat(allFiles()).isEqualTo(before);
    }

    /// A record without headers ends with a zero, so every CRC still matches.
    @Test
    void findsSegmentThatLacksOnlyZeros() throws IOException {
        Path file = file(10, Kind.LOG);
        byte[] content = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(content, content.length - 1));

        Result result = verify(data);

        assertThat(result.out()).startsWith("Damaged:").contains(file + ": ");
        assertThat(result.status()).isEqualTo(VerifyReport.DAMAGED);
    }

    @Test
    void findsMissingSegment() throws IOException {
        Files.delete(file(10, Kind.LOG));

        Result result = verify(data.resolve("orders-0"));

        assertThat(result.out()).contains(file(10, Kind.LOG) + ": offsets 10 to 19");
        assertThat(result.status()).isEqualTo(VerifyReport.DAMAGED);
    }

    @Test
    void findsDamagedCheckpointAndSnapshot() throws IOException {
        Files.writeString(data.resolve("replication-offset-checkpoint"), "0\n1\norders 0 x\n");
        Files.writeString(file(10, Kind.PRODUCER_SNAPSHOT), "damaged");

        assertThat(verify(data).out())
                .startsWith("Damaged:")
                .contains("replication-offset-checkpoint: ", "10.snapshot: ");
    }

    @Test
    void acceptsUnlistedOldestSegmentDeletedByHand() throws IOException {
        Files.delete(data.resolve("orders-0").resolve(SegmentFiles.INVENTORY));
        for (Kind kind : Kind.values()) {
            Files.deleteIfExists(file(0, kind));
        }

        assertThat(verify(data).status()).isZero();
    }

    @Test
    void tellsTornWriteFromDamage() throws IOException {
        Files.delete(data.resolve(".kafka_cleanshutdown"));
        Files.write(
                file(20, Kind.LOG),
                new byte[] {0, 0, 0, 0, 0, 0, 0, 30, 0},
                StandardOpenOption.APPEND);

        Result result = verify(data);

        assertThat(result.out()).startsWith("Probably harmless:");
        assertThat(result.status()).isZero();
    }

    @Test
    void rejectsRunningNode() {
        LogDirectories running = open();
        try {
            Result result = verify(data);

            assertThat(result.err()).contains(data + " is in use. Stop its node first");
            assertThat(result.status()).isEqualTo(VerifyReport.USAGE_ERROR);
        } finally {
            running.close(1);
        }
    }

    @Test
    void rejectsOtherDirectories(@TempDir Path other) {
        assertThat(verify(other).err()).contains("Give a directory of log.dirs");
        assertThat(verify(other.resolve("x")).err()).contains("does not exist");
        assertThat(verify().status()).isEqualTo(VerifyReport.USAGE_ERROR);
    }

    /// After a power failure, the batch at offset 25 is invalid.
    @ParameterizedTest
    @CsvSource({"0, 0, 25", "25, 0, 25", "25, 26, 26", "26, 0, 30", "30, 0, 30"})
    void printsTheDecisionOfTheNextStartup(long recoveryPoint, long startOffset, long expectedEnd)
            throws IOException {
        Files.delete(data.resolve(".odradek-manifest"));
        Files.delete(data.resolve(".odradek-page-cache"));
        Files.delete(data.resolve(".kafka_cleanshutdown"));
        Files.writeString(
                data.resolve("recovery-point-offset-checkpoint"),
                "0\n1\norders 0 " + recoveryPoint + "\n");
        Files.writeString(
                data.resolve("log-start-offset-checkpoint"),
                "0\n1\norders 0 " + startOffset + "\n");
        damage(25);

        String printed = verify(data).out();

        assertThat(printed).startsWith("Damaged:");
        assertThat(printed.contains("startup truncates the log there, and sets the rest aside"))
                .as(printed)
                .isEqualTo(expectedEnd < 30);
        LogDirectories logs = open();
        try {
            assertThat(
                            Objects.requireNonNull(logs.get(new TopicPartition("orders", 0)))
                                    .logEndOffset())
                    .isEqualTo(expectedEnd);
        } finally {
            logs.close(1);
        }
    }

    @Test
    void acceptsSegmentThatCompactionHasEmptied() throws IOException {
        Files.delete(data.resolve("orders-0").resolve(SegmentFiles.INVENTORY));
        Files.delete(data.resolve(".odradek-manifest"));
        for (Kind kind : List.of(Kind.LOG, Kind.OFFSET_INDEX, Kind.TIME_INDEX)) {
            Files.write(file(10, kind), new byte[0]);
        }

        assertThat(verify(data).status()).isZero();
    }

    @Test
    void acceptsPartitionThatWasMovedToAnotherDisk(@TempDir Path other) throws IOException {
        MetaProperties.of("cluster", 1, new Uuid(31, 2)).write(new RealDisk(), other);
        Files.move(data.resolve("orders-0"), other.resolve("orders-0"));

        assertThat(verify(data).status()).isEqualTo(VerifyReport.DAMAGED);
        assertThat(verify(data, other).status()).isZero();
    }
}
