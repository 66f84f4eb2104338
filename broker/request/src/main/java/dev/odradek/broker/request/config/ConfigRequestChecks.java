package dev.odradek.broker.request.config;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.admin.ChangeOutcome;
import dev.odradek.broker.config.admin.ConfigChange;
import dev.odradek.broker.config.admin.ConfigChanges;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The validation that a broker performs before it forwards a config change: each key must appear
/// once and have a value. The broker also fully validates changes to its own settings, because the
/// controller does not have the broker's properties file. Source: Kafka
/// ConfigAdminManager.preprocess.
final class ConfigRequestChecks {
    private final Supplier<BrokerConfig> node;
    private final Supplier<ClusterImage> image;

    ConfigRequestChecks(Supplier<BrokerConfig> node, Supplier<ClusterImage> image) {
        this.node = node;
        this.image = image;
    }

    /// A requested change to one key.
    ///
    /// @param operation the operation's protocol code; SET for AlterConfigs
    record RequestedChange(String name, byte operation, @Nullable String value) {}

    static ApiError duplicateResource() {
        return invalid("Each resource must appear at most once.");
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_REQUEST, message);
    }

    /// @param replaces whether all other configs of the resource are deleted
    ApiError check(byte type, String name, List<RequestedChange> requested, boolean replaces) {
        var names = new HashSet<String>();
        var withoutValue = new ArrayList<String>();
        for (RequestedChange change : requested) {
            if (!names.add(change.name())) {
                return invalid("Error due to duplicate config keys");
            }
            boolean isDeletion =
                    change.operation() == ConfigChange.Operation.DELETE.ordinal() && !replaces;
            if (change.value() == null && !isDeletion) {
                withoutValue.add(change.name());
            }
        }
        if (!withoutValue.isEmpty()) {
            return invalid("Null value not supported for : " + String.join(", ", withoutValue));
        }
        return switch (ConfigResource.Type.of(type)) {
            case TOPIC, GROUP, CLIENT_METRICS -> ApiError.NONE;
            case BROKER -> checkBroker(name, requested, replaces);
            case BROKER_LOGGER -> replaces ? unknown(type) : ApiError.NONE;
            case UNKNOWN -> unknown(type);
        };
    }

    private static ApiError unknown(byte type) {
        return invalid("Unknown resource type " + type);
    }

    private ApiError checkBroker(String name, List<RequestedChange> requested, boolean replaces) {
        var changes = new ConfigChanges(node.get());
        Map<String, String> existing =
                image.get().configs().of(new ConfigResource(ConfigResource.Type.BROKER, name));
        ChangeOutcome outcome;
        if (replaces) {
            var newConfigs = new TreeMap<String, String>();
            for (RequestedChange change : requested) {
                newConfigs.put(change.name(), String.valueOf(change.value()));
            }
            outcome = changes.replace(Scope.BROKER, name, existing, newConfigs);
        } else {
            var list = new ArrayList<ConfigChange>();
            for (RequestedChange change : requested) {
                var operation = ConfigChange.Operation.of(change.operation());
                if (operation == null) {
                    return invalid("Unknown operations type " + change.operation());
                }
                list.add(new ConfigChange(change.name(), operation, change.value()));
            }
            outcome = changes.incremental(Scope.BROKER, name, existing, list);
        }
        return switch (outcome) {
            case ChangeOutcome.Accepted _ -> ApiError.NONE;
            case ChangeOutcome.Rejected rejection ->
                    new ApiError(ErrorCode.of(rejection.errorCode()), rejection.message());
        };
    }
}
