package dev.odradek.broker.check;

import dev.odradek.broker.Installation;
import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import java.util.List;
import java.util.function.Predicate;

/// Selects the differences from Apache Kafka that matter most for a configuration.
final class Differences {
    private static final String DIFFERENCES = "reference/differences.md#";

    /// @param page the page and section of the manual, relative to `docs/`
    record Difference(Predicate<BrokerConfig> applies, String summary, String page) {}

    static final List<Difference> ALL =
            List.of(
                    new Difference(
                            _ -> true,
                            "Some metrics are missing or differ, and log messages are worded"
                                    + " differently; check your alerts",
                            "reference/metrics.md#differences-from-kafka"),
                    new Difference(
                            BrokerConfig::isBroker,
                            "Some malformed batches that Kafka accepts are rejected",
                            DIFFERENCES + "produce"),
                    new Difference(
                            BrokerConfig::isBroker,
                            "Clients that stall within a request or do not read responses are"
                                    + " disconnected sooner",
                            DIFFERENCES + "connections"),
                    new Difference(
                            config ->
                                    config.isBroker()
                                            && config.get(OwnSettings.FLUSH_WINDOW_MS) > 0,
                            "Logs are flushed in the background, so disks are written more often",
                            "operating/durability.md"),
                    new Difference(
                            BrokerConfig::isBroker,
                            "A full log directory stays online, and a stalled one hands over its"
                                    + " partitions",
                            "reference/disk-failures.md"),
                    new Difference(
                            config -> config.isBroker() && config.logDirs().size() > 1,
                            "Replica moves between log directories recover differently after a"
                                    + " restart",
                            DIFFERENCES + "replica-moves-between-log-directories"),
                    new Difference(
                            BrokerConfig::isController,
                            "A broker or active controller whose process exits is replaced at once,"
                                    + " not after a timeout",
                            DIFFERENCES + "metadata-quorum"),
                    new Difference(
                            config ->
                                    config.isSet(NetworkSettings.NUM_NETWORK_THREADS)
                                            || config.isSet(NodeSettings.NUM_IO_THREADS),
                            "num.network.threads and num.io.threads together size the event loops",
                            DIFFERENCES + "startup-and-settings"),
                    new Difference(
                            config -> config.isSet(NodeSettings.CONFIG_PROVIDERS),
                            "DescribeConfigs shows the variable of a dynamic setting, not its value",
                            DIFFERENCES + "startup-and-settings"),
                    new Difference(
                            config -> uses(config, SecurityProtocol::isTls),
                            "Key stores and trust stores are reloaded when their files change, and"
                                    + " a handshake must finish within 30 s",
                            DIFFERENCES + "authentication"),
                    new Difference(
                            config -> uses(config, SecurityProtocol::isSasl),
                            "SASL authentication must finish within 30 s, and OAUTHBEARER accepts"
                                    + " unsigned tokens only if it is configured to",
                            DIFFERENCES + "authentication"),
                    new Difference(
                            config -> !config.get(SecuritySettings.AUTHORIZER_CLASS_NAME).isEmpty(),
                            "Wildcard ACLs also apply to names that start with *, and the host of an ACL matches in any spelling, such as ::1",
                            DIFFERENCES + "authorization"));

    private Differences() {}

    private static boolean uses(BrokerConfig config, Predicate<SecurityProtocol> protocol) {
        return config.servedListeners().stream().map(Listener::protocol).anyMatch(protocol);
    }

    static void report(BrokerConfig config, Findings findings) {
        for (Difference difference : ALL) {
            if (difference.applies().test(config)) {
                findings.add(
                        Kind.DIFFERENCE,
                        Area.SETTINGS,
                        difference.summary(),
                        Installation.path("docs/" + difference.page()));
            }
        }
    }
}
