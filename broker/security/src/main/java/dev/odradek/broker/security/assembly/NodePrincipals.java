package dev.odradek.broker.security.assembly;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.NamedClients;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.dispatch.RequestDispatcher;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The custom principal builders of a node's listeners.
public final class NodePrincipals implements AutoCloseable {
    /// The minimum number of principals that can be built concurrently.
    private static final int WORKERS_MIN = 8;

    private final Map<String, NamedClients> named = new HashMap<>();
    private final @Nullable WorkerPool workers;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if a builder class cannot
    ///   be used
    NodePrincipals(
            BrokerConfig config,
            NodeEnvironment environment,
            SecurityPlugins plugins,
            RequestDispatcher dispatcher) {
        int threads = Math.max(WORKERS_MIN, environment.threads(config).networkWork());
        WorkerPool pool = null;
        for (Listener listener : config.servedListeners()) {
            if (config.hasOwnPrincipals(listener.name())) {
                pool = pool == null ? environment.tasks().pool("principal", threads) : pool;
                named.put(
                        listener.name(),
                        new NamedClients(
                                plugins.principalBuilder(config, listener.name()),
                                dispatcher,
                                pool,
                                environment.clock(),
                                config.get(NetworkSettings.SOCKET_REQUEST_MAX_BYTES)));
            }
        }
        workers = pool;
    }

    /// Returns null if the listener has no custom principal builder.
    public @Nullable NamedClients clients(String listener) {
        return named.get(listener);
    }

    /// Returns null if the listener has no custom principal builder.
    public @Nullable PrincipalBuilder builder(String listener) {
        NamedClients clients = named.get(listener);
        return clients == null ? null : clients.builder();
    }

    /// Returns the authenticator factories by listener name.
    ///
    /// @param logins the SASL authenticators, which take precedence and call the principal builder
    ///   themselves
    Map<String, Authenticator.Factory> authenticators(Map<String, Authenticator.Factory> logins) {
        Map<String, Authenticator.Factory> all = new HashMap<>(named);
        all.putAll(logins);
        return all;
    }

    @Override
    public void close() {
        if (workers != null) {
            workers.close(WorkerPool.OTHERS_MS_MAX);
        }
    }
}
