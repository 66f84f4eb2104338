package dev.odradek.broker.security.acl;

import static dev.odradek.broker.dispatch.ListenerRole.CONTROLLER;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// The permissions that each API requires, collected from the per-area classes such as [TopicRules]
/// and [GroupRules]. A request that a broker forwards is checked by the controller, with the
/// client's principal and address.
///
/// Source: Kafka 4.3.1 KafkaApis, ControllerApis, AclApis, AuthHelper.
final class Rules {
    private static final RuleTable TABLE = new RuleTable();

    static {
        ConnectionRules.addTo(TABLE);
        RecordRules.addTo(TABLE);
        TopicRules.addTo(TABLE);
        TopicDeletionRules.addTo(TABLE);
        ConfigRules.addTo(TABLE);
        FindCoordinatorRules.addTo(TABLE);
        GroupRules.addTo(TABLE);
        OffsetRules.addTo(TABLE);
        ConsumerGroupRules.addTo(TABLE);
        ShareGroupRules.addTo(TABLE);
        StreamsGroupRules.addTo(TABLE);
        TransactionRules.addTo(TABLE);
        TokenRules.addTo(TABLE);
        ClusterRules.addTo(TABLE);
    }

    private Rules() {}

    /// All rules for the listeners of a role, by API.
    static Map<ApiKey, List<? extends Rule<?, ?>>> all(ListenerRole role) {
        return Collections.unmodifiableMap(TABLE.rows(role));
    }

    /// The rules of an API for the listeners of a role. Empty on a broker that only forwards the
    /// request.
    ///
    /// @throws IllegalStateException if the API is not in the table, so that a forgotten API is
    ///   never open to every client
    @SuppressWarnings("unchecked") // RuleTable accepts only rules of the API's types
    static <Q extends Message, R extends Message> List<Rule<Q, R>> of(
            ListenerRole role, Api<Q, R> api) {
        List<? extends Rule<?, ?>> rules = TABLE.rows(role).get(api.key());
        if (rules == null && !TABLE.rows(CONTROLLER).containsKey(api.key())) {
            throw new IllegalStateException(
                    "No authorization rules are defined for " + api + " on " + role);
        }
        return rules == null ? List.of() : (List<Rule<Q, R>>) rules;
    }
}
