package dev.odradek.broker.security.sasl;

import dev.odradek.broker.config.BrokerConfig;
import java.util.HashMap;
import java.util.Map;

/// The configuration of a node whose `CLIENTS` listener uses SASL, for both clients and other
/// brokers.
public final class SaslNode {
    public static final String LISTENER = "CLIENTS";
    public static final String PREFIX = "listener.name.clients.";
    public static final String OAUTH_PREFIX = PREFIX + "oauthbearer.";
    public static final String OAUTH_PACKAGE = "org.apache.kafka.common.security.oauthbearer.";
    public static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private SaslNode() {}

    public static BrokerConfig config(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("process.roles", "broker,controller");
        all.put("node.id", "1");
        all.put("controller.quorum.voters", "1@localhost:9093");
        all.put("listeners", "CLIENTS://localhost:9092,CONTROLLER://localhost:9093");
        all.put("inter.broker.listener.name", LISTENER);
        all.put("controller.listener.names", "CONTROLLER");
        all.put("listener.security.protocol.map", "CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        return BrokerConfig.of(all);
    }
}
