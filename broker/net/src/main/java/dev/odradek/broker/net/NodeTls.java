package dev.odradek.broker.net;

import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ListenerPlan;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.security.assembly.SecurityPlugins;
import dev.odradek.broker.security.tls.TlsCredentials;
import dev.odradek.broker.security.tls.TlsEnginePlugin;
import dev.odradek.broker.security.tls.TlsListener;
import dev.odradek.broker.security.tls.TlsSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// TLS for this node's listeners and for its connections to the listeners of other nodes. If no
/// listener uses TLS, this object is empty and no TLS class is loaded.
public final class NodeTls implements AutoCloseable {
    private static final int QUEUE_CAPACITY = 1_000;
    private static final long FILE_POLL_INTERVAL_MS = 1_000;

    private final Map<String, TlsEngines> engines = new HashMap<>();
    private final List<TlsListener> listeners = new ArrayList<>();
    private final List<TlsEnginePlugin> enginePlugins = new ArrayList<>();
    private final List<WorkerPool> handshakes = new ArrayList<>();
    private final @Nullable TaskQueue certificates;
    private final @Nullable String httpListener;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the TLS settings of a
    ///   listener would make every connection fail; the one-line message says how to fix them
    NodeTls(BrokerConfig config, NodeEnvironment environment, SecurityPlugins plugins) {
        ListenerPlan plan = config.listeners();
        String brokers = plan.interBroker();
        String controllers = plan.controllerNames().getFirst();
        var served = new ArrayList<String>();
        config.servedListeners().forEach(listener -> served.add(listener.name()));
        httpListener = httpListener(config);
        if (httpListener != null) {
            served.add(httpListener);
        }
        var names = new TreeSet<>(served);
        names.add(controllers);
        if (config.isBroker()) {
            names.add(brokers);
        }
        names.removeIf(name -> !plan.protocol(name).isTls());
        if (names.isEmpty()) {
            certificates = null;
            return;
        }
        for (String name : names) {
            // Each listener has its own handshake pool, so that a burst of client handshakes does
            // not delay the handshakes of brokers on another listener.
            WorkerPool workers =
                    environment
                            .tasks()
                            .pool(
                                    "tls-" + name.toLowerCase(Locale.ROOT),
                                    environment.threads(config).networkWork(name));
            handshakes.add(workers);
            var settings = new TlsSettings(config, name);
            if (settings.hasCustomEngineFactory()) {
                TlsEnginePlugin plugin = plugins.tlsEngines(config, settings);
                enginePlugins.add(plugin);
                engines.put(name, new TlsEngines(plugin, workers, environment.clock()));
                continue;
            }
            boolean isInterBroker = config.isBroker() && name.equals(brokers);
            var listener =
                    new TlsListener(
                            settings,
                            new TlsCredentials.Use(
                                    served.contains(name),
                                    isInterBroker || name.equals(controllers),
                                    isInterBroker),
                            environment.disk(),
                            environment.clock());
            listeners.add(listener);
            engines.put(name, new TlsEngines(listener, workers, environment.clock()));
        }
        certificates = environment.tasks().queue("certificates", QUEUE_CAPACITY);
        schedulePoll(certificates);
    }

    private void schedulePoll(TaskQueue queue) {
        var _ =
                queue.schedule(
                        FILE_POLL_INTERVAL_MS,
                        () -> {
                            listeners.forEach(TlsListener::pollFiles);
                            schedulePoll(queue);
                        });
    }

    /// Returns the same bindings, with TLS engines attached to those that use TLS.
    List<ListenerBinding> withEngines(List<ListenerBinding> bindings) {
        return bindings.stream().map(each -> each.withTls(engines.get(each.name()))).toList();
    }

    /// Returns the name of the listener whose TLS settings the HTTP port uses, or null if HTTPS is
    /// disabled.
    public static @Nullable String httpListener(BrokerConfig config) {
        String name = config.get(OwnSettings.HTTP_TLS_LISTENER);
        return name == null || config.get(OwnSettings.HTTP_PORT) < 0
                ? null
                : name.toUpperCase(Locale.ROOT);
    }

    /// Returns the TLS engines of the HTTP port, or null if HTTPS is disabled.
    public @Nullable TlsEngines http() {
        return httpListener == null ? null : engines.get(httpListener);
    }

    /// Returns the connector to the listener with this name on other nodes.
    Peers peers(NodeNetwork network, String listener) {
        TlsEngines tls = engines.get(listener);
        if (tls == null) {
            return network.peers();
        }
        if (network instanceof TlsPeers encrypting) {
            return encrypting.peers(tls);
        }
        throw new IllegalArgumentException(
                "Listener " + listener + " uses TLS, which this network does not support");
    }

    /// Validates a dynamic config update for all listeners. This reads the store files on the event
    /// loop, which is acceptable for such a rare operation.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if a listener would not
    ///   apply the update, with a one-line reason
    public void check(BrokerConfig proposed) {
        listeners.forEach(listener -> listener.check(proposed));
        enginePlugins.forEach(plugin -> plugin.check(proposed));
    }

    /// Applies a dynamic config update.
    void settings(BrokerConfig changed) {
        if (certificates != null) {
            certificates.execute(() -> {
                listeners.forEach(listener -> listener.settings(changed));
                enginePlugins.forEach(plugin -> plugin.reconfigure(changed));
            });
        }
    }

    @Override
    public void close() {
        if (certificates != null) {
            certificates.close();
        }
        handshakes.forEach(WorkerPool::close);
    }
}
