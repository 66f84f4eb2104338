package dev.odradek.broker.request.config;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.admin.ChangeOutcome;
import dev.odradek.broker.config.admin.ConfigChanges;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.controller.config.ConfigChange;
import dev.odradek.controller.config.ResourceChanges;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.ErrorCode;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The validation that a broker performs before it forwards a config change. It fully validates
/// changes to its own settings, because the controller does not have the broker's properties file.
/// Source: Kafka ConfigAdminManager.preprocess.
final class ConfigRequestChecks {
    private final Supplier<BrokerConfig> node;
    private final Supplier<ClusterImage> image;

    ConfigRequestChecks(Supplier<BrokerConfig> node, Supplier<ClusterImage> image) {
        this.node = node;
        this.image = image;
    }

    /// @param replaces whether all other configs of the resource are deleted
    ApiError check(ResourceChanges requested, boolean replaces) {
        if (requested.error().isFailure()) {
            return requested.error();
        }
        return switch (requested.resource().type()) {
            case TOPIC, GROUP, CLIENT_METRICS -> ApiError.NONE;
            case BROKER -> checkBroker(requested, replaces);
            case BROKER_LOGGER -> replaces ? unknown(requested.typeCode()) : ApiError.NONE;
            case UNKNOWN -> unknown(requested.typeCode());
        };
    }

    private static ApiError unknown(byte type) {
        return new ApiError(ErrorCode.INVALID_REQUEST, "Unknown resource type " + type);
    }

    private ApiError checkBroker(ResourceChanges requested, boolean replaces) {
        var changes = new ConfigChanges(node.get());
        String name = requested.name();
        Map<String, String> existing = image.get().configs().of(requested.resource());
        ChangeOutcome outcome;
        if (replaces) {
            var newConfigs = new TreeMap<String, String>();
            for (ConfigChange change : requested.changes()) {
                newConfigs.put(change.name(), requireNonNull(change.value()));
            }
            outcome = changes.replace(Scope.BROKER, name, existing, newConfigs);
        } else {
            outcome = changes.incremental(Scope.BROKER, name, existing, requested.changes());
        }
        return switch (outcome) {
            case ChangeOutcome.Accepted _ -> ApiError.NONE;
            case ChangeOutcome.Rejected rejection ->
                    new ApiError(ErrorCode.of(rejection.errorCode()), rejection.message());
        };
    }
}
