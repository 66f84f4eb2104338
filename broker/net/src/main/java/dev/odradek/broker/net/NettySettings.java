package dev.odradek.broker.net;

/// Sets system properties for Netty and the JDK, mostly to shorten startup. Properties that are set
/// on the command line are not overridden.
public final class NettySettings {
    private NettySettings() {}

    /// Must be called before any Netty class is loaded.
    public static void apply() {
        // Initializing Netty's flight recorder events would take longer than all the rest of
        // startup up to the point where the node listens.
        setDefault("io.netty.jfr.enabled", "false");
        // Netty uses the machine ID and process ID only in channel IDs, which the node does not
        // need. Without fixed values, Netty would query every network interface and use reflection
        // to determine them.
        setDefault("io.netty.machineId", "00:00:00:00:00:00:00:01");
        setDefault("io.netty.processId", "1");
        // Netty's default allocator is used only for scratch buffers. Make it the same type as the
        // node's own allocator, because a second type would load more classes.
        setDefault("io.netty.allocator.type", "pooled");
        // Use chunks of 2 MiB instead of 4 MiB, because each event loop keeps one chunk fully
        // resident from its first connection on. Frames of 1 MiB still fit into a chunk.
        setDefault("io.netty.allocator.maxOrder", "8");
        // Use one timer that is re-armed when the next deadline changes, instead of a new timer for
        // each wait of an event loop.
        setDefault("io.netty.channel.epoll.epollWaitThreshold", "0");
        // Disable client-initiated renegotiation in the JDK's TLS, as with BoringSSL and in Kafka.
        setDefault("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    private static void setDefault(String name, String value) {
        if (System.getProperty(name) == null) {
            System.setProperty(name, value);
        }
    }
}
