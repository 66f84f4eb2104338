package dev.odradek.broker.simulation.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest.AlterReplicaLogDir;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsPartition;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of flushes, checkpoints, recovery and log directories do.
class DiskSettingsTest extends SettingsFixture {
    private static final String NO_WINDOW =
            "odradek.flush.window.ms=0 log.initial.task.delay.ms=0 ";
    private static final Path SEGMENT = DATA.resolve("t-0/00000000000000000000.log");

    @ParameterizedTest
    @ValueSource(strings = {"log.flush.interval.messages=3", "topic:flush.messages=3"})
    void flushesAfterRecords(String settings) {
        start(NO_WINDOW + settings);
        write(2, 1);
        run(5_000);
        assertThat(isFlushed()).isFalse();
        write(1, 1);
        assertThat(isFlushed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.flush.scheduler.interval.ms=100 log.flush.interval.ms=9000",
                "log.flush.scheduler.interval.ms=100 topic:flush.ms=9000",
                "log.flush.scheduler.interval.ms=9000",
                "odradek.flush.window.ms=9000"
            })
    void flushesAfterTime(String settings) {
        start(NO_WINDOW + settings);
        write(1, 1);
        assertThat(msUntil(this::isFlushed)).isBetween(4_000L, 18_000L);
    }

    private boolean isFlushed() {
        return Arrays.equals(disk().durable(SEGMENT), disk().peek(SEGMENT));
    }

    @Test
    void delaysAcknowledgementWhileFlushIsOverdue() {
        start("odradek.flush.window.slows.appends=true");
        write(1, 1);
        node(1).machine.device(DATA).slowDown(0, 12_000);
        write(1, 1);
        run(3_000);
        assertThat(msOf(() -> write(1, 1))).isGreaterThan(2_000);
    }

    @ParameterizedTest
    @CsvSource({
        "log.flush.offset.checkpoint.interval.ms, recovery-point-offset",
        "replica.high.watermark.checkpoint.interval.ms, replication-offset"
    })
    void writesCheckpointAtInterval(String setting, String file) {
        start("log.initial.task.delay.ms=0 " + setting + "=2000");
        LongSupplier writes = countDiskCalls(DiskCall.RENAME, file);
        for (int second = 0; second < 20; second++) {
            write(1, 1);
            run(1_000);
        }
        assertThat(writes.getAsLong()).isBetween(9L, 11L);
    }

    /// A start offset that the first segment implies is not listed.
    @Test
    void rewritesStartOffsetCheckpointAtInterval() {
        start(
                "log.initial.task.delay.ms=0 log.retention.check.interval.ms=100 log.flush.start.offset.checkpoint.interval.ms=9000");
        write(2, 1);
        var topic =
                new DeleteRecordsTopic()
                        .name(TOPIC)
                        .partitions(List.of(new DeleteRecordsPartition().offset(1)));
        call(
                1,
                Apis.DELETE_RECORDS,
                new DeleteRecordsRequest().timeoutMs(1_000).topics(List.of(topic)));
        BooleanSupplier isListed =
                () ->
                        new String(
                                        requireNonNull(
                                                disk().peek(
                                                                DATA.resolve(
                                                                        "log-start-offset-checkpoint"))),
                                        UTF_8)
                                .contains("t 0 1");
        assertThat(isListed.getAsBoolean()).isTrue();
        alter(ConfigResource.topic(TOPIC), "retention.ms", 1);
        assertAbout(msUntil(() -> !isListed.getAsBoolean()), 8_800);
    }

    @Test
    void checksAllUnflushedRecordsUnlessPageCacheIsTrusted() {
        assertThat(recoveryReads("odradek.recovery.trusts.page.cache=false"))
                .isGreaterThan(recoveryReads(""));
    }

    private long recoveryReads(String settings) {
        start(NO_WINDOW + settings);
        write(40, 200_000);
        LongSupplier reads = countDiskCalls(DiskCall.READ, SEGMENT.toString());
        node(1).machine.kill();
        node(1).start();
        await(node(1)::isServing);
        return reads.getAsLong();
    }

    @Test
    void reopensFilesBeyondTheLimit() {
        launch(setup(1, 1, "odradek.open.files.max=2"));
        createTopic(TOPIC, 20, 1);
        LongSupplier opens = countDiskCalls(DiskCall.OPEN, "0.log");
        for (int i = 0; i < 100; i++) {
            produce(produceRequest(i % 20, batch("key", new byte[1])), 12);
            run(100);
        }
        assertThat(opens.getAsLong()).isGreaterThan(50);
    }

    @Test
    void scrubsAtIntervalAndRate() {
        start(
                "log.initial.task.delay.ms=0 topic:internal.segment.bytes=150000"
                        + " odradek.scrub.interval.ms=60000 odradek.scrub.bytes.per.second=50000");
        write(11, 100_000);
        LongSupplier first = countDiskCalls(DiskCall.READ, SEGMENT.toString());
        await(() -> first.getAsLong() > 0);
        long startMs = nowMs();
        LongSupplier last = countDiskCalls(DiskCall.READ, "09.log");
        assertThat(msUntil(() -> last.getAsLong() > 0)).isBetween(10_000L, 30_000L);
        LongSupplier again = countDiskCalls(DiskCall.READ, SEGMENT.toString());
        await(() -> again.getAsLong() > 0);
        assertAbout(nowMs() - startMs, 60_000);
    }

    @Test
    void removesDamagedOffsetsOnlyOnceTheyAreGivenUp() throws IOException {
        start(
                "log.initial.task.delay.ms=0 odradek.scrub.interval.ms=1000 odradek.scrub.bytes.per.second=1000000");
        write(3, 1_000);
        await(this::isFlushed);
        disk().flipBit(SEGMENT, 8 * 1_500);
        run(120_000);
        assertError(fetch(fetchRequest(TOPIC, 1)).errorCode(), ErrorCode.KAFKA_STORAGE_ERROR);

        alter(ConfigResource.ALL_BROKERS, "odradek.repair.give.up", topicId() + ":0:1-1");
        run(120_000);

        assertThat(offsets()).containsExactly(0L, 2L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "log.dir=/one | /one/t-0",
                "log.dirs=/one | /one/t-0",
                "log.dirs=/one metadata.log.dir=/two | /two/__cluster_metadata-0"
            })
    void storesLogInDirectory(String settings, Path folder) {
        ClusterSetup setup = setup(1, 1, settings);
        setup.isUnset = setup.isUnset.or("log.dirs"::equals);
        launch(setup);
        createTopic(TOPIC, 1, 1);
        write(1, 1);
        assertThat(disk().peekNames(folder)).contains("00000000000000000000.log");
    }

    @Test
    void placesNoReplicaInCordonedDirectory() {
        start("log.dirs=/one,/two cordoned.log.dirs=/one");
        createTopic("other", 4, 1);
        assertThat(node(1).partitions())
                .hasSize(5)
                .allMatch(each -> each.log().directory().startsWith("/two"));
    }

    @Test
    void throttlesReplicaMove() {
        start("log.dirs=/one,/two");
        alter(ConfigResource.broker(1), "replica.alter.log.dirs.io.max.bytes.per.second", 100_000);
        write(20, 100_000);
        String target = move(TOPIC, 1);
        assertThat(msUntil(() -> log().directory().startsWith(target))).isBetween(8_000L, 25_000L);
    }

    @Test
    void movesAsManyReplicasAtOnceAsThereAreThreads() {
        assertThat(moveMs("num.replica.alter.log.dirs.threads=8")).isLessThan(moveMs("") * 2 / 3);
    }

    @Test
    void movesOneReplicaAtATimeWithoutPositiveThreadCount() {
        assertAbout(
                moveMs("num.replica.alter.log.dirs.threads=-1"),
                moveMs("num.replica.alter.log.dirs.threads=1"));
    }

    private long moveMs(String settings) {
        launch(setup(1, 1, "log.dirs=/one,/two metadata.log.dir=/metadata " + settings));
        createTopic(TOPIC, 16, 1);
        for (int index = 0; index < 16; index++) {
            produce(produceRequest(index, batch("key", new byte[1])), 12);
        }
        Stream.of("/one", "/two")
                .forEach(each -> node(1).machine.device(Path.of(each)).slowDown(0, 200));
        String target = move(TOPIC, 16);
        return msUntil(() ->
                node(1).partitions().stream()
                        .allMatch(each -> each.log().directory().startsWith(target)));
    }

    /// Moves partitions to the directory that lacks partition 0, and returns that directory.
    private String move(String topic, int partitions) {
        String target = log(topic).directory().startsWith("/one") ? "/two" : "/one";
        var moved =
                new AlterReplicaLogDirTopic()
                        .name(topic)
                        .partitions(IntStream.range(0, partitions).boxed().toList());
        var _ =
                send(
                        1,
                        Apis.ALTER_REPLICA_LOG_DIRS,
                        2,
                        new AlterReplicaLogDirsRequest()
                                .dirs(
                                        List.of(
                                                new AlterReplicaLogDir()
                                                        .path(target)
                                                        .topics(List.of(moved)))));
        return target;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.flush.scheduler.interval.ms=-1",
                "log.flush.offset.checkpoint.interval.ms=0",
                "log.flush.start.offset.checkpoint.interval.ms=0",
                "replica.high.watermark.checkpoint.interval.ms=0"
            })
    void restsWithoutPositiveInterval(String settings) {
        start("log.initial.task.delay.ms=0 " + settings);
        long before = cluster.tasks.steps();
        run(10_000);
        assertThat(cluster.tasks.steps() - before).isLessThan(1_000);
    }

    @Test
    void failsStalledDirectoryAfterTimeout() {
        startReplicated(
                "log.dirs=/one,/two metadata.log.dir=/metadata log.dir.failure.timeout.ms=8000");
        write(1, 1);
        node(2).machine.device(requireNonNull(log().directory().getParent())).stall();
        var _ = send(2, Apis.PRODUCE, 12, produceRequest(0, batch("key", new byte[1])));
        assertThat(msUntil(() -> partition(TOPIC).leader() == 3)).isBetween(7_000L, 15_000L);
    }
}
