package dev.odradek.broker;

import static dev.odradek.wire.InternalTopics.GROUP_OFFSETS;
import static dev.odradek.wire.InternalTopics.REMOTE_LOG_METADATA;
import static dev.odradek.wire.InternalTopics.SHARE_GROUP_STATE;
import static dev.odradek.wire.InternalTopics.TRANSACTION_STATE;
import static org.apache.kafka.common.protocol.MessageUtil.toVersionPrefixedBytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.json.Json;
import dev.odradek.broker.console.decode.Decoded;
import dev.odradek.broker.console.decode.TestDecoders;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateKey;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the console's view of internal topics with records that Kafka's classes have written.
class InternalTopicDecodingTest {
    private final TestDecoders decoders = new TestDecoders();

    @AfterEach
    void close() {
        decoders.close();
    }

    private Decoded key(String topic, byte[] key) {
        return Objects.requireNonNull(decoders.begin(topic).key(key));
    }

    private Decoded value(String topic, byte @Nullable [] key, byte[] value) {
        return Objects.requireNonNull(decoders.begin(topic).value(key, value));
    }

    private Decoded value(String topic, ApiMessage key, ApiMessage value, int version) {
        return value(topic, bytes(key), toVersionPrefixedBytes((short) version, value));
    }

    private static byte[] bytes(ApiMessage key) {
        return MessageUtil.toCoordinatorTypePrefixedBytes(key);
    }

    static List<Arguments> recordTypes() {
        var types = new ArrayList<Arguments>();
        for (CoordinatorRecordType type : CoordinatorRecordType.values()) {
            types.add(Arguments.of(GROUP_OFFSETS, type.newRecordKey(), type.newRecordValue()));
        }
        types.add(
                Arguments.of(
                        TRANSACTION_STATE, new TransactionLogKey(), new TransactionLogValue()));
        types.add(
                Arguments.of(SHARE_GROUP_STATE, new ShareSnapshotKey(), new ShareSnapshotValue()));
        types.add(Arguments.of(SHARE_GROUP_STATE, new ShareUpdateKey(), new ShareUpdateValue()));
        return types;
    }

    @ParameterizedTest
    @MethodSource("recordTypes")
    void decodesEveryTypeAndVersion(String topic, ApiMessage key, ApiMessage value)
            throws Exception {
        assertHasKafkasFields(key(topic, bytes(key)), key, 0);
        for (int version = value.lowestSupportedVersion();
                version <= value.highestSupportedVersion();
                version++) {
            assertHasKafkasFields(value(topic, key, value, version), value, version);
        }
    }

    private static void assertHasKafkasFields(Decoded decoded, ApiMessage message, int version)
            throws ReflectiveOperationException {
        Object expected =
                Class.forName(message.getClass().getName() + "JsonConverter")
                        .getMethod("write", message.getClass(), short.class)
                        .invoke(null, message, (short) version);
        assertThat(decoded.format()).isEqualTo(message.getClass().getSimpleName());
        assertThat(Json.object(Objects.requireNonNull(decoded.json())))
                .containsAllEntriesOf(Json.object(expected.toString()));
    }

    @Test
    void decodesACommittedOffset() {
        var key = new OffsetCommitKey().setGroup("billing").setTopic("orders").setPartition(3);
        var value = new OffsetCommitValue().setOffset(Long.MAX_VALUE).setTopicId(Uuid.ONE_UUID);

        assertThat(key(GROUP_OFFSETS, bytes(key)).json())
                .isEqualTo("{\"group\":\"billing\",\"topic\":\"orders\",\"partition\":3}");
        assertThat(value(GROUP_OFFSETS, key, value, 4).json())
                .startsWith("{\"offset\":9223372036854775807,")
                .endsWith("\"topicId\":\"" + Uuid.ONE_UUID + "\"}");
    }

    @Test
    void decodesTheSubscriptionsAndAssignmentsOfConsumers() {
        var assignment = new Assignment(List.of(new TopicPartition("orders", 3)));
        var member =
                new GroupMetadataValue.MemberMetadata()
                        .setSubscription(
                                Utils.toArray(
                                        ConsumerProtocol.serializeSubscription(
                                                new Subscription(List.of("orders")))))
                        .setAssignment(
                                Utils.toArray(ConsumerProtocol.serializeAssignment(assignment)));
        var damaged = new GroupMetadataValue.MemberMetadata().setSubscription(new byte[] {1});
        var group = new GroupMetadataValue().setMembers(List.of(member, damaged));

        assertThat(
                        value(
                                        GROUP_OFFSETS,
                                        new GroupMetadataKey(),
                                        group.setProtocolType("consumer"),
                                        3)
                                .json())
                .contains(
                        "\"subscription\":{\"topics\":[\"orders\"]",
                        "[{\"topic\":\"orders\",\"partitions\":[3]}]",
                        "\"subscription\":\"AQ==\"");
        assertThat(
                        value(
                                        GROUP_OFFSETS,
                                        new GroupMetadataKey(),
                                        group.setProtocolType("connect"),
                                        3)
                                .json())
                .doesNotContain("orders");
    }

    @Test
    void decodesARemoteSegment() {
        var id =
                new RemoteLogSegmentId(
                        new TopicIdPartition(Uuid.ONE_UUID, 3, "orders"), Uuid.ONE_UUID);
        var segment = new RemoteLogSegmentMetadata(id, 10, 19, 0, 1, 0, 1024, Map.of(7, 10L));

        Decoded decoded =
                value(REMOTE_LOG_METADATA, null, new RemoteLogMetadataSerde().serialize(segment));

        assertThat(decoded.format()).isEqualTo("RemoteLogSegmentMetadataRecord");
        assertThat(decoded.json())
                .contains(
                        "\"name\":\"orders\"",
                        "\"endOffset\":19",
                        "[{\"leaderEpoch\":7,\"offset\":10}]");
    }

    @ParameterizedTest
    @CsvSource({
        "__consumer_offsets, 0001, 0063, does not support version 99",
        "__consumer_offsets, 0063, 0000, unknown value type 99",
        "__consumer_offsets, 0001, 000300, at byte",
        "__transaction_state, 00, 0000, no record type",
        "__remote_log_metadata, '', 020000, unknown frame version 2",
        "__remote_log_metadata, '', 016300, unknown record type 99",
        "__remote_log_metadata, '', 010063, does not support version 99"
    })
    void reportsUnknownAndDamagedValues(String topic, String key, String value, String reason) {
        assertThat(
                        value(topic, HexFormat.of().parseHex(key), HexFormat.of().parseHex(value))
                                .error())
                .contains(reason);
    }

    @Test
    void reportsAnUnknownKey() {
        assertThat(key(GROUP_OFFSETS, new byte[] {0, 99}).error())
                .endsWith("unknown record type 99");
    }
}
