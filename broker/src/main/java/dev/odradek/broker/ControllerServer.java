package dev.odradek.broker;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.net.IpAddresses;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.balancer.BalancerMetrics;
import dev.odradek.broker.balancer.BalancerReporter;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.DelegationTokens;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.admin.ClusterConfigRules;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.forward.LocalController;
import dev.odradek.broker.liveness.BrokerExitDetector;
import dev.odradek.broker.metadata.ControllerRegistrar;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.metadata.metrics.ControllerMetrics;
import dev.odradek.broker.metadata.metrics.LeaderElections;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.controller.Controller;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.controller.balance.ClusterBalancer;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.controller.spi.Quorum;
import dev.odradek.groups.streams.TaskAssignor;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BootstrapFile;
import java.io.IOException;
import java.util.List;

/// The `controller` role of a node. It decides on cluster changes while it leads the metadata
/// quorum.
final class ControllerServer implements NodePart {
    private static final int QUEUE_CAPACITY = 1_000_000;

    /// A plan that is still being computed is of no use to a node that stops.
    private static final long PLANNER_CLOSE_TIMEOUT_MS = 100;

    private final NodeContext node;
    private final QueueLoad load;
    private final TaskQueue queue;
    private final WorkerPool planner;
    private final WorkerPool reports;
    private final ClusterBalancer balancer;
    private final Controller controller;
    private final LeaderElections elections;

    /// Creates the controller, which stays inactive until the metadata quorum starts.
    ///
    /// @param mutations the controller mutation quotas of clients
    ControllerServer(NodeContext node, MutationQuotas mutations, Plugins plugins)
            throws IOException {
        this.node = node;
        BrokerConfig config = node.config();
        NodeEnvironment environment = node.environment();
        List<VersionedRecord> bootstrap =
                BootstrapFile.initialRecords(environment.disk(), config.metadataLogDir());
        this.load = new QueueLoad(environment.clock());
        this.queue =
                environment.tasks().queue("controller-" + config.nodeId(), QUEUE_CAPACITY, load);
        this.planner = environment.tasks().pool("balancer-" + config.nodeId(), 1);
        this.reports = environment.tasks().pool("balancer-report", 1);
        Quorum quorum = Quorum.of(node.metadata().quorum());
        ControllerSettings settings = settings(node, plugins);
        this.balancer = new ClusterBalancer(queue, planner, environment.clock(), quorum, settings);
        this.controller =
                new Controller(
                        queue,
                        balancer,
                        environment.clock(),
                        quorum,
                        settings,
                        new ClusterConfigRules(
                                node.live()::current,
                                plugins.taskAssignors(config).stream()
                                        .map(TaskAssignor::name)
                                        .toList()),
                        bootstrap,
                        mutations,
                        environment.random());
        node.metadata().attachController(controller);
        this.elections = new LeaderElections(environment.clock());
    }

    private static ControllerSettings settings(NodeContext node, Plugins plugins) {
        BrokerConfig config = node.config();
        boolean rebalances = config.get(ReplicationSettings.AUTO_LEADER_REBALANCE_ENABLE);
        return new ControllerSettings(
                config.nodeId(),
                node.clusterId(),
                config.get(LogSettings.NUM_PARTITIONS),
                config.get(ReplicationSettings.DEFAULT_REPLICATION_FACTOR).shortValue(),
                config.get(NodeSettings.DELETE_TOPIC_ENABLE),
                config.get(NodeSettings.BROKER_SESSION_TIMEOUT_MS),
                config.get(QuorumSettings.METADATA_MAX_IDLE_INTERVAL_MS),
                rebalances
                        ? config.get(ReplicationSettings.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS)
                                * 1000
                        : 0,
                config.get(ReplicationSettings.UNCLEAN_LEADER_ELECTION_INTERVAL_MS),
                config.get(QuorumSettings.METADATA_LOG_MAX_RECORD_BYTES_BETWEEN_SNAPSHOTS),
                config.get(QuorumSettings.METADATA_LOG_MAX_SNAPSHOT_INTERVAL_MS),
                node.registrations().supportedFeatures(),
                ControllerServer::isIp,
                DelegationTokens.settings(config),
                plugins.topicPolicy(config),
                plugins.configPolicy(config));
    }

    /// Whether the text is a literal IP address. IP quotas require one, because a host name lookup
    /// could block.
    private static boolean isIp(String text) {
        return IpAddresses.parse(text) != null;
    }

    BalancerStatus balancerStatus() {
        return balancer.status();
    }

    /// Returns the in-process channel to this controller.
    ControllerChannel channel() {
        var local =
                new LocalController(
                        controller,
                        node.metadata().quorum().requests(),
                        node.config().listeners().controllerNames().getFirst());
        return new BalancerReporter(
                local,
                node.nodeId(),
                balancer::status,
                controller::committedImage,
                reports,
                node.clock());
    }

    /// Wraps the request handlers with a [BrokerExitDetector], so that this controller immediately
    /// detects brokers whose process has exited.
    List<RequestHandler<?, ?>> watchBrokers(List<RequestHandler<?, ?>> handlers, Peers peers) {
        var exitedBrokers =
                new BrokerExitDetector(
                        peers,
                        node.clock(),
                        controller::committedImage,
                        node.interBrokerListener(),
                        controller::onBrokerUnreachable);
        MetadataPublisher publisher = node.metadata().publisher();
        publisher.subscribe((delta, _) -> exitedBrokers.onBrokers(delta));
        publisher.onLeader(leader -> {
            if (leader.isLeader(node.nodeId())) {
                exitedBrokers.probeAll();
            }
        });
        return exitedBrokers.watch(handlers);
    }

    /// Registers with the active controller as soon as the cluster metadata is available.
    ///
    /// @param active the client that sends the registration
    void start(ControllerClient active) {
        new ControllerRegistrar(
                        node.nodeId(),
                        node.environment().randomId(),
                        node.lifecycleQueue(),
                        node.metadata().publisher(),
                        node::image,
                        node.registrations()::controller,
                        active::registerController)
                .begin();
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        return List.of(elections);
    }

    @Override
    public void addMetrics(Metrics metrics) {
        ControllerMetrics.add(
                metrics,
                controller,
                elections,
                node.metadata().quorum()::ignoresStaticVoters,
                node.metadata().publisher()::failures,
                node.metadata().quorum()::highWatermark,
                load,
                node.clock());
        BalancerMetrics.add(metrics, balancer::status);
    }

    /// Must be called after the metadata quorum has closed, because the quorum calls the
    /// controller.
    @Override
    public void close(Shutdown shutdown) {
        shutdown.step("the controller", queue::close);
        shutdown.step("the balancer", () -> planner.close(PLANNER_CLOSE_TIMEOUT_MS));
        shutdown.step("the balancer's reports", reports::close);
    }
}
