package dev.odradek.log.compact;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.compact.SimulatedCleaner.BACKOFF_MS;
import static dev.odradek.log.compact.SimulatedCleaner.limits;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The choice of logs, and the threads of the cleaner, in virtual time.
class CleanerSchedulingTest {
    private static final double UNTHROTTLED = Double.MAX_VALUE;

    /// A rate at which each pass over a [#dirtyLog] takes more than a second.
    private static final double SLOW = 100;

    private final SimulatedCleaner node = new SimulatedCleaner();
    private final LogCleaner cleaner = node.cleaner;

    @AfterEach
    void close() {
        node.close();
    }

    private FakeCleanableLog dirtyLog(String topic) throws IOException {
        return node.log(topic).sealed(batch().pairs("a=1")).sealed(batch().pairs("a=2"));
    }

    private boolean isClean(FakeCleanableLog log) {
        return node.checkpoint(log) == log.segments.getLast().baseOffset();
    }

    /// Starts a throttled cleaning, and runs it until it has paused with unfinished output.
    private FakeCleanableLog pausedInRewrite() throws IOException {
        FakeCleanableLog log = dirtyLog("orders");
        // A cleaning pauses after each chunk.
        log.sealed(batch().pairs("b=" + "v".repeat(SimulatedCleaner.CHUNK_BYTES)));
        cleaner.start(limits(1, SLOW));
        assertThat(node.tasks.runUntil(log::isBeingRewritten, 600_000)).isTrue();
        return log;
    }

    /// Starts a cleaning that blocks in its first call to the device.
    private FakeCleanableLog blockedInRewrite() throws IOException {
        FakeCleanableLog log = dirtyLog("blocked");
        node.machine.device(log.directory).stall();
        cleaner.start(limits(1, UNTHROTTLED));
        node.tasks.runDue();
        assertThat(log.isBeingRewritten).isTrue();
        return log;
    }

    private void resume(FakeCleanableLog log) {
        log.isStalled = false;
        node.machine.device(log.directory).resume();
        node.tasks.runDue();
    }

    @Test
    void cleansTheDirtiestLogFirstAndEqualOnesInOrder() throws IOException {
        var order = new ArrayList<String>();
        for (String topic : List.of("half", "first", "second")) {
            dirtyLog(topic).onReplace = () -> order.add(topic);
        }
        node.checkpoint(node.logs.getFirst(), 1);

        cleaner.start(limits(1, UNTHROTTLED));
        node.tasks.runDue();

        assertThat(order).containsExactly("first", "second", "half");
    }

    @Test
    void logIsCheckpointedBeforeItsFirstSwap() throws IOException {
        FakeCleanableLog log = dirtyLog("orders");
        var checkpointsAtSwap = new ArrayList<Long>();
        log.onReplace = () -> checkpointsAtSwap.add(node.checkpoint(log));

        cleaner.cleanOne();

        assertThat(checkpointsAtSwap).containsExactly(0L);
    }

    @Test
    void checkpointBeyondTheLogEndIsResetEvenIfNothingIsCleaned() throws IOException {
        FakeCleanableLog log = node.log("orders");
        node.checkpoint(log, 99);

        assertThat(cleaner.cleanOne()).isFalse();

        assertThat(node.checkpoint(log)).isZero();
    }

    @Test
    void logThatAnotherThreadHasJustCleanedIsSkippedOnlyOnce() throws IOException {
        FakeCleanableLog log = dirtyLog("orders");
        log.onSnapshot = () -> node.checkpoint(log, 2);
        assertThat(cleaner.cleanOne()).isFalse();

        log.sealed(batch().pairs("a=3"));

        assertThat(cleaner.cleanOne()).isTrue();
    }

    @Test
    void idleThreadLooksForWorkAfterTheBackoff() throws IOException {
        cleaner.start(limits(1, UNTHROTTLED));
        node.tasks.runDue();
        FakeCleanableLog log = dirtyLog("orders");

        node.tasks.runForMs(BACKOFF_MS - 1);
        assertThat(isClean(log)).isFalse();
        assertThat(cleaner.status().last()).isEmpty();

        node.tasks.runForMs(1);
        assertThat(isClean(log)).isTrue();
        assertThat(cleaner.status().last()).hasSize(1);
    }

    @Test
    void defaultLimitsStartTheCleaner() throws IOException {
        FakeCleanableLog log = dirtyLog("orders");

        cleaner.start(CleanerLimits.defaults());
        node.tasks.runDue();

        assertThat(isClean(log)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 0", "true, 1, 1", "true, 2, 2", "false, 2, 0"})
    void eachThreadCleansOneLogAtATime(boolean enabled, int threads, int started)
            throws IOException {
        for (String topic : List.of("a", "b", "c")) {
            dirtyLog(topic);
        }

        cleaner.start(new CleanerLimits(enabled, threads, 1 << 20, 0.9, 0, SLOW, BACKOFF_MS));
        node.tasks.runDue();

        assertThat(node.checkpoints).hasSize(started);
    }

    @Test
    void throttledCleaningTakesAsLongAsItsBytesRequire() throws IOException {
        FakeCleanableLog log = dirtyLog("orders");

        cleaner.start(limits(1, SLOW));

        assertThat(node.tasks.runUntil(() -> isClean(log), 60_000)).isTrue();
        assertThat(node.clock.monotonicMs()).isEqualTo((long) (1000 * cleaner.io().count() / SLOW));
    }

    @Test
    void abortedCleaningIsRetriedAfterAShortPause() throws IOException {
        FakeCleanableLog log = dirtyLog("orders");
        log.onReplace = () -> log.truncations = 1;

        cleaner.start(limits(1, UNTHROTTLED));

        assertThat(node.tasks.runUntil(() -> isClean(log), 60_000)).isTrue();
        assertThat(node.clock.monotonicMs()).isEqualTo(100);
    }

    @Test
    void onlyChangedLimitsRestartACleaning() throws IOException {
        FakeCleanableLog log = pausedInRewrite();

        cleaner.start(limits(1, SLOW));
        assertThat(log.isBeingRewritten).isTrue();

        cleaner.start(limits(1, UNTHROTTLED));
        log.assertIdle();
        node.tasks.runDue();
        assertThat(isClean(log)).isTrue();
    }

    @Test
    void closeDiscardsAPausedCleaning() throws IOException {
        FakeCleanableLog log = pausedInRewrite();

        cleaner.close();

        log.assertIdle();
        node.tasks.runForMs(600_000);
        assertThat(isClean(log)).isFalse();
    }

    @Test
    void closeStartsNoFurtherCleaning() throws IOException {
        dirtyLog("orders");
        cleaner.start(limits(1, UNTHROTTLED));

        cleaner.close();

        assertThat(node.checkpoints).isEmpty();
    }

    @Test
    void restartForgetsTheStatisticsOfTheOldThreads() throws IOException {
        dirtyLog("orders");
        cleaner.start(limits(1, UNTHROTTLED));
        node.tasks.runDue();

        cleaner.start(limits(2, UNTHROTTLED));

        assertThat(cleaner.status().last()).isEmpty();
    }

    @Test
    void closeWaitsForTheCurrentStep() throws IOException {
        FakeCleanableLog log = blockedInRewrite();
        var isClosed = new AtomicBoolean();
        node.process
                .queue("shutdown", 1)
                .execute(() -> {
                    cleaner.close();
                    isClosed.set(true);
                });
        node.tasks.runForMs(5_000);
        assertThat(isClosed).isFalse();

        resume(log);

        assertThat(isClosed).isTrue();
        assertThat(isClean(log)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2_500})
    void threadIsReplacedOnceItsDirectoryCountsAsStalled(long slowMs) throws IOException {
        FakeCleanableLog blocked = blockedInRewrite();
        FakeCleanableLog other = dirtyLog("other");
        node.tasks.runForMs(slowMs);
        assertThat(isClean(other)).isFalse();

        blocked.isStalled = true;
        node.tasks.runForMs(1_000);
        assertThat(isClean(other)).isTrue();

        resume(blocked);
        blocked.assertIdle();
        node.tasks.runForMs(BACKOFF_MS);
        assertThat(isClean(blocked)).isTrue();
        assertThat(cleaner.status().last()).hasSize(1);
    }

    @Test
    void reconfigurationDoesNotWaitForAStalledDirectory() throws IOException {
        FakeCleanableLog blocked = blockedInRewrite();
        blocked.isStalled = true;
        var isApplied = new AtomicBoolean();

        node.process
                .queue("config", 1)
                .execute(() -> {
                    cleaner.start(limits(0, UNTHROTTLED));
                    isApplied.set(true);
                });
        node.tasks.runDue();

        assertThat(isApplied).isTrue();
        resume(blocked);
        blocked.assertIdle();
        assertThat(isClean(blocked)).isFalse();
    }
}
