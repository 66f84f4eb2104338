package dev.odradek.groups;

import static dev.odradek.groups.GroupScenario.INITIAL_DELAY_MS;
import static dev.odradek.groups.GroupScenario.RETENTION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests transactional offset commits and the markers that commit or abort them.
class TransactionalOffsetsTest {
    private static final long PRODUCER = 7;

    private final GroupScenario scenario = GroupScenario.withTopic();

    private CapturedResponse<TxnOffsetCommitResponse> commit(TxnOffsetCommitRequest request) {
        return scenario.sendInTransaction(Apis.TXN_OFFSET_COMMIT, 3, PRODUCER, request);
    }

    private static TxnOffsetCommitRequest request(String memberId, int generation, long offset) {
        var topic = new TxnOffsetCommitRequestTopic().name("t");
        topic.partitions()
                .add(
                        new TxnOffsetCommitRequestPartition()
                                .partitionIndex(0)
                                .committedOffset(offset));
        var request =
                new TxnOffsetCommitRequest()
                        .groupId("g")
                        .memberId(memberId)
                        .generationIdOrMemberEpoch(generation);
        request.topics().add(topic);
        return request;
    }

    private static ErrorCode error(CapturedResponse<TxnOffsetCommitResponse> pending) {
        return ErrorCode.of(pending.get().topics().getFirst().partitions().getFirst().errorCode());
    }

    /// Returns the offset that a fetch with `requireStable` gets, or the negated error code.
    private long stableOffset() {
        var partition = scenario.fetch(0, true).topics().getFirst().partitions().getFirst();
        return partition.errorCode() == 0 ? partition.committedOffset() : -partition.errorCode();
    }

    @Test
    void offsetsBecomeVisibleWhenTransactionCommits() {
        assertThat(error(commit(request("", -1, 17)))).isEqualTo(ErrorCode.NONE);
        assertThat(stableOffset()).isEqualTo(-ErrorCode.UNSTABLE_OFFSET_COMMIT.code());
        assertThat(scenario.committedOffset()).isEqualTo(-1);

        assertThat(scenario.endTransaction(PRODUCER, true).get()).isEqualTo(ErrorCode.NONE);

        assertThat(stableOffset()).isEqualTo(17);
    }

    @Test
    void rejectsCommitThatExceedsABatch() {
        String metadata = "m".repeat(50);
        var plain = GroupScenario.commitRequest("", -1, 3, "");
        var transactional = request("", -1, 17);
        for (int i = 1; i < 20_000; i++) {
            plain.topics()
                    .getFirst()
                    .partitions()
                    .add(
                            new OffsetCommitRequestPartition()
                                    .partitionIndex(i)
                                    .committedMetadata(metadata));
            transactional
                    .topics()
                    .getFirst()
                    .partitions()
                    .add(
                            new TxnOffsetCommitRequestPartition()
                                    .partitionIndex(i)
                                    .committedMetadata(metadata));
        }

        assertThat(scenario.commit(plain, 9).failure())
                .isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
        assertThat(commit(transactional).failure()).isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
        assertThat(stableOffset()).isEqualTo(-1);
    }

    @Test
    void discardsOffsetsOfAbortedTransaction() {
        scenario.commit(GroupScenario.commitRequest("", -1, 3, ""), 9);
        commit(request("", -1, 17));

        scenario.endTransaction(PRODUCER, false);

        assertThat(stableOffset()).isEqualTo(3);
    }

    @Test
    void offsetsStayPendingIfMarkerAppendFails() {
        commit(request("", -1, 17));
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);

        assertThat(scenario.endTransaction(PRODUCER, true).failure())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(stableOffset()).isEqualTo(-ErrorCode.UNSTABLE_OFFSET_COMMIT.code());

        scenario.failAppends(null);
        scenario.endTransaction(PRODUCER, true);
        assertThat(stableOffset()).isEqualTo(17);
    }

    @Test
    void markerCompletesAfterItIsReplicated() {
        commit(request("", -1, 17));
        scenario.setAutoCommit(false);
        scenario.commit(GroupScenario.commitRequest("", -1, 3, ""), 9);

        CapturedResponse<ErrorCode> ended = scenario.endTransaction(PRODUCER, true);
        assertThat(ended.isDone()).isFalse();

        scenario.setAutoCommit(true);
        assertThat(ended.get()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void validatesMemberIdAndGenerationIfGiven() {
        var join = scenario.joinNew();
        scenario.advance(INITIAL_DELAY_MS);
        String memberId = join.get().memberId();

        assertThat(commit(request("ghost", 1, 1)).failure()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(commit(request(memberId, 0, 1)).failure())
                .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(commit(request(memberId, 1, 1).groupInstanceId("other")).failure())
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        // A commit is accepted during a rebalance, and also without a member ID.
        assertThat(error(commit(request(memberId, 1, 1)))).isEqualTo(ErrorCode.NONE);
        assertThat(error(commit(request("", -1, 1)))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void rejectsGenerationForUnknownGroup() {
        assertThat(commit(request("m", 5, 1)).failure()).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(
                        scenario.sendInTransaction(
                                        Apis.TXN_OFFSET_COMMIT, 6, PRODUCER, request("m", 5, 1))
                                .failure())
                .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    }

    @Test
    void rejectsTopicIdOfAnEarlierTopic() {
        TxnOffsetCommitRequest request = request("", -1, 17);
        request.topics().getFirst().topicId(new Uuid(4, 2));

        assertThat(error(scenario.sendInTransaction(Apis.TXN_OFFSET_COMMIT, 6, PRODUCER, request)))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
        assertThat(stableOffset()).isEqualTo(-1);
    }

    @Test
    void rejectsOversizedMetadata() {
        TxnOffsetCommitRequest request = request("", -1, 1);
        request.topics().getFirst().partitions().getFirst().committedMetadata("x".repeat(5_000));

        assertThat(error(commit(request))).isEqualTo(ErrorCode.OFFSET_METADATA_TOO_LARGE);
        assertThat(stableOffset()).isEqualTo(-1);
    }

    @Test
    void deletingGroupDeletesPendingOffsets() {
        commit(request("", -1, 17));

        assertThat(scenario.delete("g")).isEqualTo(ErrorCode.NONE);
        scenario.endTransaction(PRODUCER, true);

        assertThat(scenario.committedOffset()).isEqualTo(-1);
        assertThat(scenario.list(List.of(), List.of())).isEmpty();
    }

    @Test
    void groupDoesNotExpireWhileTransactionIsOpen() {
        commit(request("", -1, 17));
        scenario.advance(2 * RETENTION_MS);
        assertThat(scenario.list(List.of(), List.of())).hasSize(1);

        scenario.endTransaction(PRODUCER, false);
        scenario.advance(RETENTION_MS);

        assertThat(scenario.list(List.of(), List.of())).isEmpty();
    }

    /// Compaction keeps the later record, so any other result would change at a failover.
    @Test
    void markerDoesNotReplaceLaterPlainCommit() {
        commit(request("", -1, 17));
        scenario.commit(GroupScenario.commitRequest("", -1, 30, ""), 9);

        scenario.endTransaction(PRODUCER, true);

        assertThat(stableOffset()).isEqualTo(30);
    }
}
