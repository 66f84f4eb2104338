package dev.odradek.broker.config.file;

import dev.odradek.broker.config.setting.InvalidSettingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The properties of a node that is started without a properties file, to try Odradek out: a single
/// combined broker and controller that listens on this machine only.
public final class QuickStart {
    /// The address for clients.
    public static final String ADDRESS = "127.0.0.1:9092";

    private QuickStart() {}

    /// @param directory the data directory of the node
    /// @param overrides `key=value` entries that take precedence over the built-in properties
    /// @return raw values by name
    /// @throws InvalidSettingException if the directory cannot be expressed in `log.dirs` and no
    ///   override replaces it
    public static Map<String, String> properties(Path directory, List<String> overrides) {
        Map<String, String> values = new TreeMap<>();
        values.put("process.roles", "broker,controller");
        values.put("node.id", "1");
        values.put("controller.quorum.bootstrap.servers", "127.0.0.1:9093");
        values.put("listeners", "PLAINTEXT://" + ADDRESS + ",CONTROLLER://127.0.0.1:9093");
        values.put("controller.listener.names", "CONTROLLER");
        String logDirs = directory.toAbsolutePath().normalize().toString();
        values.put("log.dirs", logDirs);
        values.put("offsets.topic.replication.factor", "1");
        values.put("transaction.state.log.replication.factor", "1");
        values.put("transaction.state.log.min.isr", "1");
        values.put("share.coordinator.state.topic.replication.factor", "1");
        values.put("share.coordinator.state.topic.min.isr", "1");
        // A quick start typically runs one consumer, so there are no other members to wait for.
        values.put("group.initial.rebalance.delay.ms", "0");
        ServerProperties.override(values, overrides);
        if (logDirs.contains(",") && logDirs.equals(values.get("log.dirs"))) {
            throw new InvalidSettingException(
                    "Cannot store data in "
                            + logDirs
                            + " because log.dirs treats a comma as a separator: move Odradek to"
                            + " a directory without a comma, or choose another directory with"
                            + " --override log.dirs=<path>");
        }
        return values;
    }
}
