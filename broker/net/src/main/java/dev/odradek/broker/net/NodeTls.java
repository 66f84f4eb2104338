package dev.odradek.broker.net;

import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ClientSecurity;
import dev.odradek.broker.config.ListenerPlan;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.RegistryListener;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.security.CertificateEnd;
import dev.odradek.broker.security.assembly.AuthenticationSetup;
import dev.odradek.broker.security.tls.TlsCredentials;
import dev.odradek.broker.security.tls.TlsEnginePlugin;
import dev.odradek.broker.security.tls.TlsListener;
import dev.odradek.broker.security.tls.TlsSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// TLS for this node's listeners and for its connections to the listeners of other nodes. If no
/// listener uses TLS, this object is empty and no TLS class is loaded.
public final class NodeTls implements AutoCloseable {
    private static final int QUEUE_CAPACITY = 1_000;
    private static final long FILE_POLL_INTERVAL_MS = 1_000;

    private final Map<String, TlsEngines> engines = new HashMap<>();
    private final Map<String, TlsListener> listeners = new TreeMap<>();
    private final Map<String, TlsEnginePlugin> enginePlugins = new TreeMap<>();
    private final List<WorkerPool> handshakes = new ArrayList<>();
    private final @Nullable TaskQueue certificates;
    private final @Nullable String httpListener;

    /// Sets up the listeners of the properties file, the HTTP port and the connections to other
    /// nodes.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the TLS settings of a
    ///   listener would make every connection fail; the one-line message says how to fix them
    static NodeTls ofNode(BrokerConfig config, AuthenticationSetup setup) {
        return new NodeTls(config, setup, uses(config), httpListener(config));
    }

    /// Like [#ofNode], for one listener that is added at run time.
    static NodeTls ofListener(BrokerConfig config, AuthenticationSetup setup, String listener) {
        Map<String, TlsCredentials.Use> uses = uses(config);
        uses.keySet().retainAll(Set.of(listener));
        return new NodeTls(config, setup, uses, null);
    }

    /// Like [#ofNode], for connections that this node opens as a client.
    static NodeTls ofClient(ClientSecurity client, AuthenticationSetup setup) {
        Map<String, TlsCredentials.Use> uses =
                client.protocol().isTls()
                        ? Map.of(
                                ClientSecurity.LISTENER, new TlsCredentials.Use(false, true, false))
                        : Map.of();
        return new NodeTls(client.config(), setup, uses, null);
    }

    private NodeTls(
            BrokerConfig config,
            AuthenticationSetup setup,
            Map<String, TlsCredentials.Use> uses,
            @Nullable String httpListener) {
        this.httpListener = httpListener;
        if (uses.isEmpty()) {
            // A node without TLS loads none of its classes.
            certificates = null;
            return;
        }
        uses.forEach((name, use) -> open(config, setup, name, use));
        certificates = setup.environment().tasks().queue("certificates", QUEUE_CAPACITY);
        schedulePoll(certificates);
    }

    /// Returns how a node with these settings uses each TLS listener, by name.
    private static Map<String, TlsCredentials.Use> uses(BrokerConfig config) {
        ListenerPlan plan = config.listeners();
        String brokers = plan.interBroker();
        String controllers = plan.controllerNames().getFirst();
        var served = new ArrayList<String>();
        config.servedListeners().forEach(listener -> served.add(listener.name()));
        String http = httpListener(config);
        if (http != null) {
            served.add(http);
        }
        var names = new TreeSet<>(served);
        names.add(controllers);
        if (config.isBroker()) {
            names.add(brokers);
        }
        Map<String, TlsCredentials.Use> uses = new TreeMap<>();
        for (String name : names) {
            if (plan.protocol(name).isTls()) {
                boolean isInterBroker = config.isBroker() && name.equals(brokers);
                uses.put(
                        name,
                        new TlsCredentials.Use(
                                served.contains(name),
                                isInterBroker || name.equals(controllers),
                                isInterBroker));
            }
        }
        return uses;
    }

    private void open(
            BrokerConfig config, AuthenticationSetup setup, String name, TlsCredentials.Use use) {
        NodeEnvironment environment = setup.environment();
        // Each listener has its own handshake pool, so that a burst of client handshakes does not
        // delay the handshakes of brokers on another listener.
        WorkerPool workers =
                environment
                        .tasks()
                        .pool(
                                "tls-" + name.toLowerCase(Locale.ROOT),
                                setup.threads().limit(counts -> counts.networkWork(name)));
        handshakes.add(workers);
        var settings = new TlsSettings(config, name);
        if (settings.hasCustomEngineFactory()) {
            TlsEnginePlugin plugin = setup.plugins().tlsEngines(config, settings);
            enginePlugins.put(name, plugin);
            engines.put(name, new TlsEngines(plugin, workers, environment.clock()));
        } else {
            var listener = new TlsListener(settings, use, environment.disk(), environment.clock());
            listeners.put(name, listener);
            engines.put(name, new TlsEngines(listener, workers, environment.clock()));
        }
    }

    /// Returns the entries of the listeners that `config` has not removed.
    private static <T> Stream<T> inUse(Map<String, T> byListener, BrokerConfig config) {
        return uses(config).keySet().stream()
                .flatMap(name -> Stream.ofNullable(byListener.get(name)));
    }

    private void schedulePoll(TaskQueue queue) {
        var _ =
                queue.schedule(
                        FILE_POLL_INTERVAL_MS,
                        () -> {
                            listeners.values().forEach(TlsListener::pollFiles);
                            listeners.values().forEach(TlsListener::remindOfEnds);
                            schedulePoll(queue);
                        });
    }

    /// Returns the same binding, with TLS engines attached if it uses TLS.
    ListenerBinding withEngines(ListenerBinding binding) {
        return binding.withTls(engines.get(binding.name()));
    }

    /// Returns the name of the listener whose TLS settings the HTTP port uses, or null if HTTPS is
    /// disabled.
    public static @Nullable String httpListener(BrokerConfig config) {
        String name = config.get(OwnSettings.HTTP_TLS_LISTENER);
        return name == null
                        || (config.get(OwnSettings.HTTP_PORT) < 0
                                && !RegistryListener.isHttps(config))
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

    /// Validates a dynamic config update for all listeners. This reads the store files.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if a listener would not
    ///   apply the update, with a one-line reason
    void check(BrokerConfig proposed) {
        inUse(listeners, proposed).forEach(listener -> listener.check(proposed));
        inUse(enginePlugins, proposed).forEach(plugin -> plugin.check(proposed));
    }

    /// Adds the certificates of the listeners that `config` has not removed. Does not block.
    void addEnds(BrokerConfig config, List<CertificateEnd> ends) {
        if (!listeners.isEmpty()) {
            inUse(listeners, config).forEach(listener -> ends.addAll(listener.ends()));
        }
    }

    /// Applies a dynamic config update.
    void settings(BrokerConfig changed) {
        if (certificates != null) {
            // The queue of a removed listener may have just closed.
            certificates.tryExecute(() -> {
                inUse(listeners, changed).forEach(listener -> listener.settings(changed));
                inUse(enginePlugins, changed).forEach(plugin -> plugin.reconfigure(changed));
            });
        }
    }

    /// Returns a future that completes when the updates so far have been applied or have failed.
    CompletableFuture<Void> applied() {
        var done = new CompletableFuture<Void>();
        if (certificates == null || !certificates.tryExecute(() -> done.complete(null))) {
            done.complete(null);
        }
        return done;
    }

    @Override
    public void close() {
        if (certificates != null) {
            certificates.close();
        }
        handshakes.forEach(WorkerPool::close);
        engines.values().forEach(TlsEngines::release);
    }
}
