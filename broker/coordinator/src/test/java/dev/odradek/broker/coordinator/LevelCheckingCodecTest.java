package dev.odradek.broker.coordinator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.coordinator.CoordinatorRecordLevels.Level;
import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.sim.release.ReleaseProfile.Kind;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.ConsumerGroupMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupMetadataValue;
import dev.odradek.wire.coordinator.ShareSnapshotKey;
import dev.odradek.wire.coordinator.ShareSnapshotValue;
import dev.odradek.wire.coordinator.ShareUpdateKey;
import dev.odradek.wire.coordinator.ShareUpdateValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class LevelCheckingCodecTest {
    private static final CoordinatorRecord CONSUMER_GROUP =
            CoordinatorRecord.of(
                    new ConsumerGroupMetadataKey(), new ConsumerGroupMetadataValue(), 0);
    private static final CoordinatorRecord ITS_TOMBSTONE =
            CoordinatorRecord.tombstone(CONSUMER_GROUP.key());

    private final LevelCheckingCodec atKafka39 =
            new LevelCheckingCodec(
                    GroupRecordCodec.INSTANCE,
                    () -> TestFeatures.formattedAt(MetadataVersion.V3_9_IV0));

    static Stream<String> valueNames() {
        return ReleaseProfile.REFERENCE.ranges(Kind.RECORD).keySet().stream()
                .filter(name -> name.endsWith("Value"));
    }

    /// Also fails for a record or version of a new Kafka release until it has a level.
    @ParameterizedTest
    @MethodSource("valueNames")
    void everyReleaseReadsTheRecordsOfItsLevels(String name) throws Exception {
        Message key = create(name.replace("Value", "Key"));
        Message value = create(name);

        for (int version = value.lowestVersion(); version <= value.highestVersion(); version++) {
            Level level =
                    CoordinatorRecordLevels.requiredBy(CoordinatorRecord.of(key, value, version));
            for (ReleaseProfile release :
                    ReleaseProfile.ableToRunAt(Map.of(level.feature(), (short) level.level()))) {
                assertThat(release.supports(Kind.RECORD, name, version))
                        .as("%s reads version %d of %s", release, version, name)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"ConsumerGroup, group.version", "Share, share.version", "Streams, streams.version"})
    void everyRecordOfAGroupTypeRequiresItsFeature(String prefix, String feature) throws Exception {
        for (String name : valueNames().filter(each -> each.startsWith(prefix)).toList()) {
            var record = CoordinatorRecord.tombstone(create(name.replace("Value", "Key")));

            assertThat(CoordinatorRecordLevels.requiredBy(record))
                    .as(name)
                    .isEqualTo(new Level(feature, 1));
        }
    }

    @Test
    void metadataVersionIsFinalizedFromItsOwnLevelOn() {
        FeaturesImage features = TestFeatures.formattedAt(MetadataVersion.V3_9_IV0);
        int level = MetadataVersion.V3_9_IV0.level();

        assertThat(new Level(MetadataVersion.FEATURE_NAME, level).isFinalizedIn(features)).isTrue();
        assertThat(new Level(MetadataVersion.FEATURE_NAME, level + 1).isFinalizedIn(features))
                .isFalse();
    }

    @Test
    void valueVersionWithoutALevelIsABug() {
        var record =
                CoordinatorRecord.of(
                        new ConsumerGroupMetadataKey(), new ConsumerGroupMetadataValue(), 1);

        assertThatThrownBy(() -> CoordinatorRecordLevels.requiredBy(record))
                .hasMessageStartingWith("No feature level is known for version 1");
    }

    @Test
    void archivingStateRequiresDeadLetterTopics() {
        var snapshot =
                new ShareSnapshotValue()
                        .stateBatches(
                                List.of(
                                        new ShareSnapshotValue.StateBatch()
                                                .deliveryState((byte) 3)));
        var update =
                new ShareUpdateValue()
                        .stateBatches(
                                List.of(new ShareUpdateValue.StateBatch().deliveryState((byte) 3)));

        assertThat(
                        List.of(
                                CoordinatorRecord.of(new ShareSnapshotKey(), snapshot, 0),
                                CoordinatorRecord.of(new ShareUpdateKey(), update, 0)))
                .map(CoordinatorRecordLevels::requiredBy)
                .containsOnly(new Level("share.version", 2));
    }

    @Test
    void rejectsRecordAndTombstoneOfDisabledFeature() {
        for (CoordinatorRecord record : List.of(CONSUMER_GROUP, ITS_TOMBSTONE)) {
            assertThatThrownBy(() -> atKafka39.encode(record))
                    .hasMessage(
                            "the record for a ConsumerGroupMetadataKey requires group.version=1");
        }
    }

    @Test
    void groupOfDisabledFeatureCanBeDeleted() {
        EncodedRecord stored = GroupRecordCodec.INSTANCE.encode(CONSUMER_GROUP);
        atKafka39.decode(
                Unpooled.wrappedBuffer(stored.key()),
                Unpooled.wrappedBuffer(requireNonNull(stored.value())));

        assertThat(atKafka39.encode(ITS_TOMBSTONE).key()).isEqualTo(stored.key());
    }

    @Test
    void requestThatArrivesBeforeTheUpgradeWritesNothingAndCanBeRetried() {
        var clock = new SimClock();
        var tasks = new SimTasks(clock, new Random(1));
        var topicId = new Uuid(7, 7);
        CoordinatorRuntime<?> shares = TestShares.open(clock, tasks, topicId).runtime();
        var log = new MemoryLog(0, 0);
        log.features(TestFeatures.formattedAt(MetadataVersion.V4_1_IV1));
        shares.onTopicPartitionCount(1);
        shares.onElection(log);
        tasks.runDue();
        var topic =
                new InitializeShareGroupStateRequest.InitializeStateData()
                        .topicId(topicId)
                        .partitions(List.of(new InitializeShareGroupStateRequest.PartitionData()));
        var request = new InitializeShareGroupStateRequest().groupId("g").topics(List.of(topic));
        List<ErrorCode> errors = new ArrayList<>();
        Runnable send =
                () -> {
                    shares.submitLocal(
                            Apis.INITIALIZE_SHARE_GROUP_STATE,
                            0,
                            request,
                            response ->
                                    errors.add(
                                            ErrorCode.of(
                                                    response.results()
                                                            .getFirst()
                                                            .partitions()
                                                            .getFirst()
                                                            .errorCode())));
                    tasks.runDue();
                };

        send.run();
        assertThat(log.logEndOffset()).isZero();
        log.features(TestFeatures.latest());
        send.run();

        assertThat(errors).containsExactly(ErrorCode.COORDINATOR_NOT_AVAILABLE, ErrorCode.NONE);
        assertThat(log.logEndOffset()).isOne();
    }

    private static Message create(String name) throws ReflectiveOperationException {
        return Class.forName("dev.odradek.wire.coordinator." + name)
                .asSubclass(Message.class)
                .getConstructor()
                .newInstance();
    }
}
