package dev.odradek.broker.net;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.ListenerPlan;
import dev.odradek.broker.config.ListenerUpdate;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.security.CertificateEnd;
import dev.odradek.broker.security.assembly.AuthenticationSetup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds, moves and removes broker listeners as dynamic updates of `listeners` require; see
/// [ListenerUpdate]. An update is applied completely or not at all, so after a failure the previous
/// listeners keep serving.
///
/// Listeners of the properties file keep the TLS and authentication components from startup. Every
/// other listener has a [ListenerSecurity].
///
/// Thread-safe. Updates are applied on a worker, because they read files and may wait for DNS or a
/// KDC. This object's monitor is held meanwhile, so that validation cannot occupy a port that an
/// update is about to bind.
public final class DynamicListeners {
    private static final Logger log = LoggerFactory.getLogger(DynamicListeners.class);

    private final BrokerConfig file;
    private final NodeNetwork network;
    private final NodeTls fileTls;
    private final AuthenticationSetup setup;
    private final WorkerPool worker;
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);
    private final Map<String, ListenerSecurity> security = new ConcurrentHashMap<>();
    private volatile List<Listener> running;
    private volatile List<Listener> advertised;
    private volatile List<Listener> storedAtStartup = List.of();
    private volatile BrokerConfig latest;
    private volatile CompletableFuture<Void> applied = CompletableFuture.completedFuture(null);
    private volatile Runnable onAdvertisedChange = () -> {};
    private volatile boolean isStarting = true;
    private volatile boolean isStopped;

    DynamicListeners(
            BrokerConfig file, NodeNetwork network, NodeTls fileTls, AuthenticationSetup setup) {
        this.file = file;
        this.network = network;
        this.fileTls = fileTls;
        this.setup = setup;
        this.worker = setup.environment().tasks().pool("listener-update", 1);
        this.running = file.listeners().boundForBroker();
        this.advertised = file.listeners().advertisedBroker();
        this.latest = file;
    }

    /// Returns the listeners to register with the controller: `advertised.listeners`, or the
    /// running broker listeners if that is not set.
    public List<Listener> advertised() {
        return advertised;
    }

    /// Returns the ends of the certificates of all listeners, including those of the properties
    /// file. Does not block.
    public List<CertificateEnd> certificateEnds() {
        var ends = new ArrayList<CertificateEnd>();
        fileTls.addEnds(latest, ends);
        security.values().forEach(listener -> listener.tls().addEnds(latest, ends));
        return ends;
    }

    /// Sets the callback that runs on the worker when [#advertised] has changed.
    public void onAdvertisedChange(Runnable callback) {
        onAdvertisedChange = callback;
    }

    /// Completes when the updates received so far have been applied or have failed, including those
    /// of the TLS settings of all listeners.
    public CompletableFuture<Void> applied() {
        return applied.thenCompose(_ ->
                CompletableFuture.allOf(
                        Stream.concat(
                                        Stream.of(fileTls),
                                        security.values().stream().map(ListenerSecurity::tls))
                                .map(NodeTls::applied)
                                .toArray(CompletableFuture<?>[]::new)));
    }

    /// Called before the broker serves clients. From then on, advertised listeners do not move.
    public void endStartup() {
        isStarting = false;
    }

    /// Validates an update by setting up its new listeners and trying their ports. May block.
    ///
    /// @throws InvalidSettingException if the update would fail
    void check(BrokerConfig proposed) {
        Set<String> names = ListenerPlan.names(proposed.listeners().bound());
        security.forEach((name, listener) -> {
            if (names.contains(name)) {
                listener.tls().check(proposed);
            }
        });
        // A stored value that cannot be applied must not block updates of other settings.
        if (!proposed.listeners().bound().equals(latest.listeners().bound())
                && network instanceof NetworkServer server) {
            tryUpdate(server, proposed);
        }
    }

    private synchronized void tryUpdate(NetworkServer server, BrokerConfig proposed) {
        // This includes the moves that wait for the next restart.
        var update = ListenerUpdate.of(file.listeners(), running, proposed.listeners(), true);
        try {
            server.checkListeners(update.removed(), bindings(proposed, update).toList());
        } catch (BindFailedException e) {
            throw new InvalidSettingException("Cannot update listeners: " + e.getMessage());
        }
        for (Listener listener : update.added()) {
            if (needsSecurity(listener)) {
                ListenerSecurity.open(setup, proposed, listener).close();
            }
        }
    }

    /// Applies a dynamic config update, and retries an earlier one that failed. Called on the
    /// metadata queue.
    void settings(BrokerConfig changed) {
        latest = changed;
        if (isStarting) {
            storedAtStartup = changed.listeners().bound();
        }
        boolean isUnchanged =
                applied.isDone()
                        && changed.listeners().bound().equals(file.listeners().bound())
                        && running.equals(file.listeners().boundForBroker());
        if (!isUnchanged && network instanceof NetworkServer server) {
            var done = new CompletableFuture<Void>();
            applied = done;
            worker.tryExecute(() -> {
                try {
                    apply(server, latest);
                } finally {
                    done.complete(null);
                }
            });
        }
    }

    private synchronized void apply(NetworkServer server, BrokerConfig config) {
        security.values().forEach(listener -> listener.tls().settings(config));
        var update = ListenerUpdate.of(file.listeners(), running, config.listeners(), isStarting);
        update.warnings()
                .forEach(warning ->
                        warnOnce.warn(
                                "A dynamic update of listeners was not applied as set: "
                                        + config.redact(warning)));
        if (update.isEmpty() || isStopped) {
            return;
        }
        Map<String, ListenerSecurity> opened = new HashMap<>();
        try {
            for (Listener listener : update.added()) {
                if (needsSecurity(listener)) {
                    opened.put(listener.name(), ListenerSecurity.open(setup, config, listener));
                }
            }
            List<ListenerBinding> bindings =
                    bindings(config, update).map(each -> withTls(each, opened)).toList();
            server.replaceListeners(update.removed(), bindings, () -> install(opened));
        } catch (BindFailedException | RuntimeException | LinkageError e) {
            // A plug-in or login module may throw anything, and a stored value must not stop the
            // node.
            opened.values().forEach(ListenerSecurity::close);
            log.error(
                    "Failed to apply the dynamic update of listeners: {}. The"
                            + " previous listeners keep serving, and the update is retried at"
                            + " the next dynamic config update or restart",
                    config.redact(reason(e)));
            return;
        }
        running = update.applyTo(running);
        log.info("Updated the broker listeners to {}", config.redact(running.toString()));
        // A value that could not be applied at startup may take effect much later.
        if (config.listeners().bound().equals(storedAtStartup)) {
            storedAtStartup = List.of();
            update.startupWarnings(config, running)
                    .forEach(line -> log.warn("{}", config.redact(line)));
        }
        if (file.get(NetworkSettings.ADVERTISED_LISTENERS) == null) {
            advertised = running.stream().map(this::withBoundPort).toList();
            onAdvertisedChange.run();
        }
        replaceSecurity(opened);
    }

    /// Port 0 is resolved now, because the next update may close the socket while the broker
    /// registers.
    private Listener withBoundPort(Listener listener) {
        return new Listener(
                listener.name(),
                listener.protocol(),
                listener.host(),
                network.port(listener.name()));
    }

    private static String reason(Throwable failure) {
        return switch (failure) {
            case InvalidSettingException invalid -> invalid.line();
            case BindFailedException bind -> String.valueOf(bind.getMessage());
            default -> failure.toString();
        };
    }

    /// Whether the listener is new, as opposed to moved or in the properties file.
    private boolean needsSecurity(Listener listener) {
        ListenerSecurity known = security.get(listener.name());
        return !ListenerPlan.names(file.listeners().bound()).contains(listener.name())
                && (known == null || known.protocol() != listener.protocol());
    }

    private static Stream<ListenerBinding> bindings(BrokerConfig config, ListenerUpdate update) {
        Set<String> added = ListenerPlan.names(update.added());
        return NodeListeners.bindings(config).stream().filter(each -> added.contains(each.name()));
    }

    private ListenerBinding withTls(ListenerBinding binding, Map<String, ListenerSecurity> opened) {
        ListenerSecurity own = opened.getOrDefault(binding.name(), security.get(binding.name()));
        return (own == null ? fileTls : own.tls()).withEngines(binding);
    }

    private void install(Map<String, ListenerSecurity> opened) {
        opened.forEach((name, listener) ->
                setup.dispatcher()
                        .installAuthenticator(
                                name, listener.authentication().authenticators().get(name)));
    }

    /// Closes the components of removed listeners, and keeps those of the new ones.
    private void replaceSecurity(Map<String, ListenerSecurity> opened) {
        Set<String> names = ListenerPlan.names(running);
        for (String name : List.copyOf(security.keySet())) {
            if (!names.contains(name) || opened.containsKey(name)) {
                Optional.ofNullable(security.remove(name)).ifPresent(ListenerSecurity::close);
            }
        }
        security.putAll(opened);
    }

    /// Waits for an update in progress, and applies no further ones. Called before the network
    /// closes.
    void stop() {
        isStopped = true;
        worker.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }

    /// Called after the network has closed. May block while an authentication waits for a KDC.
    public void close() {
        security.values().forEach(ListenerSecurity::close);
    }
}
