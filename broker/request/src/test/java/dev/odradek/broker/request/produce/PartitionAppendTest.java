package dev.odradek.broker.request.produce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the outcomes of an append that waits for its log directory. The test acts as the write
/// lane.
@SuppressWarnings("NullAway.Init") // initialized in open()
class PartitionAppendTest {
    private static final int TIMEOUT_MS = 5000;

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 100);
    private final List<ErrorCode> results = new ArrayList<>();
    private int writes;
    private boolean isBuggy;
    private TestLogs logs;
    private Partition partition;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        partition = logs.led(0);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private PartitionAppend delayedAppend(int timeoutMs) {
        var append =
                new PartitionAppend(loop, partition, null, timeoutMs) {
                    @Override
                    BatchAppender.Result append(Partition target, @Nullable ByteBuf batch) {
                        if (isBuggy) {
                            throw new IllegalStateException("planted");
                        }
                        writes++;
                        return new BatchAppender.Appended(0, 0, -1, 0);
                    }

                    @Override
                    void onDelayed() {}

                    @Override
                    void onEnded(Partition target, BatchAppender.Result outcome, long nanos) {
                        results.add(
                                outcome instanceof BatchAppender.Rejected rejected
                                        ? rejected.error()
                                        : ErrorCode.NONE);
                    }
                };
        append.delayed();
        return append;
    }

    @Test
    void timedOutAppendIsNotWrittenLater() {
        PartitionAppend append = delayedAppend(TIMEOUT_MS);
        tasks.runForMs(TIMEOUT_MS);

        append.run();
        append.complete();

        assertThat(results).containsExactly(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(writes).isZero();
    }

    @Test
    void appendWithoutTimeoutWaitsForDisk() {
        PartitionAppend append = delayedAppend(PartitionAppend.NO_TIMEOUT);
        tasks.runForMs(3_600_000);

        append.run();
        append.complete();

        assertThat(results).containsExactly(ErrorCode.NONE);
    }

    @Test
    void doesNotAcknowledgeBlockedWriteAfterLeadershipLoss() {
        PartitionAppend append = delayedAppend(TIMEOUT_MS);
        append.run();

        partition.close(ErrorCode.KAFKA_STORAGE_ERROR);
        tasks.runDue();
        append.complete();
        tasks.runForMs(TIMEOUT_MS);

        assertThat(results).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void fullEventLoopDoesNotLoseTheLeaderChange() {
        delayedAppend(TIMEOUT_MS);
        boolean hasRoom = true;
        while (hasRoom) {
            hasRoom = loop.offer(() -> {});
        }

        partition.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        tasks.runDue();

        assertThat(results).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void rejectedOrFailedAppendReturnsRetriableError() {
        delayedAppend(TIMEOUT_MS).reject();
        isBuggy = true;
        PartitionAppend failing = delayedAppend(TIMEOUT_MS);
        failing.run();
        failing.complete();

        assertThat(results)
                .containsExactly(ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.REQUEST_TIMED_OUT);
    }
}
