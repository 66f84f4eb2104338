package dev.odradek.broker.config;

import dev.odradek.base.net.Subnet;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.setting.Voter;
import dev.odradek.broker.config.table.CleanerSettings;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Validates the constraints between the settings of a node. Source: Kafka
/// KafkaConfig.validateValues.
final class CrossChecks {
    static final String ALL_DIRS = "*";
    private static final long MIB = 1024 * 1024;
    private static final Pattern HOST = Pattern.compile("[0-9a-zA-Z\\-%._:]*");

    private final BrokerConfig config;
    private final ListenerPlan plan;
    private final Set<Integer> voterIds;

    private CrossChecks(BrokerConfig config) {
        this.config = config;
        this.plan = config.listeners();
        this.voterIds = config.voters().stream().map(Voter::id).collect(Collectors.toSet());
    }

    /// @throws InvalidSettingException with a one-line message for the first violated constraint
    static void check(BrokerConfig config) {
        var checks = new CrossChecks(config);
        checks.node();
        checks.logs();
        checks.replication();
        checks.quorum();
        checks.listeners();
        checks.connections();
        checks.http();
        SchemaRegistryChecks.check(config);
        RegistryListener.check(config);
    }

    /// Parses `host:limit` pairs, and keeps their order.
    static Map<String, Integer> ipOverrides(String text) {
        Setting<String> setting = NetworkSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES;
        var limits = new LinkedHashMap<String, Integer>();
        for (String pair : SettingType.parsePairs(text.trim())) {
            int colon = pair.lastIndexOf(':');
            String host = pair.substring(0, Math.max(colon, 0)).trim();
            try {
                int limit = Integer.parseInt(pair.substring(colon + 1).trim());
                require(
                        colon > 0 && HOST.matcher(host).matches() && limit >= 0,
                        setting,
                        text,
                        "must be host:limit pairs");
                limits.putLast(host, limit);
            } catch (NumberFormatException _) {
                require(false, setting, text, "must be host:limit pairs");
            }
        }
        return Collections.unmodifiableMap(limits);
    }

    private void node() {
        int nodeId = config.nodeId();
        int brokerId = config.get(NodeSettings.BROKER_ID);
        require(
                nodeId == brokerId,
                NodeSettings.BROKER_ID,
                brokerId,
                "must be equal to node.id=" + nodeId + ", or not set");
    }

    private void http() {
        String listener = config.get(OwnSettings.HTTP_TLS_LISTENER);
        if (listener != null) {
            SecurityProtocol protocol = plan.protocols().get(listener.toUpperCase(Locale.ROOT));
            require(
                    protocol != null && protocol.isTls(),
                    OwnSettings.HTTP_TLS_LISTENER,
                    listener,
                    "must be mapped to SSL or SASL_SSL in listener.security.protocol.map");
        }
        require(
                !config.get(OwnSettings.HTTP_CONSOLE_DELEGATION_TOKENS)
                        || DelegationTokens.secret(config) != null,
                OwnSettings.HTTP_CONSOLE_DELEGATION_TOKENS,
                true,
                "requires delegation.token.secret.key, with the same value on all nodes");
        for (String proxy : config.get(OwnSettings.HTTP_TRUSTED_PROXIES)) {
            try {
                var _ = Subnet.parse(proxy);
            } catch (IllegalArgumentException _) {
                require(
                        false,
                        OwnSettings.HTTP_TRUSTED_PROXIES,
                        proxy,
                        "must be IP addresses or CIDR blocks such as 10.0.0.0/8");
            }
        }
    }

    private void logs() {
        checkAlone(LogSettings.LOG_ROLL_MS, LogTimes.rollMs(config));
        checkAlone(LogSettings.LOG_ROLL_JITTER_MS, LogTimes.rollJitterMs(config));
        checkAlone(LogSettings.LOG_RETENTION_MS, LogTimes.retentionMs(config));
        long dedupeBytes = config.get(CleanerSettings.LOG_CLEANER_DEDUPE_BUFFER_SIZE);
        int cleaners = config.get(CleanerSettings.LOG_CLEANER_THREADS);
        require(
                cleaners == 0 || dedupeBytes / cleaners > MIB,
                CleanerSettings.LOG_CLEANER_DEDUPE_BUFFER_SIZE,
                dedupeBytes,
                "must be more than 1048576 for each of log.cleaner.threads=" + cleaners);
        if (config.isBroker()) {
            cordonedDirs();
        }
    }

    /// Checks those constraints of a setting that hold whatever the other settings are.
    ///
    /// @throws InvalidSettingException if the value violates one
    static void checkAlone(Setting<?> setting, Object value) {
        if (setting.equals(LogSettings.LOG_ROLL_MS)) {
            require((long) value >= 1, setting, value, "must be at least 1");
        } else if (setting.equals(LogSettings.LOG_ROLL_JITTER_MS)) {
            require((long) value >= 0, setting, value, "must be at least 0");
        } else if (setting.equals(LogSettings.LOG_RETENTION_MS)) {
            require(
                    (long) value != 0,
                    setting,
                    value,
                    "must be at least 1, or -1 for unlimited retention");
        } else if (setting.equals(NetworkSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES)) {
            var _ = ipOverrides((String) value);
        }
    }

    private void cordonedDirs() {
        Setting<List<String>> setting = LogSettings.CORDONED_LOG_DIRS;
        List<String> cordoned = config.get(setting);
        List<String> dirs = config.logDirNames();
        require(
                cordoned.contains(ALL_DIRS)
                        ? cordoned.size() == 1
                        : cordoned.isEmpty() || cordonsOnlyLogDirs(),
                setting,
                String.join(",", cordoned),
                "must be either * or a subset of the log directories " + String.join(",", dirs));
    }

    /// Compares absolute paths, because DescribeLogDirs reports those.
    private boolean cordonsOnlyLogDirs() {
        var dirs = config.logDirs().stream().map(dir -> dir.toAbsolutePath()).toList();
        return config.cordonedLogDirs().stream()
                .allMatch(dir -> dirs.contains(dir.toAbsolutePath()));
    }

    private void replication() {
        int waitMs = config.configured(ReplicationSettings.REPLICA_FETCH_WAIT_MAX_MS);
        int socketMs = config.configured(ReplicationSettings.REPLICA_SOCKET_TIMEOUT_MS);
        long lagMs = config.configured(ReplicationSettings.REPLICA_LAG_TIME_MAX_MS);
        require(
                waitMs <= socketMs,
                ReplicationSettings.REPLICA_SOCKET_TIMEOUT_MS,
                socketMs,
                "must be at least replica.fetch.wait.max.ms=" + waitMs);
        require(
                waitMs <= lagMs,
                ReplicationSettings.REPLICA_FETCH_WAIT_MAX_MS,
                waitMs,
                "must be at most replica.lag.time.max.ms=" + lagMs);
    }

    private void quorum() {
        require(
                !voterIds.isEmpty() || !config.bootstrapControllers().isEmpty(),
                QuorumSettings.CONTROLLER_QUORUM_VOTERS,
                "(empty)",
                "either this setting or controller.quorum.bootstrap.servers must list the"
                        + " controllers");
        if (config.isController()) {
            require(
                    voterIds.isEmpty() || voterIds.contains(config.nodeId()),
                    QuorumSettings.CONTROLLER_QUORUM_VOTERS,
                    config.voters(),
                    "must contain an entry for node.id="
                            + config.nodeId()
                            + " because process.roles includes controller");
        } else {
            require(
                    !voterIds.contains(config.nodeId()),
                    QuorumSettings.CONTROLLER_QUORUM_VOTERS,
                    config.voters(),
                    "must not contain an entry for node.id="
                            + config.nodeId()
                            + " because process.roles does not include controller");
            require(
                    !config.get(QuorumSettings.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE),
                    QuorumSettings.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE,
                    true,
                    "must be false because process.roles does not include controller");
        }
    }

    private void listeners() {
        Set<String> boundNames =
                plan.bound().stream().map(Listener::name).collect(Collectors.toSet());
        List<String> early = config.get(NodeSettings.EARLY_START_LISTENERS);
        require(
                early == null || boundNames.containsAll(early),
                NodeSettings.EARLY_START_LISTENERS,
                early == null ? "" : String.join(",", early),
                "must only contain listener names defined in " + NetworkSettings.LISTENERS);
        Setting<List<String>> controllerNames = QuorumSettings.CONTROLLER_LISTENER_NAMES;
        String shown = String.join(",", plan.controllerNames());
        if (config.isController()) {
            require(
                    boundNames.containsAll(plan.controllerNames()),
                    controllerNames,
                    shown,
                    "each name must be defined in listeners because process.roles includes"
                            + " controller");
        } else {
            require(
                    plan.boundForController().isEmpty(),
                    controllerNames,
                    shown,
                    "must not contain a name defined in listeners because process.roles does"
                            + " not include controller");
            for (String name : plan.controllerNames()) {
                require(
                        plan.protocols().containsKey(ListenerPlan.upper(name)),
                        controllerNames,
                        name,
                        "must have an entry in listener.security.protocol.map");
            }
        }
        if (config.isBroker()) {
            brokerListeners(boundNames);
        } else {
            controllerListenersOnly();
        }
        for (List<Listener> advertised :
                List.of(plan.advertisedBroker(), plan.advertisedController())) {
            for (Listener listener : advertised) {
                require(
                        !ListenerPlan.WILDCARD.equals(listener.host()),
                        NetworkSettings.ADVERTISED_LISTENERS,
                        listener,
                        "must be a routable address, not 0.0.0.0");
            }
        }
    }

    private void brokerListeners(Set<String> boundNames) {
        Set<String> advertised = new HashSet<>();
        plan.advertisedBroker().forEach(listener -> advertised.add(listener.name()));
        require(
                !advertised.isEmpty(),
                NetworkSettings.ADVERTISED_LISTENERS,
                plan.bound(),
                "must contain a listener that is not in controller.listener.names");
        require(
                advertised.contains(plan.interBroker()),
                ReplicationSettings.INTER_BROKER_LISTENER_NAME,
                plan.interBroker(),
                "must be one of " + String.join(", ", advertised));
        require(
                boundNames.containsAll(advertised),
                NetworkSettings.ADVERTISED_LISTENERS,
                String.join(",", advertised),
                "each name must be defined in listeners: " + String.join(", ", boundNames));
    }

    private void controllerListenersOnly() {
        require(
                plan.advertisedController().size() == plan.bound().size(),
                NetworkSettings.LISTENERS,
                plan.bound(),
                "must only contain the listeners in controller.listener.names because"
                        + " process.roles does not include broker");
        require(
                !config.isSet(ReplicationSettings.INTER_BROKER_LISTENER_NAME)
                        || !plan.controllerNames().contains(plan.interBroker()),
                QuorumSettings.CONTROLLER_LISTENER_NAMES,
                String.join(",", plan.controllerNames()),
                "must not contain inter.broker.listener.name=" + plan.interBroker());
    }

    private void connections() {
        long queuedBytes = config.get(NetworkSettings.QUEUED_MAX_REQUEST_BYTES);
        int requestBytes = config.get(NetworkSettings.SOCKET_REQUEST_MAX_BYTES);
        require(
                queuedBytes <= 0 || queuedBytes >= requestBytes,
                NetworkSettings.QUEUED_MAX_REQUEST_BYTES,
                queuedBytes,
                "must be at least socket.request.max.bytes=" + requestBytes);
        int perIp = config.get(NetworkSettings.MAX_CONNECTIONS_PER_IP);
        require(
                !config.maxConnectionsPerIpOverrides().isEmpty() || perIp != 0,
                NetworkSettings.MAX_CONNECTIONS_PER_IP,
                perIp,
                "may be 0 only if max.connections.per.ip.overrides is set");
        long idleMs = config.get(NetworkSettings.CONNECTIONS_MAX_IDLE_MS);
        int delayMs = config.get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS);
        require(
                idleMs < 0 || delayMs < idleMs,
                NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS,
                delayMs,
                "must be less than connections.max.idle.ms=" + idleMs);
    }

    private static void require(boolean condition, Setting<?> setting, Object value, String rule) {
        if (!condition) {
            String shown =
                    value instanceof List<?> list ? SettingType.render(list) : value.toString();
            throw new InvalidSettingException(
                    "Invalid value " + shown + " for configuration " + setting + ": " + rule);
        }
    }
}
