package dev.odradek.broker.coordinator;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.coordinator.ConsumerGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupPartitionMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupRegularExpressionKey;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.coordinator.LegacyOffsetCommitKey;
import dev.odradek.wire.coordinator.OffsetCommitKey;
import dev.odradek.wire.coordinator.ShareGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.ShareGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupStatePartitionMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.ShareSnapshotKey;
import dev.odradek.wire.coordinator.ShareSnapshotValue;
import dev.odradek.wire.coordinator.ShareUpdateKey;
import dev.odradek.wire.coordinator.ShareUpdateValue;
import dev.odradek.wire.coordinator.StreamsGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.StreamsGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupTopologyKey;
import dev.odradek.wire.coordinator.TransactionLogKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The feature level from which each record of the coordinators' topics may be written. Any broker
/// may become the coordinator, and one that cannot read a record fails to load the whole partition.
///
/// Tagged fields need no level, because readers skip the tags that they do not know.
final class CoordinatorRecordLevels {
    /// A minimum level of a feature.
    record Level(String feature, int level) {
        boolean isFinalizedIn(FeaturesImage features) {
            return feature.equals(MetadataVersion.FEATURE_NAME)
                    ? features.metadataVersionOrMinimum().level() >= level
                    : features.levels().getOrDefault(feature, (short) 0) >= level;
        }
    }

    private static final Level ANY =
            new Level(MetadataVersion.FEATURE_NAME, MetadataVersion.MINIMUM.level());

    /// Kafka 3.5 added the flexible versions of the records of classic groups (KIP-915).
    private static final List<Level> CLASSIC =
            List.of(
                    ANY,
                    ANY,
                    ANY,
                    ANY,
                    new Level(MetadataVersion.FEATURE_NAME, MetadataVersion.V3_5_IV0.level()));

    private static final List<Level> TRANSACTIONS =
            List.of(ANY, new Level(Feature.TRANSACTION_VERSION.featureName(), 1));
    private static final List<Level> CONSUMER =
            List.of(new Level(Feature.GROUP_VERSION.featureName(), 1));
    private static final List<Level> SHARE =
            List.of(new Level(Feature.SHARE_VERSION.featureName(), 1));
    private static final List<Level> STREAMS =
            List.of(new Level(Feature.STREAMS_VERSION.featureName(), 1));
    private static final Level DEAD_LETTERS = new Level(Feature.SHARE_VERSION.featureName(), 2);

    /// The delivery state of a record that waits for its dead-letter topic (KIP-1191).
    private static final byte ARCHIVING = 3;

    private CoordinatorRecordLevels() {}

    /// Returns the lowest level at which the record may be written.
    ///
    /// @throws IllegalStateException if the type or version has no entry yet
    static Level requiredBy(CoordinatorRecord record) {
        List<Level> levels = levelsByVersion(record.key());
        if (record.valueVersion() >= levels.size()) {
            throw new IllegalStateException(
                    "No feature level is known for version %d of the value of %s"
                            .formatted(
                                    record.valueVersion(),
                                    record.key().getClass().getSimpleName()));
        }
        return hasArchivingRecords(record.value())
                ? DEAD_LETTERS
                : levels.get(record.valueVersion());
    }

    private static List<Level> levelsByVersion(Message key) {
        return switch (key) {
            case OffsetCommitKey _, LegacyOffsetCommitKey _, GroupMetadataKey _ -> CLASSIC;
            case TransactionLogKey _ -> TRANSACTIONS;
            case ConsumerGroupCurrentMemberAssignmentKey _,
                    ConsumerGroupMemberMetadataKey _,
                    ConsumerGroupMetadataKey _,
                    ConsumerGroupPartitionMetadataKey _,
                    ConsumerGroupRegularExpressionKey _,
                    ConsumerGroupTargetAssignmentMemberKey _,
                    ConsumerGroupTargetAssignmentMetadataKey _ ->
                    CONSUMER;
            case ShareGroupCurrentMemberAssignmentKey _,
                    ShareGroupMemberMetadataKey _,
                    ShareGroupMetadataKey _,
                    ShareGroupStatePartitionMetadataKey _,
                    ShareGroupTargetAssignmentMemberKey _,
                    ShareGroupTargetAssignmentMetadataKey _,
                    ShareSnapshotKey _,
                    ShareUpdateKey _ ->
                    SHARE;
            case StreamsGroupCurrentMemberAssignmentKey _,
                    StreamsGroupMemberMetadataKey _,
                    StreamsGroupMetadataKey _,
                    StreamsGroupTargetAssignmentMemberKey _,
                    StreamsGroupTargetAssignmentMetadataKey _,
                    StreamsGroupTopologyKey _ ->
                    STREAMS;
            default -> List.of();
        };
    }

    private static boolean hasArchivingRecords(@Nullable Message value) {
        return switch (value) {
            case ShareSnapshotValue snapshot ->
                    snapshot.stateBatches().stream()
                            .anyMatch(batch -> batch.deliveryState() == ARCHIVING);
            case ShareUpdateValue update ->
                    update.stateBatches().stream()
                            .anyMatch(batch -> batch.deliveryState() == ARCHIVING);
            case null, default -> false;
        };
    }
}
