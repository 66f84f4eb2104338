package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.log.checkpoint.PageCacheMark;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.recover.RecoveryCheck;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the metadata log across process restarts.
final class StandaloneLogTest {
    private static final Path DIRECTORY = Path.of("/metadata/log-0");

    private final SimClock clock = new SimClock();
    private SimDisk disk = disk(1);

    private SimDisk disk(long seed) {
        return new SimDisk(new SplittableRandom(seed), clock, MetadataOrder.JOURNALLED);
    }

    private PartitionLog open() throws IOException {
        var scheduler =
                new LogScheduler() {
                    @Override
                    public void run(Runnable task) {
                        task.run();
                    }

                    @Override
                    public void schedule(long delayMs, Runnable task) {}
                };
        return StandaloneLog.open(
                new LogEnvironment(
                        clock,
                        new HandleCache(disk.mount(), 20),
                        scheduler,
                        new Random(1),
                        ProducerSettings.defaults(),
                        new Timer(clock),
                        _ -> false),
                DIRECTORY,
                new TopicPartition("log", 0),
                new Uuid(1, 2),
                LogConfig.defaults(),
                RecoveryCheck.NONE);
    }

    private static void append(PartitionLog log) {
        log.appendAsLeader(batch().ofSize(1, 10_000), 0, AppendOrigin.CLIENT);
    }

    /// The seed determines how much data of the failed flush reaches the device.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void rewritesDataOfFailedFlushAfterCrash(long seed) throws IOException {
        disk = disk(seed);
        PartitionLog log = open();
        append(log);
        log.maintenance().flush();
        append(log);
        disk.fail(
                DiskCall.FORCE,
                path -> path.toString().endsWith(".log"),
                1,
                DiskError.INPUT_OUTPUT);
        assertThatThrownBy(log.maintenance()::flush).isInstanceOf(LogFailureException.class);
        // Simulate a crash before the process could record the failure.
        Path mark = DIRECTORY.resolve(".odradek-page-cache");
        disk.mount().delete(mark);
        PageCacheMark.write(disk.mount(), DIRECTORY);
        disk.kill();

        assertThat(open().logEndOffset()).isEqualTo(2);
        disk.cutPower();

        assertThat(open().logEndOffset()).isEqualTo(2);
    }

    @Test
    void closeMakesTheProducerSnapshotDurable() throws IOException {
        PartitionLog log = open();
        log.appendAsLeader(batch().producer(7, 0, 0).of("a"), 0, AppendOrigin.CLIENT);

        log.maintenance().close();

        Path snapshot = DIRECTORY.resolve("00000000000000000001.snapshot");
        assertThat(disk.durable(snapshot)).isNotEmpty().isEqualTo(disk.peek(snapshot));
        assertThat(disk.openFiles()).noneMatch(file -> file.toString().endsWith(".log"));
    }

    @Test
    void newLogHasASegmentAndItsTopicId() throws IOException {
        open();

        assertThat(disk.peekNames(DIRECTORY)).contains("00000000000000000000.log");
        assertThat(PartitionMetadata.read(disk.mount(), DIRECTORY)).isEqualTo(new Uuid(1, 2));
    }

    @Test
    void cleanShutdownMakesTheRecordsDurable() throws IOException {
        PartitionLog log = open();
        append(log);

        StandaloneLog.close(log);

        assertThat(disk.durable(DIRECTORY.resolve("00000000000000000000.log"))).isNotEmpty();
    }

    @Test
    void rewritesNothingAfterCleanShutdown() throws IOException {
        PartitionLog log = open();
        append(log);
        assertThat(PageCacheMark.mayHideFailedWrites(disk.mount(), DIRECTORY)).isTrue();

        StandaloneLog.close(log);

        assertThat(PageCacheMark.mayHideFailedWrites(disk.mount(), DIRECTORY)).isFalse();
        assertThat(open().logEndOffset()).isEqualTo(1);
        assertThat(PageCacheMark.mayHideFailedWrites(disk.mount(), DIRECTORY)).isTrue();
    }
}
