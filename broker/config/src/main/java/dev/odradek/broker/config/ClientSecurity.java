package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The security settings of a Kafka client, expressed as those of a listener, so that the code that
/// connects nodes to each other can use them.
///
/// @param config a configuration that defines nothing but the listener [#LISTENER]
/// @param mechanism the SASL mechanism, if the protocol uses one
public record ClientSecurity(BrokerConfig config, String mechanism) {
    /// The name under which [#config] holds the settings.
    public static final String LISTENER = "INTERNAL_CLIENT";

    private static final String PROTOCOL = "security.protocol";
    private static final String MECHANISM = "sasl.mechanism";
    private static final Set<String> MECHANISMS =
            Set.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "GSSAPI", "OAUTHBEARER");
    private static final String SSL = "ssl.";
    private static final String SASL = "sasl.";

    /// Returns the client settings that determine how connections are secured. They are empty if
    /// the node's settings for the listener apply unchanged.
    public static Map<String, String> overrides(
            BrokerConfig node, String listener, Map<String, String> client) {
        var overrides = new TreeMap<>(client);
        overrides.keySet().removeIf(name -> !name.startsWith(SSL) && !name.startsWith(SASL));
        SecurityProtocol protocol = protocol(node, listener, client);
        if (protocol != node.listeners().protocol(listener)) {
            overrides.put(PROTOCOL, protocol.name());
        }
        return overrides;
    }

    private static SecurityProtocol protocol(
            BrokerConfig node, String listener, Map<String, String> client) {
        String name = client.get(PROTOCOL);
        SecurityProtocol protocol =
                name == null
                        ? node.listeners().protocol(listener)
                        : SecurityProtocol.of(name.trim());
        if (protocol == null) {
            throw InvalidSettingException.of(
                    PROTOCOL,
                    String.valueOf(name),
                    "must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
        }
        return protocol;
    }

    /// Takes the `ssl.*` settings from the client if it has any, and otherwise from the node's
    /// listener; likewise the `sasl.*` settings. Mixing them could pair one keystore with the
    /// password of another.
    ///
    /// @throws InvalidSettingException if a value is invalid
    public static ClientSecurity of(
            BrokerConfig node, String listener, Map<String, String> client) {
        Map<String, String> properties = defineListener(protocol(node, listener, client));
        String providers = node.get(SecuritySettings.SECURITY_PROVIDERS);
        if (providers != null) {
            properties.put(SecuritySettings.SECURITY_PROVIDERS.name(), providers);
        }
        boolean hasSasl = has(client, SASL);
        String mechanism =
                hasSasl
                        ? client.getOrDefault(MECHANISM, "GSSAPI").trim()
                        : node.getForListener(
                                listener, SaslSettings.SASL_MECHANISM_INTER_BROKER_PROTOCOL);
        String own = BrokerConfig.listenerPrefix(LISTENER);
        String ofNode = BrokerConfig.listenerPrefix(listener);
        String ofMechanism = mechanism.toLowerCase(Locale.ROOT) + ".";
        if (has(client, SSL)) {
            copy(client, SSL, SSL, properties);
        } else {
            copy(node.fileValues(), SSL, SSL, properties);
            copy(node.fileValues(), ofNode + SSL, SSL, properties);
        }
        if (hasSasl) {
            copy(client, SASL, SASL, properties);
            copy(client, SASL, own + ofMechanism + SASL, properties);
        } else {
            copy(node.fileValues(), SASL, SASL, properties);
            copy(node.fileValues(), ofNode + SASL, SASL, properties);
            copy(node.fileValues(), ofNode + ofMechanism, own + ofMechanism, properties);
        }
        return new ClientSecurity(BrokerConfig.ofTool(properties), mechanism);
    }

    /// Reads the settings of a client that runs outside a node.
    ///
    /// @throws InvalidSettingException if a value is invalid
    public static ClientSecurity of(Map<String, String> client) {
        return of(plaintextNode(), LISTENER, client);
    }

    /// Whether a client has TLS or SASL settings, but no protocol that would use them.
    public static boolean lacksProtocol(Map<String, String> client) {
        return !client.containsKey(PROTOCOL) && (has(client, SSL) || has(client, SASL));
    }

    /// Reports missing keys in a client's terms. Later errors would name a listener's settings.
    ///
    /// @throws InvalidSettingException if SASL lacks a setting, or its mechanism is misspelled
    public static void requireComplete(Map<String, String> client) {
        if (!client.getOrDefault(PROTOCOL, "").strip().matches("(?i)SASL.*")) {
            return;
        }
        String mechanism = client.getOrDefault(MECHANISM, "").strip();
        String upperCase = mechanism.toUpperCase(Locale.ROOT);
        if (MECHANISMS.contains(upperCase) && !mechanism.equals(upperCase)) {
            throw InvalidSettingException.of(
                    MECHANISM, mechanism, "is case-sensitive; use " + upperCase);
        }
        String jaas = client.get("sasl.jaas.config");
        if (jaas == null && System.getProperty("java.security.auth.login.config") == null) {
            throw new InvalidSettingException("sasl.jaas.config is not set, but SASL needs it");
        }
        if (jaas != null && jaas.contains("org.apache.kafka.") && !client.containsKey(MECHANISM)) {
            throw new InvalidSettingException(
                    "sasl.mechanism is not set, and its default, GSSAPI, does not match sasl.jaas.config");
        }
    }

    /// Returns the default settings, for a process that is not a node.
    public static BrokerConfig plaintextNode() {
        return BrokerConfig.ofTool(defineListener(SecurityProtocol.PLAINTEXT));
    }

    private static Map<String, String> defineListener(SecurityProtocol protocol) {
        var properties = new TreeMap<String, String>();
        // Every configuration needs a role and a quorum. These are never used.
        properties.put(NodeSettings.PROCESS_ROLES.name(), "broker");
        properties.put(NodeSettings.NODE_ID.name(), "0");
        properties.put(QuorumSettings.CONTROLLER_LISTENER_NAMES.name(), "CONTROLLER");
        properties.put(
                QuorumSettings.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS.name(), "unused.invalid:9093");
        properties.put(
                NetworkSettings.LISTENER_SECURITY_PROTOCOL_MAP.name(),
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT," + LISTENER + ":" + protocol);
        return properties;
    }

    private static boolean has(Map<String, String> settings, String prefix) {
        return settings.keySet().stream().anyMatch(name -> name.startsWith(prefix));
    }

    /// Copies the settings whose names start with `prefix`, and replaces that prefix.
    private static void copy(
            Map<String, String> source,
            String prefix,
            String replacement,
            Map<String, String> target) {
        source.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                target.put(replacement + name.substring(prefix.length()), value);
            }
        });
    }

    public SecurityProtocol protocol() {
        return config.listeners().protocol(LISTENER);
    }
}
