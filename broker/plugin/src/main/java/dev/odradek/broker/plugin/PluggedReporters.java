package dev.odradek.broker.plugin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.telemetry.PluggedReceivers;
import org.jspecify.annotations.Nullable;

/// The user's classes that are told of the node's metrics.
public interface PluggedReporters {
    /// Makes them, before the node takes part in anything.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when one cannot be used
    void start(BrokerConfig config);

    /// Makes and closes them as settings that were changed at run time want it, later and on a
    /// thread of their own.
    void settings(BrokerConfig changed);

    /// Those that want what clients push; null where there is none.
    @Nullable PluggedReceivers receivers();
}
