package dev.odradek.broker;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.QuotaSettings;
import dev.odradek.broker.security.quota.AskedQuotas;
import org.jspecify.annotations.Nullable;

/// The class of the user's that decides on quotas, if there is one.
final class NodeQuotas {
    private NodeQuotas() {}

    /// Null where the cluster's metadata says all about them.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when the class cannot be
    ///   used
    static @Nullable AskedQuotas asked(
            BrokerConfig config, NodeEnvironment environment, String clusterId) {
        if (config.get(QuotaSettings.CLIENT_QUOTA_CALLBACK_CLASS) == null) {
            return null;
        }
        return new AskedQuotas(
                environment.plugins().quotas(config, clusterId),
                environment.clock(),
                environment
                        .tasks()
                        .pool("quota", environment.threads(config).blockingHandlerWork()));
    }
}
