package dev.odradek.compat.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.KafkaRelease;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Some names and codes in metadata records are not tied to a feature level, in Kafka or here. This
/// is safe only because older releases replay the ones that they do not know.
@Tag("long")
class OlderReadersIT {
    /// Kafka 4.2 and later know all the codes, and drop the settings that they do not know.
    static Stream<KafkaRelease> releases() {
        return KafkaRelease.ALL.stream().filter(release -> !release.isAtLeast("4.2"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void replaysUnknownNamesAndCodes(KafkaRelease release) throws Exception {
        try (var jars = new ReleaseJars(release)) {
            for (var type :
                    List.of(
                            ConfigResource.Type.TOPIC,
                            ConfigResource.Type.BROKER,
                            ConfigResource.Type.CLIENT_METRICS,
                            ConfigResource.Type.GROUP)) {
                var config =
                        new ConfigRecord()
                                .setResourceType(type.id())
                                .setResourceName("1")
                                .setName("newer.setting")
                                .setValue("on");
                assertThat(replay(jars, "Configurations", config)).contains("newer.setting");
            }
            assertThat(replay(jars, "Acls", twoPhaseCommitAcl())).contains("User:alice");
            assertThat(replay(jars, "Cluster", brokerWithNewerFeature())).contains("newer.version");
            var disabled =
                    new FeatureLevelRecord().setName("newer.version").setFeatureLevel((short) 0);
            assertThat(replay(jars, "Features", disabled)).doesNotContain("newer.version");
        }
    }

    private static ApiMessage twoPhaseCommitAcl() {
        return new AccessControlEntryRecord()
                .setId(new Uuid(7, 7))
                .setResourceType(ResourceType.TRANSACTIONAL_ID.code())
                .setResourceName("orders")
                .setPatternType(PatternType.LITERAL.code())
                .setPrincipal("User:alice")
                .setHost("*")
                .setOperation(AclOperation.TWO_PHASE_COMMIT.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
    }

    private static ApiMessage brokerWithNewerFeature() {
        var broker = new RegisterBrokerRecord().setBrokerId(1);
        broker.features()
                .add(
                        new RegisterBrokerRecord.BrokerFeature()
                                .setName("newer.version")
                                .setMaxSupportedVersion((short) 1));
        return broker;
    }

    /// Has the release read version 0 of a record and apply it to an empty part of its image.
    ///
    /// @param part the prefix of the names of the image and delta classes
    /// @return the resulting image as text
    private static String replay(ReleaseJars jars, String part, ApiMessage record)
            throws ReflectiveOperationException {
        ByteBuffer bytes = MessageUtil.toByteBufferAccessor(record, (short) 0).buffer();
        Object readable =
                jars.load("common.protocol.ByteBufferAccessor")
                        .getConstructor(ByteBuffer.class)
                        .newInstance(bytes);
        Class<?> recordType = jars.load("common.metadata." + record.getClass().getSimpleName());
        Object read =
                recordType
                        .getConstructor(jars.load("common.protocol.Readable"), short.class)
                        .newInstance(readable, (short) 0);

        Class<?> imageType = jars.load("image." + part + "Image");
        Class<?> deltaType = jars.load("image." + part + "Delta");
        Object delta =
                deltaType
                        .getConstructor(imageType)
                        .newInstance(imageType.getField("EMPTY").get(null));
        deltaType.getMethod("replay", recordType).invoke(delta, read);
        var apply = deltaType.getDeclaredMethod("apply");
        apply.setAccessible(true);
        return apply.invoke(delta).toString();
    }
}
