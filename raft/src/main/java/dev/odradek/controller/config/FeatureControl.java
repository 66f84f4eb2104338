package dev.odradek.controller.config;

import dev.odradek.controller.decision.BrokerFiles;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.Quorum;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.VersionRange;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import dev.odradek.wire.message.UpdateFeaturesResponse;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/// Handles updates of finalized feature levels. Source: Kafka 4.3.1 FeatureControlManager.
public final class FeatureControl {
    private static final byte UPGRADE = 1;
    private static final byte SAFE_DOWNGRADE = 2;
    private static final byte UNSAFE_DOWNGRADE = 3;

    private static final String KRAFT_VERSION = Feature.KRAFT_VERSION.featureName();

    /// The steps of an update, in order. All but the last wait for the quorum.
    private enum Step {
        QUERY_VOTERS,
        UPGRADE_QUORUM,
        FINALIZE
    }

    private final ControllerSettings settings;
    private final Quorum quorum;
    private final BrokerFiles files;

    /// @param quorum provides `kraft.version` and the voters
    public FeatureControl(ControllerSettings settings, Quorum quorum, BrokerFiles files) {
        this.settings = settings;
        this.quorum = quorum;
        this.files = files;
    }

    /// Finalizes either all requested levels or none.
    public Decision<UpdateFeaturesResponse> update(
            ClusterView view, ControllerContext context, UpdateFeaturesRequest request) {
        return decide(view, context, request, Step.QUERY_VOTERS);
    }

    private Decision<UpdateFeaturesResponse> decide(
            ClusterView view, ControllerContext context, UpdateFeaturesRequest request, Step step) {
        var response = new UpdateFeaturesResponse();
        var updates = new LinkedHashMap<String, UpdateFeaturesRequest.FeatureUpdateKey>();
        for (var update : request.featureUpdates()) {
            updates.put(update.feature(), update);
        }
        Map<String, Short> proposed = new HashMap<>(view.image().features().finalizedLevels());
        updates.forEach((name, update) -> proposed.put(name, update.maxVersionLevel()));
        var records = new ArrayList<VersionedRecord>();
        for (var update : updates.values()) {
            byte type = context.apiVersion() == 0 ? legacyType(update) : update.upgradeType();
            ApiError error =
                    check(
                            view,
                            update.feature(),
                            update.maxVersionLevel(),
                            type,
                            proposed,
                            records);
            if (error.isFailure()) {
                return Decision.responseOnly(errorResponse(error));
            }
        }
        var preparation = new ArrayList<VersionedRecord>();
        var elr = updates.get(Feature.ELIGIBLE_LEADER_REPLICAS_VERSION.featureName());
        if (elr != null && elr.maxVersionLevel() > 0) {
            ApiError error = ClusterMinIsr.beforeElr(view, files, preparation);
            if (error.isFailure()) {
                return Decision.responseOnly(errorResponse(error));
            }
        } else if (elr != null) {
            preparation.addAll(EligibleLeaders.clearedUnlessLeaderless(view));
        }
        var metadata = updates.get(MetadataVersion.FEATURE_NAME);
        if (step == Step.QUERY_VOTERS
                && metadata != null
                && metadata.maxVersionLevel() > view.version().level()
                && !view.version().isControllerRegistrationSupported()) {
            return after(
                    (done, _) -> queryVoters(metadata.maxVersionLevel(), done),
                    later -> decide(later, context, request, Step.UPGRADE_QUORUM));
        }
        var kraft = updates.get(KRAFT_VERSION);
        if (step != Step.FINALIZE
                && kraft != null
                && kraft.maxVersionLevel() > quorum.kraftVersion()) {
            return after(
                    (done, epoch) ->
                            quorum.upgradeKraftVersion(
                                    epoch, kraft.maxVersionLevel(), request.validateOnly(), done),
                    later -> decide(later, context, request, Step.FINALIZE));
        }
        if (context.apiVersion() <= 1) {
            for (var update : request.featureUpdates()) {
                response.results()
                        .add(
                                new UpdateFeaturesResponse.UpdatableFeatureResult()
                                        .feature(update.feature())
                                        .errorMessage(null));
            }
        }
        response.errorMessage(null);
        if (request.validateOnly()) {
            return Decision.responseOnly(response);
        }
        records.addAll(0, preparation);
        return Decision.atomic(records, response);
    }

    /// Defers the rest of an update until `action` has succeeded in the current epoch.
    private static Decision<UpdateFeaturesResponse> after(
            ObjIntConsumer<Consumer<ApiError>> action,
            Function<ClusterView, Decision<UpdateFeaturesResponse>> rest) {
        return Decision.after(
                new Decision.Prerequisite<UpdateFeaturesResponse>() {
                    @Override
                    public void run(int epoch, Consumer<Optional<UpdateFeaturesResponse>> done) {
                        action.accept(
                                error ->
                                        done.accept(
                                                error.isFailure()
                                                        ? Optional.of(errorResponse(error))
                                                        : Optional.empty()),
                                epoch);
                    }

                    @Override
                    public Function<ClusterView, Decision<UpdateFeaturesResponse>> next(
                            Function<ClusterView, Decision<UpdateFeaturesResponse>> before) {
                        return rest;
                    }
                },
                new UpdateFeaturesResponse());
    }

    /// Checks the voters of a cluster whose controllers do not register yet. A voter stops at a
    /// level that it does not know, and the level cannot be lowered again. One that is down does
    /// not block the upgrade.
    private void queryVoters(short level, Consumer<ApiError> done) {
        quorum.queryHighestLevels(
                MetadataVersion.FEATURE_NAME,
                levels ->
                        done.accept(
                                levels.entrySet().stream()
                                        .filter(voter -> voter.getValue() < level)
                                        .map(voter ->
                                                invalid(
                                                        MetadataVersion.FEATURE_NAME,
                                                        level,
                                                        "Controller %d only supports versions up to %d"
                                                                .formatted(
                                                                        voter.getKey(),
                                                                        voter.getValue())))
                                        .findFirst()
                                        .orElse(ApiError.NONE)));
    }

    private static UpdateFeaturesResponse errorResponse(ApiError error) {
        return new UpdateFeaturesResponse()
                .errorCode(error.code().code())
                .errorMessage(
                        "The update failed for all features since the following feature had an"
                                + " error: "
                                + error.message());
    }

    private static byte legacyType(UpdateFeaturesRequest.FeatureUpdateKey update) {
        return update.allowDowngrade() ? SAFE_DOWNGRADE : UPGRADE;
    }

    private ApiError check(
            ClusterView view,
            String name,
            short level,
            byte type,
            Map<String, Short> proposed,
            List<VersionedRecord> records) {
        if (type < UPGRADE || type > UNSAFE_DOWNGRADE) {
            return invalid(name, level, "The controller does not support the given upgrade type.");
        }
        boolean isKraft = name.equals(KRAFT_VERSION);
        short current =
                isKraft
                        ? quorum.kraftVersion()
                        : view.image().features().finalizedLevels().getOrDefault(name, (short) 0);
        if (level < 0) {
            return invalid(name, level, "A feature version cannot be less than 0.");
        }
        Optional<String> unsupported = unsupported(view, name, level);
        if (unsupported.isPresent()) {
            return invalid(name, level, unsupported.get());
        }
        if (level < current && type == UPGRADE) {
            return invalid(
                    name,
                    level,
                    "Can't downgrade the version of this feature without setting the upgrade type"
                            + " to either safe or unsafe downgrade.");
        }
        if (level > current && type != UPGRADE) {
            return invalid(name, level, "Can't downgrade to a newer version.");
        }
        if (name.equals(MetadataVersion.FEATURE_NAME)) {
            return checkMetadataVersion(view, level, type, records);
        }
        if (isKraft) {
            return level < current
                    ? invalid(name, level, "Can't downgrade the version of this feature.")
                    : ApiError.NONE;
        }
        Optional<String> unmet =
                Feature.named(name).flatMap(feature -> feature.unmetDependency(level, proposed));
        if (unmet.isPresent()) {
            return invalid(name, level, unmet.get());
        }
        records.add(record(name, level));
        return ApiError.NONE;
    }

    private static VersionedRecord record(String name, short level) {
        return VersionedRecord.of(new FeatureLevelRecord().name(name).featureLevel(level), 0);
    }

    private static ApiError checkMetadataVersion(
            ClusterView view, short level, byte type, List<VersionedRecord> records) {
        var current = view.version();
        var wanted = MetadataVersion.ofLevel(level);
        if (wanted.isEmpty()) {
            return new ApiError(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "Invalid metadata.version "
                            + level
                            + ". Valid versions are from "
                            + MetadataVersion.MINIMUM.level()
                            + " to "
                            + MetadataVersion.LATEST_TESTING.level()
                            + ".");
        }
        if (!wanted.get().isAtLeast(current)
                && MetadataVersion.recordsDiffer(current, wanted.get())) {
            return new ApiError(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "Unsupported metadata.version downgrade from "
                            + current.level()
                            + " to "
                            + level
                            + ". "
                            + (type == UNSAFE_DOWNGRADE
                                    ? "Unsafe metadata downgrade is not supported in this version."
                                    : "Refusing to perform the requested downgrade because it"
                                            + " might delete metadata information."));
        }
        records.add(record(MetadataVersion.FEATURE_NAME, level));
        return ApiError.NONE;
    }

    private static ApiError invalid(String name, short level, String reason) {
        return new ApiError(
                ErrorCode.INVALID_UPDATE_VERSION,
                "Invalid update version " + level + " for feature " + name + ". " + reason);
    }

    private Optional<String> unsupported(ClusterView view, String name, short level) {
        var reason =
                unsupported(
                        "Local controller " + settings.nodeId(),
                        settings.supportedFeatures(),
                        name,
                        level);
        for (var broker : view.image().brokers().values()) {
            if (reason.isEmpty()) {
                reason =
                        unsupported(
                                "Broker " + broker.id(), broker.supportedFeatures(), name, level);
            }
        }
        if (!view.version().isControllerRegistrationSupported()) {
            return reason;
        }
        for (var controller : view.image().controllers().values()) {
            if (reason.isEmpty() && controller.id() != settings.nodeId()) {
                reason =
                        unsupported(
                                "Controller " + controller.id(),
                                controller.supportedFeatures(),
                                name,
                                level);
            }
        }
        for (int voter : quorum.voterIds()) {
            if (reason.isEmpty()
                    && voter != settings.nodeId()
                    && !view.image().controllers().containsKey(voter)) {
                reason =
                        Optional.of(
                                "controller "
                                        + voter
                                        + " has not registered, and may not support this feature");
            }
        }
        return reason;
    }

    private static Optional<String> unsupported(
            String node, Map<String, VersionRange> supported, String name, short level) {
        var range = supported.getOrDefault(name, VersionRange.DISABLED);
        if (range.contains(level)) {
            return Optional.empty();
        }
        return Optional.of(
                range.max() == 0
                        ? node + " does not support this feature."
                        : node + " only supports versions " + range);
    }
}
