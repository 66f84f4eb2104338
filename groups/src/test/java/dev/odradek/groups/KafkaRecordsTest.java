package dev.odradek.groups;

import static dev.odradek.groups.GroupScenario.INITIAL_DELAY_MS;
import static dev.odradek.groups.GroupScenario.bytes;
import static dev.odradek.groups.GroupScenario.commitRequest;
import static dev.odradek.groups.GroupScenario.joinRequest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.consumer.KafkaShard;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.classic.ClassicGroupMember;
import org.apache.kafka.coordinator.group.classic.ClassicGroupState;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

/// Verifies that records have the same bytes as those that Kafka's group coordinator writes for the
/// same state.
class KafkaRecordsTest {
    private final GroupScenario scenario = new GroupScenario();

    private static void assertSame(
            CoordinatorRecord ours,
            org.apache.kafka.coordinator.common.runtime.CoordinatorRecord expected) {
        var serde = new GroupCoordinatorRecordSerde();
        EncodedRecord encoded = GroupRecordCodec.INSTANCE.encode(ours);
        assertThat(encoded.key()).isEqualTo(serde.serializeKey(expected));
        assertThat(encoded.value()).isEqualTo(serde.serializeValue(expected));
    }

    private static OffsetAndMetadata offset(long nowMs, OptionalLong expiresAtMs, int epoch) {
        return new OffsetAndMetadata(
                17,
                epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch),
                "so far",
                nowMs,
                expiresAtMs,
                KafkaShard.toKafka(ScenarioTopics.id("t")));
    }

    @Test
    void offsetCommitMatchesKafka() {
        var request = commitRequest("", -1, 17, "so far");
        request.topics().getFirst().partitions().getFirst().committedLeaderEpoch(3);
        scenario.commit(request, 10);

        assertSame(
                scenario.log().getFirst(),
                GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
                        "g", "t", 0, offset(scenario.nowMs(), OptionalLong.empty(), 3)));
    }

    @Test
    void offsetCommitWithExpiryMatchesKafka() {
        scenario.commit(commitRequest("", -1, 17, "so far").retentionTimeMs(5000), 3);

        assertSame(
                scenario.log().getFirst(),
                GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
                        "g",
                        "t",
                        0,
                        offset(scenario.nowMs(), OptionalLong.of(scenario.nowMs() + 5000), -1)));
    }

    @Test
    void tombstonesMatchKafka() {
        scenario.commit(commitRequest("", -1, 17, ""), 9);
        scenario.delete("g");

        assertSame(
                scenario.log().get(1),
                GroupCoordinatorRecordHelpers.newOffsetCommitTombstoneRecord("g", "t", 0));
        assertSame(
                scenario.log().get(2),
                GroupCoordinatorRecordHelpers.newGroupMetadataTombstoneRecord("g"));
    }

    @Test
    void emptyGroupMetadataMatchesKafka() {
        scenario.join("");

        var group = kafkaGroup(ClassicGroupState.EMPTY, 0, Optional.empty(), Optional.empty());
        assertSame(
                scenario.log().getFirst(),
                GroupCoordinatorRecordHelpers.newEmptyGroupMetadataRecord(group));
    }

    @Test
    void groupMetadataWithAssignmentMatchesKafka() {
        var join = scenario.join(joinRequest("", "one"), 9);
        scenario.advance(INITIAL_DELAY_MS);
        String memberId = join.get().memberId();
        scenario.sync(memberId, 1, memberId, "A");

        var group =
                kafkaGroup(
                        ClassicGroupState.COMPLETING_REBALANCE,
                        1,
                        Optional.of("consumer"),
                        Optional.of("range"));
        var protocols = new JoinGroupRequestProtocolCollection();
        protocols.add(
                new JoinGroupRequestProtocol().setName("range").setMetadata(bytes("about range")));
        group.add(
                new ClassicGroupMember(
                        memberId,
                        Optional.of("one"),
                        "client",
                        "/127.0.0.1",
                        GroupScenario.REBALANCE_MS,
                        GroupScenario.SESSION_MS,
                        "consumer",
                        protocols));
        assertSame(
                scenario.log().getLast(),
                GroupCoordinatorRecordHelpers.newGroupMetadataRecord(
                        group, Map.of(memberId, bytes("A"))));
    }

    /// A consumer group written by Kafka keeps its member until the session expires.
    @Test
    void loadsConsumerGroupWrittenByKafka() {
        var serde = new GroupCoordinatorRecordSerde();
        var metadata = GroupCoordinatorRecordHelpers.newConsumerGroupEpochRecord("g", 4, 0);
        var member =
                org.apache.kafka.coordinator.common.runtime.CoordinatorRecord.record(
                        new ConsumerGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
                        new ApiMessageAndVersion(
                                new ConsumerGroupMemberMetadataValue()
                                        .setSubscribedTopicNames(List.of("t"))
                                        .setClassicMemberMetadata(null),
                                (short) 0));
        var loaded = new GroupScenario(100, List.of(read(serde, metadata), read(serde, member)));

        assertThat(loaded.list(List.of(), List.of("consumer"))).hasSize(1);
        assertThat(loaded.describe().errorMessage()).isEqualTo("Group g is not a classic group.");
        assertThat(loaded.heartbeat("m", null, 4)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(loaded.commit(commitRequest("", -1, 17, ""), 9).failure())
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(loaded.delete("g")).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        assertThat(loaded.log()).hasSize(2);

        loaded.advance(GroupScenario.CONSUMER_TIMES.sessionTimeoutMs());
        assertThat(loaded.list(List.of("empty"), List.of("consumer"))).hasSize(1);
    }

    @Test
    void emptyConsumerGroupAcceptsCommitsAndCanBeDeleted() {
        var serde = new GroupCoordinatorRecordSerde();
        var metadata = GroupCoordinatorRecordHelpers.newConsumerGroupEpochRecord("g", 4, 0);
        var loaded = new GroupScenario(100, List.of(read(serde, metadata)));

        loaded.commit(commitRequest("", -1, 17, ""), 9).get();
        assertThat(loaded.committedOffset()).isEqualTo(17);
        assertThat(loaded.list(List.of("empty"), List.of("consumer"))).hasSize(1);
        assertThat(loaded.delete("g")).isEqualTo(ErrorCode.NONE);

        assertThat(loaded.failover().list(List.of(), List.of())).isEmpty();
        assertSame(
                loaded.log().getLast(),
                GroupCoordinatorRecordHelpers.newConsumerGroupEpochTombstoneRecord("g"));
    }

    @Test
    void shareGroupRejectsClassicMember() {
        var serde = new GroupCoordinatorRecordSerde();
        var share = GroupCoordinatorRecordHelpers.newShareGroupEpochRecord("g", 4, 0);
        var loaded = new GroupScenario(100, List.of(read(serde, share)));

        assertThat(ErrorCode.of(loaded.join("").get().errorCode()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(loaded.commit(commitRequest("", -1, 17, ""), 9).failure())
                .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(loaded.list(List.of(), List.of("share"))).hasSize(1);
        assertThat(loaded.list(List.of(), List.of("classic"))).isEmpty();
        assertThat(loaded.log()).hasSize(1);
    }

    private static CoordinatorRecord read(
            GroupCoordinatorRecordSerde serde,
            org.apache.kafka.coordinator.common.runtime.CoordinatorRecord record) {
        var read =
                GroupRecordCodec.INSTANCE.decode(
                        Unpooled.wrappedBuffer(ByteBuffer.wrap(serde.serializeKey(record))),
                        Unpooled.wrappedBuffer(ByteBuffer.wrap(serde.serializeValue(record))));
        if (read == null) {
            throw new AssertionError("Unknown record type");
        }
        return read;
    }

    private ClassicGroup kafkaGroup(
            ClassicGroupState state,
            int generation,
            Optional<String> protocolType,
            Optional<String> protocolName) {
        return new ClassicGroup(
                new LogContext(),
                "g",
                state,
                Time.SYSTEM,
                generation,
                protocolType,
                protocolName,
                Optional.empty(),
                Optional.of(scenario.nowMs()));
    }
}
