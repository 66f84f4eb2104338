package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;

import dev.odradek.base.json.Json;
import dev.odradek.broker.balancer.BalancerReport;
import dev.odradek.broker.config.table.OwnBalancerSettings;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.controller.config.ConfigChange;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.util.List;

/// Console operations for the balancer.
public final class BalancerApi {
    private final ConsoleNode node;
    private final ConsolePermissions permissions;
    private final NodeRequests requests;

    public BalancerApi(ConsoleNode node, ConsolePermissions permissions, NodeRequests requests) {
        this.node = node;
        this.permissions = permissions;
        this.requests = requests;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get(
                        "balancer",
                        (user, _) -> read(user, BalancerReport.STATUS),
                        to(DESCRIBE, CLUSTER)),
                get(
                        "balancer/plan",
                        (user, _) -> read(user, BalancerReport.PLAN),
                        to(DESCRIBE, CLUSTER)),
                post("balancer/drain", this::drain, to(ALTER_CONFIGS, CLUSTER)));
    }

    private JsonObject read(ConsoleUser user, BalancerReport report) {
        permissions.requireOnCluster(user, DESCRIBE);
        if (node.hasLostController()) {
            throw ConsoleException.of(
                    ErrorCode.BROKER_NOT_AVAILABLE,
                    "The balancer's state is unknown, because it runs on the active controller");
        }
        var response = requests.call(user, Apis.LIST_PARTITION_REASSIGNMENTS, report.request());
        try {
            var result = new JsonObject();
            result.putAll(Json.object(BalancerReport.read(response)));
            return result;
        } catch (BalancerReport.UnavailableException e) {
            throw ConsoleException.of(ErrorCode.BROKER_NOT_AVAILABLE, e.getMessage());
        }
    }

    /// Adds a broker to the drain list or, with `stop`, removes it. The controller edits the list,
    /// so concurrent changes are not lost.
    private JsonObject drain(ConsoleUser user, Input input) {
        permissions.requireOnCluster(user, ALTER_CONFIGS);
        int broker = (int) input.number("broker", 0, Integer.MAX_VALUE);
        boolean stops = input.flag("stop");
        if (!stops && node.image().broker(broker) == null) {
            throw ConsoleException.badRequest("Broker " + broker + " is not registered");
        }
        var operation = stops ? ConfigChange.Operation.SUBTRACT : ConfigChange.Operation.APPEND;
        var defaults =
                new AlterConfigsResource()
                        .resourceType(ConfigResource.Type.BROKER.code())
                        .resourceName("");
        defaults.configs()
                .add(
                        new AlterableConfig()
                                .name(OwnBalancerSettings.DRAIN.name())
                                .configOperation((byte) operation.ordinal())
                                .value(Integer.toString(broker)));
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(defaults);
        var result =
                requests.call(user, Apis.INCREMENTAL_ALTER_CONFIGS, request).responses().getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return new JsonObject().with("broker", broker);
    }
}
