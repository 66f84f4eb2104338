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

/// Who names the clients of each listener where that is a class of the user's.
public final class NodePrincipals implements AutoCloseable {
    /// At least this many principals can be built at once.
    private static final int WORKERS_MIN = 8;

    private final Map<String, NamedClients> named = new HashMap<>();
    private final @Nullable WorkerPool workers;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when a class cannot be
    ///   used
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

    /// Null where the node names clients itself.
    public @Nullable NamedClients clients(String listener) {
        return named.get(listener);
    }

    /// Null where the node names clients itself.
    public @Nullable PrincipalBuilder builder(String listener) {
        NamedClients clients = named.get(listener);
        return clients == null ? null : clients.builder();
    }

    /// How clients say who they are, by listener.
    ///
    /// @param logins those that log in, who are named then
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
