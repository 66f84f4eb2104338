package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.node.SimulatedNode.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.time.Clock;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// The flush window under different loads, on a simulated disk and in virtual time.
final class AdaptiveWindowTest {
    private static final LogConfig CONFIG = LogConfig.defaults();
    private static final FlushWindow ADAPTIVE = FlushWindow.adaptive(1_000);
    private static final long TICK_MS = 500;

    private final SimulatedNode node =
            new SimulatedNode(new SplittableRandom(1), MetadataOrder.JOURNALLED, CONFIG);
    private final List<PartitionLog> logs = new ArrayList<>();
    private long flushMs;
    private long blockedMs;
    private int fileSystemFlushes;

    /// Virtual time plus the time that flushes have taken.
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return node.clock.wallMs() + blockedMs;
                }

                @Override
                public long nanoTime() {
                    return node.clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(blockedMs);
                }
            };

    private void start(FlushWindow window, int partitions) {
        node.flushWindow = window;
        node.createDirectory();
        node.boot(clock);
        for (int i = 0; i < partitions; i++) {
            var partition = new TopicPartition("orders", i);
            logs.add(node.directories.create(partition, new Uuid(1, 2), CONFIG));
        }
        node.directories.startMaintenance();
        node.tasks.runForMs(2_000);
        node.disk.onCall((call, path) -> {
            if (call == DiskCall.SYNC_FILE_SYSTEM) {
                fileSystemFlushes++;
            } else if (call == DiskCall.FORCE && path.toString().endsWith(".log")) {
                blockedMs += flushMs;
            }
        });
    }

    /// Appends one record to every log in each tick.
    private void load(long durationMs, int recordBytes) {
        String value = "x".repeat(recordBytes);
        for (long elapsed = 0; elapsed < durationMs; elapsed += TICK_MS) {
            logs.forEach(log -> log.appendAsLeader(batch().of(value), 0, AppendOrigin.CLIENT));
            node.tasks.runForMs(TICK_MS);
        }
    }

    private long windowMs() {
        return node.directories.flushWindowMs(DIRECTORY);
    }

    @Test
    void growsImmediatelyForManyLightlyLoadedPartitionsAndShrinksWhenIdle() {
        start(ADAPTIVE, 600);
        assertThat(windowMs()).as("after creating the partitions").isEqualTo(1_000);

        load(TICK_MS, 10);
        assertThat(windowMs()).isEqualTo(30_000);

        fileSystemFlushes = 0;
        load(30_000, 10);
        assertThat(fileSystemFlushes).isEqualTo(2);
        assertThat(node.directories.unflushedMs()).isLessThanOrEqualTo(15_000);

        node.tasks.runForMs(AdaptiveWindow.HOLD_MS + 15_000);
        assertThat(windowMs()).isEqualTo(1_000);
        assertThat(logs).extracting(PartitionLog::recoveryPoint).containsOnly(61L);

        node.tasks.runForMs(5_000);
        long steps = node.tasks.steps();
        node.tasks.runForMs(600_000);
        assertThat(node.tasks.steps()).as("tasks of an idle node").isEqualTo(steps);
    }

    @Test
    void staysShortForAFewPartitions() {
        start(ADAPTIVE, 8);
        load(120_000, 10);
        assertThat(windowMs()).isEqualTo(1_000);
    }

    @Test
    void staysShortAfterABurst() {
        start(ADAPTIVE, 100);
        load(1_000, 10);
        assertThat(windowMs()).isEqualTo(1_000);
    }

    @Test
    void staysShortWhenRecordsOutweighTheOverhead() {
        start(ADAPTIVE, 60);
        load(10_000, 8_192);
        assertThat(windowMs()).isEqualTo(1_000);
    }

    @Test
    void growsNoFurtherThanTheLoadRequires() {
        start(ADAPTIVE, 60);
        load(60_000, 10);
        assertThat(windowMs()).isEqualTo(8_000);
    }

    @Test
    void growsWhileFlushesAreSlowAndShrinksUnderLoad() {
        start(ADAPTIVE, 2);
        flushMs = 300;
        load(10_000, 10);
        assertThat(windowMs()).isEqualTo(4_000);

        flushMs = 1;
        load(AdaptiveWindow.HOLD_MS + 5_000, 10);
        assertThat(windowMs()).isEqualTo(1_000);
    }

    @Test
    void ignoresOneSlowRound() {
        start(ADAPTIVE, 2);
        flushMs = 10_000;
        load(TICK_MS, 10);
        flushMs = 1;
        load(2_000, 10);
        assertThat(windowMs()).isEqualTo(1_000);
    }

    @Test
    void doesNotGrowForADiskThatIsBusyWithLargeWrites() {
        var window = new AdaptiveWindow(DIRECTORY, ADAPTIVE, 0);
        for (int second = 1; second <= 60; second++) {
            window.adapt(new AdaptiveWindow.Round(4, 200 << 20, 1_000, 500), second * 1_000L);
        }
        assertThat(window.lengthMs()).isEqualTo(1_000);
    }

    @Test
    void fixedWindowDoesNotAdapt() {
        start(FlushWindow.ofMs(1_000), 200);
        load(5_000, 10);
        assertThat(windowMs()).isEqualTo(1_000);
        assertThat(logs).extracting(PartitionLog::recoveryPoint).containsOnly(10L);
    }
}
