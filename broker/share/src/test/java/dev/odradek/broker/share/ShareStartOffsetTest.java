package dev.odradek.broker.share;

import static dev.odradek.broker.partition.TestLogs.batchAt;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.ScriptedLookups;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the start of a share group on a partition whose offset 0 is only in remote storage.
@SuppressWarnings("NullAway.Init") // initialized in open()
class ShareStartOffsetTest {
    private static final long NOW_MS = 10_000;
    private static final OffsetQuery RETRY = new OffsetQuery.Failed(ErrorCode.OFFSET_NOT_AVAILABLE);

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(7));
    private final ScriptedLookups remote = new ScriptedLookups();
    private TestLogs logs;
    private Partition partition;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        partition = logs.tiered(0, remote);
        append(1_000);
        partition.log().roll();
        append(2_000);
        TestTiering.deleteLocally(partition.log(), 1);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private void append(long timestampMs) {
        partition.append(batchAt(timestampMs, -1, -1, "a"), AppendOrigin.CLIENT, true);
    }

    private CompletableFuture<OffsetQuery> find(String reset) {
        return ShareStartOffset.find(partition, reset, NOW_MS, tasks.queue("timers", 10));
    }

    @Test
    void earliestIsInRemoteStorage() {
        assertThat(find("earliest")).isCompletedWithValue(new OffsetQuery.Found(0, -1, 0));
    }

    @Test
    void findsStartByDurationInRemoteStorage() {
        CompletableFuture<OffsetQuery> start = find("by_duration:PT10S");
        var found = new OffsetQuery.Found(0, 1_000, 0);

        remote.searches.getFirst().complete(found);

        assertThat(start).isCompletedWithValue(found);
    }

    @Test
    void doesNotSkipRecordsAppendedDuringSearch() {
        CompletableFuture<OffsetQuery> start = find("by_duration:PT1S");
        append(NOW_MS);

        remote.searches.getFirst().complete(OffsetQuery.NO_MATCH);

        assertThat(start).isCompletedWithValue(new OffsetQuery.Found(2, -1, 0));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN_SERVER_ERROR", "REPLICA_NOT_AVAILABLE"})
    void delaysRetriableErrorIfSearchFails(ErrorCode error) {
        CompletableFuture<OffsetQuery> start = find("by_duration:PT10S");

        remote.searches.getFirst().complete(new OffsetQuery.Failed(error));

        assertThat(start).isNotDone();
        tasks.runForMs(500);
        assertThat(start).isCompletedWithValue(RETRY);
    }

    @Test
    void abandonsSearchAfterTimeout() {
        CompletableFuture<OffsetQuery> start = find("by_duration:PT10S");

        tasks.runForMs(ScriptedLookups.SEARCH_TIMEOUT_MS);

        assertThat(start).isCompletedWithValue(RETRY);
        assertThat(remote.searches.getFirst()).isCancelled();
    }
}
