package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A partition with one record of producer 7, on a disk whose calls a test can block. This broker
/// leads it in epoch 0.
@SuppressWarnings("NullAway.Init") // initialized in open()
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class BlockedWriteFixture {
    final DiskGate gate = new DiskGate();
    TestLogs logs;
    Partition partition;

    private final List<Integer> replicas;

    /// @param replicas all of them are in sync
    BlockedWriteFixture(List<Integer> replicas) {
        this.replicas = replicas;
    }

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path, gate.around(new RealDisk()));
        partition = logs.partition(0);
        elect(BROKER, 0);
        assertThat(append(batch(7, 0, "a"))).isEqualTo(ErrorCode.NONE);
    }

    @AfterEach
    void close() {
        gate.open();
        logs.close();
    }

    void elect(int leader, int epoch) {
        partition.apply(registration(leader, epoch, replicas, replicas));
    }

    ErrorCode append(ByteBuf batch) {
        return partition.append(batch, AppendOrigin.CLIENT, true)
                        instanceof AppendOutcome.Rejected rejected
                ? rejected.error()
                : ErrorCode.NONE;
    }

    /// Starts an append on another thread, and returns when it is blocked on the disk.
    CompletableFuture<ErrorCode> blockedAppend() throws InterruptedException {
        return gate.blockIn("write", () -> append(batch("late")));
    }
}
