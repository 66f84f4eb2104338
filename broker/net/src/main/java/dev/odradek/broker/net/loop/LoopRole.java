package dev.odradek.broker.net.loop;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.ListenerBinding;

/// The traffic that a group of event loops serves. Load in one role does not delay the others.
public enum LoopRole {
    /// Client listeners.
    CLIENTS("network-"),

    /// Connections to other brokers, and the inter-broker listener if clients use a separate
    /// listener.
    REPLICATION("network-replication-"),

    /// Controller listeners, connections of the metadata quorum, requests to the active controller,
    /// and the HTTP port. This loop never accesses a log directory or takes a partition's lock.
    CONTROL("network-control-");

    private final String threadPrefix;

    LoopRole(String threadPrefix) {
        this.threadPrefix = threadPrefix;
    }

    public static LoopRole of(ListenerBinding listener) {
        if (listener.role() == ListenerRole.CONTROLLER) {
            return CONTROL;
        }
        return listener.privileged() ? REPLICATION : CLIENTS;
    }

    String threadPrefix() {
        return threadPrefix;
    }
}
