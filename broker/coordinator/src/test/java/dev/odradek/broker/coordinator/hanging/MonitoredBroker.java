package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.ProducerLog.PRODUCER;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.coordinator.ClientTransaction;
import dev.odradek.broker.coordinator.MarkerAppender;
import dev.odradek.broker.coordinator.MarkerSender;
import dev.odradek.broker.coordinator.TestGroups;
import dev.odradek.broker.coordinator.TransactionEnd;
import dev.odradek.broker.coordinator.TransactionGate.Admission;
import dev.odradek.broker.coordinator.TransactionSupport;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.metadata.QuorumSetup;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.node.PartialContext;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.raft.driver.QuorumPeers;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.EndTxnMarker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Broker 1 of a [ClusterAfterLoss], with a [HangingTransactionMonitor] that looks for stalled
/// partitions every second.
@SuppressWarnings("NullAway") // Services that the monitor does not use are null.
final class MonitoredBroker implements AutoCloseable {
    /// `transaction.max.timeout.ms`.
    static final int TIMEOUT_MS_MAX = 19_000;

    /// A setting that leaves only the checks that a delayed request causes.
    static final String NO_PERIODIC_CHECKS =
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=3600000";

    private static final Path DIRECTORY = Path.of("/metadata");

    final ClusterAfterLoss cluster = new ClusterAfterLoss(this::openMetadata);
    final TransactionHolds holds =
            new TransactionHolds(cluster.clock, cluster.metadata.view()::image, true);

    private NodeEnvironment environment;
    private ClusterMetadata metadata;
    private HangingTransactionMonitor monitor;

    private MetadataCache openMetadata(Clock clock, SimTasks tasks) {
        var random = new Random(1);
        Disk disk = new SimDisk(random, new SimClock(), MetadataOrder.JOURNALLED).mount();
        environment = new NodeEnvironment(clock, tasks, new HandleCache(disk, 100), random);
        BrokerConfig config = config();
        try {
            disk.createDirectories(DIRECTORY);
            metadata =
                    ClusterMetadata.open(
                            config,
                            environment,
                            QuorumSetup.settings(config, "cluster", new Uuid(3, 4), List.of()),
                            QuorumPeers.NONE,
                            (_, _, _) -> {},
                            _ -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return metadata.cluster();
    }

    private static BrokerConfig config(String... settings) {
        var overrides = new ArrayList<String>();
        overrides.add("transaction.abort.timed.out.transaction.cleanup.interval.ms=1000");
        overrides.add("transaction.max.timeout.ms=" + TIMEOUT_MS_MAX);
        overrides.addAll(List.of(settings));
        return BrokerConfig.of(QuickStart.properties(DIRECTORY, overrides));
    }

    void start(String... settings) {
        BrokerConfig config = config(settings);
        var services = new PartialContext();
        services.metadata = metadata;
        services.peers = cluster.channels;
        var node = services.build(config, environment);
        var markers =
                new MarkerAppender(
                        new HostedPartitions(1, metadata.cluster(), cluster.hosted),
                        TestGroups.open(config, cluster.clock, cluster.tasks, 1),
                        holds,
                        cluster.clock);
        var sender = new MarkerSender(1, cluster.inquiry.client(), cluster.channels, markers);
        monitor =
                new HangingTransactionMonitor(
                        node,
                        cluster.hosted,
                        cluster.queue,
                        markers,
                        sender,
                        holds,
                        cluster.inquiry.statePartitions());
        monitor.start();
    }

    /// Lets a write of producer epoch 6 arrive, and runs the check that it may cause.
    boolean delaysNextEpoch(ProducerLog log) {
        var writer =
                new ClientTransaction(
                        ProducerCoordinator.TRANSACTIONAL_ID,
                        PRODUCER,
                        (short) 6,
                        TransactionSupport.BROKER_ADDS_PARTITIONS);
        boolean isDelayed = holds.delaysWrite(log.partition, writer);
        cluster.runForMs(0);
        return isDelayed;
    }

    /// Lets the coordinator's abort marker of producer epoch 6 arrive, and runs the check that it
    /// may cause.
    Admission admitAbort(ProducerLog log) {
        var marker = new EndTxnMarker(false, ProducerCoordinator.CURRENT_EPOCH);
        Admission admission =
                holds.admit(log.partition, new TransactionEnd(PRODUCER, (short) 6, marker, 2));
        cluster.runForMs(0);
        return admission;
    }

    long hangingPartitions() {
        return monitor.partitionCount();
    }

    List<NodeProblem> problems() {
        var report = new NodeReport.Builder();
        monitor.addTo(report);
        return report.build("").problems();
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        metadata.close();
    }
}
