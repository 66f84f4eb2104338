package dev.odradek.broker.request.log;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.request.DirectoryJobs;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryJobsTest {
    @Test
    void blockedDirectoryDelaysOnlyItsOwnRequests(@TempDir Path root) throws Exception {
        var disk = new CompletableFuture<Boolean>();
        List<Path> paths = List.of(root.resolve("a"), root.resolve("b"));
        try (var logs = new TestLogs(paths, new RealDisk(), null)) {
            Partition stalled = logs.led(0);
            Partition healthy = logs.led(1);
            var both = new DirectoryJobs();
            both.add(stalled, () -> disk.orTimeout(60, SECONDS).join());
            both.add(healthy, () -> {});
            CompletableFuture<Optional<Throwable>> bothEnd = start(both);

            var bug = new IllegalStateException("planted");
            var other = new DirectoryJobs();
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

    private static CompletableFuture<Optional<Throwable>> start(DirectoryJobs batch) {
        var end = new CompletableFuture<Optional<Throwable>>();
        batch.start(failure -> end.complete(Optional.ofNullable(failure)));
        return end;
    }
}
