package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.AuthorizerSettings;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.ResourceType;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.net.InetAddress;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandardAuthorizerTest {
    private static final MetadataVersion LEVEL = MetadataVersion.V4_4_IV1;
    private static final String USER = "User:ann";
    private static final String TOPIC = "orders";

    @ParameterizedTest
    @CsvSource({"V4_3_IV0, 10.0.0.0/8, 1", "V4_3_IV0, 10.0.0.1, 0", "V4_4_IV1, 10.0.0.0/8, 0"})
    void warnsAboutNetworksThatEarlierReleasesIgnore(
            MetadataVersion level, String host, int warnings) {
        try (var log = new CapturedLog(StandardAuthorizer.class.getName(), Level.WARNING)) {
            var _ = authorizer(level, acl(host, PermissionType.ALLOW));

            assertThat(log.lines()).hasSize(warnings).allMatch(line -> line.contains(host));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "::1, ::1, true",
        "[2001:DB8::1], 2001:db8::1, true",
        "fe80::1%absent0, fe80::1%1, true",
        "fe80:0:0:0:0:0:0:1, fe80::1%1, true",
        "fe80::%absent0/10, fe80::1, true",
        "::ffff:10.0.0.1, 10.0.0.1, true",
        "010.0.0.1, 10.0.0.1, true",
        "010.0.0.1, 8.0.0.1, false",
        "10.1, 10.0.0.1, false",
        "::1, 127.0.0.1, false",
        "localhost, 127.0.0.1, false"
    })
    void comparesHostsAsAddresses(String host, String address, boolean isMatch) {
        var allowing = authorizer(LEVEL, acl(host, PermissionType.ALLOW));
        var denying =
                authorizer(LEVEL, acl("*", PermissionType.ALLOW), acl(host, PermissionType.DENY));
        var client =
                new Client(
                        Principal.parse(USER), InetAddress.ofLiteral(address), ApiKey.FETCH, null);
        var read = new Action(AclOperation.READ, ResourceType.TOPIC, TOPIC, Action.Purpose.FILTER);

        assertThat(allowing.allows(client, read)).isEqualTo(isMatch);
        assertThat(allowing.allowsAny(client, read.operation(), read.resource()))
                .isEqualTo(isMatch);
        assertThat(denying.allows(client, read)).isEqualTo(!isMatch);
        assertThat(denying.allowsAny(client, read.operation(), read.resource()))
                .isEqualTo(!isMatch);
    }

    @ParameterizedTest
    @CsvSource({"kafka-1, DENY, 1", "kafka-1, ALLOW, 0", "::1, DENY, 0", "10/8, ALLOW, 1"})
    void warnsAboutHostsThatMatchNoClient(String host, PermissionType permission, int warnings) {
        try (var log = new CapturedLog(IndexedAcl.class.getName(), Level.WARNING)) {
            var _ = authorizer(LEVEL, acl(host, permission));

            assertThat(log.lines()).hasSize(warnings).allMatch(line -> line.contains(host));
        }
    }

    private static AclEntry acl(String host, PermissionType permission) {
        return new AclEntry(
                ResourceType.TOPIC.code(),
                TOPIC,
                PatternType.LITERAL.code(),
                USER,
                host,
                AclOperation.READ.code(),
                permission.code());
    }

    private static StandardAuthorizer authorizer(MetadataVersion level, AclEntry... stored) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(
                VersionedRecord.of(
                        new FeatureLevelRecord()
                                .name(MetadataVersion.FEATURE_NAME)
                                .featureLevel(level.level()),
                        0));
        for (int i = 0; i < stored.length; i++) {
            delta.replay(VersionedRecord.of(stored[i].toRecord(new Uuid(1, i)), 0));
        }
        var authorizer = new StandardAuthorizer(new AuthorizerSettings(Set.of(), false));
        authorizer.onImage(delta, delta.apply(Provenance.NONE));
        return authorizer;
    }
}
