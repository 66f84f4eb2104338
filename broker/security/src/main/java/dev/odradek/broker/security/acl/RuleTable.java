package dev.odradek.broker.security.acl;

import static dev.odradek.broker.dispatch.ListenerRole.BROKER;
import static dev.odradek.broker.dispatch.ListenerRole.CONTROLLER;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Collects the rules of each API, for brokers and for controllers. An API that is added without
/// rules is open to every client.
final class RuleTable {
    private final Map<ApiKey, List<? extends Rule<?, ?>>> broker = new EnumMap<>(ApiKey.class);
    private final Map<ApiKey, List<? extends Rule<?, ?>>> controller = new EnumMap<>(ApiKey.class);

    /// Adds an API that brokers handle.
    @SafeVarargs
    @SuppressWarnings("varargs")
    final <Q extends Message, R extends Message> void broker(Api<Q, R> api, Rule<Q, R>... rules) {
        add(BROKER, api, List.of(rules));
    }

    /// Adds an API that controllers handle, whether or not brokers forward it.
    @SafeVarargs
    @SuppressWarnings("varargs")
    final <Q extends Message, R extends Message> void controller(
            Api<Q, R> api, Rule<Q, R>... rules) {
        add(CONTROLLER, api, List.of(rules));
    }

    /// Adds an API that brokers and controllers handle alike.
    @SafeVarargs
    @SuppressWarnings("varargs")
    final <Q extends Message, R extends Message> void both(Api<Q, R> api, Rule<Q, R>... rules) {
        broker(api, rules);
        controller(api, rules);
    }

    /// The rules for the listeners of a role, by API.
    Map<ApiKey, List<? extends Rule<?, ?>>> rows(ListenerRole role) {
        return role == BROKER ? broker : controller;
    }

    private void add(ListenerRole role, Api<?, ?> api, List<? extends Rule<?, ?>> rules) {
        if (rows(role).putIfAbsent(api.key(), rules) != null) {
            throw new IllegalStateException("Duplicate rules for " + api + " on " + role);
        }
    }
}
