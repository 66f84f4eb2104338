package dev.odradek.broker.plugin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.telemetry.ReceiverPlugins;
import org.jspecify.annotations.Nullable;

/// The metrics reporter plug-ins of a node.
public interface ReporterPlugins {
    /// Creates the reporters, before the node joins the cluster.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if a reporter cannot be
    ///   used
    void start(BrokerConfig config);

    /// Creates and closes reporters to match a dynamic config update. The work runs asynchronously
    /// on the reporters' thread.
    void reconfigure(BrokerConfig changed);

    /// Returns the reporters that receive client metrics, or null if there are none.
    @Nullable ReceiverPlugins receivers();
}
