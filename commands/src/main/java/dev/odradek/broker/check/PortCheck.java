package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.RegistryListener;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.RegistrySettings;
import dev.odradek.broker.net.NodeListeners;
import dev.odradek.broker.net.listener.BindAdvice;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ListenerBinding;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/// Predicts whether the node and its agents can bind their ports once the running node has stopped.
final class PortCheck {
    private static final int DEFAULT_FIRST_UNPRIVILEGED_PORT = 1024;

    /// The bit of CAP_NET_BIND_SERVICE in a capability set.
    private static final long MAY_BIND_PRIVILEGED = 1 << 10;

    private record Claim(String owner, InetAddress address, int port) {}

    private final HostProcesses host;
    private final Findings findings;

    /// The ports that the node has bound so far.
    private final List<Claim> claims = new ArrayList<>();

    PortCheck(HostProcesses host, Findings findings) {
        this.host = host;
        this.findings = findings;
    }

    /// Checks the ports in the order in which a start binds them.
    void run(BrokerConfig config, List<AgentPort> agents) {
        if (!host.isSupported()) {
            findings.unchecked(
                    Area.NETWORK,
                    "Ports and locks that are in use, because this system has no /proc");
        }
        for (AgentPort agent : agents) {
            try {
                claim(agent.owner(), agent.host(), agent.port());
            } catch (IOException e) {
                findings.problem(
                        Area.NETWORK,
                        "Failed to bind port %d for %s: %s; free the port, or change the JVM option"
                                .formatted(agent.port(), agent.owner(), e.getMessage()));
            }
        }
        for (ListenerBinding listener : NodeListeners.bindings(config)) {
            try {
                claim("listener " + listener.name(), listener.host(), listener.port());
            } catch (IOException e) {
                findings.problem(Area.NETWORK, failure(listener, e));
            }
        }
        int httpPort = config.get(OwnSettings.HTTP_PORT);
        try {
            if (httpPort >= 0) {
                claim("the HTTP port", config.get(OwnSettings.HTTP_HOST), httpPort);
            }
        } catch (IOException e) {
            findings.warning(
                    Area.NETWORK,
                    "The node will start without its HTTP port %d: %s. Change %s or %s, or free the port"
                            .formatted(
                                    httpPort,
                                    e.getMessage(),
                                    OwnSettings.HTTP_HOST,
                                    OwnSettings.HTTP_PORT));
        }
        if (RegistryListener.of(config) instanceof RegistryListener registry) {
            checkRegistry(registry);
        }
    }

    private void checkRegistry(RegistryListener registry) {
        try {
            claim("the schema registry", registry.host(), registry.port());
        } catch (IOException e) {
            findings.warning(
                    Area.NETWORK,
                    "The schema registry will wait for its port %d: %s. Change %s, or free the port"
                            .formatted(registry.port(), e.getMessage(), RegistrySettings.LISTENER));
        }
    }

    /// Checks the listeners that are stored in the cluster. If one cannot be bound, the node keeps
    /// those of its file.
    void checkStored(BrokerConfig dynamic) {
        for (ListenerBinding listener : NodeListeners.bindings(dynamic)) {
            try {
                claim("listener " + listener.name(), listener.host(), listener.port());
            } catch (IOException e) {
                findings.warning(
                        Area.NETWORK,
                        "The stored value of listeners will not be applied: "
                                + failure(listener, e).getMessage());
            }
        }
    }

    private static BindFailedException failure(ListenerBinding listener, IOException cause) {
        String holder =
                cause instanceof InUseException inUse ? " (held by " + inUse.holder + ")" : "";
        return new BindFailedException(listener, BindAdvice.of(listener, cause) + holder, cause);
    }

    private static final class InUseException extends BindException {
        private static final long serialVersionUID = 1;

        private final String holder;

        InUseException(String holder) {
            super("Address already in use by " + holder);
            this.holder = holder;
        }
    }

    /// @param name the host name or address; empty for all interfaces
    /// @throws IOException the exception that binding would throw
    private void claim(String owner, String name, int port) throws IOException {
        InetAddress address = InetAddress.getByName(name.isEmpty() ? "0.0.0.0" : name);
        if (!isLocal(address)) {
            throw new BindException("Cannot assign requested address");
        }
        if (port == 0) {
            return;
        }
        if (isPrivileged(port)) {
            throw new BindException("Permission denied");
        }
        for (Claim claim : claims) {
            if (claim.port() == port && HostProcesses.overlap(claim.address(), address)) {
                throw new InUseException(claim.owner());
            }
        }
        claims.add(new Claim(owner, address, port));
        switch (host.portHolder(address, port)) {
            case HostProcesses.Holder.None _, HostProcesses.Holder.ThisNode _ -> {}
            case HostProcesses.Holder.Other(String process) -> throw new InUseException(process);
            case HostProcesses.Holder.Unknown _ ->
                    findings.unchecked(
                            Area.NETWORK,
                            "Whether the process that uses port "
                                    + port
                                    + " is the node to be replaced");
        }
    }

    private static boolean isLocal(InetAddress address) throws SocketException {
        String family = address instanceof Inet4Address ? "ipv4" : "ipv6";
        return address.isAnyLocalAddress()
                || (address.isLoopbackAddress() && address instanceof Inet4Address)
                || NetworkInterface.getByInetAddress(address) != null
                || HostProcesses.lines("sys/net/" + family + "/ip_nonlocal_bind").contains("1");
    }

    private static boolean isPrivileged(int port) {
        int firstUnprivileged =
                HostProcesses.lines("sys/net/ipv4/ip_unprivileged_port_start").stream()
                        .mapToInt(Integer::parseInt)
                        .findFirst()
                        .orElse(DEFAULT_FIRST_UNPRIVILEGED_PORT);
        return port < firstUnprivileged
                && HostProcesses.lines("self/status").stream()
                        .filter(line -> line.startsWith("CapEff:"))
                        .map(line -> Long.parseUnsignedLong(line.split("\\s+")[1], 16))
                        .anyMatch(capabilities -> (capabilities & MAY_BIND_PRIVILEGED) == 0);
    }
}
