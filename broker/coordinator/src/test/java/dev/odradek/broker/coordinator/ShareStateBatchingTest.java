package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.sharestate.ShareStateApi;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that share state maintenance writes any number of records, in several batches if
/// necessary.
class ShareStateBatchingTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 2);
    private static final List<String> GROUPS =
            IntStream.range(0, 100).mapToObj(i -> "g" + i).toList();
    private static final long START_OFFSET = 7;
    private static final long COLD_SNAPSHOT_INTERVAL_MS = 300_000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ShareCoordinator shares = TestShares.open(clock, tasks, TOPIC_ID);
    private final MemoryLog log = new MemoryLog(0, 0).maxBatchBytes(1_000);

    @BeforeEach
    void initializeGroupsInOneShard() {
        shares.runtime().onTopicPartitionCount(1);
        shares.runtime().onElection(log);
        tasks.runDue();
        var state =
                new InitializeShareGroupStateRequest.PartitionData()
                        .stateEpoch(1)
                        .startOffset(START_OFFSET);
        GROUPS.forEach(group ->
                assertThat(send(ShareStateApis.INITIALIZE, group, state).errorCode()).isZero());
    }

    @Test
    void topicDeletionSpansSeveralBatches() {
        shares.runtime().onTopicsDeleted(Map.of("t", TOPIC_ID));
        tasks.runDue();

        assertOneMoreRecordPerGroupInSeveralBatches();
        assertThat(startOffsetsAfterFailover()).containsOnly(-1L);
    }

    @Test
    void coldSnapshotsSpanSeveralBatches() {
        tasks.runForMs(COLD_SNAPSHOT_INTERVAL_MS + 1);

        assertOneMoreRecordPerGroupInSeveralBatches();
        assertThat(startOffsetsAfterFailover()).containsOnly(START_OFFSET);
    }

    private void assertOneMoreRecordPerGroupInSeveralBatches() {
        assertThat(log.logEndOffset()).isEqualTo(2L * GROUPS.size());
        assertThat(log.recordCounts().stream().skip(GROUPS.size()))
                .hasSizeBetween(2, GROUPS.size() / 2);
    }

    private List<Long> startOffsetsAfterFailover() {
        shares.runtime().onElection(log.next());
        tasks.runDue();
        var partition = new ReadShareGroupStateSummaryRequest.PartitionData();
        var summaries =
                GROUPS.stream()
                        .map(group -> send(ShareStateApis.SUMMARIZE, group, partition))
                        .toList();
        assertThat(summaries).allMatch(summary -> summary.errorCode() == 0);
        return summaries.stream().map(summary -> summary.startOffset()).toList();
    }

    private <Q extends Message, R extends Message, P, A> A send(
            ShareStateApi<Q, R, P, A> api, String groupId, P partition) {
        var responses = new ArrayList<R>();
        shares.submit(
                api,
                api.request(groupId, List.of(new Part<>(TOPIC_ID, partition))),
                responses::add);
        tasks.runDue();
        return api.results(responses.getFirst()).getFirst().content();
    }
}
