package dev.odradek.controller.config;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ConfigPolicy;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.AlterConfigsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.metadata.ConfigRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Handles dynamic config updates. Source: Kafka 4.3.1 ConfigurationControlManager and
/// ControllerApis.
public final class ConfigControl {
    public static final String MIN_ISR = "min.insync.replicas";
    private static final String CORDONED_DIRS = "cordoned.log.dirs";

    /// A change of one key. A null value deletes the key.
    private record Change(String key, @Nullable String value) {}

    private final ConfigPolicy policy;

    /// @param policy the final check, applied after the built-in validation
    public ConfigControl(ConfigPolicy policy) {
        this.policy = policy;
    }

    /// Handles IncrementalAlterConfigs, which sets, deletes, appends to and subtracts from
    /// individual values.
    public Decision<IncrementalAlterConfigsResponse> alter(
            ClusterView view, ControllerContext context, IncrementalAlterConfigsRequest request) {
        var response = new IncrementalAlterConfigsResponse();
        var records = new ArrayList<VersionedRecord>();
        for (ResourceChanges requested : ResourceChanges.of(request)) {
            ApiError error = checkForm(requested);
            if (!error.isFailure()) {
                error = alterOne(view, context, requested, records);
            }
            response.responses().add(requested.incrementalResult(error));
        }
        return decision(view, request.validateOnly(), records, response);
    }

    private ApiError alterOne(
            ClusterView view,
            ControllerContext context,
            ResourceChanges requested,
            List<VersionedRecord> records) {
        ConfigResource resource = requested.resource();
        var current = view.image().configs().of(resource);
        var changes = new ArrayList<Change>();
        for (ConfigChange change : requested.changes()) {
            String key = change.name();
            if (change.editsList() && !view.configs().isList(resource.type(), key)) {
                return invalid(
                        "Can't "
                                + change.operation()
                                + " to key "
                                + key
                                + " because its type is not LIST.");
            }
            String previous = current.get(key);
            if (previous == null && change.editsList()) {
                previous = view.configs().defaultValue(resource.type(), key);
            }
            changes.add(new Change(key, change.applyTo(previous)));
        }
        return check(view, context, resource, changes, List.of(), false, records);
    }

    /// Handles AlterConfigs, which replaces all values of each resource. Keys that the request
    /// omits are deleted.
    public Decision<AlterConfigsResponse> replace(
            ClusterView view, ControllerContext context, AlterConfigsRequest request) {
        var response = new AlterConfigsResponse();
        var records = new ArrayList<VersionedRecord>();
        for (ResourceChanges requested : ResourceChanges.of(request)) {
            ApiError error = checkForm(requested);
            if (!error.isFailure()) {
                error = replaceOne(view, context, requested, records);
            }
            response.responses().add(requested.replacementResult(error));
        }
        return decision(view, request.validateOnly(), records, response);
    }

    private ApiError replaceOne(
            ClusterView view,
            ControllerContext context,
            ResourceChanges requested,
            List<VersionedRecord> records) {
        ConfigResource resource = requested.resource();
        var omitted = new LinkedHashSet<>(view.image().configs().of(resource).keySet());
        var changes = new ArrayList<Change>();
        for (ConfigChange change : requested.changes()) {
            omitted.remove(change.name());
            changes.add(new Change(change.name(), change.value()));
        }
        var dropped = omitted.stream().map(key -> new Change(key, null)).toList();
        return check(view, context, resource, changes, dropped, false, records);
    }

    private static ApiError checkForm(ResourceChanges requested) {
        return switch (requested.resource().type()) {
            case TOPIC, BROKER, CLIENT_METRICS, GROUP -> requested.error();
            case UNKNOWN ->
                    new ApiError(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "Unknown resource type " + requested.typeCode() + ".");
            case BROKER_LOGGER ->
                    new ApiError(
                            ErrorCode.INVALID_REQUEST, "Unexpected resource type BROKER_LOGGER.");
        };
    }

    private static <R> Decision<R> decision(
            ClusterView view, boolean validateOnly, List<VersionedRecord> records, R response) {
        if (validateOnly) {
            return Decision.responseOnly(response);
        }
        records.addAll(EligibleLeaders.cleared(view, records));
        return Decision.atomic(records, response);
    }

    /// Checks the configs of a topic that is about to be created, and adds their records.
    public ApiError checkNewTopic(
            ClusterView view,
            ControllerContext context,
            ConfigResource topic,
            Map<String, String> configs,
            List<VersionedRecord> records) {
        var changes =
                configs.entrySet().stream().map(e -> new Change(e.getKey(), e.getValue())).toList();
        ApiError error = check(view, context, topic, changes, List.of(), true, records);
        if (!error.isFailure()) {
            records.addAll(EligibleLeaders.cleared(view, records));
        }
        return error;
    }

    private ApiError check(
            ClusterView view,
            ControllerContext context,
            ConfigResource resource,
            List<Change> changes,
            List<Change> dropped,
            boolean isNew,
            List<VersionedRecord> records) {
        var before = view.image().configs().of(resource);
        var after = new HashMap<>(before);
        var added = new ArrayList<VersionedRecord>();
        var altered = new HashMap<String, Optional<String>>();
        for (var list : List.of(changes, dropped)) {
            for (var requested : list) {
                var change = new Change(requested.key(), stored(view, resource, requested));
                ApiError error = checkChange(view, context, resource, change, before);
                if (error.isFailure()) {
                    return error;
                }
                String value = change.value();
                if (value == null) {
                    after.remove(change.key());
                } else {
                    after.put(change.key(), value);
                }
                // A broker config is written even if its value is unchanged, because the record
                // makes brokers reload the file that the value refers to, such as a keystore.
                if (!Objects.equals(before.get(change.key()), value)
                        || resource.type() == ConfigResource.Type.BROKER) {
                    added.add(record(resource, change));
                    altered.put(change.key(), Optional.ofNullable(value));
                }
            }
        }
        ApiError error =
                resource.type() == ConfigResource.Type.TOPIC
                        ? checkStages(resource.name(), before, after, isNew)
                        : ApiError.NONE;
        if (!error.isFailure()) {
            error = view.configs().validate(resource, after, before);
        }
        if (!error.isFailure() && !isNew) {
            error = checkExists(view.image(), resource);
        }
        if (!error.isFailure() && !isNew) {
            error = RetentionGuard.check(view, resource, before, after);
        }
        if (!error.isFailure()) {
            // Keys that are deleted only by omission are not passed to the policy.
            dropped.forEach(change -> altered.remove(change.key()));
            error = policy.check(resource, altered);
        }
        if (!error.isFailure()) {
            records.addAll(added);
        }
        return error;
    }

    /// Checks the topic configs in which a restore or a mirror records its progress.
    private static ApiError checkStages(
            String topic, Map<String, String> before, Map<String, String> after, boolean isNew) {
        if (!isNew
                && !TopicRestore.mayChange(
                        before.get(TopicRestore.CONFIG), after.get(TopicRestore.CONFIG))) {
            return invalid(
                    "Only odradek-restore.sh may change "
                            + TopicRestore.CONFIG
                            + ". Run it again to finish a restore.");
        }
        if (!before.containsKey(TopicMirror.CONFIG) && !after.containsKey(TopicMirror.CONFIG)) {
            return ApiError.NONE;
        }
        return isNew
                ? MirrorConfigs.checkNew(topic, after)
                : MirrorConfigs.checkChange(topic, before, after);
    }

    private static @Nullable String stored(
            ClusterView view, ConfigResource resource, Change change) {
        String value = change.value();
        return value == null ? null : view.configs().stored(resource.type(), change.key(), value);
    }

    private static ApiError checkExists(ClusterImage image, ConfigResource resource) {
        return switch (resource.type()) {
            case BROKER -> {
                if (resource.name().isEmpty()) {
                    yield ApiError.NONE;
                }
                int id = Integer.parseInt(resource.name());
                yield image.brokers().containsKey(id) || image.controllers().containsKey(id)
                        ? ApiError.NONE
                        : new ApiError(
                                ErrorCode.BROKER_ID_NOT_REGISTERED,
                                "No node with id " + id + " found.");
            }
            case TOPIC ->
                    image.topics().topic(resource.name()) == null
                            ? new ApiError(
                                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                    "The topic '" + resource.name() + "' does not exist.")
                            : ApiError.NONE;
            case CLIENT_METRICS, GROUP, UNKNOWN, BROKER_LOGGER -> ApiError.NONE;
        };
    }

    private static ApiError checkChange(
            ClusterView view,
            ControllerContext context,
            ConfigResource resource,
            Change change,
            Map<String, String> before) {
        boolean isBroker = resource.type() == ConfigResource.Type.BROKER;
        String value = change.value();
        if (isBroker && change.key().equals(MIN_ISR) && view.image().features().isElrEnabled()) {
            if (!resource.name().isEmpty()) {
                return invalid(
                        "Broker-level " + MIN_ISR + " cannot be altered while ELR is enabled.");
            }
            if (value == null) {
                return invalid(
                        "Cluster-level " + MIN_ISR + " cannot be removed while ELR is enabled.");
            }
        }
        if (isBroker && change.key().equals(CORDONED_DIRS)) {
            if (!view.version().isCordonedLogDirsSupported()) {
                return invalid(
                        "The "
                                + CORDONED_DIRS
                                + " configuration value cannot be set because it requires"
                                + " metadata.version >= "
                                + MetadataVersion.V4_3_IV0);
            }
            if (!context.isForwarded()
                    && value != null
                    && !value.isBlank()
                    && !list(before.get(CORDONED_DIRS)).containsAll(list(value))) {
                return invalid(
                        "When updating "
                                + CORDONED_DIRS
                                + " via controllers,  the new value must be a subset of the"
                                + " current configuration value.");
            }
        }
        if (value != null && !MessageWriter.fits(value)) {
            return invalid(
                    "The configuration value cannot be added because it exceeds the maximum value"
                            + " size of "
                            + MessageWriter.STRING_BYTES_MAX
                            + " bytes.");
        }
        return ApiError.NONE;
    }

    private static List<String> list(@Nullable String value) {
        return value == null
                ? List.of()
                : Arrays.stream(value.split(",", -1)).map(String::strip).toList();
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_CONFIG, message);
    }

    private static VersionedRecord record(ConfigResource resource, Change change) {
        return record(resource, change.key(), change.value());
    }

    public static VersionedRecord record(
            ConfigResource resource, String key, @Nullable String value) {
        return VersionedRecord.of(
                new ConfigRecord()
                        .resourceType(resource.type().code())
                        .resourceName(resource.name())
                        .name(key)
                        .value(value),
                0);
    }
}
