package dev.odradek.controller.config;

import dev.odradek.controller.config.ConfigChange.Operation;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.AlterConfigsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;

/// The changes that a request lists for one resource. Brokers and controllers both read requests
/// through this class: a client can bypass the brokers, and a Kafka controller does not check the
/// form of a request.
///
/// @param typeCode the resource type as the client sent it, which may be unknown
/// @param error why the entry is malformed, in which case `changes` must not be applied; otherwise
///   [ApiError#NONE]
public record ResourceChanges(
        byte typeCode, String name, List<ConfigChange> changes, ApiError error) {

    /// Returns one element for each resource of the request, in the same order.
    public static List<ResourceChanges> of(IncrementalAlterConfigsRequest request) {
        return rejectDuplicates(request.resources().stream().map(ResourceChanges::of).toList());
    }

    /// Returns one element for each resource of the request, in the same order. Each operation is
    /// SET.
    public static List<ResourceChanges> of(AlterConfigsRequest request) {
        return rejectDuplicates(request.resources().stream().map(ResourceChanges::of).toList());
    }

    private static ResourceChanges of(IncrementalAlterConfigsRequest.AlterConfigsResource entry) {
        var changes = new ArrayList<ConfigChange>();
        for (var config : entry.configs()) {
            Operation operation = Operation.of(config.configOperation());
            if (operation == null) {
                ApiError error =
                        invalid(
                                "Unknown config operation "
                                        + config.configOperation()
                                        + " for "
                                        + config.name());
                return new ResourceChanges(
                        entry.resourceType(), entry.resourceName(), List.of(), error);
            }
            changes.add(new ConfigChange(config.name(), operation, config.value()));
        }
        return new ResourceChanges(
                entry.resourceType(), entry.resourceName(), changes, check(changes));
    }

    private static ResourceChanges of(AlterConfigsRequest.AlterConfigsResource entry) {
        List<ConfigChange> changes =
                entry.configs().stream()
                        .map(config ->
                                new ConfigChange(config.name(), Operation.SET, config.value()))
                        .toList();
        return new ResourceChanges(
                entry.resourceType(), entry.resourceName(), changes, check(changes));
    }

    private static ApiError check(List<ConfigChange> changes) {
        var names = new HashSet<String>();
        var withoutValue = new ArrayList<String>();
        for (ConfigChange change : changes) {
            if (!names.add(change.name())) {
                return invalid("Error due to duplicate config keys");
            }
            if (change.value() == null && change.operation() != Operation.DELETE) {
                withoutValue.add(change.name());
            }
        }
        return withoutValue.isEmpty()
                ? ApiError.NONE
                : invalid("Null value not supported for : " + String.join(", ", withoutValue));
    }

    private static List<ResourceChanges> rejectDuplicates(List<ResourceChanges> all) {
        var counts = new HashMap<ConfigResource, Integer>();
        all.forEach(each -> counts.merge(each.resource(), 1, Integer::sum));
        ApiError duplicate = invalid("Each resource must appear at most once.");
        return all.stream()
                .map(each ->
                        counts.getOrDefault(each.resource(), 0) > 1
                                ? new ResourceChanges(
                                        each.typeCode, each.name, List.of(), duplicate)
                                : each)
                .toList();
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_REQUEST, message);
    }

    public ConfigResource resource() {
        return new ConfigResource(ConfigResource.Type.of(typeCode), name);
    }

    /// Returns the entry for this resource in an IncrementalAlterConfigs response.
    public IncrementalAlterConfigsResponse.AlterConfigsResourceResponse incrementalResult(
            ApiError result) {
        return new IncrementalAlterConfigsResponse.AlterConfigsResourceResponse()
                .resourceType(typeCode)
                .resourceName(name)
                .errorCode(result.code().code())
                .errorMessage(result.message());
    }

    /// Returns the entry for this resource in an AlterConfigs response.
    public AlterConfigsResponse.AlterConfigsResourceResponse replacementResult(ApiError result) {
        return new AlterConfigsResponse.AlterConfigsResourceResponse()
                .resourceType(typeCode)
                .resourceName(name)
                .errorCode(result.code().code())
                .errorMessage(result.message());
    }
}
