package dev.odradek.broker.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.base.task.LoopThread;
import dev.odradek.broker.net.loop.DetachingLoop;
import dev.odradek.broker.net.loop.LoopWatchdog;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import io.netty.channel.nio.NioIoHandler;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Tests the guard on the thread of a real event loop.
class LoopGuardTest {
    private final Disk disk = new RealDisk();
    private final LoopWatchdog watchdog = new LoopWatchdog();

    @SuppressWarnings("NullAway") // netty allows a loop without a group
    private final DetachingLoop loop =
            new DetachingLoop(null, "guarded-loop", NioIoHandler.newFactory(), watchdog);

    private interface Action {
        void run() throws Exception;
    }

    @AfterEach
    void close() {
        assertThat(loop.shutdownGracefully(0, 0, SECONDS).awaitUninterruptibly(60, SECONDS))
                .isTrue();
        watchdog.close();
    }

    private static void run(Action action, CompletableFuture<Boolean> done) {
        try {
            action.run();
            done.complete(true);
        } catch (Exception e) {
            done.completeExceptionally(e);
        }
    }

    private void onLoop(Action action) throws Exception {
        var done = new CompletableFuture<Boolean>();
        loop.execute(() -> run(action, done));
        done.get(60, SECONDS);
    }

    private void detached(Action action) throws Exception {
        var done = new CompletableFuture<Boolean>();
        var call =
                new BlockingCall() {
                    @Override
                    public void run() {
                        LoopGuardTest.run(action, done);
                    }

                    @Override
                    public void overdue() {}

                    @Override
                    public void complete() {}
                };
        loop.execute(() -> loop.runDetached(call));
        done.get(60, SECONDS);
    }

    @Test
    void reportsOpensAndWritesOnTheLoop(@TempDir Path directory) throws Exception {
        Path path = directory.resolve("file");
        onLoop(() -> disk.open(path, Disk.Access.WRITE).close());
        assertThat(LoopGuard.takeViolation()).hasMessage("guarded-loop opens " + path);

        try (DiskFile file = disk.open(path, Disk.Access.WRITE)) {
            onLoop(() -> file.write(ByteBuffer.allocate(1), 0));
        }
        assertThat(LoopGuard.takeViolation()).hasMessage("guarded-loop writes " + path);
    }

    @Test
    void reportsForcesEvenInADetachedCall(@TempDir Path directory) throws Exception {
        Path path = directory.resolve("file");
        try (DiskFile file = disk.open(path, Disk.Access.WRITE)) {
            detached(() -> file.force(true));
        }
        assertThat(LoopGuard.takeViolation()).hasMessage("guarded-loop forces " + path);

        detached(() -> disk.syncDirectory(directory));
        assertThat(LoopGuard.takeViolation()).hasMessage("guarded-loop forces " + directory);
    }

    @Test
    void allowsExemptForceOnlyInADetachedCall(@TempDir Path directory) throws Exception {
        Action force = () -> LoopGuard.allowingForce(() -> disk.syncDirectory(directory));

        detached(force);
        assertThat(LoopGuard.takeViolation()).isNull();

        onLoop(force);
        assertThat(LoopGuard.takeViolation()).hasMessage("guarded-loop forces " + directory);
    }

    @Test
    void reportsWriteLocksOnTheLoopEvenIfTheyAreFree(@TempDir Path directory) throws Exception {
        try (var logs = new TestLogs(directory)) {
            Partition partition = logs.led(0);
            Action append = () -> partition.append(TestLogs.batch("a"), AppendOrigin.CLIENT, true);

            onLoop(append);
            assertThat(LoopGuard.takeViolation()).hasMessageEndingWith("write lock of orders-0");
            onLoop(() -> partition.log().maintenance().expireProducers());
            assertThat(LoopGuard.takeViolation())
                    .hasMessageEndingWith("write lock of " + partition.log().directory());
        }
    }

    @Test
    void allowsDetachedAppendsAndStateLocks(@TempDir Path directory) throws Exception {
        try (var logs = new TestLogs(directory)) {
            Partition partition = logs.led(0);

            detached(() -> partition.append(TestLogs.batch("a"), AppendOrigin.CLIENT, true));
            onLoop(() -> {
                partition.whenCommitted(1, _ -> {});
                partition.log().activeProducers();
                partition.log().read(1, 100, ReadBound.HIGH_WATERMARK, true);
            });

            assertThat(partition.log().highWatermark()).isOne();
            assertThat(LoopGuard.takeViolation()).isNull();
        }
    }

    @Test
    void failsATestThatDoesNotNoticeTheViolation(@TempDir Path directory) throws Exception {
        onLoop(() -> disk.syncDirectory(directory));

        var listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(Unaware.class))
                                .build(),
                        listener);

        // The process test harness searches for the same text.
        assertThat(listener.getSummary().getFailures())
                .singleElement()
                .extracting(failure -> failure.getException().getMessage())
                .isEqualTo("An event loop may block on the disk");
    }

    /// Run by the test above, with the JUnit configuration that applies to all tests of the module.
    static class Unaware {
        @Test
        void passesByItself() {
            assertThat(Thread.currentThread()).isNotInstanceOf(LoopThread.class);
        }
    }
}
