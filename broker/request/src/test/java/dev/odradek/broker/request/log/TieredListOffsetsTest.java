package dev.odradek.broker.request.log;

import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.batchAt;
import static dev.odradek.broker.partition.TestLogs.registration;
import static dev.odradek.broker.partition.TestTiering.deleteLocally;
import static dev.odradek.log.OffsetForTime.EARLIEST;
import static dev.odradek.log.OffsetForTime.EARLIEST_LOCAL;
import static dev.odradek.log.OffsetForTime.EARLIEST_PENDING_UPLOAD;
import static dev.odradek.log.OffsetForTime.LATEST_TIERED;
import static dev.odradek.log.OffsetForTime.MAX_TIMESTAMP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.dispatch.CapturingResponder;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ScriptedLookups;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests ListOffsets on tiered partitions. Each has the segments 0-1 in epoch 0, 2-3 in epoch 1 and
/// 4-5 in epoch 2. The timestamp of a record is 100 plus its offset.
@SuppressWarnings("NullAway.Init") // initialized in open()
class TieredListOffsetsTest {
    private static final int VERSION = 11;
    private static final String NONE = "-1 in epoch -1";

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(3));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final ScriptedLookups remote = new ScriptedLookups();
    private TestLogs logs;
    private List<Partition> partitions;
    private PartitionLog log;
    private ListOffsetsHandler handler;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path, new RealDisk(), tasks);
        partitions = List.of(partition(0), partition(1));
        log = partitions.getFirst().log();
        handler =
                new ListOffsetsHandler(
                        (_, _, index, _) -> new PartitionLookup.Found(partitions.get(index)));
    }

    private Partition partition(int index) {
        Partition partition = logs.tiered(index, remote);
        for (int offset = 0; offset < 6; offset++) {
            if (offset % 2 == 0) {
                partition.log().roll();
                partition.apply(registration(1, offset / 2, List.of(1), List.of(1)));
            }
            partition.append(batchAt(100 + offset, -1, -1, "a"), AppendOrigin.CLIENT, true);
        }
        return partition;
    }

    @AfterEach
    void close() {
        logs.close();
    }

    /// Returns a consumer's request with one timestamp for each of the first partitions.
    private static ListOffsetsRequest request(long... timestamps) {
        var topic = new ListOffsetsRequest.ListOffsetsTopic().name(TOPIC);
        for (int index = 0; index < timestamps.length; index++) {
            topic.partitions()
                    .add(
                            new ListOffsetsPartition()
                                    .partitionIndex(index)
                                    .timestamp(timestamps[index]));
        }
        var request = new ListOffsetsRequest().replicaId(-1);
        request.topics().add(topic);
        return request;
    }

    private CapturingResponder<ListOffsetsResponse> start(ListOffsetsRequest request) {
        return connection.start(handler, VERSION, request);
    }

    private static List<String> results(CapturingResponder<ListOffsetsResponse> responder) {
        return responder.get().topics().getFirst().partitions().stream()
                .map(each ->
                        each.errorCode() == 0
                                ? each.offset() + " in epoch " + each.leaderEpoch()
                                : ErrorCode.of(each.errorCode()).name())
                .toList();
    }

    private String list(long timestamp) {
        return results(start(request(timestamp))).getFirst();
    }

    private void assertOffsets(String earliest, String local, String tiered, String pending) {
        assertThat(
                        List.of(
                                list(EARLIEST),
                                list(EARLIEST_LOCAL),
                                list(LATEST_TIERED),
                                list(EARLIEST_PENDING_UPLOAD)))
                .containsExactly(earliest, local, tiered, pending);
        assertThat(remote.searches).isEmpty();
    }

    @Test
    void listsOffsetsBeforeAnythingIsTiered() {
        assertOffsets("0 in epoch 0", "0 in epoch 0", NONE, "0 in epoch 0");
    }

    @Test
    void listsOffsetsOfBothTiers() {
        deleteLocally(log, 2);
        log.tiering().tieredUpTo(3);

        assertOffsets("0 in epoch 0", "2 in epoch 1", "3 in epoch 1", "4 in epoch 2");
    }

    @Test
    void listsNoTieredOffsetsUntilMetadataIsLoaded() {
        deleteLocally(log, 2);
        log.tiering().tieredUpTo(-1);

        assertOffsets("0 in epoch 0", "2 in epoch 1", NONE, NONE);
    }

    @Test
    void listsTieredOffsetsWhileCopyingIsDisabled() {
        deleteLocally(log, 2);
        log.reconfigure(
                TestTiering.CONFIG.with(new TieringConfig(true, true, false, -1, -1, 0, -1)));

        assertOffsets("0 in epoch 0", "2 in epoch 1", "1 in epoch 0", "2 in epoch 1");
    }

    @Test
    void listsOffsetsAfterDeletionOfAllTieredRecords() {
        deleteLocally(log, 2);
        log.deleteRecordsBefore(5);

        // The epoch of a deleted offset is known until the new log start offset is checkpointed.
        assertOffsets("5 in epoch 2", "5 in epoch 2", "1 in epoch 0", "5 in epoch 2");
    }

    @Test
    void listsNoTieredOffsetsOfOrdinaryTopic() {
        log.reconfigure(TestTiering.CONFIG.with(TieringConfig.DISABLED));

        assertOffsets("0 in epoch 0", "0 in epoch 0", NONE, NONE);
    }

    @Test
    void listsLogEndAsPendingUploadOnlyToFollowers() {
        log.roll();
        deleteLocally(log, 6);

        assertOffsets("0 in epoch 0", "6 in epoch 2", "5 in epoch 2", NONE);
        assertThat(results(start(request(EARLIEST_PENDING_UPLOAD).replicaId(2))))
                .containsExactly("6 in epoch 2");
    }

    @Test
    void searchesOnlyLocallyWhileAllRecordsAreLocal() {
        log.tiering().tieredUpTo(3);

        assertThat(list(101)).isEqualTo("1 in epoch 0");
        assertThat(list(MAX_TIMESTAMP)).isEqualTo("5 in epoch 2");
        assertThat(remote.searches).isEmpty();
    }

    @Test
    void searchesPartitionsInParallelAndPrefersRemoteMatch() {
        partitions.forEach(each -> deleteLocally(each.log(), 2));

        var responder = start(request(101, 103));

        assertThat(remote.searches).hasSize(2);
        var waiting = partitions.getFirst().meters().broker().remoteSearches();
        assertThat(List.of(waiting.requests(), waiting.partitions())).containsExactly(1, 2);
        // The only worker of the directory is free.
        assertThat(list(EARLIEST_LOCAL)).isEqualTo("2 in epoch 1");
        remote.searches.get(1).complete(OffsetQuery.NO_MATCH);
        assertThat(responder.end()).isEqualTo("waits");
        remote.searches.get(0).complete(new OffsetQuery.Found(1, 101, 0));
        assertThat(results(responder)).containsExactly("1 in epoch 0", "3 in epoch 1");
        assertThat(List.of(waiting.requests(), waiting.partitions())).containsExactly(0, 0);
    }

    /// The local match would skip the remote records.
    @Test
    void failsIfRemoteSearchFails() {
        deleteLocally(log, 2);
        var responder = start(request(101, 101));

        remote.searches
                .getFirst()
                .complete(new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE));

        assertThat(results(responder)).containsExactly("REPLICA_NOT_AVAILABLE", "1 in epoch 0");
    }

    @Test
    void hidesRemoteMatchBeyondLastStableOffset() {
        deleteLocally(log, 2);
        partitions.getFirst().append(TestLogs.transactional(7, 0, "a"), AppendOrigin.CLIENT, true);
        var responder = start(request(200).isolationLevel((byte) 1));

        remote.searches.getFirst().complete(new OffsetQuery.Found(6, 1_000, 2));

        assertThat(results(responder)).containsExactly(NONE);
    }

    @ParameterizedTest
    @CsvSource({"0, 30000", "200, 200", "45000, 45000"})
    void timesOutOnlyThePartitionsThatStillWait(int requestTimeoutMs, long expectedMs) {
        partitions.forEach(each -> deleteLocally(each.log(), 2));
        var responder = start(request(101, 101).timeoutMs(requestTimeoutMs));
        remote.searches.get(0).complete(new OffsetQuery.Found(1, 101, 0));

        tasks.runForMs(expectedMs - 1);
        assertThat(responder.end()).isEqualTo("waits");
        tasks.runForMs(1);

        assertThat(results(responder)).containsExactly("1 in epoch 0", "REQUEST_TIMED_OUT");
        assertThat(remote.searches.get(1)).isCancelled();
        var expired = partitions.getFirst().meters().broker().expiredRemoteSearches();
        assertThat(expired.total().count()).isOne();
        assertThat(expired.byPartition()).containsOnlyKeys(partitions.get(1).topicPartition());
    }
}
