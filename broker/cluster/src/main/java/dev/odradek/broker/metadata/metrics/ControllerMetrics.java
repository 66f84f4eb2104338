package dev.odradek.broker.metadata.metrics;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.Controller;
import dev.odradek.controller.ControllerMeters;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Provenance;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/// Registers the controller's metrics, which describe both the cluster and the controller itself.
public final class ControllerMetrics {
    private static final String CONTROLLER = "kafka.controller:type=KafkaController,name=";
    private static final String QUEUE = "kafka.controller:type=ControllerEventManager,name=";
    private static final String BROKER = ",broker=*";

    // The values of Kafka's BrokerRegistrationState metric.
    private static final int FENCED = 10;
    private static final int CONTROLLED_SHUTDOWN = 20;
    private static final int ACTIVE = 30;

    private ControllerMetrics() {}

    /// @param ignoresVoters whether the static voter config is ignored because the metadata log
    ///   defines the voters
    /// @param failures the number of times a part of the node failed to apply metadata
    /// @param highWatermark the high watermark of the metadata log
    /// @param queue the load of the controller's event queue
    public static void add(
            Metrics metrics,
            Controller controller,
            LeaderElections elections,
            BooleanSupplier ignoresVoters,
            IntSupplier failures,
            LongSupplier highWatermark,
            QueueLoad queue,
            Clock clock) {
        addCluster(metrics, controller);
        elections.addTo(metrics);
        metrics.gauge(
                CONTROLLER + "IgnoredStaticVoters", () -> ignoresVoters.getAsBoolean() ? 1 : 0);
        metrics.gauge(CONTROLLER + "MetadataErrorCount", failures::getAsInt);

        ControllerMeters meters = controller.meters();
        metrics.gauge(CONTROLLER + "ActiveControllerCount", () -> controller.isActive() ? 1 : 0);
        metrics.gauge(CONTROLLER + "NewActiveControllersCount", meters::leaderChanges);
        metrics.gauge(
                CONTROLLER + "EventQueueOperationsStartedCount",
                meters.requests().queueTimes()::count);
        metrics.gauge(CONTROLLER + "EventQueueOperationsTimedOutCount", meters::rejected);
        metrics.gauge(CONTROLLER + "TimedOutBrokerHeartbeatCount", meters::rejectedHeartbeats);
        metrics.add(QUEUE + "EventQueueTimeMs", meters.requests().queueTimes());
        metrics.add(QUEUE + "EventQueueProcessingTimeMs", meters.requests().processingTimes());

        metrics.gauge(QUEUE + "AvgIdleRatio", queue::idleShare);

        metrics.gauge(CONTROLLER + "LastAppliedRecordOffset", () -> applied(controller).offset());
        metrics.gauge(
                CONTROLLER + "LastAppliedRecordTimestamp", () -> applied(controller).timestampMs());
        // The active controller applies records before they are committed, so it has no lag.
        metrics.gauge(
                CONTROLLER + "LastAppliedRecordLagMs",
                () ->
                        controller.isActive()
                                ? 0L
                                : clock.wallMs() - applied(controller).timestampMs());
        metrics.gauge(
                CONTROLLER + "LastCommittedRecordOffset", () -> highWatermark.getAsLong() - 1);
        metrics.addAll(
                CONTROLLER + "TimeSinceLastHeartbeatReceivedMs" + BROKER,
                visitor ->
                        controller
                                .heartbeats()
                                .forEach((broker, lastHeartbeatMs) ->
                                        visitor.metric(
                                                new Metric.Gauge(() ->
                                                        clock.monotonicMs() - lastHeartbeatMs),
                                                Integer.toString(broker))));
    }

    private static Provenance applied(Controller controller) {
        return controller.committedImage().provenance();
    }

    private static void addCluster(Metrics metrics, Controller controller) {
        var counts = new ClusterStatistics(controller::committedImage);
        metrics.gauge(CONTROLLER + "ActiveBrokerCount", () -> counts.brokers(b -> !b.fenced()));
        metrics.gauge(
                CONTROLLER + "FencedBrokerCount", () -> counts.brokers(BrokerRegistration::fenced));
        metrics.gauge(
                CONTROLLER + "ControlledShutdownBrokerCount",
                () -> counts.brokers(BrokerRegistration::inControlledShutdown));
        metrics.gauge(CONTROLLER + "GlobalTopicCount", counts::topics);
        metrics.gauge(CONTROLLER + "GlobalPartitionCount", counts::partitions);
        metrics.gauge(CONTROLLER + "OfflinePartitionsCount", counts::partitionsWithoutLeader);
        metrics.gauge(
                CONTROLLER + "PreferredReplicaImbalanceCount", counts::partitionsNotLedAsPreferred);
        metrics.addAll(
                CONTROLLER + "BrokerRegistrationState" + BROKER,
                visitor -> {
                    ClusterImage image = controller.committedImage();
                    for (BrokerRegistration broker : image.brokers().values()) {
                        visitor.metric(
                                new Metric.Gauge(() -> registrationState(broker)),
                                Integer.toString(broker.id()));
                    }
                });
    }

    private static int registrationState(BrokerRegistration broker) {
        if (broker.fenced()) {
            return FENCED;
        }
        return broker.inControlledShutdown() ? CONTROLLED_SHUTDOWN : ACTIVE;
    }
}
