package dev.odradek.groups;

import static dev.odradek.groups.GroupScenario.commitRequest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupDescribeRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the reads of a group coordinator whose latest records are not replicated.
class CommittedReadsTest {
    private static final int TIMEOUT_MS = 5_000;
    private static final long PRODUCER = 7;
    private static final long UNSTABLE = -ErrorCode.UNSTABLE_OFFSET_COMMIT.code();

    private final GroupScenario scenario = GroupScenario.withTopic();

    @Test
    void showsTheCommittedOffsetUntilTheNextIsReplicated() {
        stallAfterCommitting(5);
        commit("g", 7);
        assertThat(scenario.committedOffset()).isEqualTo(5);
        scenario.advance(TIMEOUT_MS);
        assertThat(scenario.committedOffset()).isEqualTo(5);

        scenario.setAutoCommit(true);

        assertThat(scenario.committedOffset()).isEqualTo(7);
    }

    @Test
    void hidesANewGroupAndShowsADeletedOne() {
        stallAfterCommitting(5);
        commit("new", 7);
        scenario.send(Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(List.of("g")));

        assertThat(groupIds()).containsExactly("g");
        assertThat(scenario.describe().groupState()).isEqualTo("Empty");
        assertThat(scenario.committedOffset()).isEqualTo(5);
        assertThat(scenario.shard().query(GroupCoordinatorShard::groupIds)).contains(List.of("g"));

        scenario.setAutoCommit(true);
        assertThat(groupIds()).containsExactly("new");
        assertThat(scenario.committedOffset()).isEqualTo(-1);
    }

    @Test
    void hidesTheFirstJoinOfAClassicGroup() {
        scenario.setAutoCommit(false);
        scenario.join("");

        assertThat(scenario.describe().groupState()).isEqualTo("Dead");
    }

    @Test
    void describesAConsumerGroupWithoutItsLatestMember() {
        var describe = new ConsumerGroupDescribeRequest().groupIds(List.of("g"));
        joinConsumerGroup("a");
        var before = scenario.send(Apis.CONSUMER_GROUP_DESCRIBE, 1, describe).get();
        scenario.setAutoCommit(false);

        joinConsumerGroup("b");

        assertThat(scenario.send(Apis.CONSUMER_GROUP_DESCRIBE, 1, describe).get())
                .isEqualTo(before);
        assertThat(scenario.list(List.of("Stable"), List.of())).hasSize(1);
        scenario.setAutoCommit(true);
        assertThat(scenario.list(List.of("Stable"), List.of())).isEmpty();
    }

    @Test
    void describesAShareGroupWithoutItsLatestMember() {
        var describe = new ShareGroupDescribeRequest().groupIds(List.of("g"));
        var offsets =
                new DescribeShareGroupOffsetsRequest()
                        .groups(List.of(new DescribeShareGroupOffsetsRequestGroup().groupId("g")));
        joinShareGroup("a");
        var before = scenario.send(Apis.SHARE_GROUP_DESCRIBE, 1, describe).get();
        scenario.setAutoCommit(false);

        joinShareGroup("b");

        assertThat(scenario.send(Apis.SHARE_GROUP_DESCRIBE, 1, describe).get()).isEqualTo(before);
        assertThat(scenario.send(Apis.DESCRIBE_SHARE_GROUP_OFFSETS, 0, offsets).isDone()).isTrue();
    }

    @Test
    void stableFetchIgnoresOtherGroupsAndPartitions() {
        stallAfterCommitting(5);
        commit("other", 7);
        assertThat(offset(scenario.sendOffsetFetch(null, true))).isEqualTo(5);

        commit("g", 7);
        assertThat(offset(scenario.sendOffsetFetch(1, true))).isEqualTo(-1);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(ints = 0)
    void stableFetchWaitsOnlyForTheEarlierCommitsOfItsPartition(Integer partition) {
        scenario.setAutoCommit(false);
        for (int offset = 5; offset < 7; offset++) {
            commit("g", offset);
        }
        int end = scenario.log().size();
        commit("other", 1);
        var fetch = scenario.sendOffsetFetch(partition, true);
        commit("g", 7);

        scenario.shard().committed(scenario.nowMs(), end - 1);
        assertThat(fetch.isDone()).isFalse();
        scenario.shard().committed(scenario.nowMs(), end);

        assertThat(offset(fetch)).isEqualTo(6);
    }

    @Test
    void stableFetchReportsAnOverdueCommitAsUnstable() {
        stallAfterCommitting(5);
        commit("g", 7);
        var fetch = scenario.sendOffsetFetch(0, true);

        scenario.advance(TIMEOUT_MS);

        assertThat(offset(fetch)).isEqualTo(UNSTABLE);
        assertThat(offset(scenario.sendOffsetFetch(null, true))).isEqualTo(UNSTABLE);
        scenario.setAutoCommit(true);
        assertThat(offset(scenario.sendOffsetFetch(0, true))).isEqualTo(7);
    }

    @Test
    void stableFetchShowsTheCommittedOffsetIfTheAppendFails() {
        stallAfterCommitting(5);
        scenario.setAutoAppend(false);
        commit("g", 7);
        var fetch = scenario.sendOffsetFetch(0, true);

        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.setAutoAppend(true);

        assertThat(offset(fetch)).isEqualTo(5);
    }

    @Test
    void stableFetchWaitsForATransactionalCommitAndItsMarker() {
        stallAfterCommitting(5);
        var partition = new TxnOffsetCommitRequestPartition().committedOffset(7);
        var topic = new TxnOffsetCommitRequestTopic().name("t").partitions(List.of(partition));
        var request = new TxnOffsetCommitRequest().groupId("g").topics(List.of(topic));
        scenario.sendInTransaction(Apis.TXN_OFFSET_COMMIT, 3, PRODUCER, request);
        var beforeMarker = scenario.sendOffsetFetch(0, true);
        scenario.setAutoCommit(true);
        assertThat(offset(beforeMarker)).isEqualTo(UNSTABLE);

        scenario.setAutoCommit(false);
        scenario.endTransaction(PRODUCER, true);
        var afterMarker = scenario.sendOffsetFetch(0, true);
        assertThat(scenario.committedOffset()).isEqualTo(5);
        scenario.setAutoCommit(true);

        assertThat(offset(afterMarker)).isEqualTo(7);
    }

    @Test
    void waitingFetchFailsWhenTheShardIsUnloaded() {
        stallAfterCommitting(5);
        commit("g", 7);
        var fetch = scenario.sendOffsetFetch(0, true);

        scenario.shard().unload(scenario.nowMs());

        assertThat(fetch.failure()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    private void stallAfterCommitting(long offset) {
        commit("g", offset);
        scenario.setAutoCommit(false);
    }

    private void commit(String groupId, long offset) {
        scenario.commit(commitRequest("", -1, offset, "").groupId(groupId), 9);
    }

    private void joinConsumerGroup(String memberId) {
        scenario.send(
                Apis.CONSUMER_GROUP_HEARTBEAT,
                1,
                new ConsumerGroupHeartbeatRequest()
                        .groupId("g")
                        .memberId(memberId)
                        .rebalanceTimeoutMs(30_000)
                        .subscribedTopicNames(List.of("t"))
                        .topicPartitions(List.of()));
    }

    private void joinShareGroup(String memberId) {
        scenario.send(
                Apis.SHARE_GROUP_HEARTBEAT,
                1,
                new ShareGroupHeartbeatRequest()
                        .groupId("g")
                        .memberId(memberId)
                        .subscribedTopicNames(List.of("t")));
    }

    private List<String> groupIds() {
        return scenario.list(List.of(), List.of()).stream().map(each -> each.groupId()).toList();
    }

    /// Returns the first offset of a response, or the negated error code.
    private static long offset(CapturedResponse<OffsetFetchResponse> fetch) {
        var partition = fetch.get().groups().getFirst().topics().getFirst().partitions().getFirst();
        return partition.errorCode() == 0 ? partition.committedOffset() : -partition.errorCode();
    }
}
