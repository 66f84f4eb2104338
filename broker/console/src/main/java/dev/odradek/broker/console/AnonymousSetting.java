package dev.odradek.broker.console;

import dev.odradek.broker.access.AnonymousAccess.Rule;
import dev.odradek.broker.access.AnonymousAccess.Scope;
import dev.odradek.broker.access.Hosts;
import dev.odradek.broker.access.ListenerPolicy;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.tls.TlsSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Interprets `odradek.http.console.anonymous` for the node's current listeners.
///
/// The value `everyone` has no effect where it would bypass a protection of the listeners. It is
/// not rejected there, because it would then block a dynamic update that secures a listener.
record AnonymousSetting(NodeContext node, Authorization authorization) {
    private static final Logger log = LoggerFactory.getLogger(AnonymousSetting.class);
    private static final String EVERYONE = "everyone";
    private static final String SETTING =
            OwnSettings.HTTP_CONSOLE_ANONYMOUS.name() + "=" + EVERYONE;

    /// Returns the current rule. Does not block.
    Rule rule(List<ListenerPolicy> listeners) {
        String obstacle = obstacleForEveryone();
        if (!value().equals(EVERYONE)) {
            return new Rule(
                    localScope(listeners),
                    obstacle != null
                            ? null
                            : "This broker does not authenticate clients, so it has no users to"
                                    + " log in as. To open the console to everyone who can reach"
                                    + " it, as in a development container, set "
                                    + SETTING
                                    + " (KAFKA_ODRADEK_HTTP_CONSOLE_ANONYMOUS in a container)");
        }
        return obstacle == null
                ? new Rule(
                        Scope.EVERYONE,
                        "No login is needed under the node's address, or under a name in "
                                + OwnSettings.HTTP_ALLOWED_HOSTS.name())
                : new Rule(localScope(listeners), withoutEffect(obstacle));
    }

    /// Warns that the console is open to everyone, or that the setting for it has no effect.
    void logWarning() {
        if (!node.config().isBroker() || !value().equals(EVERYONE)) {
            return;
        }
        String obstacle = obstacleForEveryone();
        if (obstacle == null) {
            log.warn(
                    "The console needs no login ({}): everyone who can reach the HTTP port can"
                            + " read, change and delete all data. Use this only for development",
                    SETTING);
        } else {
            log.warn("{}", withoutEffect(obstacle));
        }
    }

    private String value() {
        return node.config().get(OwnSettings.HTTP_CONSOLE_ANONYMOUS);
    }

    private static String withoutEffect(String obstacle) {
        return SETTING + " has no effect, because " + obstacle;
    }

    /// A local proxy that adds no headers is indistinguishable from a browser on this machine. By
    /// default, such a browser therefore needs no login only if there is no authentication that the
    /// proxy's clients could bypass.
    private Scope localScope(List<ListenerPolicy> listeners) {
        boolean isAllowed =
                switch (value()) {
                    case "true" -> listeners.stream().anyMatch(ListenerPolicy::allowsAnonymous);
                    case "false" -> false;
                    default ->
                            listeners.stream().allMatch(ListenerPolicy::allowsAnonymous)
                                    && node.config()
                                            .get(OwnSettings.HTTP_TRUSTED_PROXIES)
                                            .isEmpty();
                };
        return isAllowed && !authorization.isEnabled() ? Scope.LOCAL : Scope.NONE;
    }

    /// Returns why a console without a login would grant more than the listeners do, or null. One
    /// listener without authentication is not enough, because a firewall may hide it.
    private @Nullable String obstacleForEveryone() {
        return authorization.isEnabled()
                ? "the broker has an authorizer"
                : obstacleForEveryone(node.live().current());
    }

    static @Nullable String obstacleForEveryone(BrokerConfig config) {
        List<Listener> listeners = config.listeners().boundForBroker();
        for (Listener listener : listeners) {
            if (authenticates(config, listener)) {
                return "listener " + listener.name() + " authenticates its clients";
            }
        }
        boolean areLocal =
                listeners.stream()
                        .allMatch(each -> each.host() != null && Hosts.isLoopback(each.host()));
        return areLocal && !Hosts.isLoopback(config.get(OwnSettings.HTTP_HOST))
                ? "the listeners accept only clients on the broker's machine, unlike the HTTP port"
                : null;
    }

    private static boolean authenticates(BrokerConfig config, Listener listener) {
        if (listener.protocol().isSasl()) {
            return true;
        }
        if (!listener.protocol().isTls()) {
            return false;
        }
        var tls = new TlsSettings(config, listener.name());
        return tls.clientAuth() == TlsSettings.ClientAuth.REQUIRED || tls.hasCustomEngineFactory();
    }
}
