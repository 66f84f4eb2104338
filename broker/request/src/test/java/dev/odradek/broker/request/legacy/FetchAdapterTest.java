package dev.odradek.broker.request.legacy;

import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.batch;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.FileLease;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.FrameProgress;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.FetchSessions;
import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.liveness.FollowerFetches;
import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.partition.RemoteRecords;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.request.log.FetchHandler;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EmptiedBatch;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.logging.Level;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchAdapterTest {
    private static final Path DATA = Path.of("/data");
    private static final int MIB = 1 << 20;
    private static final int WAIT_MS = 500;
    private static final int OFFLINE = -2;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    // The threads that wait for the disk run only when a test says so.
    private final SimTasks diskTasks = new SimTasks(clock, new Random(2));
    private final SimDisk disk = new SimDisk(new Random(3), clock, MetadataOrder.JOURNALLED);
    private final TestLogs logs = new TestLogs(DATA, disk.mount(), tasks);
    private final List<Partition> partitions =
            new ArrayList<>(List.of(logs.led(0), logs.led(1), logs.led(2)));
    // 1 MiB for results, 64 KiB for a response, and 256 KiB for a batch.
    private final Conversions conversions = new Conversions(tasks, "conversion", 8 * MIB);
    private final FetchAdapter adapter = adapter();
    private final Quota quota = new Quota();
    private ConnectionState connection = connect();
    private boolean allowsConversion = true;
    private int remoteLoans;

    @AfterEach
    void releasesEverything() throws IOException {
        assertThat(conversions.heldBytes()).isZero();
        assertThat(remoteLoans).isZero();
        assertThat(adapter.scarceLoans().availablePermits()).isOne();
        FileLease lease = logs.handles.lease(segment());
        logs.close();
        lease.release();
        assertThatThrownBy(lease::retain).isInstanceOf(BrokenInvariantException.class);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "1,0", "2,1", "3,1"})
    void convertsToTheFormatOfTheVersion(int version, byte magic) {
        append(0, batch("a", "b", "c"));

        Result result = fetch(version, request(MIB, 1)).first();

        assertThat(result.offsets()).containsExactly(1L, 2L);
        assertThat(result.messages().batches()).allMatch(message -> message.magic() == magic);
        assertThat(
                        requireNonNull(
                                        partitions
                                                .getFirst()
                                                .meters()
                                                .find(Traffic.FETCH_CONVERSIONS))
                                .count())
                .isEqualTo(2);
    }

    @Test
    void waitsAfterMarkerAtTheEndOfTheLog() {
        appendMarkers(0, 1);
        Call idle = fetch(2, request(MIB, 0));
        tasks.runForMs(WAIT_MS - 1);
        assertThat(idle.response).isNull();
        tasks.runForMs(1);
        assertThat(idle.first().messages().sizeInBytes()).isZero();

        Call woken = fetch(2, request(MIB, 0));
        append(0, batch("a"));
        tasks.runDue();
        assertThat(woken.first().offsets()).containsExactly(1L);
    }

    @Test
    void stopsSkippingAtTheDeadlineAndResumesBesideBusyPartition() {
        append(0, batch("a"));
        appendMarkers(1, 50);
        append(1, batch("b"));

        int polls = 1;
        while (fetch(2, request(200, 0, 0).maxWaitMs(0)).results().get(1).offsets().isEmpty()) {
            assertThat(polls++).isLessThan(50);
        }
        assertThat(polls).isGreaterThan(2);
    }

    @Test
    void firstFetchOfConnectionSkipsPastTheDeadline() {
        appendMarkers(0, 50);
        append(0, batch("a"));

        assertThat(fetch(2, request(200, 0).maxWaitMs(0)).first().offsets()).containsExactly(50L);
    }

    @Test
    void skipsMarkersOnceForEachOffsetAndLeaderEpoch() {
        appendMarkers(0, 5);

        assertThat(readsBatchesAt(1)).isTrue();
        assertThat(readsBatchesAt(1)).isFalse();
        assertThat(readsBatchesAt(0)).isTrue();
        assertThat(readsBatchesAt(0)).isFalse();
        partitions.getFirst().apply(TestLogs.registration(1, 1, List.of(1), List.of(1)));
        assertThat(readsBatchesAt(0)).isTrue();
    }

    /// The client stays at offset 1, and its connection has skipped the markers up to offset 4.
    @ParameterizedTest
    @CsvSource({"append, 1, 4", "seek, 0, 0", "truncate, 1, 2", "recreate, 1, 1"})
    void skipsNoMessageThatANewConnectionGets(String change, long offset, long firstOffset) {
        append(0, batch("a"));
        appendMarkers(0, 3);
        assertThat(readsBatchesAt(1)).isTrue();
        assertThat(readsBatchesAt(1)).isFalse();

        if (change.equals("truncate")) {
            partitions.getFirst().log().truncateTo(2);
            partitions.getFirst().apply(TestLogs.registration(1, 1, List.of(1), List.of(1)));
        } else if (change.equals("recreate")) {
            var log =
                    logs.logs.create(
                            new TopicPartition("recreated", 0),
                            new Uuid(3, 4),
                            LogConfig.defaults());
            partitions.set(0, new Partition(StandaloneBroker.context(1, logs.clock()), log));
            partitions.getFirst().apply(TestLogs.registration(1, 0, List.of(1), List.of(1)));
        }
        append(0, batch("b", "c", "d", "e", "f"));

        Result resumed = fetch(3, request(MIB, offset)).first();
        connection = connect();
        assertThat(resumed).isEqualTo(fetch(3, request(MIB, offset)).first());
        assertThat(resumed.offsets()).startsWith(firstOffset);
    }

    @Test
    void countsOnlyTheSentBytesAsTraffic() {
        appendMarkers(0, 3);
        append(0, batch("a"));

        int sentBytes = fetch(3, request(1, 0)).first().messages().sizeInBytes();

        assertThat(logs.meters().traffic(Traffic.BYTES_OUT).count())
                .isPositive()
                .isEqualTo(sentBytes);
    }

    @Test
    void batchLimitIsFractionOfTheHeap() {
        try (var large = new Conversions(tasks, "large", 8_192L * MIB)) {
            assertThat(large.batchBytesMax()).isEqualTo(256 * MIB);
        }
    }

    @Test
    void onlyOneQueuedFetchKeepsScarceLoan() {
        tierPartition1(zeros(Compression.NONE, 1_000));
        conversions.hold(MIB);
        Call abandoned = fetch(3, request(MIB, 0, 0));
        connection.closed();
        assertThat(abandoned.results()).isEmpty();
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            connection = connect();
            calls.add(fetch(3, request(MIB, 0, 0)));
        }
        assertThat(remoteLoans).isOne();

        conversions.release(MIB);
        tasks.runDue();

        for (Call call : calls) {
            assertThat(call.results().get(1).offsets()).containsExactly(0L);
        }
    }

    @Test
    void readsPastWhatCompactionHasLeft() {
        ByteBuf compacted = Unpooled.buffer();
        try (var builder =
                new RecordBatchBuilder(compacted, Codec.of(Compression.GZIP))
                        .leaderEpoch(0)
                        .lastOffset(4)) {
            builder.append(1, new byte[1], new byte[1]);
            builder.finish();
        }
        var emptied = new RecordBatchView().wrap(batch("a"), 0);
        emptied.baseOffset(5);
        emptied.partitionLeaderEpoch(0);
        EmptiedBatch.write(emptied, compacted);
        partitions.getFirst().log().appendAsFollower(compacted);
        append(0, batch("b"));

        assertThat(fetch(3, request(1, 1)).first().offsets()).containsExactly(6L);
    }

    @Test
    void doesNotAdvanceTheOffsetOfFollower() {
        partitions.getFirst().apply(TestLogs.registration(1, 1, List.of(1, 2), List.of(1, 2)));
        appendMarkers(0, 1);

        assertThat(fetch(3, request(MIB, 0).replicaId(2)).first().error())
                .isEqualTo(ErrorCode.NONE);
        assertThat(partitions.getFirst().log().highWatermark()).isZero();
    }

    @Test
    void hardLimitAppliesToTheStoredSizeBeforeVersion3() {
        ByteBuf batch = batch("a", "b", "c", "d", "e");
        int size = batch.readableBytes();
        append(0, batch);

        Result tooLarge = fetch(2, request(size - 1, 0)).first();
        assertThat(tooLarge.offsets()).isEmpty();
        assertThat(tooLarge.messages().sizeInBytes()).isPositive();
        Result grown = fetch(2, request(size, 0)).first();
        assertThat(grown.offsets()).hasSize(5);
        assertThat(grown.messages().sizeInBytes()).isGreaterThan(size);
        assertThat(fetch(3, request(1, 0)).first().offsets()).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"2", "3"})
    void partitionsTakeTurnsAlsoBetweenDeniedFetches(int version) {
        for (int i = 0; i < 3; i++) {
            append(i, batch("x".repeat(100_000)));
        }
        for (int turn = 0; turn < 6; turn++) {
            quota.isDenied = false;
            List<Result> results = fetch(version, request(MIB, 0, 0, 0)).results();
            assertThat(results)
                    .filteredOn(each -> !each.offsets().isEmpty())
                    .containsExactly(results.get(turn % 3));
            quota.isDenied = true;
            assertThat(fetch(version, request(MIB, 0, 0, 0)).results())
                    .allMatch(each -> each.offsets().isEmpty());
        }
    }

    @Test
    void chargesQuotasForOneReadAndTheConversion() {
        appendMarkers(0, 3);
        append(0, batch("a"));
        disk.onCall((_, _) -> {
            if (!connection.loop().isOwner()) {
                diskTasks.runForMs(1);
            }
        });

        Call call = fetch(3, request(1, 0));

        assertThat(call.first().offsets()).containsExactly(3L);
        assertThat(quota.chargedBytes).isEqualTo(batch("a").readableBytes());
        assertThat(call.workNanos).isPositive().isEqualTo(call.conversionNanos);
    }

    @Test
    void returnsErrorOnlyAtTheBatchThatCannotBeConverted() {
        append(0, batch("a"));
        append(0, zeros(Compression.ZSTD, 1));
        append(0, batch("b"));
        append(0, zeros(Compression.GZIP, MIB));
        append(0, zeros(Compression.NONE, MIB / 2));

        assertThat(fetch(3, request(MIB, 0)).first().offsets()).containsExactly(0L);
        assertThat(errorAt(1)).isEqualTo(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(fetch(3, request(MIB, 2)).first().offsets()).containsExactly(2L);
        assertThat(errorAt(3)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(errorAt(4)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        allowsConversion = false;
        assertThat(errorAt(0)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        partitions.getFirst().close(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(errorAt(0)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void logsTheZstdBatchThatStopsAConsumer() {
        append(0, batch("a"));
        append(0, zeros(Compression.ZSTD, 1));
        // The log's limit applies to each partition, across tests.
        FetchRequest request = request(MIB, 1);
        request.topics().getFirst().topic("stuck");

        try (var log = new CapturedLog(FetchedPartition.class.getName(), Level.WARNING)) {
            assertThat(fetch(3, request).first().error())
                    .isEqualTo(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("Old client \"old\"", "offset 1 of partition stuck-0", "zstd");
        }
    }

    @ParameterizedTest
    @CsvSource({"4,NOT_LEADER_OR_FOLLOWER", "5,NOT_LEADER_OR_FOLLOWER", "6,KAFKA_STORAGE_ERROR"})
    void returnsStorageErrorOnlyInVersionsThatKnowIt(short version, ErrorCode error) {
        FetchRequest request = request(MIB, 0);
        request.topics().getFirst().partitions().getFirst().partition(OFFLINE);
        var call = new Call();
        var context = new RequestContext(version, 1, "old", 0, connection);

        context.loop().execute(() -> adapter.delegate().handle(context, request, call));
        tasks.runDue();

        assertThat(call.first().error()).isEqualTo(error);
    }

    @Test
    void reportsDamageInsteadOfGivingItNewChecksum() throws IOException {
        append(0, batch("a"));
        append(0, batch("damaged"));
        long bit = 8 * (partitions.getFirst().log().sizeBytes() - 3);
        append(0, batch("c"));
        disk.flipBit(segment(), bit);

        assertThat(fetch(3, request(MIB, 0)).first().offsets()).containsExactly(0L);
        assertThat(partitions.getFirst().log().isDamaged()).isTrue();
        assertThat(errorAt(1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void truncationIsNeitherServedNorDamage(boolean isOverwritten) {
        Call call = fetchThatWaitsForMemory();
        partitions.getFirst().log().truncateTo(0);
        if (isOverwritten) {
            append(0, batch("b"));
        }
        conversions.release(MIB);
        tasks.runDue();

        Result result = call.first();
        assertThat(result.error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(result.offsets()).isEmpty();
        assertThat(partitions.getFirst().log().isDamaged()).isFalse();
    }

    @Test
    void unreadResponsesStopConversionsUntilTheyAreReleased() {
        append(0, zeros(Compression.NONE, MIB / 8));
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            connection = connect();
            calls.add(fetch(3, request(MIB, 0)));
        }

        assertThat(calls).filteredOn(call -> call.response != null).hasSize(8);
        assertThat(requireNonNull(calls.getFirst().response).responses().getFirst().partitions())
                .allMatch(
                        data -> data.records() instanceof ConvertedRecords held && held.isScarce());
        for (Call call : calls) {
            assertThat(call.first().offsets()).containsExactly(0L);
            tasks.runDue();
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void waitForMemoryEndsWithTheConnectionOrTheNode(boolean isShutdown) {
        Call call = fetchThatWaitsForMemory();
        if (isShutdown) {
            connection.loop().close();
            conversions.close();
        } else {
            connection.closed();
        }
        tasks.runDue();

        assertThat(call.results()).isEmpty();
        conversions.release(MIB);
    }

    @Test
    void completesWheneverTheConnectionCloses() {
        appendMarkers(0, 1);
        append(0, batch("a"));
        for (int steps = 0; steps < 12; steps++) {
            connection = connect();
            Call call = start(3, request(1, 0));
            long until = tasks.steps() + steps;
            tasks.runUntil(() -> tasks.steps() >= until, 0);
            connection.closed();
            tasks.runDue();
            assertThat(call.results()).hasSizeLessThan(2);
        }
    }

    @Test
    void stalledDiskDelaysOnlyItsOwnFetch() throws IOException {
        append(0, batch("a"));
        append(1, batch("b"));
        Call cold = start(3, request(MIB, 0));
        tasks.runUntil(() -> quota.chargedBytes > 0, 0);
        disk.evict(segment());
        connection = connect();

        assertThat(fetch(3, request(MIB, 1, 0)).results().get(1).offsets()).containsExactly(0L);
        assertThat(cold.response).isNull();
        assertThat(disk.waits()).isZero();

        diskTasks.runDue();
        tasks.runDue();
        assertThat(cold.first().offsets()).containsExactly(0L);
    }

    @ParameterizedTest
    @CsvSource({"NONE", "GZIP", "SNAPPY", "LZ4"})
    void convertsTieredRecords(Compression compression) {
        tierPartition1(zeros(compression, 1_000));

        assertThat(fetch(2, request(MIB, 0, 0)).results().get(1).offsets()).containsExactly(0L);
    }

    @Test
    void waitsForDownloadAfterTieredMarkerAlthoughAnotherPartitionHasRecords() {
        var arrival = new RemoteWait();
        var downloaded =
                new ArrayList<>(
                        List.of(
                                ControlRecords.markerBatch(
                                        1, (short) 0, 1_000, new EndTxnMarker(true, 0))));
        partitions.set(
                1,
                logs.tiered(
                        3,
                        10,
                        (_, offset, _, _, _) ->
                                offset < downloaded.size()
                                        ? new RemoteRead.Found(
                                                new Pages(downloaded.get((int) offset)), List.of())
                                        : new RemoteRead.Waiting(
                                                arrival, WAIT_MS, ErrorCode.NONE)));
        append(2, batch("a"));
        Call call = fetch(3, request(MIB, 0, 0, 0));

        downloaded.add(zeros(Compression.NONE, 100).setLong(0, 1));
        arrival.signal();
        tasks.runDue();

        assertThat(call.results().get(1).offsets()).containsExactly(1L);
    }

    @Test
    void failedLoadFailsOnlyItsPartition() throws IOException {
        Call call = fetchThatWaitsForDisk();
        disk.fail(DiskCall.READ, segment()::equals, 1, DiskError.INPUT_OUTPUT);
        diskTasks.runDue();
        tasks.runDue();

        List<Result> results = call.results();
        assertThat(results.get(0).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(results.get(1).offsets()).containsExactly(0L);
    }

    @Test
    void closedConnectionKeepsTheBatchesUntilTheLoadEnds() throws IOException {
        Call call = fetchThatWaitsForDisk();
        connection.closed();
        tasks.runDue();
        assertThat(call.response).isNull();

        diskTasks.runDue();
        tasks.runDue();

        assertThat(call.results()).isEmpty();
    }

    @Test
    void completesWhenTheConnectionClosesDuringTheWaitAfterMarker() {
        appendMarkers(0, 1);
        Call call = fetch(3, request(MIB, 0));
        assertThat(call.response).isNull();

        connection.closed();
        tasks.runForMs(WAIT_MS);

        assertThat(call.results()).isEmpty();
    }

    @Test
    void releasesConvertedRecordsIfTheConnectionClosesBeforeTheResponse() {
        append(0, batch("a"));
        Call call = start(3, request(MIB, 0));
        assertThat(tasks.runUntil(() -> conversions.heldBytes() > 0, 0)).isTrue();

        connection.closed();
        tasks.runDue();

        assertThat(call.results()).isEmpty();
        assertThat(conversions.heldBytes()).isZero();
    }

    @Test
    void closesTheConnectionAndReturnsTheLoanIfTheWorkersHaveStopped() {
        tierPartition1(zeros(Compression.NONE, 1_000));
        conversions.close();

        Call call = fetch(3, request(MIB, 0, 0));

        assertThat(call.closeReason).isEqualTo("the node is shutting down");
        assertThat(call.response).isNull();
    }

    @Test
    void bugInTheConversionClosesTheConnectionAndReleasesEarlierPartitions() {
        append(0, batch("a"));
        // Pages fails to split a batch that is this short.
        tierPartition1(Unpooled.buffer().writeZero(10));

        try (var log = new CapturedLog(LegacyFetch.class.getName(), Level.SEVERE)) {
            Call call = fetch(3, request(MIB, 0, 0));

            assertThat(call.closeReason).isEqualTo("a Fetch request failed");
            assertThat(call.response).isNull();
            assertThat(log.lines()).singleElement().asString().contains("converting records");
        }
    }

    @Test
    void respondsWithoutConversionIfNothingWasRead() {
        conversions.hold(MIB);

        Call call = fetch(3, request(MIB, 0).maxWaitMs(0));

        assertThat(call.first().error()).isEqualTo(ErrorCode.NONE);
        conversions.release(MIB);
    }

    /// Fetches partitions 0 and 1, of which the first is not in the page cache.
    private Call fetchThatWaitsForDisk() throws IOException {
        append(0, batch("a"));
        append(1, batch("b"));
        Call call = start(3, request(MIB, 0, 0));
        tasks.runUntil(() -> quota.chargedBytes > 0, 0);
        disk.evict(segment());
        tasks.runDue();
        assertThat(call.response).isNull();
        return call;
    }

    private void tierPartition1(ByteBuf batch) {
        partitions.set(
                1,
                logs.tiered(
                        3,
                        10,
                        (_, _, _, _, _) -> new RemoteRead.Found(new Pages(batch), List.of())));
    }

    private Call fetchThatWaitsForMemory() {
        append(0, batch("a"));
        conversions.hold(MIB);
        Call call = fetch(3, request(MIB, 0));
        assertThat(call.response).isNull();
        return call;
    }

    private FetchAdapter adapter() {
        PartitionLookup lookup =
                (_, _, index, _) ->
                        index == OFFLINE
                                ? new PartitionLookup.NotHosted(ErrorCode.KAFKA_STORAGE_ERROR)
                                : new PartitionLookup.Found(partitions.get(index));
        var coldReads = new ColdReads(diskTasks.pool("cold-read", 1), 1, clock);
        var fetches =
                new FetchService(
                        lookup,
                        ReplicaSelector.LEADER,
                        new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                        new FetchSessions(10, 100, new Random(1)),
                        coldReads,
                        clock,
                        new FetchService.Limits(50 * MIB, WAIT_MS, true));
        var view = new TestCluster().view();
        var current =
                new FetchHandler(
                        fetches,
                        null,
                        new CurrentLeaders(view, new HostedPartitions(1, view, new Partitions())),
                        new PartnerDeadlines(clock),
                        new FollowerFetches(clock, _ -> true),
                        (_, _) -> FetchAuthorization.ALLOW_ALL);
        return new FetchAdapter(
                current, lookup, _ -> allowsConversion, conversions, coldReads, clock);
    }

    private ConnectionState connect() {
        return new TestConnection(tasks, ListenerRole.BROKER).state();
    }

    private Path segment() {
        return partitions.getFirst().log().directory().resolve("%020d.log".formatted(0));
    }

    private void append(int partition, ByteBuf batch) {
        partitions.get(partition).append(batch, AppendOrigin.CLIENT, true);
    }

    private void appendMarkers(int partition, int count) {
        for (int i = 0; i < count; i++) {
            partitions
                    .get(partition)
                    .append(
                            ControlRecords.markerBatch(
                                    i, (short) 0, 1_000, new EndTxnMarker(true, 0)),
                            AppendOrigin.COORDINATOR,
                            true);
        }
    }

    private static ByteBuf zeros(Compression compression, int valueBytes) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.of(compression))) {
            builder.append(1_000, new byte[0], new byte[valueBytes]);
            builder.finish();
        }
        return batch;
    }

    /// @param offsets one for each partition
    private static FetchRequest request(int partitionBytesMax, long... offsets) {
        var topic = new FetchRequest.FetchTopic().topic(TOPIC);
        for (int i = 0; i < offsets.length; i++) {
            topic.partitions()
                    .add(
                            new FetchRequest.FetchPartition()
                                    .partition(i)
                                    .fetchOffset(offsets[i])
                                    .partitionMaxBytes(partitionBytesMax));
        }
        return new FetchRequest().minBytes(1).maxWaitMs(WAIT_MS).topics(List.of(topic));
    }

    private boolean readsBatchesAt(long offset) {
        long before = quota.readBytes;
        assertThat(fetch(3, request(MIB, offset).maxWaitMs(0)).first().offsets()).isEmpty();
        return quota.readBytes > before;
    }

    private ErrorCode errorAt(long offset) {
        return fetch(3, request(MIB, offset)).first().error();
    }

    private Call fetch(int version, FetchRequest request) {
        Call call = start(version, request);
        tasks.runDue();
        return call;
    }

    private Call start(int version, FetchRequest request) {
        var call = new Call();
        var context =
                new RequestContext((short) version, 1, "old", 0, connection).admittedBy(quota);
        context.loop().execute(() -> adapter.handle(context, request, call));
        return call;
    }

    private record Result(int partition, ErrorCode error, MemoryRecords messages) {
        /// Releases the records, as sending them would.
        static Result of(PartitionData data) {
            MemoryRecords messages = MemoryRecords.EMPTY;
            if (data.records() instanceof ConvertedRecords records) {
                messages = MemoryRecords.readableRecords(records.messages().copy().nioBuffer());
                records.release();
            }
            return new Result(data.partitionIndex(), ErrorCode.of(data.errorCode()), messages);
        }

        List<Long> offsets() {
            List<Long> offsets = new ArrayList<>();
            messages.records().forEach(record -> offsets.add(record.offset()));
            return offsets;
        }
    }

    private static final class Call implements Responder<FetchResponse>, FrameProgress {
        private @Nullable FetchResponse response;
        private @Nullable String closeReason;
        private long workNanos;
        private long conversionNanos;

        List<Result> results() {
            return requireNonNull(response).responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .map(Result::of)
                    .toList();
        }

        Result first() {
            return results().getFirst();
        }

        @Override
        public void send(FetchResponse sent) {
            assertIncomplete();
            response = sent;
        }

        @Override
        public void sendNothing() {
            throw new AssertionError();
        }

        @Override
        public void closeConnection(String reason) {
            assertIncomplete();
            closeReason = reason;
        }

        private void assertIncomplete() {
            assertThat(response).isNull();
            assertThat(closeReason).isNull();
        }

        @Override
        public FrameProgress frameProgress() {
            return this;
        }

        @Override
        public void recordWork(long nanos) {
            workNanos += nanos;
        }

        @Override
        public void recordConversion(long nanos, long temporaryBytes) {
            conversionNanos += nanos;
        }
    }

    private static final class Quota implements FetchAdmission {
        private boolean isDenied;
        private long chargedBytes;
        private long readBytes;

        @Override
        public boolean isDenied() {
            return isDenied;
        }

        @Override
        public boolean tryCharge(int sizeBytes) {
            chargedBytes += sizeBytes;
            readBytes += sizeBytes;
            return true;
        }

        @Override
        public void refund(int sizeBytes) {
            chargedBytes -= sizeBytes;
        }
    }

    /// A remote batch that spans two buffers.
    private final class Pages implements RemoteRecords {
        private final ByteBuf batch;

        Pages(ByteBuf batch) {
            this.batch = batch;
            remoteLoans++;
        }

        @Override
        public List<ByteBuf> buffers() {
            return List.of(batch.slice(0, 70), batch.slice(70, sizeBytes() - 70));
        }

        @Override
        public int sizeBytes() {
            return batch.readableBytes();
        }

        @Override
        public boolean isScarce() {
            return true;
        }

        @Override
        public void release() {
            remoteLoans--;
        }

        @Override
        public RemoteRecords narrow(int skippedBytes, int sizeBytes) {
            throw new AssertionError();
        }
    }
}
