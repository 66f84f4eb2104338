package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.FollowerDelays;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.ReplicaContext;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.Replicator;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Replication on this node: the fetchers for the partitions that it follows, and the ISR checks
/// for the partitions that it leads.
///
/// ```
/// onImage()  -> updates broker states; partitions are then applied through replicator()
/// timer      -> proposes ISR shrinks for lagging followers, every replica.lag.time.max.ms / 2
/// close()    -> stops fetching
/// ```
@OwnedBy("the metadata queue; follower checks run on their own queue")
public final class Replication implements AutoCloseable {

    private final Partitions partitions;
    private final TaskQueue queue;
    private final LongSupplier lagMsMax;
    private final int brokerId;
    private final ImageBrokerStates brokers;
    private final ReplicationThrottle leaderThrottle;
    private final ReplicationThrottle followerThrottle;
    private final Supplier<BalancerSettings> balancer;
    private final ThrottledReplicas throttled;
    private final ReplicaContext context;
    private final ReplicaFetchers fetchers;

    /// @param queue must stay open until [#close] has been called
    /// @param metadataQueue runs tasks on the queue that calls [#onImage]
    /// @param partitions the partitions hosted by this node
    /// @param listener the inter-broker listener name
    /// @param channels opens channels to leaders
    /// @param controller receives the ISR proposals
    /// @param brokerEpoch this broker's epoch
    /// @param remote [RemoteTier#NONE] without tiered storage
    public Replication(
            FetcherSettings settings,
            ReplicaLimits limits,
            Clock clock,
            TaskQueue queue,
            Executor metadataQueue,
            Partitions partitions,
            String listener,
            ReplicaFetchers.Channels channels,
            AlterPartitionSender.Controller controller,
            LongSupplier brokerEpoch,
            RemoteTier remote) {
        this.partitions = partitions;
        this.queue = queue;
        this.lagMsMax = limits.lagMsMax();
        this.brokerId = settings.brokerId();
        this.brokers = new ImageBrokerStates(listener);
        this.leaderThrottle = new ReplicationThrottle(clock, limits.leaderBytesPerSecond());
        this.balancer = limits.balancer();
        this.followerThrottle = new ReplicationThrottle(clock, limits.followerBytesPerSecond());
        this.throttled = new ThrottledReplicas(brokerId, leaderThrottle, followerThrottle);
        this.context =
                new ReplicaContext(
                        settings.brokerId(),
                        clock,
                        brokers,
                        new AlterPartitionSender(
                                settings.brokerId(), brokerEpoch, queue, controller),
                        lagMsMax,
                        new FollowerDelays(
                                clock,
                                queue::schedule,
                                brokers,
                                limits.slowFollowerMs(),
                                throttled::hasAny),
                        new BrokerMeters(clock),
                        remote);
        this.fetchers =
                new ReplicaFetchers(
                        settings,
                        channels,
                        brokers::address,
                        followerThrottle,
                        brokerEpoch,
                        clock,
                        metadataQueue);
        scheduleFollowerCheck();
    }

    /// The context for creating this node's partitions.
    public ReplicaContext context() {
        return context;
    }

    /// The replica fetchers. Other threads may only read their metrics.
    public ReplicaFetchers fetchers() {
        return fetchers;
    }

    /// The replicator to notify of the partitions that this node follows.
    public Replicator replicator() {
        return fetchers;
    }

    /// The throttle for data that this node sends to followers.
    public ReplicationThrottle leaderThrottle() {
        return leaderThrottle;
    }

    /// Returns the selector of preferred read replicas.
    ///
    /// @param className `replica.selector.class`; unless it names the built-in selector, the result
    ///   keeps consumers on the leader
    public ReplicaSelector selector(@Nullable String className) {
        if (RackAwareReplicaSelector.KAFKA_CLASS_NAME.equals(className)) {
            return new RackAwareReplicaSelector(brokerId, brokers);
        }
        return ReplicaSelector.LEADER;
    }

    /// Called with each new metadata image, before its partition changes are applied.
    public void onImage(ImageDelta delta, ClusterImage image) {
        brokers.onImage(image);
        throttled.onImage(delta, image);
        leaderThrottle.pace().onImage(image, balancer.get());
        followerThrottle.pace().onImage(image, balancer.get());
        fetchers.onBrokerCount(image.brokers().size());
        if (!delta.configs().isEmpty() && followerThrottle.pace().isActive()) {
            fetchers.reviewPacing();
        }
        if (!delta.brokers().isEmpty()) {
            if (!queue.tryExecute(this::checkFollowers)) {
                // The node is shutting down, so followers no longer need checking.
                return;
            }
        }
    }

    /// Changes the number of fetchers per leader (`num.replica.fetchers`).
    public void fetchers(FetcherCount count) {
        fetchers.resize(count);
    }

    private void scheduleFollowerCheck() {
        queue.schedule(
                Math.max(1, lagMsMax.getAsLong() / 2),
                () -> {
                    checkFollowers();
                    scheduleFollowerCheck();
                });
    }

    private void checkFollowers() {
        partitions.all().forEach(partition -> partition.checkFollowers());
    }

    /// Stops all fetchers. The caller closes the queue.
    @Override
    public void close() {
        fetchers.close();
    }
}
