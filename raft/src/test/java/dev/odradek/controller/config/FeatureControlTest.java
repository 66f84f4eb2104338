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
import dev.odradek.wire.message.UnregisterControllerRequest;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import dev.odradek.wire.message.UpdateFeaturesResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        return update(cluster, updates);
    }

    private static UpdateFeaturesResponse update(
            TestCluster cluster, UpdateFeaturesRequest.FeatureUpdateKey... updates) {
        var request = new UpdateFeaturesRequest();
        for (var update : updates) {
            request.featureUpdates().add(update);
        }
        return cluster.call(Apis.UPDATE_FEATURES, request);
    }

    private static void registerController(TestCluster cluster, int id, MetadataVersion newest) {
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

        registerController(cluster, 10, MetadataVersion.V4_0_IV0);
        assertThat(update(upgrade(MetadataVersion.FEATURE_NAME, newest)).errorMessage())
                .contains("Controller 10 only supports versions");
        assertThat(
                        update(
                                        upgrade(
                                                MetadataVersion.FEATURE_NAME,
                                                MetadataVersion.V4_0_IV0.level()))
                                .errorCode())
                .isZero();

        registerController(cluster, 10, MetadataVersion.LATEST_PRODUCTION);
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
    void dryRunReportsWhetherTheQuorumCanBeUpgraded() {
        var dryRun =
                new UpdateFeaturesRequest()
                        .validateOnly(true)
                        .featureUpdates(List.of(upgrade(Feature.KRAFT_VERSION.featureName(), 1)));
        cluster.log.kraftVersion = 0;

        assertThat(cluster.call(Apis.UPDATE_FEATURES, dryRun).errorCode()).isZero();
        assertThat(cluster.log.kraftVersion).isZero();

        cluster.log.kraftUpgrade = new ApiError(ErrorCode.INVALID_UPDATE_VERSION, "unreachable");
        assertThat(cluster.call(Apis.UPDATE_FEATURES, dryRun).errorMessage())
                .endsWith("unreachable");
    }

    @Test
    void queriesVotersThatCannotRegisterYet() {
        var old = TestCluster.at(MetadataVersion.V3_6_IV2);
        short newest = MetadataVersion.LATEST_PRODUCTION.level();
        var raised = upgrade(MetadataVersion.FEATURE_NAME, newest);

        old.log.voterLevels = Map.of(10, newest, 11, MetadataVersion.V3_6_IV2.level());
        assertThat(update(old, raised).errorMessage()).contains("Controller 11 only supports");
        assertThat(old.image().features().metadataVersion()).contains(MetadataVersion.V3_6_IV2);

        old.log.voterLevels = Map.of(10, newest, 11, newest);
        assertThat(update(old, raised).errorCode()).isZero();
    }

    @Test
    void rejectsKraftVersionDowngrade() {
        var lowered = upgrade(Feature.KRAFT_VERSION.featureName(), 0).upgradeType((byte) 3);

        assertThat(update(lowered).errorMessage())
                .endsWith("Can't downgrade the version of this feature.");
    }

    @Test
    void unregisteredControllerNoLongerBlocksUpgrades() {
        var latest = TestCluster.at(MetadataVersion.V4_4_IV2);
        registerController(latest, 10, MetadataVersion.V4_4_IV2);
        var streams = upgrade(Feature.STREAMS_VERSION.featureName(), 1);
        assertThat(update(latest, streams).errorMessage())
                .endsWith("Controller 10 does not support this feature.");

        assertThat(unregister(latest, 10)).isEqualTo(ErrorCode.NONE);

        assertThat(latest.image().controllers()).isEmpty();
        assertThat(update(latest, streams).errorCode()).isZero();
        assertThat(unregister(latest, 10)).isEqualTo(ErrorCode.CONTROLLER_ID_NOT_REGISTERED);
    }

    @Test
    void rejectsUnregistrationOfTheActiveControllerOrAtAnOlderLevel() {
        var older = TestCluster.at(MetadataVersion.V4_4_IV1);
        registerController(older, 10, MetadataVersion.V4_4_IV2);

        assertThat(unregister(older, 10)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(unregister(older, TestCluster.CONTROLLER)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(older.image().controllers()).containsOnlyKeys(10);
    }

    /// The upgrade types are 2 for a safe downgrade and 3 for an unsafe one.
    @ParameterizedTest
    @CsvSource({
        "V4_4_IV0, 30, 2, true",
        "V4_4_IV1, 31, 2, false",
        "V4_4_IV1, 31, 3, false",
        "V4_4_IV2, 32, 2, false",
        "V4_4_IV2, 32, 3, false"
    })
    void downgradesMetadataVersionOnlyIfNoRecordChanged(
            MetadataVersion from, int to, byte type, boolean isAllowed) {
        var lowered = upgrade(MetadataVersion.FEATURE_NAME, to).upgradeType(type);

        assertThat(update(TestCluster.at(from), lowered).errorCode())
                .isEqualTo(isAllowed ? 0 : INVALID);
    }

    @Test
    void rejectsUnstableMetadataVersion() {
        var unstable = upgrade(MetadataVersion.FEATURE_NAME, MetadataVersion.V4_5_IV0.level());

        assertThat(update(unstable).errorMessage()).endsWith("only supports versions 7-33");
    }

    @Test
    void shareVersionTwoNeedsNoOtherLevelAndCanBeLowered() {
        var older = TestCluster.at(MetadataVersion.V4_3_IV0);
        String share = Feature.SHARE_VERSION.featureName();

        assertThat(update(older, upgrade(share, 2)).errorCode()).isZero();
        assertThat(update(older, upgrade(share, 1).upgradeType((byte) 2)).errorCode()).isZero();
        assertThat(older.image().features().finalizedLevels()).containsEntry(share, (short) 1);
    }

    private static ErrorCode unregister(TestCluster cluster, int id) {
        var request = new UnregisterControllerRequest().controllerId(id);
        return ErrorCode.of(cluster.call(Apis.UNREGISTER_CONTROLLER, request).errorCode());
    }
}
