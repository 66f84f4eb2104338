package dev.odradek.controller;

import static dev.odradek.controller.ControllerApi.Callers.CLIENTS;
import static dev.odradek.controller.ControllerApi.Callers.NODES;

import dev.odradek.controller.ControllerApi.Callers;
import dev.odradek.controller.ControllerApi.Operation;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.partition.ReassignmentControl;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The table of the active controller's APIs, with the callers and the handler of each. The APIs
/// that a node serves and that a broker forwards are derived from it.
public final class ControllerApis {
    private static final Map<ApiKey, ControllerApi<?, ?>> BY_KEY = new EnumMap<>(ApiKey.class);

    static {
        register(Apis.CREATE_TOPICS, CLIENTS, (c, view, from, q) -> c.topics.create(view, from, q));
        register(
                Apis.DELETE_TOPICS,
                CLIENTS,
                (c, view, from, q) -> c.deletion.delete(view, from, q));
        register(
                Apis.CREATE_PARTITIONS,
                CLIENTS,
                (c, view, from, q) -> c.topics.createPartitions(view, from, q));
        register(
                Apis.ALTER_CONFIGS,
                CLIENTS,
                (c, view, from, q) -> c.configs.replace(view, from, q));
        register(
                Apis.INCREMENTAL_ALTER_CONFIGS,
                CLIENTS,
                (c, view, from, q) -> c.configs.alter(view, from, q));
        register(Apis.ELECT_LEADERS, CLIENTS, (c, view, _, q) -> c.elections.elect(view, q));
        register(
                Apis.ALTER_PARTITION_REASSIGNMENTS,
                CLIENTS,
                (c, view, _, q) -> c.reassignments.alter(view, q));
        register(
                Apis.LIST_PARTITION_REASSIGNMENTS,
                CLIENTS,
                (_, view, _, q) ->
                        Decision.responseOnly(ReassignmentControl.list(view.image(), q)));
        register(
                Apis.UPDATE_FEATURES,
                CLIENTS,
                (c, view, from, q) -> c.features.update(view, from, q));
        register(Apis.ALTER_CLIENT_QUOTAS, CLIENTS, (c, view, _, q) -> c.quotas.alter(view, q));
        register(
                Apis.ALTER_USER_SCRAM_CREDENTIALS,
                CLIENTS,
                (c, view, _, q) -> c.scram.alter(view, q));
        register(Apis.CREATE_ACLS, CLIENTS, (c, view, _, q) -> c.acls.create(view, q));
        register(Apis.DELETE_ACLS, CLIENTS, (c, view, _, q) -> c.acls.delete(view, q));
        register(
                Apis.CREATE_DELEGATION_TOKEN,
                CLIENTS,
                (c, view, from, q) -> c.tokens.create(view, from, q, c.wallMs.getAsLong()));
        register(
                Apis.RENEW_DELEGATION_TOKEN,
                CLIENTS,
                (c, view, from, q) -> c.tokens.renew(view, from, q, c.wallMs.getAsLong()));
        register(
                Apis.EXPIRE_DELEGATION_TOKEN,
                CLIENTS,
                (c, view, from, q) -> c.tokens.expire(view, from, q, c.wallMs.getAsLong()));
        register(
                Apis.UNREGISTER_BROKER,
                CLIENTS,
                (c, view, _, q) -> c.registrations.unregister(view, q));

        register(
                Apis.UNREGISTER_CONTROLLER,
                CLIENTS,
                (c, view, _, q) -> c.registrations.unregister(view, q));
        register(
                Apis.BROKER_REGISTRATION,
                NODES,
                (c, view, from, q) ->
                        c.registrations.register(
                                view,
                                from,
                                q,
                                c.quorum.nextAppendOffset(),
                                c.quorum.kraftVersion(),
                                c.nowMs.getAsLong()));
        register(
                Apis.BROKER_HEARTBEAT,
                NODES,
                (c, view, from, q) -> c.brokers.heartbeat(view, from, q, c.nowMs.getAsLong()));
        register(
                Apis.CONTROLLER_REGISTRATION,
                NODES,
                (c, view, _, q) -> c.registrations.register(view, q));
        register(
                Apis.ALTER_PARTITION,
                NODES,
                (c, view, from, q) -> c.partitions.alter(view, from, q));
        register(
                Apis.ASSIGN_REPLICAS_TO_DIRS,
                NODES,
                (c, view, _, q) -> c.partitions.assign(view, q));
        register(
                Apis.ALLOCATE_PRODUCER_IDS,
                NODES,
                (c, view, _, q) -> c.producerIds.allocate(view, q));
    }

    private ControllerApis() {}

    private static <Q extends Message, R extends Message> void register(
            Api<Q, R> api, Callers callers, Operation<Q, R> operation) {
        BY_KEY.put(api.key(), new ControllerApi<>(api, callers, operation));
    }

    public static Collection<ControllerApi<?, ?>> all() {
        return Collections.unmodifiableCollection(BY_KEY.values());
    }

    /// Returns the entry of an API, or null if the controller does not handle it.
    @SuppressWarnings(
            "unchecked") // Each entry is stored under the key of its own API, so the types match.
    static <Q extends Message, R extends Message> @Nullable ControllerApi<Q, R> of(Api<Q, R> api) {
        return (ControllerApi<Q, R>) BY_KEY.get(api.key());
    }
}
