package dev.odradek.broker;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.net.NodeNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.node.DirectoryStalls;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.registry.RegistryPart;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.VersionRange;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A node that runs inside a host process, such as a test or a simulation. It is assembled as in
/// production, but on the host's clock, threads, files and network. Logging, MBeans, system
/// properties and process exit are left to the host.
public final class EmbeddedNode {
    // The descriptors belong to the host, which may run several nodes.
    private static final int DEFAULT_OPEN_FILES_MAX = 200;

    private final Server server;

    private EmbeddedNode(Server server) {
        this.server = server;
    }

    /// Opens the node. Nothing is served before [#start] is called.
    ///
    /// @param config a configuration whose directories are already formatted
    /// @param onStorageLost see [Server]
    public static EmbeddedNode open(
            BrokerConfig config,
            Clock clock,
            Tasks tasks,
            Disk disk,
            NodeNetwork.Opener network,
            RandomGenerator random,
            Consumer<Throwable> onStorageLost)
            throws IOException, BindFailedException {
        return open(
                config,
                clock,
                tasks,
                disk,
                network,
                random,
                NodeEnvironment.allFeatures(config),
                new Plugins(),
                onStorageLost);
    }

    /// Opens a node that supports only the given feature levels, as an older release would.
    ///
    /// @param plugins closed with the node
    public static EmbeddedNode open(
            BrokerConfig config,
            Clock clock,
            Tasks tasks,
            Disk disk,
            NodeNetwork.Opener network,
            RandomGenerator random,
            Map<String, VersionRange> features,
            Plugins plugins,
            Consumer<Throwable> onStorageLost)
            throws IOException, BindFailedException {
        var environment =
                new NodeEnvironment(
                        clock,
                        tasks,
                        new HandleCache(
                                DirectoryStalls.watched(disk, config),
                                config.openFilesMax().orElse(DEFAULT_OPEN_FILES_MAX)),
                        random,
                        new Timer(clock),
                        _ -> features);
        NodeDirectories directories = NodeDirectories.open(disk, config, "format");
        Server server = null;
        try {
            server = Server.open(config, environment, network, plugins, directories, onStorageLost);
            if (config.get(OwnSettings.HTTP_PORT) >= 0) {
                var _ = server.metrics(); // The metrics are needed for /metrics.
            }
            return new EmbeddedNode(server);
        } catch (IOException | BindFailedException | RuntimeException e) {
            // The host process continues, and may open another node with the same plug-ins.
            if (server == null) {
                plugins.close();
            } else {
                server.close();
            }
            throw e;
        }
    }

    /// Starts the configured metrics reporters, as a node in its own process does. A node with an
    /// HTTP port has already started them.
    public void startReporters() {
        var _ = server.metrics();
    }

    /// Whether the node is the only voter of its quorum, and so can start without other nodes.
    public boolean isSoleVoter() {
        return server.isSoleVoter();
    }

    /// Returns the voters that the node knows from its metadata log or its settings.
    public VoterSet voters() {
        return server.voters();
    }

    /// See [Server#start].
    public CompletableFuture<Void> start() {
        return server.start();
    }

    /// See [Server#controlledShutdown].
    public CompletableFuture<Void> controlledShutdown() {
        return server.controlledShutdown();
    }

    /// Returns the port that a listener is bound to.
    public int port(String listener) {
        return server.port(listener);
    }

    /// Sends a CreateTopics request to the active controller, and completes with its response.
    public CompletableFuture<CreateTopicsResponse> createTopics(CreateTopicsRequest request) {
        return server.createTopics(request);
    }

    /// Completes when the node has applied a metadata image that satisfies `condition`, or
    /// exceptionally if the node stops first.
    public CompletableFuture<Void> awaitImage(Predicate<ClusterImage> condition) {
        return server.awaitImage(condition);
    }

    /// Returns the node's current metadata image.
    public ClusterImage image() {
        return server.image();
    }

    /// Returns the partitions with a replica on the node.
    public Collection<Partition> partitions() {
        return server.partitions();
    }

    /// Returns null unless the node is a broker with a schema registry.
    public @Nullable RegistryPart registry() {
        return server.registry();
    }

    /// Returns the node's client of the share coordinators, or null if the node is not a broker.
    public @Nullable ShareStates shareStates() {
        return server.shareStates();
    }

    /// Whether the node is a broker that has asked the controller for a controlled shutdown.
    public boolean hasRequestedShutdown() {
        return server.hasRequestedShutdown();
    }

    /// Returns the state of the balancer, or null if the node is not a controller.
    public @Nullable BalancerStatus balancerStatus() {
        return server.balancerStatus();
    }

    /// Returns the APIs of the requests that were not sent because another node could not take
    /// them.
    public Set<ApiKey> unsupportedApis() {
        return server.unsupportedApis();
    }

    /// See [Server#close].
    public void close() {
        server.close();
    }
}
