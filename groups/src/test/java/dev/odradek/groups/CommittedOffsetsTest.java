package dev.odradek.groups;

import static dev.odradek.groups.GroupScenario.INITIAL_DELAY_MS;
import static dev.odradek.groups.GroupScenario.RETENTION_MS;
import static dev.odradek.groups.GroupScenario.bytes;
import static dev.odradek.groups.GroupScenario.commitRequest;
import static dev.odradek.groups.GroupScenario.joinRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.classic.ClassicGroupSettings;
import dev.odradek.groups.consumer.ConsumerGroups;
import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.offsets.CommittedOffsetSettings;
import dev.odradek.groups.shard.BatchLimit;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorTimer;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.share.ShareSettings;
import dev.odradek.groups.streams.StreamsSettings;
import dev.odradek.wire.CopyCommit;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.OffsetOrigin;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.OffsetCommitKey;
import dev.odradek.wire.coordinator.OffsetCommitValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommittedOffsetsTest {
    private final GroupScenario scenario = GroupScenario.withTopic();

    private static ErrorCode error(OffsetCommitResponse response) {
        return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private ErrorCode commit(String memberId, int generation, long offset) {
        return error(scenario.commit(commitRequest(memberId, generation, offset, ""), 9).get());
    }

    @Test
    void writesTheRecordVersionThatEveryBrokerCanRead() {
        assertThat(commit("", -1, 5)).isEqualTo(ErrorCode.NONE);
        assertThat(scenario.log().getLast().valueVersion()).isEqualTo((short) 4);

        scenario.topics().withOldBrokers();

        assertThat(commit("", -1, 6)).isEqualTo(ErrorCode.NONE);
        assertThat(scenario.log().getLast().valueVersion()).isEqualTo((short) 3);
    }

    /// Creates a stable group in generation 1 with one consumer that subscribes to `topics`.
    private String consumer(String... topics) {
        var request = joinRequest("", null);
        request.protocols().getFirst().metadata(subscription(topics));
        var join = scenario.join(request, 3);
        scenario.advance(INITIAL_DELAY_MS);
        String memberId = join.get().memberId();
        scenario.sync(memberId, 1, memberId, "A");
        return memberId;
    }

    private static byte[] subscription(String... topics) {
        var buffer = ByteBuffer.allocate(256).putShort((short) 0).putInt(topics.length);
        for (String topic : topics) {
            buffer.putShort((short) topic.length()).put(bytes(topic));
        }
        buffer.putInt(-1);
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    @Test
    void acceptsCommitWithoutMemberIdToEmptyGroup() {
        assertThat(commit("", -1, 17)).isEqualTo(ErrorCode.NONE);

        assertThat(scenario.committedOffset()).isEqualTo(17);
        assertThat(scenario.failover().committedOffset()).isEqualTo(17);
        assertThat(scenario.describe().groupState()).isEqualTo("Empty");
    }

    @Test
    void nonEmptyGroupAcceptsCommitsOnlyFromMembers() {
        String memberId = consumer("t");

        assertThat(scenario.commit(commitRequest("", -1, 1, ""), 9).failure())
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(scenario.commit(commitRequest("ghost", 5, 1, ""), 9).failure())
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(scenario.commit(commitRequest(memberId, 0, 1, ""), 9).failure())
                .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(commit(memberId, 1, 4)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void errorForUnknownGroupDependsOnRequestVersion() {
        assertThat(scenario.commit(commitRequest("m", 5, 1, ""), 8).failure())
                .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(scenario.commit(commitRequest("m", 5, 1, ""), 9).failure())
                .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    }

    @Test
    void commitCreatesGroupEvenIfAllPartitionsFail() {
        OffsetCommitRequest oversized = commitRequest("", -1, 1, "x".repeat(5000));
        assertThat(error(scenario.commit(oversized, 8).get()))
                .isEqualTo(ErrorCode.OFFSET_METADATA_TOO_LARGE);

        assertThat(scenario.commit(commitRequest("ghost", 5, 1, ""), 8).failure())
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(scenario.list(List.of(), List.of())).hasSize(1);
    }

    @Test
    void rejectsCommitBeforeSyncWithRebalanceInProgress() {
        var join = scenario.join(joinRequest("", null), 3);
        scenario.advance(INITIAL_DELAY_MS);

        assertThat(scenario.commit(commitRequest(join.get().memberId(), 1, 1, ""), 9).failure())
                .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void commitRenewsSession() {
        String memberId = consumer("t");
        scenario.advance(GroupScenario.SESSION_MS - 1);
        commit(memberId, 1, 4);

        scenario.advance(GroupScenario.SESSION_MS - 1);

        assertThat(scenario.heartbeat(memberId, null, 1)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void rejectsOversizedMetadataAndInvalidOffsets() {
        OffsetCommitRequest longMetadata = commitRequest("", -1, 1, "x".repeat(5000));

        assertThat(error(scenario.commit(longMetadata, 9).get()))
                .isEqualTo(ErrorCode.OFFSET_METADATA_TOO_LARGE);
        assertThat(commit("", -1, -7)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(commit("", -1, -1)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aLateCommitOfACopierDoesNotRewindTheGroup() {
        commit("", -1, 8);

        assertThat(offsetAfterCopying(5)).isEqualTo(8);
        assertThat(offsetAfterCopying(9)).isEqualTo(9);
    }

    @Test
    void aLateCommitOfACopierKeepsAConsumersCommitOfTheSameOffset() {
        OffsetCommitRequest own = commitRequest("", -1, 8, "own");
        own.topics().getFirst().partitions().getFirst().committedLeaderEpoch(3);
        scenario.commit(own, 9);
        int records = scenario.log().size();

        assertThat(offsetAfterCopying(8)).isEqualTo(8);

        assertThat(scenario.log()).hasSize(records);
    }

    @Test
    void aCopiedCommitRestartsTheRetentionOfAGroupThatOnceHadMembers() {
        scenario.leave(consumer("t"), null);
        commit("", -1, 5);
        scenario.advance(RETENTION_MS - 600_000);

        assertThat(offsetAfterCopying(5)).isEqualTo(5);

        GroupScenario next = scenario.failover();
        next.advance(RETENTION_MS - 600_000);
        assertThat(next.committedOffset()).isEqualTo(5);
        next.advance(1_800_000);
        assertThat(next.committedOffset()).isEqualTo(-1);
    }

    @Test
    void aCopyCommitReplacesOnlyTheExpectedOffset() {
        assertThat(copy(8, new CopyCommit(-1, -1, false, true))).isEqualTo(ErrorCode.NONE);
        assertThat(copy(2, new CopyCommit(8, -1, true, true))).isEqualTo(ErrorCode.NONE);
        assertThat(copy(9, new CopyCommit(8, -1, true, true))).isEqualTo(CopyCommit.CONFLICT);
        assertThat(copy(9, new CopyCommit(-1, -1, false, true))).isEqualTo(CopyCommit.CONFLICT);
        commit("", -1, 2);
        assertThat(copy(1, new CopyCommit(2, -1, true, true))).isEqualTo(CopyCommit.CONFLICT);
        assertThat(scenario.committedOffset()).isEqualTo(2);
    }

    @Test
    void anOffsetIsACopyUntilAClientCommits() {
        copy(8, new CopyCommit(-1, -1, false, true));
        GroupScenario next = scenario.failover();
        assertThat(origin(next, OffsetOrigin.query())).isEqualTo(OffsetOrigin.COPY);
        assertThat(origin(next, List.of())).isEqualTo(OffsetOrigin.UNKNOWN);

        next.commit(commitRequest("", -1, 8, ""), 9);

        assertThat(origin(next, OffsetOrigin.query())).isEqualTo(OffsetOrigin.CLIENT);
    }

    @Test
    void recordsNoOriginWhileOffsetRecordsHaveNoTaggedFields() {
        scenario.topics().withOldBrokers();
        assertThat(copy(8, new CopyCommit(-1, -1, false, true))).isEqualTo(ErrorCode.NONE);
        assertThat(origin(scenario, OffsetOrigin.query())).isEqualTo(OffsetOrigin.UNKNOWN);
        assertThat(copy(9, new CopyCommit(8, -1, false, true))).isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode copy(long offset, CopyCommit condition) {
        OffsetCommitRequest request = commitRequest("", -1, offset, "");
        request.topics().getFirst().partitions().getFirst().unknownTaggedFields(condition.fields());
        return error(scenario.commit(request, 9).get());
    }

    private static OffsetOrigin origin(GroupScenario scenario, List<RawTaggedField> tags) {
        var asked =
                new OffsetFetchRequestGroup().groupId("g").topics(null).unknownTaggedFields(tags);
        var request = new OffsetFetchRequest().groups(List.of(asked));
        var group = scenario.send(Apis.OFFSET_FETCH, 9, request).get().groups().getFirst();
        return OffsetOrigin.find(
                group.topics().getFirst().partitions().getFirst().unknownTaggedFields());
    }

    private long offsetAfterCopying(long offset) {
        OffsetCommitRequest request = commitRequest("", -1, offset, "");
        var tags = List.of(PrivateTag.FORWARD_ONLY.field(new byte[0]));
        request.topics().getFirst().partitions().getFirst().unknownTaggedFields(tags);
        assertThat(error(scenario.commit(request, 9).get())).isEqualTo(ErrorCode.NONE);
        var group = scenario.sendOffsetFetch(0, false).get().groups().getFirst();
        return group.topics().getFirst().partitions().getFirst().committedOffset();
    }

    @Test
    void respondsAfterCommitIsReplicated() {
        scenario.setAutoCommit(false);
        var pending = scenario.commit(commitRequest("", -1, 1, ""), 9);
        var read = scenario.sendOffsetFetch(0, true);
        assertThat(pending.isDone()).isFalse();
        assertThat(read.isDone()).isFalse();

        scenario.setAutoCommit(true);

        assertThat(error(pending.get())).isEqualTo(ErrorCode.NONE);
        assertThat(read.get().groups().getFirst().topics()).hasSize(1);
    }

    @Test
    void commitFailsIfReplicationTimesOut() {
        scenario.setAutoCommit(false);
        var pending = scenario.commit(commitRequest("", -1, 1, ""), 9);

        scenario.advance(5_000);

        assertThat(pending.failure()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        scenario.setAutoCommit(true);
        assertThat(pending.count()).isEqualTo(1);
    }

    @Test
    void commitTimesOutAfterTheClockWasSetBack() {
        scenario.setAutoCommit(false);
        var pending = scenario.commit(commitRequest("", -1, 1, ""), 9);
        scenario.setClockBack(600_000);

        scenario.advance(2 * 5_000);

        assertThat(pending.failure()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void revertsCommitWhenAppendFails() {
        commit("", -1, 5);
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);

        assertThat(scenario.commit(commitRequest("", -1, 9, ""), 9).failure())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(scenario.committedOffset()).isEqualTo(5);
    }

    @Test
    void failedCommitAppendCreatesNoGroup() {
        scenario.failAppends(ErrorCode.NOT_LEADER_OR_FOLLOWER);

        assertThat(scenario.commit(commitRequest("", -1, 9, ""), 9).failure())
                .isEqualTo(ErrorCode.NOT_COORDINATOR);

        assertThat(scenario.list(List.of(), List.of())).isEmpty();
        assertThat(scenario.committedOffset()).isEqualTo(-1);
    }

    @Test
    void fetchesAllOffsetsWhenNoTopicsAreGiven() {
        commit("", -1, 5);

        var all = scenario.fetch(null, false);

        assertThat(all.topics()).hasSize(1);
        assertThat(all.topics().getFirst().partitions().getFirst().committedOffset()).isEqualTo(5);
    }

    @Test
    void rejectsDeletingOffsetsOfSubscribedTopic() {
        commit("", -1, 5);
        consumer("t");

        assertThat(
                        ErrorCode.of(
                                scenario.deleteOffset("t")
                                        .topics()
                                        .getFirst()
                                        .partitions()
                                        .getFirst()
                                        .errorCode()))
                .isEqualTo(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
        assertThat(scenario.committedOffset()).isEqualTo(5);
    }

    @Test
    void deletesOffsetsOfUnsubscribedTopic() {
        commit("", -1, 5);
        consumer("other");

        scenario.deleteOffset("t");

        assertThat(scenario.committedOffset()).isEqualTo(-1);
        assertThat(scenario.failover().committedOffset()).isEqualTo(-1);
    }

    @Test
    void deletesOffsetsWhenTopicIsDeleted() {
        commit("", -1, 5);

        scenario.decide(
                (groups, result) -> groups.onTopicsDeleted(Map.of("t", new Uuid(9, 9)), result));
        assertThat(scenario.committedOffset()).isEqualTo(5);
        scenario.decide((groups, result) ->
                groups.onTopicsDeleted(Map.of("t", ScenarioTopics.id("t")), result));

        assertThat(scenario.committedOffset()).isEqualTo(-1);
    }

    @Test
    void countsCommittedDeletedAndExpiredOffsets() {
        String memberId = consumer("other");
        commit(memberId, 1, 5);
        commit(memberId, 1, 6);
        scenario.commit(commitRequest(memberId, 0, 1, ""), 9);
        scenario.deleteOffset("t");
        scenario.deleteOffset("t");
        commit(memberId, 1, 7);
        heartbeatFor(memberId, RETENTION_MS + 1_200_000);

        assertThat(scenario.counts())
                .containsOnly(
                        entry(GroupEvent.REBALANCE_COMPLETED, 1),
                        entry(GroupEvent.OFFSET_COMMITTED, 3),
                        entry(GroupEvent.OFFSET_DELETED, 1),
                        entry(GroupEvent.OFFSET_EXPIRED, 1));
    }

    // KIP-211, KAFKA-8069: the offsets of an active group must not expire early.

    @Test
    void standaloneConsumerOffsetsExpireFromCommitTime() {
        commit("", -1, 5);
        scenario.advance(RETENTION_MS - 1);
        assertThat(scenario.committedOffset()).isEqualTo(5);

        scenario.advance(600_000);

        assertThat(scenario.committedOffset()).isEqualTo(-1);
        assertThat(scenario.list(List.of(), List.of())).isEmpty();
    }

    @Test
    void offsetsOfSubscribedTopicDoNotExpire() {
        String memberId = consumer("t");
        commit(memberId, 1, 5);
        heartbeatFor(memberId, RETENTION_MS + 1_200_000);

        assertThat(scenario.committedOffset()).isEqualTo(5);
    }

    @Test
    void offsetsOfUnsubscribedTopicExpireInActiveGroup() {
        String memberId = consumer("other");
        commit(memberId, 1, 5);
        heartbeatFor(memberId, RETENTION_MS + 1_200_000);

        assertThat(scenario.committedOffset()).isEqualTo(-1);
        assertThat(scenario.describe().groupState()).isEqualTo("Stable");
    }

    @Test
    void offsetsExpireFromTimeGroupBecameEmpty() {
        String memberId = consumer("t");
        commit(memberId, 1, 5);
        heartbeatFor(memberId, RETENTION_MS);
        scenario.leave(memberId, null);

        scenario.advance(RETENTION_MS - 600_000);
        assertThat(scenario.committedOffset()).isEqualTo(5);
        scenario.advance(1_800_000);

        assertThat(scenario.committedOffset()).isEqualTo(-1);
        assertThat(scenario.list(List.of(), List.of())).isEmpty();
    }

    @Test
    void offsetExpiresFromTheCommitTimestampOfVersion1() {
        OffsetCommitRequest request = commitRequest("", -1, 5, "");
        request.topics().getFirst().partitions().getFirst().commitTimestamp(1);
        scenario.advance(RETENTION_MS);
        scenario.commit(request, 2);
        assertThat(scenario.committedOffset()).isEqualTo(5);

        scenario.advance(1_200_000);

        assertThat(scenario.committedOffset()).isEqualTo(-1);
    }

    @Test
    void honorsRetentionTimeInRequest() {
        OffsetCommitRequest request = commitRequest("", -1, 5, "").retentionTimeMs(1000);
        scenario.commit(request, 4);

        scenario.advance(1_200_000);

        assertThat(scenario.committedOffset()).isEqualTo(-1);
    }

    // Transactional commits that are loaded from the log.

    private record LoadedShard(ShardCore<GroupCoordinatorShard> shard) {
        static LoadedShard empty() {
            var settings =
                    new GroupCoordinatorSettings(
                            new ClassicGroupSettings(0, 100, 6_000, 60_000),
                            GroupScenario.consumerSettings(100, MigrationPolicy.BIDIRECTIONAL),
                            new ShareSettings(
                                    100,
                                    30_000,
                                    ShareAssignor.SIMPLE,
                                    _ -> GroupScenario.CONSUMER_TIMES),
                            new StreamsSettings(100, _ -> GroupScenario.STREAMS, null),
                            new CommittedOffsetSettings(4096, RETENTION_MS, 600_000));
            var undo = new UndoLog();
            var topics = new ScenarioTopics();
            topics.put("t", 1);
            var timers =
                    new CoordinatorTimer() {
                        @Override
                        public void schedule(TimerKey key, long delayMs) {}

                        @Override
                        public void cancel(TimerKey key) {}
                    };
            return new LoadedShard(
                    new ShardCore<>(
                            new GroupCoordinatorShard(
                                    settings,
                                    new ShardContext(
                                            undo,
                                            0,
                                            (waiting, _) -> waiting.fail(ErrorCode.NOT_COORDINATOR),
                                            _ -> {}),
                                    new ConsumerGroups.Dependencies(topics::view, topics),
                                    new ScenarioShareStates(),
                                    (_, _, _, _) -> {},
                                    () -> "x",
                                    (_, _) -> {}),
                            undo,
                            timers,
                            GroupRecordCodec.INSTANCE,
                            new ShardCore.Limits(BatchLimit.ofBytes(1_000_000), 5_000)));
        }

        void commit(long at, long producerId, long offset) {
            var partition = new TopicPartition("t", 0);
            var key =
                    new OffsetCommitKey()
                            .group("g")
                            .topic(partition.topic())
                            .partition(partition.partition());
            shard.replay(
                    at,
                    producerId,
                    CoordinatorRecord.of(key, new OffsetCommitValue().offset(offset), 3));
        }

        void end() {
            shard.loaded(0, 100, 100);
        }

        long fetched(boolean stable) {
            var group = new OffsetFetchRequestGroup().groupId("g");
            group.topics(
                    List.of(new OffsetFetchRequestTopics().name("t").partitionIndexes(List.of(0))));
            var request = new OffsetFetchRequest().requireStable(stable).groups(List.of(group));
            var fetched = new ArrayList<OffsetFetchResponse>();
            shard.execute(0, (groups, _) -> fetched.add(groups.offsets().fetch(request)));
            var topic = fetched.getFirst().groups().getFirst().topics().getFirst();
            var partition = topic.partitions().getFirst();
            return partition.errorCode() == 0
                    ? partition.committedOffset()
                    : -partition.errorCode();
        }
    }

    @Test
    void loadsOffsetsOfCommittedTransaction() {
        LoadedShard log = LoadedShard.empty();
        log.commit(0, 7, 10);
        log.shard().replayMarker(7, true);
        log.end();

        assertThat(log.fetched(true)).isEqualTo(10);
    }

    @Test
    void discardsOffsetsOfAbortedTransaction() {
        LoadedShard log = LoadedShard.empty();
        log.commit(0, -1, 3);
        log.commit(1, 7, 10);
        log.shard().replayMarker(7, false);
        log.end();

        assertThat(log.fetched(true)).isEqualTo(3);
    }

    @Test
    void offsetsOfOpenTransactionAreUnstable() {
        LoadedShard log = LoadedShard.empty();
        log.commit(0, -1, 3);
        log.commit(1, 7, 10);
        log.end();

        assertThat(log.fetched(true)).isEqualTo(-ErrorCode.UNSTABLE_OFFSET_COMMIT.code());
        assertThat(log.fetched(false)).isEqualTo(3);
    }

    @Test
    void laterNonTransactionalCommitWinsOverTransaction() {
        LoadedShard log = LoadedShard.empty();
        log.commit(0, 7, 10);
        log.commit(1, -1, 20);
        log.shard().replayMarker(7, true);
        log.end();

        assertThat(log.fetched(true)).isEqualTo(20);
    }

    private void heartbeatFor(String memberId, long ms) {
        for (long i = 0; i < ms; i += 9_000) {
            scenario.advance(9_000);
            assertThat(scenario.heartbeat(memberId, null, 1)).isEqualTo(ErrorCode.NONE);
        }
    }
}
