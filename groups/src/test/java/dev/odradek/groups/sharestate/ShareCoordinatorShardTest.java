package dev.odradek.groups.sharestate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.odradek.groups.ScenarioTopics;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what the comparison with Kafka's coordinator does not cover: log failures, and cases where
/// the behavior deliberately differs.
class ShareCoordinatorShardTest {
    private static final Uuid TOPIC = ScenarioTopics.id("t");
    private static final int COLD_MS = 60_000;
    private static final int PRUNE_MS = 1_000;

    private final ShareScenario scenario =
            new ShareScenario(new ShareCoordinatorSettings(3, COLD_MS, PRUNE_MS));

    @BeforeEach
    void createTopic() {
        scenario.topics().put("t", 2);
        initialize(0);
    }

    @Test
    void ignoresTransactionMarkerInItsLog() {
        scenario.replayMarker();

        assertThat(scenario.state(TOPIC, 0)).isNotNull();
    }

    @Test
    void readsDoNotWaitForAWriteThatIsNotReplicated() {
        read(0);
        initialize(1);
        scenario.stopReplication();
        var reset = new InitializeShareGroupStateRequest.PartitionData().partition(1);
        scenario.submit(ShareStateApis.INITIALIZE, TOPIC, reset.stateEpoch(1).startOffset(9));

        var summary = new ReadShareGroupStateSummaryRequest.PartitionData().partition(1);
        assertThat(scenario.send(ShareStateApis.SUMMARIZE, TOPIC, summary).startOffset()).isZero();
        assertThat(read(0).errorCode()).isZero();
    }

    private void initialize(int partition) {
        initialize(partition, 0, 0);
    }

    private void initialize(int partition, int stateEpoch, long startOffset) {
        var response =
                scenario.send(
                        ShareStateApis.INITIALIZE,
                        TOPIC,
                        new InitializeShareGroupStateRequest.PartitionData()
                                .partition(partition)
                                .stateEpoch(stateEpoch)
                                .startOffset(startOffset));
        assertThat(ErrorCode.of(response.errorCode())).isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode write(WriteShareGroupStateRequest.PartitionData data) {
        return ErrorCode.of(scenario.send(ShareStateApis.WRITE, TOPIC, data).errorCode());
    }

    private int completedDeliveries() {
        return scenario.send(
                        ShareStateApis.SUMMARIZE,
                        TOPIC,
                        new ReadShareGroupStateSummaryRequest.PartitionData())
                .deliveryCompleteCount();
    }

    private static WriteShareGroupStateRequest.PartitionData data(long first, long last) {
        var batch =
                new WriteShareGroupStateRequest.StateBatch()
                        .firstOffset(first)
                        .lastOffset(last)
                        .deliveryState((byte) 2)
                        .deliveryCount((short) 1);
        return new WriteShareGroupStateRequest.PartitionData()
                .startOffset(-1)
                .stateBatches(new ArrayList<>(List.of(batch)));
    }

    private WriteShareGroupStateResponse.PartitionResult write(long first, long last) {
        return scenario.send(ShareStateApis.WRITE, TOPIC, data(first, last));
    }

    private ReadShareGroupStateResponse.PartitionResult read() {
        return read(0);
    }

    private ReadShareGroupStateResponse.PartitionResult read(int leaderEpoch) {
        return scenario.send(
                ShareStateApis.READ,
                TOPIC,
                new ReadShareGroupStateRequest.PartitionData().leaderEpoch(leaderEpoch));
    }

    @Test
    void lateReleaseDoesNotMakeArchivingRecordAvailable() {
        var rejection = data(1, 1);
        rejection.stateBatches().getFirst().deliveryState((byte) 3);
        var release = data(1, 1);
        release.stateBatches().getFirst().deliveryState((byte) 0).deliveryCount((short) 2);

        write(rejection);
        write(release);

        assertThat(read().stateBatches())
                .extracting(ReadShareGroupStateResponse.StateBatch::deliveryState)
                .containsExactly((byte) 3);
    }

    @Test
    void revertsWriteWhenAppendFails() {
        write(1, 2);
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        var pending = scenario.submit(ShareStateApis.WRITE, TOPIC, data(5, 6));
        scenario.failAppends(null);

        assertThat(pending.failure()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(read().stateBatches())
                .extracting(ReadShareGroupStateResponse.StateBatch::lastOffset)
                .containsExactly(2L);
    }

    @Test
    void stateSurvivesReload() {
        for (int offset = 1; offset < 20; offset += 2) {
            write(offset, offset);
        }
        var before = read();
        scenario.load();

        assertThat(read()).isEqualTo(before);
        assertThat(before.stateBatches()).hasSize(10);
    }

    @ParameterizedTest
    @CsvSource({
        "9, 3, 2, 1, first offset 9 is greater than last offset 3",
        "-1, 3, 2, 1, first offset -1 is negative",
        "1, 3, 2, -1, delivery count -1 is negative",
        "1, 3, -1, 1, delivery state -1 is unknown",
        "1, 3, 5, 1, delivery state 5 is unknown"
    })
    void rejectsInvalidBatch(long first, long last, byte state, short count, String reason) {
        int records = scenario.log().size();
        var data = data(first, last);
        data.stateBatches().getFirst().deliveryState(state).deliveryCount(count);

        var result = scenario.send(ShareStateApis.WRITE, TOPIC, data);

        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(result.errorMessage()).isEqualTo("Invalid state batch: " + reason + ".");
        assertThat(scenario.log()).hasSize(records);
    }

    @Test
    void rejectsWriteToUninitializedPartition() {
        var result = scenario.send(ShareStateApis.WRITE, TOPIC, data(1, 2).partition(1));

        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(result.errorMessage())
                .isEqualTo("The state of g:" + TOPIC + ":1 must be initialized first.");
    }

    @Test
    void repeatedInitializationKeepsProgress() {
        write(1, 2);
        var before = read();

        var result =
                scenario.send(
                        ShareStateApis.INITIALIZE,
                        TOPIC,
                        new InitializeShareGroupStateRequest.PartitionData()
                                .stateEpoch(1)
                                .startOffset(-1));

        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.NONE);
        assertThat(read()).isEqualTo(before);
    }

    /// The number of writes determines whether the last record is an update or a snapshot.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void ignoresDuplicateResetAfterProgress(int writes) {
        initialize(0, 1, 5);
        for (int i = 0; i < writes; i++) {
            write(data(5 + i, 5 + i).stateEpoch(1).startOffset(5 + i));
        }
        var before = read();
        scenario.advance(PRUNE_MS, _ -> {});
        scenario.load();

        initialize(0, 1, 5);
        assertThat(read()).isEqualTo(before);

        initialize(0, 2, 3);
        assertThat(read().startOffset()).isEqualTo(3);
        assertThat(read().stateBatches()).isEmpty();
    }

    @Test
    void ignoresDuplicateResetAfterProgressThatOnlyASnapshotHolds() {
        initialize(0, 1, 5);
        IntStream.rangeClosed(1, 3).forEach(this::read);
        write(data(0, 0).stateBatches(List.of()).stateEpoch(1).leaderEpoch(3).startOffset(40));

        initialize(0, 1, 5);

        assertThat(read(3).startOffset()).isEqualTo(40);
    }

    /// The number of writes determines whether only a snapshot survives pruning.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void keepsStoredStartOffsetWhenInitializationIsRepeated(int writes) {
        initialize(0, 1, -1);
        for (int i = 0; i < writes; i++) {
            write(data(0, 0).stateBatches(List.of()).stateEpoch(1).startOffset(40));
        }
        scenario.advance(PRUNE_MS, _ -> {});
        scenario.load();

        initialize(0, 1, -1);

        assertThat(read().startOffset()).isEqualTo(40);
    }

    /// Kafka's group coordinator does not bump the epoch between two resets.
    @Test
    void appliesSecondResetOfSameEpochWithoutProgress() {
        initialize(0, 1, 5);
        read(3);

        initialize(0, 1, 2);

        assertThat(read(3).startOffset()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void lateWriteLowersNeitherStartOffsetNorCompletedDeliveries(int earlierWrites) {
        for (int i = 0; i < earlierWrites; i++) {
            write(i, i);
        }
        write(data(1000, 1009).startOffset(1000).deliveryCompleteCount(10));

        assertThat(write(data(0, 49).startOffset(0).deliveryCompleteCount(50)))
                .isEqualTo(ErrorCode.NONE);
        write(data(1000, 1001).startOffset(1000).deliveryCompleteCount(2));
        scenario.load();

        assertThat(read().startOffset()).isEqualTo(1000);
        assertThat(read().stateBatches())
                .extracting(batch -> tuple(batch.firstOffset(), batch.lastOffset()))
                .containsExactly(tuple(1000L, 1009L));
        assertThat(completedDeliveries()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releaseWithHigherDeliveryCountDoesNotUndoAcceptance(boolean releaseIsFirst) {
        var release = data(0, 9);
        release.stateBatches().getFirst().deliveryState((byte) 0).deliveryCount((short) 3);
        var accept = data(3, 4);

        write(releaseIsFirst ? release : accept);
        write(releaseIsFirst ? accept : release);
        scenario.load();

        assertThat(read().stateBatches())
                .extracting(batch ->
                        batch.firstOffset()
                                + "-"
                                + batch.lastOffset()
                                + ":"
                                + batch.deliveryState())
                .containsExactly("0-2:0", "3-4:2", "5-9:0");
    }

    @Test
    void rejectsWriteOfDeletedGroupWithHigherEpoch() {
        initialize(0, 2, 0);

        assertThat(write(data(100, 109).startOffset(100).stateEpoch(40)))
                .isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(read().startOffset()).isZero();
    }

    /// Only the shard that is loaded at the time is notified of a topic deletion.
    @Test
    void deletesStateOfTopicAfterMissedNotification() {
        scenario.topics().delete("t");
        scenario.advance(PRUNE_MS, _ -> {});
        scenario.topics().put("u", 1);
        scenario.load();

        assertThat(scenario.log().getLast().value()).isNull();
        assertThat(
                        scenario.send(
                                        ShareStateApis.SUMMARIZE,
                                        ScenarioTopics.id("u"),
                                        new ReadShareGroupStateSummaryRequest.PartitionData())
                                .startOffset())
                .isEqualTo(-1);
    }

    @Test
    void prunesRecordsOnceAllPartitionsHaveNewerSnapshots() {
        initialize(1);
        for (int offset = 0; offset < 10; offset++) {
            write(offset, offset);
        }
        scenario.advance(PRUNE_MS, _ -> {});
        assertThat(scenario.discardedBefore()).isEqualTo(1);

        initialize(0, 1, 0);
        initialize(1, 1, 0);
        scenario.advance(PRUNE_MS, _ -> {});
        assertThat(scenario.discardedBefore()).isEqualTo(scenario.log().size() - 2);
    }

    @Test
    void prunesUpdatesThatFollowColdSnapshotAndThenStaysIdle() {
        scenario.advance(COLD_MS, _ -> {});
        write(1, 2);

        scenario.advance(COLD_MS + PRUNE_MS, _ -> {});
        int records = scenario.log().size();
        assertThat(scenario.discardedBefore()).isEqualTo(records - 1);

        scenario.advance(2 * COLD_MS, _ -> {});
        assertThat(scenario.log()).hasSize(records);
    }

    /// Reads as the leader of the last of `epochs`, which maps epochs to their start offsets.
    private ReadShareGroupStateResponse.PartitionResult read(
            long logEnd, Map<Integer, Long> epochs) {
        var history = new LogHistory(logEnd, new TreeMap<>(epochs));
        return scenario.send(
                ShareStateApis.READ,
                TOPIC,
                new ReadShareGroupStateRequest.PartitionData()
                        .leaderEpoch(history.startOffsets().lastKey())
                        .unknownTaggedFields(List.of(history.toField())));
    }

    @Test
    void rewindsOnceToTruncationAlthoughLogHasGrownAgain() {
        read(30, Map.of(0, 0L));
        write(data(25, 26).startOffset(20));
        scenario.load();

        var epochs = Map.of(0, 0L, 2, 5L, 3, 50L);
        assertThat(read(90, epochs).startOffset()).isEqualTo(5);
        scenario.load();
        assertThat(read(90, epochs).stateBatches()).isEmpty();

        write(data(70, 70).leaderEpoch(3).startOffset(60));
        assertThat(read(90, epochs).startOffset()).isEqualTo(60);
        assertThat(read(90, Map.of(3, 50L, 4, 71L)).stateBatches()).hasSize(1);
    }

    @Test
    void keepsRecordStatesBelowTruncation() {
        read(30, Map.of(0, 0L));
        write(3, 8);
        write(12, 14);

        var state = read(40, Map.of(0, 0L, 1, 5L));

        assertThat(state.startOffset()).isZero();
        assertThat(state.stateBatches())
                .extracting(ReadShareGroupStateResponse.StateBatch::lastOffset)
                .containsExactly(4L);
        assertThat(completedDeliveries()).isEqualTo(2);
    }

    @Test
    void doesNotMistakeOffsetResetForTruncation() {
        read(5, Map.of(0, 0L));
        initialize(0, 1, 20);

        assertThat(read(30, Map.of(0, 0L, 1, 5L)).startOffset()).isEqualTo(20);
    }

    @Test
    void rewindsProgressOfKafkaLeaderThatIsBeyondLogEnd() {
        read();
        write(data(25, 26).startOffset(20));

        assertThat(read(9, Map.of(0, 0L, 1, 5L)).startOffset()).isEqualTo(5);
    }
}
