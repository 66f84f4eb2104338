package dev.odradek.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.OffsetCommitKey;
import dev.odradek.wire.coordinator.OffsetCommitValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that a deleted topic's offsets are discarded even if the coordinator is not notified of
/// the deletion.
class DeletedTopicOffsetsTest {
    private static final long PRODUCER = 7;
    private static final long EXPIRY_CHECK_MS = 600_000;

    private final GroupScenario scenario = GroupScenario.withTopic();

    private ErrorCode commitInTransaction(long offset) {
        var partition = new TxnOffsetCommitRequestPartition().committedOffset(offset);
        var topic = new TxnOffsetCommitRequestTopic().name("t").partitions(List.of(partition));
        var request = new TxnOffsetCommitRequest().groupId("g").topics(List.of(topic));
        var response =
                scenario.sendInTransaction(Apis.TXN_OFFSET_COMMIT, 3, PRODUCER, request).get();
        return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private void commit(long offset, boolean transactional) {
        if (transactional) {
            commitInTransaction(offset);
            scenario.endTransaction(PRODUCER, true);
        } else {
            scenario.commit(GroupScenario.commitRequest("", -1, offset, ""), 9);
        }
        assertThat(scenario.committedOffset()).isEqualTo(offset);
    }

    private void recreateTopic() {
        scenario.topics().delete("t");
        scenario.topics().put("t", 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fetchByNameIgnoresOffsetsOfAnEarlierTopic(boolean transactional) {
        commit(5, transactional);

        recreateTopic();

        assertThat(scenario.committedOffset()).isEqualTo(-1);
        assertThat(scenario.fetch(null, false).topics()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void loadDeletesOffsetsOfAnEarlierTopic(boolean transactional) {
        commit(5, transactional);
        assertThat(scenario.failover().log()).hasSize(1);

        recreateTopic();

        assertThat(scenario.failover().log()).hasSize(2).last().matches(r -> r.value() == null);
    }

    @Test
    void loadDeletesOffsetsWithoutTopicIdIfTheTopicIsMissing() {
        var key = new OffsetCommitKey().group("g").topic("t");
        var record = CoordinatorRecord.of(key, new OffsetCommitValue().offset(5), 3);
        var loaded =
                new GroupScenario(
                        100, MigrationPolicy.DISABLED, List.of(record), scenario.topics());
        assertThat(loaded.committedOffset()).isEqualTo(5);

        scenario.topics().delete("t");
        GroupScenario next = loaded.failover();
        scenario.topics().put("t", 4);

        assertThat(next.committedOffset()).isEqualTo(-1);
    }

    @Test
    void hidesOffsetsOfAMissingTopicUntilTheyExpire() {
        commit(5, false);
        scenario.topics().delete("t");

        scenario.advance(EXPIRY_CHECK_MS);

        assertThat(scenario.fetch(null, false).topics()).isEmpty();
        assertThat(scenario.failover().log()).hasSize(1);

        scenario.advance(Duration.ofDays(7).toMillis());

        assertThat(scenario.log().get(1).value()).isNull();
    }

    @Test
    void keepsPendingOffsetOfTheNewTopic() {
        commit(5, false);
        recreateTopic();
        commitInTransaction(9);

        scenario.advance(EXPIRY_CHECK_MS);
        scenario.endTransaction(PRODUCER, true);

        assertThat(scenario.committedOffset()).isEqualTo(9);
    }

    @Test
    void rejectsTransactionalCommitForATopicDeletedDuringVerification() {
        scenario.topics().delete("t");

        assertThat(commitInTransaction(9)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(scenario.log()).isEmpty();
    }
}
