package dev.odradek.broker.request.security;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.table.QuotaSettings;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.assembly.SecurityPlugins;
import dev.odradek.broker.security.quota.ClientQuotas;
import dev.odradek.broker.security.quota.QuotaCallbackCache;
import dev.odradek.broker.security.quota.QuotaGauges;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The client quotas of a node, from the cluster's metadata or from a custom quota callback.
public final class QuotasPart implements NodePart {
    private final Clock clock;
    private final ClientQuotas quotas;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the callback cannot be
    ///   used
    public QuotasPart(NodeContext node, Authorization authorization, SecurityPlugins plugins) {
        this.clock = node.clock();
        this.quotas =
                new ClientQuotas(
                        clock, node.config(), authorization, callback(node, plugins), clientsMax());
    }

    private static @Nullable QuotaCallbackCache callback(
            NodeContext node, SecurityPlugins plugins) {
        if (node.config().get(QuotaSettings.CLIENT_QUOTA_CALLBACK_CLASS) == null) {
            return null;
        }
        return new QuotaCallbackCache(
                plugins.quotas(node.config(), node.clusterId()),
                node.clock(),
                node.tasks().pool("quota", node.threads(ThreadCounts::blockingHandlerWork)),
                clientsMax());
    }

    public ClientQuotas quotas() {
        return quotas;
    }

    /// Wraps the channel to the controller in this process with a [QuotaController], if there is a
    /// custom quota callback.
    public ControllerChannel guard(ControllerChannel controller) {
        return quotas.hasCallback() ? new QuotaController(controller, quotas) : controller;
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        return List.of(quotas::onImage);
    }

    @Override
    public void addMetrics(Metrics metrics) {
        QuotaGauges.add(metrics, quotas, clock);
    }

    @Override
    public void close(Shutdown shutdown) {
        quotas.close();
    }

    private static int clientsMax() {
        return ClientQuotas.clientsMax(Runtime.getRuntime().maxMemory());
    }
}
