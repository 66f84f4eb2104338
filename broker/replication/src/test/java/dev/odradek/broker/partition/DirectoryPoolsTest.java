package dev.odradek.broker.partition;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryPoolsTest {
    private final ThreadTasks tasks =
            new ThreadTasks(
                    Clock.system(),
                    (name, failure) -> {
                        throw new AssertionError(name, failure);
                    });

    @Test
    void blockedDirectoryDelaysOnlyItsOwnRequests(@TempDir Path root) throws Exception {
        var disk = new CompletableFuture<Boolean>();
        try (var first = logs(root, "a");
                var second = logs(root, "b");
                var workers = new DirectoryPools(tasks, () -> 1)) {
            Partition stalled = first.led(0);
            Partition healthy = second.led(0);
            DirectoryPools.Batch both = workers.batch();
            both.add(stalled, () -> disk.orTimeout(60, SECONDS).join());
            both.add(healthy, () -> {});
            CompletableFuture<Optional<Throwable>> bothEnd = start(both);

            var bug = new IllegalStateException("planted");
            DirectoryPools.Batch other = workers.batch();
            other.add(
                    healthy,
                    () -> {
                        throw bug;
                    });

            assertThat(start(other).get(60, SECONDS)).contains(bug);
            assertThat(bothEnd).isNotDone();
            disk.complete(true);
            assertThat(bothEnd.get(60, SECONDS)).isEmpty();
        }
    }

    private static TestLogs logs(Path root, String name) throws IOException {
        return new TestLogs(Files.createDirectory(root.resolve(name)));
    }

    private static CompletableFuture<Optional<Throwable>> start(DirectoryPools.Batch batch) {
        var end = new CompletableFuture<Optional<Throwable>>();
        batch.start(failure -> end.complete(Optional.ofNullable(failure)));
        return end;
    }
}
