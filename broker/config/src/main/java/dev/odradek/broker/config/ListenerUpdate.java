package dev.odradek.broker.config;

import dev.odradek.broker.config.table.SslSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The broker listeners that a node should have after dynamic updates of `listeners`.
///
/// Controller listeners always stay as in the properties file, because they serve before the stored
/// settings are known. A listener that the file advertises is never removed and, as in Kafka, moves
/// only during startup, because clients and brokers are using its address.
///
/// @param removed the names of the running listeners to close, including those that move
/// @param added the listeners to bind, including those that move
/// @param warnings one line for each entry of `listeners` that is not applied
public record ListenerUpdate(Set<String> removed, List<Listener> added, List<String> warnings) {
    /// @param file the listeners of the properties file
    /// @param running the broker listeners that are bound now
    /// @param wanted the listeners of the configuration with its dynamic updates
    /// @param isStarting whether the broker has not begun to serve clients
    public static ListenerUpdate of(
            ListenerPlan file, List<Listener> running, ListenerPlan wanted, boolean isStarting) {
        Set<String> advertised = ListenerPlan.names(file.advertisedBroker());
        List<String> warnings = new ArrayList<>();
        for (Listener listener : wanted.boundForController()) {
            if (!file.bound().contains(listener)) {
                warnings.add(
                        listener
                                + " has no effect: controller listeners serve before"
                                + " dynamic settings are known; change it in the"
                                + " properties file and restart the node");
            }
        }
        Set<String> removed = new TreeSet<>();
        List<Listener> added = new ArrayList<>(wanted.boundForBroker());
        for (Listener old : running) {
            Listener next = ListenerPlan.named(added, old.name()).orElse(null);
            if (old.equals(next)) {
                added.remove(old);
                continue;
            }
            String obstacle =
                    advertised.contains(old.name())
                            ? obstacle(old, next, wanted, isStarting)
                            : null;
            if (obstacle == null) {
                removed.add(old.name());
            } else {
                added.remove(next);
                warnings.add(old + " stays open " + obstacle);
            }
        }
        return new ListenerUpdate(removed, added, warnings);
    }

    /// Returns why an advertised listener cannot be replaced by `next`, or null if it can.
    private static @Nullable String obstacle(
            Listener old, @Nullable Listener next, ListenerPlan wanted, boolean isStarting) {
        if (next == null) {
            return "because the properties file advertises it";
        }
        boolean isPortAdvertised =
                wanted.advertisedBroker().stream()
                        .anyMatch(each ->
                                each.name().equals(old.name()) && each.port() == old.port());
        if (isPortAdvertised && next.port() != old.port()) {
            return "because advertised.listeners names its port, and not that of " + next;
        }
        return isStarting
                ? null
                : "because clients are using it; " + next + " takes effect at the next restart";
    }

    /// Returns the warnings for an update to the value that was stored before the node started.
    /// That value may be old, and the operator does not see it in the properties file.
    ///
    /// @param running the broker listeners after this update
    public List<String> startupWarnings(BrokerConfig config, List<Listener> running) {
        List<Listener> inFile = config.fileListeners().boundForBroker();
        List<String> lines = new ArrayList<>();
        lines.add(
                "The stored value of listeners overrides the properties file:"
                        + " serving "
                        + running
                        + " instead of "
                        + inFile
                        + ". To undo this, run kafka-configs.sh --alter --broker "
                        + config.nodeId()
                        + " --delete-config listeners");
        for (Listener listener : added) {
            if (!requiresAuthentication(config, listener)) {
                lines.add(
                        "Listener "
                                + listener
                                + " in the stored value of listeners accepts clients without"
                                + " authentication");
            }
        }
        return lines;
    }

    private static boolean requiresAuthentication(BrokerConfig config, Listener listener) {
        String clientAuth = config.getForListener(listener.name(), SslSettings.SSL_CLIENT_AUTH);
        return listener.protocol().isSasl()
                || (listener.protocol().isTls() && "required".equalsIgnoreCase(clientAuth));
    }

    public boolean isEmpty() {
        return removed.isEmpty() && added.isEmpty();
    }

    /// Returns the listeners that run after this update, given those that ran before.
    public List<Listener> applyTo(List<Listener> running) {
        return Stream.concat(
                        running.stream().filter(each -> !removed.contains(each.name())),
                        added.stream())
                .toList();
    }
}
