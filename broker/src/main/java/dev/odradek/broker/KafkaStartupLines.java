package dev.odradek.broker;

import dev.odradek.base.text.LogNames;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the lines of Kafka's startup that test fixtures and scripts wait for. Their wording and the
/// name of their logger are an interface.
final class KafkaStartupLines {
    private static final Logger log = LoggerFactory.getLogger(LogNames.STARTUP);

    private KafkaStartupLines() {}

    /// Called once the node serves requests, so that a client may connect after any of the lines.
    ///
    /// @param nowMs in epoch ms
    static void log(BrokerConfig config, Server server, long nowMs) {
        // Fixtures match parts of lines, so these messages share one to keep the output short.
        var line = new StringBuilder();
        if (config.isBroker()) {
            line.append(
                    "[BrokerServer id="
                            + config.nodeId()
                            + "] Transition from STARTING to STARTED. ");
        }
        for (Listener listener : server.initialListeners()) {
            if (!config.isBroker() || !config.listeners().isController(listener)) {
                String host = Objects.requireNonNullElse(listener.host(), "0.0.0.0");
                int port = listener.port() == 0 ? server.port(listener.name()) : listener.port();
                line.append("Awaiting socket connections on " + host + ":" + port + ". ");
            }
        }
        log.info("{}Kafka startTimeMs: {}", line, nowMs);
        log.info("[KafkaRaftServer nodeId={}] Kafka Server started", config.nodeId());
    }
}
