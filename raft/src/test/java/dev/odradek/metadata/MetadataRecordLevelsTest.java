package dev.odradek.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.sim.release.ReleaseProfile.Kind;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.AccessControlEntryRecord;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MetadataRecordLevelsTest {
    /// Also fails for a record or version of a new Kafka release until it has a level.
    @ParameterizedTest
    @EnumSource
    void everyReleaseReadsTheRecordsOfItsLevels(MetadataRecordType type) throws Exception {
        String name = type.newMetadataRecord().getClass().getSimpleName();
        Message message =
                Class.forName("dev.odradek.wire.metadata." + name)
                        .asSubclass(Message.class)
                        .getConstructor()
                        .newInstance();

        for (int version = message.lowestVersion();
                version <= message.highestVersion();
                version++) {
            MetadataVersion level =
                    MetadataRecordLevels.requiredBy(VersionedRecord.of(message, version));
            for (ReleaseProfile release :
                    ReleaseProfile.ableToRunAt(
                            Map.of(MetadataVersion.FEATURE_NAME, level.level()))) {
                assertThat(release.supports(Kind.RECORD, name, version))
                        .as("%s reads version %d of %s", release, version, name)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void snapshotFitsTheLevelIfTheLogDoes(MetadataVersion level) {
        var source = new RandomMetadata(level.level());
        var first = new ImageDelta(ClusterImage.EMPTY);
        source.first(level).forEach(first::replay);
        ClusterImage image = first.apply(Provenance.NONE);
        for (int i = 0; i < 200; i++) {
            VersionedRecord record = source.next(image);
            if (level.isAtLeast(MetadataRecordLevels.requiredBy(record))) {
                var delta = new ImageDelta(image);
                delta.replay(record);
                image = delta.apply(Provenance.NONE);
            }
        }
        List<VersionedRecord> snapshot = image.records().toList();

        assertThatCode(() -> MetadataRecordLevels.check(snapshot, level))
                .doesNotThrowAnyException();
    }

    @Test
    void rejectsRecordVersionAboveTheLevel() {
        var batch = List.of(VersionedRecord.of(new PartitionRecord(), 1));

        assertThatThrownBy(() -> MetadataRecordLevels.check(batch, MetadataVersion.V3_7_IV1))
                .hasMessage(
                        "Version 1 of PartitionRecord requires metadata.version 3.7-IV2, but the cluster is at 3.7-IV1");
        assertThatCode(() -> MetadataRecordLevels.check(batch, MetadataVersion.V3_7_IV2))
                .doesNotThrowAnyException();
    }

    @Test
    void rejectsNetworkAclBelowItsLevel() {
        var batch =
                List.of(VersionedRecord.of(new AccessControlEntryRecord().host("10.0.0.0/8"), 0));

        assertThatThrownBy(() -> MetadataRecordLevels.check(batch, MetadataVersion.V4_4_IV0))
                .hasMessageContaining("requires metadata.version 4.4-IV1");
    }

    @Test
    void levelSetByABatchAppliesToItsEarlierRecords() {
        var level =
                new FeatureLevelRecord()
                        .name(MetadataVersion.FEATURE_NAME)
                        .featureLevel(MetadataVersion.V3_6_IV1.level());
        var bootstrap =
                List.of(
                        VersionedRecord.of(new BeginTransactionRecord(), 0),
                        VersionedRecord.of(level, 0));

        assertThatCode(() -> MetadataRecordLevels.check(bootstrap, MetadataVersion.MINIMUM))
                .doesNotThrowAnyException();
    }
}
