package dev.odradek.broker.security.acl;

import dev.odradek.wire.message.Apis;

/// The APIs that any client may call: connection setup and client telemetry.
final class ConnectionRules {
    private ConnectionRules() {}

    static void addTo(RuleTable table) {
        table.both(Apis.API_VERSIONS);
        table.both(Apis.SASL_HANDSHAKE);
        table.both(Apis.SASL_AUTHENTICATE);
        table.broker(Apis.GET_TELEMETRY_SUBSCRIPTIONS);
        table.broker(Apis.PUSH_TELEMETRY);
    }
}
