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
import dev.odradek.broker.security.tls.Credentials;
import dev.odradek.broker.security.tls.PluggedEngines;
import dev.odradek.broker.security.tls.TlsListener;
import dev.odradek.broker.security.tls.TlsSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// TLS of the listeners that speak it, here and on other nodes. Without such a listener there is
/// nothing, and no class of TLS is loaded.
public final class NodeTls implements AutoCloseable {
    private static final int QUEUE_CAPACITY = 1_000;
    private static final long FILES_MS = 1_000;

    private final Map<String, TlsEngines> engines = new HashMap<>();
    private final List<TlsListener> listeners = new ArrayList<>();
    private final List<PluggedEngines> plugged = new ArrayList<>();
    private final List<WorkerPool> handshakes = new ArrayList<>();
    private final @Nullable TaskQueue certificates;
    private final @Nullable String httpListener;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when nobody could connect
    ///   to one of the listeners, with one line that says what to do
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
            // Of its own, so that many clients at once do not keep brokers waiting elsewhere.
            WorkerPool workers =
                    environment
                            .tasks()
                            .pool(
                                    "tls-" + name.toLowerCase(Locale.ROOT),
                                    environment.threads(config).networkWork(name));
            handshakes.add(workers);
            var settings = new TlsSettings(config, name);
            if (settings.hasOwnEngines()) {
                PluggedEngines own = plugins.tlsEngines(config, settings);
                plugged.add(own);
                engines.put(name, new TlsEngines(own, workers, environment.clock()));
                continue;
            }
            boolean amongBrokers = config.isBroker() && name.equals(brokers);
            var listener =
                    new TlsListener(
                            settings,
                            new Credentials.Use(
                                    served.contains(name),
                                    amongBrokers || name.equals(controllers),
                                    amongBrokers),
                            environment.disk(),
                            environment.clock());
            listeners.add(listener);
            engines.put(name, new TlsEngines(listener, workers, environment.clock()));
        }
        certificates = environment.tasks().queue("certificates", QUEUE_CAPACITY);
        lookAtFiles(certificates);
    }

    private void lookAtFiles(TaskQueue queue) {
        var _ =
                queue.schedule(
                        FILES_MS,
                        () -> {
                            listeners.forEach(TlsListener::lookAtFiles);
                            lookAtFiles(queue);
                        });
    }

    /// The same listeners, those that speak TLS with their engines.
    List<ListenerBinding> by(List<ListenerBinding> bindings) {
        return bindings.stream().map(each -> each.by(engines.get(each.name()))).toList();
    }

    /// Name of the listener whose TLS settings the HTTP port uses; null without HTTPS.
    public static @Nullable String httpListener(BrokerConfig config) {
        String name = config.get(OwnSettings.HTTP_TLS_LISTENER);
        return name == null || config.get(OwnSettings.HTTP_PORT) < 0
                ? null
                : name.toUpperCase(Locale.ROOT);
    }

    /// The engines of the HTTP port; null without HTTPS.
    public @Nullable TlsEngines http() {
        return httpListener == null ? null : engines.get(httpListener);
    }

    /// The way to the listeners of this name on other nodes.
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

    /// Refuses settings that a listener would not take over at run time. It reads the files, which
    /// is worth a moment of the event loop where somebody changes them.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException with one line that says
    ///   why
    public void check(BrokerConfig wanted) {
        listeners.forEach(listener -> listener.check(wanted));
        plugged.forEach(own -> own.check(wanted));
    }

    /// Takes over what was changed at run time.
    void settings(BrokerConfig changed) {
        if (certificates != null) {
            certificates.execute(() -> {
                listeners.forEach(listener -> listener.settings(changed));
                plugged.forEach(own -> own.settings(changed));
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
