package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.AuthorizerSettings;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.ResourceType;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.AccessControlEntryRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandardAuthorizerTest {
    @ParameterizedTest
    @CsvSource({"V4_3_IV0, 10.0.0.0/8, 1", "V4_3_IV0, 10.0.0.1, 0", "V4_4_IV1, 10.0.0.0/8, 0"})
    void warnsAboutNetworksThatEarlierReleasesIgnore(
            MetadataVersion level, String host, int warnings) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(
                VersionedRecord.of(
                        new FeatureLevelRecord()
                                .name(MetadataVersion.FEATURE_NAME)
                                .featureLevel(level.level()),
                        0));
        delta.replay(
                VersionedRecord.of(
                        new AccessControlEntryRecord()
                                .id(new Uuid(1, 2))
                                .resourceType(ResourceType.TOPIC.code())
                                .resourceName("orders")
                                .patternType(PatternType.LITERAL.code())
                                .principal("User:ann")
                                .host(host)
                                .operation(AclOperation.READ.code())
                                .permissionType(PermissionType.ALLOW.code()),
                        0));

        try (var log = new CapturedLog(StandardAuthorizer.class.getName(), Level.WARNING)) {
            new StandardAuthorizer(new AuthorizerSettings(Set.of(), false))
                    .onImage(delta, delta.apply(Provenance.NONE));

            assertThat(log.lines()).hasSize(warnings).allMatch(line -> line.contains(host));
        }
    }
}
