package dev.odradek.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ControllerRegistrationRequest;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import dev.odradek.wire.message.UpdateFeaturesResponse;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FeatureControlTest {
    private static final short INVALID = ErrorCode.INVALID_UPDATE_VERSION.code();

    private final TestCluster cluster = TestCluster.at(MetadataVersion.V3_9_IV0).brokers(1, 2);

    private static UpdateFeaturesRequest.FeatureUpdateKey upgrade(String feature, int level) {
        return new UpdateFeaturesRequest.FeatureUpdateKey()
                .feature(feature)
                .maxVersionLevel((short) level)
                .upgradeType((byte) 1);
    }

    private UpdateFeaturesResponse update(UpdateFeaturesRequest.FeatureUpdateKey... updates) {
        var request = new UpdateFeaturesRequest();
        for (var update : updates) {
            request.featureUpdates().add(update);
        }
        return cluster.call(Apis.UPDATE_FEATURES, request);
    }

    private void registerController(int id, MetadataVersion newest) {
        var request =
                new ControllerRegistrationRequest()
                        .controllerId(id)
                        .incarnationId(new Uuid(80, id));
        request.features()
                .add(
                        new ControllerRegistrationRequest.Feature()
                                .name(MetadataVersion.FEATURE_NAME)
                                .minSupportedVersion(MetadataVersion.MINIMUM.level())
                                .maxSupportedVersion(newest.level()));
        assertThat(cluster.call(Apis.CONTROLLER_REGISTRATION, request).errorCode()).isZero();
    }

    @Test
    void doesNotInitializeTheLogWithAnUnsupportedLevel() {
        TestCluster unstable = TestCluster.at(MetadataVersion.LATEST_TESTING);

        assertThat(unstable.controller.isActive()).isFalse();
        assertThat(unstable.log.end).isEqualTo(1);
    }

    @Test
    void upgradesMetadataVersionOnlyIfAllControllersSupportIt() {
        int newest = MetadataVersion.LATEST_PRODUCTION.level();
        cluster.log.voters = Set.of(TestCluster.CONTROLLER, 10);

        assertThat(update(upgrade(MetadataVersion.FEATURE_NAME, newest)).errorMessage())
                .endsWith("controller 10 has not registered, and may not support this feature");

        registerController(10, MetadataVersion.V4_0_IV0);
        assertThat(update(upgrade(MetadataVersion.FEATURE_NAME, newest)).errorMessage())
                .contains("Controller 10 only supports versions");
        assertThat(
                        update(
                                        upgrade(
                                                MetadataVersion.FEATURE_NAME,
                                                MetadataVersion.V4_0_IV0.level()))
                                .errorCode())
                .isZero();

        registerController(10, MetadataVersion.LATEST_PRODUCTION);
        assertThat(update(upgrade(MetadataVersion.FEATURE_NAME, newest)).errorCode()).isZero();
        assertThat(cluster.image().features().metadataVersion())
                .contains(MetadataVersion.LATEST_PRODUCTION);
    }

    @Test
    void upgradesKraftVersionBeforeOtherFeatures() {
        String kraft = Feature.KRAFT_VERSION.featureName();
        int newest = MetadataVersion.LATEST_PRODUCTION.level();
        cluster.log.kraftVersion = 0;
        cluster.log.kraftUpgrade = new ApiError(ErrorCode.INVALID_UPDATE_VERSION, "not yet");

        var rejected = update(upgrade(kraft, 1), upgrade(MetadataVersion.FEATURE_NAME, newest));

        assertThat(rejected.errorCode()).isEqualTo(INVALID);
        assertThat(rejected.errorMessage()).endsWith("not yet");
        assertThat(cluster.image().features().metadataVersion()).contains(MetadataVersion.V3_9_IV0);

        cluster.log.kraftUpgrade = ApiError.NONE;
        var done = update(upgrade(kraft, 1), upgrade(MetadataVersion.FEATURE_NAME, newest));

        assertThat(done.errorCode()).isZero();
        assertThat(cluster.log.kraftVersion).isEqualTo((short) 1);
        assertThat(cluster.image().features().metadataVersion())
                .contains(MetadataVersion.LATEST_PRODUCTION);
    }

    @Test
    void rejectsKraftVersionDowngrade() {
        var lowered = upgrade(Feature.KRAFT_VERSION.featureName(), 0).upgradeType((byte) 3);

        assertThat(update(lowered).errorMessage())
                .endsWith("Can't downgrade the version of this feature.");
    }
}
