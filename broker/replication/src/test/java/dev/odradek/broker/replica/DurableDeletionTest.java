package dev.odradek.broker.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// DeleteRecords is acknowledged only when a power failure cannot bring the records back.
final class DurableDeletionTest {
    private static final Path CHECKPOINT = Path.of("/data/log-start-offset-checkpoint");

    private final ReplicaCluster cluster;
    private final List<ErrorCode> results = new ArrayList<>();

    DurableDeletionTest() throws IOException {
        cluster = new ReplicaCluster(1);
        cluster.createWithOneRecord();
        cluster.tasks.runForMs(100);
    }

    private String durableCheckpoint(int broker) {
        byte[] content = cluster.node(broker).disk.durable(CHECKPOINT);
        return content == null ? "" : new String(content, UTF_8);
    }

    private void failNextCheckpoint(int broker) {
        cluster.node(broker)
                .disk
                .fail(DiskCall.WRITE, Disk.staged(CHECKPOINT)::equals, 1, DiskError.NO_SPACE);
    }

    private void delete() {
        cluster.replica(1, 0).deleteRecordsBefore(1, results::add);
        cluster.tasks.runForMs(10);
    }

    @Test
    void waitsForCheckpointsOfAllReplicas() {
        failNextCheckpoint(3);
        delete();
        assertThat(results).isEmpty();

        assertThat(cluster.tasks.runUntil(() -> !results.isEmpty(), 2_000)).isTrue();

        assertThat(results).containsExactly(ErrorCode.NONE);
        assertThat(List.of(1, 2, 3)).allMatch(id -> durableCheckpoint(id).contains("orders 0 1"));
    }

    /// Without a backoff, the simulated time would never pass.
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void followerWaitsWhileItsLogIsClosedForAMove() throws IOException {
        failNextCheckpoint(3);
        delete();
        cluster.replica(3, 0).log().maintenance().close();

        cluster.tasks.runForMs(3_000);

        assertThat(results).isEmpty();
    }

    @Test
    void failsUntilLeaderCanWriteItsCheckpoint() {
        failNextCheckpoint(1);
        delete();
        delete();

        assertThat(results).containsExactly(ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.NONE);
    }

    @Test
    void partitionsShareOneWrite() {
        for (int partition = 1; partition < 20; partition++) {
            cluster.create(partition, 1, 1, 2, 3);
            cluster.replica(1, partition).append(TestLogs.batch("a"), AppendOrigin.CLIENT, true);
        }
        cluster.tasks.runForMs(2_000);
        var writes = new AtomicInteger();
        cluster.node(1)
                .disk
                .onCall((call, path) -> {
                    if (call == DiskCall.WRITE && path.equals(Disk.staged(CHECKPOINT))) {
                        writes.incrementAndGet();
                    }
                });

        for (int partition = 0; partition < 20; partition++) {
            cluster.replica(1, partition).deleteRecordsBefore(1, results::add);
        }
        cluster.tasks.runForMs(10);

        assertThat(results).hasSize(20).containsOnly(ErrorCode.NONE);
        assertThat(writes).hasValue(1);
    }
}
