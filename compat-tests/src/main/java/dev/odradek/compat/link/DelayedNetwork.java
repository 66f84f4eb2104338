package dev.odradek.compat.link;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A network namespace that delays the packets of chosen loopback ports. Unlike the proxies of
/// [Links], it exposes socket buffers and congestion control to the delay.
///
/// The thread that creates the network is inside it until it closes it, and so are the processes
/// and platform threads that it starts meanwhile. Virtual threads and shared pools must not be
/// used, because their threads may be on either side. The host's network is not changed.
public final class DelayedNetwork implements AutoCloseable {
    private static final int CLONE_NEWNET = 0x40000000;
    private static final int O_RDONLY = 0;
    private static final String DEVICE = "delay";

    private final int hostNamespace;
    private final DelayLine line;

    /// Returns why this process cannot create the network, or empty if it can.
    public static Optional<String> whyUnavailable() {
        String trial = "unshare --net ip tuntap add mode tun";
        Child.Ended ended = Child.run(Home.work(), Map.of(), List.of("sh", "-c", trial));
        return ended.status() == 0
                ? Optional.empty()
                : Optional.of(
                        "packet delay needs root on Linux, iproute2 and %s (%s)"
                                .formatted(TunDevice.DRIVER, ended.err().strip()));
    }

    /// Moves the calling thread into a new network without delay.
    public DelayedNetwork() {
        // The first call reserves a block of ports, which must happen on the host.
        int _ = Ports.free();
        hostNamespace = Libc.open("/proc/thread-self/ns/net", O_RDONLY);
        if (hostNamespace < 0 || Libc.unshare(CLONE_NEWNET) < 0) {
            Libc.close(hostNamespace);
            throw new IllegalStateException("Failed to create a network namespace; run as root");
        }
        try {
            var device = new TunDevice(DEVICE);
            configure();
            line = new DelayLine(device);
        } catch (RuntimeException e) {
            leave();
            throw e;
        }
    }

    private static void configure() {
        sysctl("conf/" + DEVICE + "/route_localnet", 1);
        sysctl("conf/" + DEVICE + "/accept_local", 1);
        // A new connection must not inherit estimates from an earlier delay.
        sysctl("tcp_no_metrics_save", 1);
        sysctl("conf/all/rp_filter", 0);
        sysctl("conf/" + DEVICE + "/rp_filter", 0);
        ip("link set lo up");
        ip("link set " + DEVICE + " mtu 9000 txqueuelen 30000 up");
        ip("route add 127.0.0.1 dev " + DEVICE + " src 127.0.0.1 table 1");
        // Local delivery must rank after the rules of the delayed ports.
        ip("rule add priority 2 lookup local");
        ip("rule delete priority 0");
    }

    /// Delays the packets to and from a port of 127.0.0.1.
    ///
    /// @return the same port, for a cluster to advertise
    public int delayPort(int port) {
        // `iif lo` matches a packet when it is sent, but not when it returns from the device.
        ip("rule add priority 1 iif lo dport " + port + " lookup 1");
        ip("rule add priority 1 iif lo sport " + port + " lookup 1");
        return port;
    }

    /// Sets the round trip of all delayed ports, including their open connections.
    public void roundTrip(Duration roundTrip) {
        line.delay(roundTrip.dividedBy(2));
    }

    private static void sysctl(String name, int value) {
        try {
            Files.writeString(Path.of("/proc/sys/net/ipv4", name), Integer.toString(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void ip(String arguments) {
        String command = "ip " + arguments;
        Child.Ended ended = Child.run(Home.work(), Map.of(), List.of(command.split(" ")));
        if (ended.status() != 0) {
            throw new IllegalStateException("`" + command + "` failed: " + ended.lines());
        }
    }

    private void leave() {
        int result = Libc.setns(hostNamespace, CLONE_NEWNET);
        Libc.close(hostNamespace);
        if (result < 0) {
            throw new IllegalStateException("Failed to return to the host's network namespace");
        }
    }

    @Override
    public void close() {
        try (line) {
            leave();
        }
    }
}
