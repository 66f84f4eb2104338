package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.ReplicaContext;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.Replicator;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All that makes the partitions of this node replicas of others': the fetchers of those it
/// follows, and for those it leads the watch over their followers.
///
/// ```
/// onImage()            -> who is alive is known; then partitions are applied, with replicator()
/// each half of the lag -> followers that are behind for too long are put forward to leave
/// close()              -> nothing is fetched, nothing proposed
/// ```
@OwnedBy("the metadata queue; reviews run on a queue of their own")
public final class Replication implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Replication.class);

    private final Partitions partitions;
    private final TaskQueue queue;
    private final LongSupplier lagMsMax;
    private final int brokerId;
    private final ImageBrokers brokers;
    private final ReplicationThrottle leaderThrottle;
    private final ThrottledReplicas throttled;
    private final ReplicaContext context;
    private final ReplicaFetchers fetchers;

    /// @param queue a queue that nobody else closes before [#close]
    /// @param partitions those of this node
    /// @param listener over which brokers talk to each other
    /// @param channels to leaders
    /// @param controller takes proposals of in-sync sets
    /// @param brokerEpoch of this broker's registration
    public Replication(
            FetcherSettings settings,
            ReplicaLimits limits,
            Clock clock,
            TaskQueue queue,
            Partitions partitions,
            String listener,
            ReplicaFetchers.Channels channels,
            AlterPartitionSender.Controller controller,
            LongSupplier brokerEpoch) {
        this.partitions = partitions;
        this.queue = queue;
        this.lagMsMax = limits.lagMsMax();
        this.brokerId = settings.brokerId();
        this.brokers = new ImageBrokers(listener);
        this.context =
                new ReplicaContext(
                        settings.brokerId(),
                        clock,
                        brokers,
                        new AlterPartitionSender(
                                settings.brokerId(), brokerEpoch, queue, controller),
                        lagMsMax);
        this.leaderThrottle = new ReplicationThrottle(clock, limits.leaderBytesPerSecond());
        var followerThrottle = new ReplicationThrottle(clock, limits.followerBytesPerSecond());
        this.throttled = new ThrottledReplicas(brokerId, leaderThrottle, followerThrottle);
        this.fetchers =
                new ReplicaFetchers(
                        settings, channels, brokers::address, followerThrottle, brokerEpoch, clock);
        scheduleReview();
    }

    /// What this node's partitions are made with.
    public ReplicaContext context() {
        return context;
    }

    /// Those who copy from leaders; any thread, to look at.
    public ReplicaFetchers fetchers() {
        return fetchers;
    }

    /// Is told which partitions this node follows.
    public Replicator replicator() {
        return fetchers;
    }

    /// Holds back what this node sends to followers.
    public ReplicationThrottle leaderThrottle() {
        return leaderThrottle;
    }

    /// Where consumers are sent.
    ///
    /// @param className `replica.selector.class`; null leaves all with the leader, and so does a
    ///   class that is not known here
    public ReplicaSelector selector(@Nullable String className) {
        if (RackAwareReplicaSelector.KAFKAS_NAME.equals(className)) {
            return new RackAwareReplicaSelector(brokerId, brokers);
        }
        if (className != null) {
            log.warn(
                    "replica.selector.class={} cannot be loaded here; consumers read from leaders",
                    className);
        }
        return ReplicaSelector.LEADER;
    }

    /// There is newer metadata; before its partitions are applied.
    public void onImage(ImageDelta delta, ClusterImage image) {
        brokers.onImage(image);
        throttled.onImage(delta, image);
        if (!delta.brokers().isEmpty()) {
            if (!queue.tryExecute(this::review)) {
                // The node stops: nobody waits for a follower any more.
                return;
            }
        }
    }

    /// Fetches with another number of connections to each leader (`num.replica.fetchers`).
    public void fetchers(int perLeader) {
        fetchers.spread(perLeader);
    }

    private void scheduleReview() {
        queue.schedule(
                Math.max(1, lagMsMax.getAsLong() / 2),
                () -> {
                    review();
                    scheduleReview();
                });
    }

    private void review() {
        partitions.all().forEach(partition -> partition.reviewFollowers());
    }

    /// Ends all fetching; the queue is the caller's to close.
    @Override
    public void close() {
        fetchers.close();
    }
}
