package dev.odradek.broker.logging;

import java.util.logging.LogManager;

/// A log manager that keeps its handlers when the JVM starts to shut down, so that the node's
/// shutdown messages are still logged. The JDK instantiates it from the system property set by
/// [NodeLog#install()].
public final class NodeLogManager extends LogManager {
    /// Called by the JDK.
    public NodeLogManager() {}

    /// Does nothing, because the JDK's shutdown hook calls this method and would close the handlers
    /// while the node's own shutdown hook is still logging.
    @Override
    public void reset() {}
}
