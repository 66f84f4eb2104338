package dev.odradek.broker.audit;

import static dev.odradek.broker.audit.ChangeSet.fields;

import dev.odradek.broker.audit.ChangeSet.Key;
import dev.odradek.broker.config.LoggableValue;
import dev.odradek.controller.config.ConfigChange.Operation;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.json.JsonText;
import dev.odradek.wire.message.AlterClientQuotasRequest;
import dev.odradek.wire.message.AlterClientQuotasResponse;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.AlterConfigsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The [readers][AuditedApis] of the requests that change configs and quotas. Each config is a
/// change of its own, so that none is truncated away, however many a resource has.
final class ConfigAudit {
    private ConfigAudit() {}

    static Consumer<AlterConfigsResponse> replaceConfigs(
            AlterConfigsRequest request, ChangeSet changes) {
        for (var resource : request.resources()) {
            var key = new Key(resource.resourceName(), resource.resourceType());
            // The request deletes every config that it does not name.
            changes.add(key, () -> resource(key).with("operation", "REPLACE_ALL"));
            for (var config : resource.configs()) {
                changes.add(key, () -> config(key, Operation.SET, config.name(), config.value()));
            }
        }
        return response -> {
            for (var result : response.responses()) {
                changes.result(
                        new Key(result.resourceName(), result.resourceType()), result.errorCode());
            }
        };
    }

    static Consumer<IncrementalAlterConfigsResponse> alterConfigs(
            IncrementalAlterConfigsRequest request, ChangeSet changes) {
        request.resources().forEach(resource -> add(resource, changes));
        return response -> {
            for (var result : response.responses()) {
                changes.result(
                        new Key(result.resourceName(), result.resourceType()), result.errorCode());
            }
        };
    }

    static void addLogLevels(IncrementalAlterConfigsRequest request, ChangeSet changes) {
        for (var resource : request.resources()) {
            if (resource.resourceType() == ConfigResource.Type.BROKER_LOGGER.code()) {
                add(resource, changes);
            }
        }
    }

    private static void add(
            IncrementalAlterConfigsRequest.AlterConfigsResource resource, ChangeSet changes) {
        var key = new Key(resource.resourceName(), resource.resourceType());
        for (var config : resource.configs()) {
            Operation operation = Operation.of(config.configOperation());
            changes.add(key, () -> config(key, operation, config.name(), config.value()));
        }
    }

    private static JsonObject resource(Key key) {
        return fields("resourceType", ConfigResource.Type.of((byte) key.number()))
                .with("name", key.name());
    }

    private static JsonObject config(
            Key key, @Nullable Operation operation, String name, @Nullable String value) {
        JsonObject fields = resource(key).with("operation", operation).with("config", name);
        return operation == Operation.DELETE
                ? fields
                : fields.with("value", LoggableValue.of((int) key.number(), name, value));
    }

    static Consumer<AlterClientQuotasResponse> alterQuotas(
            AlterClientQuotasRequest request, ChangeSet changes) {
        for (var entry : request.entries()) {
            var entity = new TreeMap<String, @Nullable String>();
            entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
            Key key = Key.of(JsonText.of(entity));
            for (var quota : entry.ops()) {
                changes.add(
                        key,
                        () ->
                                fields("entity", entity)
                                        .with("quota", quota.key())
                                        .with("value", quota.remove() ? null : quota.value()));
            }
        }
        return response -> {
            for (var result : response.entries()) {
                var entity = new TreeMap<String, @Nullable String>();
                result.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
                changes.result(Key.of(JsonText.of(entity)), result.errorCode());
            }
        };
    }
}
