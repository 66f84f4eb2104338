package dev.odradek.broker.security.assembly;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.dispatch.PrincipalBuilderAuthenticators;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The custom principal builders of a node's listeners.
public final class NodePrincipals implements AutoCloseable {
    /// The minimum number of principals that can be built concurrently.
    private static final int MIN_WORKERS = 8;

    private final Map<String, PrincipalBuilderAuthenticators> named = new HashMap<>();
    private final @Nullable WorkerPool workers;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if a builder class cannot
    ///   be used
    NodePrincipals(AuthenticationSetup setup, BrokerConfig config, List<Listener> listeners) {
        NodeEnvironment environment = setup.environment();
        IntSupplier threads =
                setup.threads().limit(counts -> Math.max(MIN_WORKERS, counts.networkWork()));
        WorkerPool pool = null;
        for (Listener listener : listeners) {
            if (config.hasCustomPrincipalBuilder(listener.name())) {
                pool = pool == null ? environment.tasks().pool("principal", threads) : pool;
                named.put(
                        listener.name(),
                        new PrincipalBuilderAuthenticators(
                                setup.plugins().principalBuilder(config, listener.name()),
                                setup.dispatcher(),
                                pool,
                                environment.clock(),
                                config.get(NetworkSettings.SOCKET_REQUEST_MAX_BYTES)));
            }
        }
        workers = pool;
    }

    /// Returns null if the listener has no custom principal builder.
    public @Nullable PrincipalBuilderAuthenticators clients(String listener) {
        return named.get(listener);
    }

    /// Returns null if the listener has no custom principal builder.
    public @Nullable PrincipalBuilder builder(String listener) {
        PrincipalBuilderAuthenticators clients = named.get(listener);
        return clients == null ? null : clients.builder();
    }

    /// Returns the authenticator factories by listener name.
    ///
    /// @param saslAuthenticators the SASL authenticators, which take precedence and call the
    ///   principal builder themselves
    Map<String, Authenticator.Factory> authenticators(
            Map<String, Authenticator.Factory> saslAuthenticators) {
        Map<String, Authenticator.Factory> all = new HashMap<>(named);
        all.putAll(saslAuthenticators);
        return all;
    }

    @Override
    public void close() {
        if (workers != null) {
            workers.close(WorkerPool.CLOSE_TIMEOUT_MS);
        }
    }
}
