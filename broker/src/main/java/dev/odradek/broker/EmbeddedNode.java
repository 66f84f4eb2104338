package dev.odradek.broker;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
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
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A node within a process that is not its own, such as a test or a simulation: as production
/// assembles it, on whatever clock, threads, files and network the host has. It leaves the log, the
/// MBeans, the system properties and the end of the process to the host.
public final class EmbeddedNode {
    private static final int OPEN_FILES_MAX = 200;

    private final Server server;

    private EmbeddedNode(Server server) {
        this.server = server;
    }

    /// Opens everything; nothing is served before [#start].
    ///
    /// @param config whose directories are formatted
    /// @param onStorageLost as [Server] has it
    public static EmbeddedNode open(
            BrokerConfig config,
            Clock clock,
            Tasks tasks,
            Disk disk,
            NodeNetwork.Opener network,
            RandomGenerator random,
            Consumer<Throwable> onStorageLost)
            throws IOException, BindFailedException {
        var environment =
                new NodeEnvironment(
                        clock,
                        tasks,
                        new HandleCache(DirectoryStalls.watched(disk, config), OPEN_FILES_MAX),
                        random);
        NodeDirectories directories = NodeDirectories.open(disk, config, "format");
        var server =
                new Server(config, environment, network, new Plugins(), directories, onStorageLost);
        if (config.get(OwnSettings.HTTP_PORT) >= 0) {
            var _ = server.metrics(); // for /metrics
        }
        return new EmbeddedNode(server);
    }

    /// As [Server] has it.
    public CompletableFuture<Void> start() {
        return server.start();
    }

    /// As [Server] has it.
    public CompletableFuture<Void> leave() {
        return server.leave();
    }

    /// The port that a listener is bound to.
    public int port(String listener) {
        return server.port(listener);
    }

    /// Has the active controller create topics; completes with its answer.
    public CompletableFuture<CreateTopicsResponse> createTopics(CreateTopicsRequest request) {
        return server.createTopics(request);
    }

    /// Completes when the node has applied an image that fulfils `condition`; exceptionally when it
    /// stops before.
    public CompletableFuture<Void> shows(Predicate<ClusterImage> condition) {
        return server.shows(condition);
    }

    /// The cluster as the node knows it.
    public ClusterImage image() {
        return server.image();
    }

    /// The partitions with a replica on the node.
    public Collection<Partition> partitions() {
        return server.partitions();
    }

    /// How the node asks the share coordinators; null when it is no broker.
    public @Nullable ShareStates shareStates() {
        return server.shareStates();
    }

    /// As [Server] has it.
    public void close() {
        server.close();
    }
}
