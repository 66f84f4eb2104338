package dev.odradek.broker.net;

import dev.odradek.base.net.IpAddresses;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.loop.LoopCounts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Derives the bindings of a node's listeners and their connection limits from its settings.
public final class NodeListeners {
    private static final Logger log = LoggerFactory.getLogger(NodeListeners.class);

    private NodeListeners() {}

    /// Returns the listeners to open. The inter-broker listener is privileged (see
    /// [ListenerBinding]), unless it is the only broker listener. Source: Kafka's ConnectionQuotas.
    public static List<ListenerBinding> bindings(BrokerConfig config) {
        boolean hasSeveralListeners = config.listeners().boundForBroker().size() > 1;
        List<ListenerBinding> bindings = new ArrayList<>();
        for (Listener listener : config.servedListeners()) {
            boolean controller = config.listeners().isController(listener);
            bindings.add(
                    new ListenerBinding(
                            listener.name(),
                            listener.host() == null ? "" : listener.host(),
                            listener.port(),
                            controller ? ListenerRole.CONTROLLER : ListenerRole.BROKER,
                            hasSeveralListeners
                                    && listener.name().equals(config.listeners().interBroker())));
        }
        return bindings;
    }

    static NetworkConfig network(BrokerConfig config, ThreadCounts threads) {
        return network(config, loops(threads, threads));
    }

    static NetworkConfig network(BrokerConfig config, LoopCounts loops) {
        return new NetworkConfig(
                loops,
                SendBuffers.of(config),
                config.get(NetworkSettings.SOCKET_RECEIVE_BUFFER_BYTES),
                config.get(NetworkSettings.SOCKET_LISTEN_BACKLOG_SIZE),
                config.get(NetworkSettings.SOCKET_REQUEST_MAX_BYTES),
                NetworkConfig.requestMemoryBytes(
                        config.get(NetworkSettings.QUEUED_MAX_REQUEST_BYTES),
                        config.get(TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)),
                config.get(NetworkSettings.CONNECTIONS_MAX_IDLE_MS),
                true);
    }

    /// @param atStartup the thread counts from the properties file
    static LoopCounts loops(ThreadCounts threads, ThreadCounts atStartup) {
        return new LoopCounts(
                threads.clientLoops(atStartup), threads.replicationLoops(), threads.loopsMax());
    }

    static ConnectionLimits limits(BrokerConfig config) {
        Map<String, ConnectionLimits.Listener> perListener = new HashMap<>();
        for (Listener listener : config.listeners().bound()) {
            String name = listener.name();
            perListener.put(
                    name,
                    new ConnectionLimits.Listener(
                            overridden(config, name, NetworkSettings.MAX_CONNECTIONS),
                            overridden(
                                    config, name, NetworkSettings.MAX_CONNECTION_CREATION_RATE)));
        }
        return new ConnectionLimits(
                config.get(NetworkSettings.MAX_CONNECTIONS),
                config.get(NetworkSettings.MAX_CONNECTIONS_PER_IP),
                resolved(config.maxConnectionsPerIpOverrides()),
                config.get(NetworkSettings.MAX_CONNECTION_CREATION_RATE),
                Integer.MAX_VALUE,
                Map.of(),
                perListener);
    }

    /// Returns a listener's own limit, or `Integer.MAX_VALUE` if that limit equals the node-wide
    /// limit, which is enforced anyway.
    private static int overridden(BrokerConfig config, String listener, Setting<Integer> setting) {
        int own = config.getForListener(listener, setting);
        return own == config.get(setting) ? Integer.MAX_VALUE : own;
    }

    /// If several entries have the same address, the last one applies.
    private static Map<InetAddress, Integer> resolved(Map<String, Integer> byHost) {
        Map<InetAddress, Integer> byAddress = new HashMap<>();
        byHost.forEach((host, limit) -> {
            try {
                for (InetAddress address : addresses(host)) {
                    byAddress.put(address, limit);
                }
            } catch (UnknownHostException e) {
                log.warn(
                        "Ignoring the max.connections.per.ip.overrides entry for {}: the host"
                                + " name could not be resolved",
                        host);
            }
        });
        return byAddress;
    }

    private static List<InetAddress> addresses(String host) throws UnknownHostException {
        return IpAddresses.parse(host) instanceof InetAddress address
                ? List.of(address)
                : List.of(InetAddress.getAllByName(host));
    }
}
