package dev.odradek.testing.host;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/// The nodes of one cluster, and the clock that they share.
public interface BrokerHost {
    /// Opens a node and begins its startup. Its directory is formatted first if necessary.
    ///
    /// @param properties the contents of `server.properties`
    /// @throws IllegalArgumentException if a node cannot start with these properties
    /// @throws java.net.BindException if a port is in use
    HostedNode open(Map<String, String> properties) throws IOException;

    /// Advances the clock, and waits until the timers that became due have run.
    void advance(Duration duration);
}
