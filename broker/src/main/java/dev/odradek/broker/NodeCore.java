package dev.odradek.broker;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.LiveThreadCounts;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.forward.PeerGauges;
import dev.odradek.broker.forward.QuorumChannels;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.broker.metadata.ConfigBarrier;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.QuorumSetup;
import dev.odradek.broker.metadata.metrics.NodeMetrics;
import dev.odradek.broker.metadata.metrics.QuorumMetrics;
import dev.odradek.broker.net.NodeConnections;
import dev.odradek.broker.net.NodeNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.node.AdvertisedListeners;
import dev.odradek.broker.node.ControllerChannels;
import dev.odradek.broker.node.DirectoryStalls;
import dev.odradek.broker.node.MetadataDisk;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeRegistrations;
import dev.odradek.broker.node.StorageLostException;
import dev.odradek.broker.partition.metrics.LogGauges;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.security.assembly.Authentication;
import dev.odradek.broker.security.assembly.AuthenticationSetup;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.broker.storage.StorageCompatibility;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.wire.BuildVersions;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the services that all parts of a node use: authentication, the network, the cluster
/// metadata and the dynamic configs. [Server] closes these services, because their shutdown is
/// interleaved with that of the [parts][NodePart].
final class NodeCore {
    private static final Logger log = LoggerFactory.getLogger(NodeCore.class);
    private static final int QUEUE_CAPACITY = 10_000;

    /// The `CommitId` that goes with the Kafka version in the `app-info` metrics.
    private static final String KAFKA_COMMIT = "odradek";

    private final long startMs;
    private final Authentication authentication;
    private final NodeConnections connections;
    private final ClusterMetadata metadata;
    private final MetadataDisk metadataDisk;
    private final NodeContext context;
    private final ConfigBarrier configBarrier;
    private volatile Consumer<OldClient> repeatedNonceListener = _ -> {};

    NodeCore(
            BrokerConfig config,
            NodeEnvironment environment,
            NodeNetwork.Opener opener,
            Plugins plugins,
            NodeDirectories directories,
            Consumer<Throwable> onStorageLost)
            throws IOException, BindFailedException {
        this.startMs = environment.clock().wallMs();
        LiveConfig live = liveConfig(config, plugins);
        var threads = new LiveThreadCounts(live::current, environment.tasks().processors());
        var coldReads =
                ColdReads.open(
                        environment.tasks(),
                        config.logDirs().size(),
                        threads.limit(ThreadCounts::blockingHandlerWork),
                        environment.clock());
        var dispatcher = new RequestDispatcher();
        String clusterId = directories.requireClusterId();
        var setup =
                new AuthenticationSetup(
                        environment,
                        threads,
                        plugins,
                        clusterId,
                        this::image,
                        dispatcher,
                        client -> repeatedNonceListener.accept(client));
        this.authentication = setup.openNode(config);
        // The ports are bound before any log is loaded, so that a port conflict fails startup
        // immediately. From now on, connections wait in the accept backlog.
        this.connections =
                new NodeConnections(config, opener, setup, authentication.logins(), coldReads);
        connections.settingListeners().forEach(live::onChange);
        live.onChange(plugins::settings);
        this.metadata = openMetadata(config, environment, directories, onStorageLost);
        configureQuorum(config);
        live.onChange(this::configureQuorum);
        this.metadataDisk = new MetadataDisk(config, environment);
        NodeNetwork network = connections.network();
        this.context =
                new NodeContext(
                        config,
                        live,
                        environment,
                        clusterId,
                        BuildCommit.ID,
                        metadata,
                        network,
                        dispatcher,
                        connections.brokers(),
                        connections.clients(),
                        coldReads,
                        new DirectoryStalls(config, environment),
                        environment.tasks().queue("broker-lifecycle", QUEUE_CAPACITY),
                        new NodeRegistrations(
                                config,
                                connections.listeners()::advertised,
                                network,
                                environment.features().apply(config),
                                clusterId,
                                environment.randomId()),
                        onStorageLost);
        this.configBarrier =
                new ConfigBarrier(
                        config.nodeId(),
                        metadata.publisher(),
                        connections.listeners()::applied,
                        context.lifecycleQueue());
    }

    private ClusterMetadata openMetadata(
            BrokerConfig config,
            NodeEnvironment environment,
            NodeDirectories directories,
            Consumer<Throwable> onStorageLost)
            throws IOException {
        Path directory = config.metadataLogDir();
        try {
            return ClusterMetadata.open(
                    config,
                    environment,
                    QuorumSetup.settings(
                            config,
                            directories.requireClusterId(),
                            directories.requireId(directory),
                            AdvertisedListeners.resolve(
                                    config.listeners().advertisedController(),
                                    connections.network())),
                    new QuorumChannels(
                            connections.controllers(),
                            config.listeners().controllerNames().getFirst(),
                            config.get(QuorumSettings.CONTROLLER_QUORUM_REQUEST_TIMEOUT_MS)),
                    StorageCompatibility::check,
                    cause ->
                            onStorageLost.accept(
                                    StorageLostException.ofMetadata(directory, cause)));
        } catch (IOException e) {
            // The failure of a read or write names no file.
            if (e.getClass() != IOException.class) {
                throw e;
            }
            var named = new FileSystemException(directory.toString(), null, e.getMessage());
            named.initCause(e);
            throw named;
        }
    }

    private void configureQuorum(BrokerConfig config) {
        // The broker of a frozen active controller can be fenced early only after an election.
        metadata.quorum().setFastFailover(config.balancer().fencesEarly());
        metadata.quorum()
                .scrub(
                        config.get(OwnSettings.SCRUB_INTERVAL_MS),
                        config.get(OwnSettings.SCRUB_BYTES_PER_SECOND));
    }

    private LiveConfig liveConfig(BrokerConfig config, Plugins plugins) {
        return new LiveConfig(
                config.withProviders(System.getenv(), plugins::valueSource)
                        .withUpdateValidator(proposed -> {
                            connections.check(proposed);
                            plugins.check(proposed);
                        }));
    }

    private ClusterImage image() {
        return metadata.cluster().image();
    }

    /// See [AuthenticationSetup#onRepeatedNonce]. Must be called before connections are served.
    void onRepeatedNonce(Consumer<OldClient> listener) {
        repeatedNonceListener = listener;
    }

    NodeContext context() {
        return context;
    }

    ConfigBarrier configBarrier() {
        return configBarrier;
    }

    MetadataDisk metadataDisk() {
        return metadataDisk;
    }

    Authentication authentication() {
        return authentication;
    }

    NodeConnections connections() {
        return connections;
    }

    /// @param local the controller in this process, or [ControllerChannel#NONE]
    ControllerChannels controllerChannels(ControllerChannel local) {
        return ControllerChannels.open(
                context,
                local,
                connections.controllers(),
                connections.network().peers().controlLoop());
    }

    /// Returns the part that applies dynamic configs and connection quotas.
    NodePart settings() {
        return NodePart.subscribing(configBarrier, context.live(), connections::onImage);
    }

    void addMetrics(Metrics metrics) {
        BrokerConfig config = context.config();
        MetadataQuorum quorum = metadata.quorum();
        var node = new NodeMetrics(metrics, this::image, context.clock());
        node.addVersion(config.nodeId(), BuildVersions.KAFKA, KAFKA_COMMIT, startMs);
        node.addIdentity(context.clusterId(), config.nodeId(), context.commit());
        node.addFeatures(context.registrations().supportedFeatures(), quorum::kraftVersion);
        node.addMetadata(
                context::controllerId,
                quorum,
                metadata.publisher(),
                metadata.follower(),
                metadata.load());
        if (config.isController()) {
            node.addRole("ControllerServer", context.clusterId());
        }
        if (config.isBroker()) {
            node.addRole("KafkaServer", context.clusterId());
        }
        QuorumMetrics.add(metrics, quorum, context.clock());
        connections.addMetrics(metrics);
        PeerGauges.add(metrics, config, connections.controllers(), connections.brokers());
        LogGauges.addStalls(metrics, context.stalls().directories());
        LogGauges.addMetadata(metrics, metadata.log(), context.environment().flushes());
        if (!metadataDisk.isLogDirectory()) {
            LogGauges.addSpace(metrics, metadataDisk.path(), metadataDisk::volume);
        }
    }

    void closeMetadata() {
        try {
            metadata.close();
        } catch (IOException e) {
            log.error("Failed to close the metadata log: {}", e.toString());
        }
        metadataDisk.closeSpace();
    }
}
