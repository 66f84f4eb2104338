package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.Replicator;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Assigns the partitions that this broker follows to replica fetchers. Each leader gets a fetcher
/// per partition, up to the [FetcherCount]. Paced replicas get one more; see [FetchPacer].
@OwnedBy("the metadata queue")
public final class ReplicaFetchers implements Replicator {
    private final FetcherSettings settings;
    private final Channels channels;
    private final IntFunction<@Nullable PeerAddress> addresses;
    private final ReplicationThrottle throttle;
    private final LongSupplier brokerEpoch;
    private final Clock clock;
    private final Executor metadataQueue;
    private final Map<FetcherId, FetcherAssignment> assignments = new LinkedHashMap<>();
    // These two maps are read by any thread.
    private final Map<TopicPartition, Followed> followed = new ConcurrentHashMap<>();
    private final Map<FetcherId, FetcherMeters> meters = new ConcurrentHashMap<>();
    private final RateLimitedLog remoteFailures = RemoteStarts.newFailureLog();
    private final PartnerDeadlines deadlines;
    private final PipelineBudget pipelineBudget;
    private final Map<Integer, FetcherPlacement> placements = new HashMap<>();
    private FetcherCount count;
    private int brokerCount;

    /// Opens a dedicated channel for a fetcher.
    @FunctionalInterface
    public interface Channels {
        PeerChannel open(PeerAddress address);
    }

    private record FetcherId(int leaderId, int number) {
        static final int PACED = -1;

        boolean isPaced() {
            return number == PACED;
        }

        /// The name of the corresponding fetcher thread in Kafka.
        String threadName() {
            return "ReplicaFetcherThread-" + (isPaced() ? "paced" : number) + "-" + leaderId;
        }
    }

    private record Followed(FetcherId fetcher, FollowedPartition partition) {
        FollowerLag lag() {
            return new FollowerLag(
                    fetcher.threadName(),
                    partition.partition().topicPartition(),
                    partition.lag(),
                    partition.hasFailed());
        }
    }

    /// The partitions assigned to one fetcher. The fetcher is created only once its leader's
    /// address is known.
    private static final class FetcherAssignment {
        private final Map<TopicPartition, FollowedPartition> partitions = new LinkedHashMap<>();
        private final Map<TopicPartition, FollowedPartition> added = new LinkedHashMap<>();
        private @Nullable PeerAddress address;
        private @Nullable ReplicaFetcher fetcher;

        void closeFetcher() {
            if (fetcher != null) {
                fetcher.close();
                fetcher = null;
            }
        }
    }

    /// @param addresses returns a broker's inter-broker address from the latest metadata, or null
    ///   if unknown
    /// @param throttle the follower replication throttle
    /// @param brokerEpoch this broker's epoch
    public ReplicaFetchers(
            FetcherSettings settings,
            Channels channels,
            IntFunction<@Nullable PeerAddress> addresses,
            ReplicationThrottle throttle,
            LongSupplier brokerEpoch,
            Clock clock,
            Executor metadataQueue) {
        this.settings = settings;
        this.count = settings.fetchers();
        this.channels = channels;
        this.addresses = addresses;
        this.throttle = throttle;
        this.brokerEpoch = brokerEpoch;
        this.clock = clock;
        this.metadataQueue = metadataQueue;
        this.deadlines = new PartnerDeadlines(clock);
        this.pipelineBudget = new PipelineBudget(settings.pipelineBytesMax());
    }

    @Override
    public void follow(Partition partition) {
        TopicPartition id = partition.topicPartition();
        Leadership leadership = partition.leadership();
        boolean needsNoFetcher =
                leadership instanceof Leadership.Leading
                        || leadership.leaderId() == PartitionRegistration.NO_LEADER;
        if (needsNoFetcher) {
            remove(id);
            return;
        }
        boolean isPaced = throttle.pace().find(partition, settings.brokerId()) != null;
        Followed before = followed.get(id);
        if (before != null
                && before.fetcher().isPaced() == isPaced
                && before.partition().partition().equals(partition)
                && before.partition().leaderEpoch() == leadership.epoch()) {
            return;
        }
        remove(id);
        int number =
                isPaced
                        ? FetcherId.PACED
                        : placement(leadership.leaderId()).add(id.topic(), perLeader());
        var now =
                new Followed(
                        new FetcherId(leadership.leaderId(), number),
                        new FollowedPartition(partition, leadership.epoch()));
        if (throttle.pace().isReleased(partition, settings.brokerId())) {
            now.partition()
                    .resumePacingWith(
                            behind -> metadataQueue.execute(() -> handOver(behind, false)));
        }
        followed.put(id, now);
        FetcherAssignment assignment =
                assignments.computeIfAbsent(now.fetcher(), _ -> new FetcherAssignment());
        assignment.partitions.put(id, now.partition());
        assignment.added.put(id, now.partition());
    }

    @Override
    public void remove(TopicPartition id) {
        Followed before = followed.remove(id);
        FetcherAssignment assignment = before == null ? null : assignments.get(before.fetcher());
        if (before != null && assignment != null) {
            before.partition().retire();
            assignment.partitions.remove(id);
            if (!before.fetcher().isPaced()) {
                placement(before.fetcher().leaderId())
                        .remove(id.topic(), before.fetcher().number());
            }
            boolean isFetched = assignment.added.remove(id) == null;
            if (isFetched && assignment.fetcher != null) {
                assignment.fetcher.remove(before.partition().key());
            }
        }
    }

    /// Starts fetching added partitions, and closes the fetchers that have no partitions left or
    /// whose leader's address has changed.
    @Override
    public void apply() {
        Iterator<Map.Entry<FetcherId, FetcherAssignment>> all = assignments.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<FetcherId, FetcherAssignment> entry = all.next();
            FetcherAssignment assignment = entry.getValue();
            if (assignment.partitions.isEmpty()) {
                assignment.closeFetcher();
                meters.remove(entry.getKey());
                all.remove();
            } else {
                apply(entry.getKey(), assignment);
            }
        }
    }

    private void apply(FetcherId id, FetcherAssignment assignment) {
        PeerAddress address = addresses.apply(id.leaderId());
        if (!Objects.equals(address, assignment.address)) {
            assignment.closeFetcher();
            meters.remove(id);
            assignment.address = address;
            assignment.partitions.replaceAll((partition, old) -> {
                var renewed = old.renew();
                followed.put(partition, new Followed(id, renewed));
                return renewed;
            });
            assignment.added.clear();
            assignment.added.putAll(assignment.partitions);
        }
        if (address == null || assignment.added.isEmpty()) {
            return;
        }
        if (assignment.fetcher == null) {
            var fetcherMeters = new FetcherMeters(id.threadName(), address, clock);
            meters.put(id, fetcherMeters);
            assignment.fetcher =
                    new ReplicaFetcher(
                            new LeaderLink(
                                    id.leaderId(),
                                    channels.open(address),
                                    brokerEpoch,
                                    fetcherMeters,
                                    deadlines),
                            new FetchWindow(
                                    clock, id.isPaced() ? PipelineBudget.NONE : pipelineBudget),
                            throttle,
                            id.isPaced() ? newPacer() : null,
                            settings,
                            remoteFailures);
        }
        assignment.fetcher.add(List.copyOf(assignment.added.values()));
        assignment.added.clear();
    }

    /// The times by which other brokers must respond or fetch. May be called on any thread.
    PartnerDeadlines partnerDeadlines() {
        return deadlines;
    }

    private FetchPacer newPacer() {
        return new FetchPacer(
                throttle.pace(),
                settings.brokerId(),
                caughtUp -> metadataQueue.execute(() -> handOver(caughtUp, true)));
    }

    /// Moves an added replica to a regular fetcher when it has reached the high watermark, and back
    /// if that proves premature: the high watermark of a leader that has restarted can be old.
    @SuppressWarnings("ReferenceEquality") // A later instance is handed over by its own fetcher.
    private void handOver(FollowedPartition excluded, boolean hasCaughtUp) {
        Partition partition = excluded.partition();
        Followed current = followed.get(partition.topicPartition());
        if (current != null && current.partition() == excluded) {
            throttle.pace().setReleased(partition, settings.brokerId(), hasCaughtUp);
            remove(partition.topicPartition());
            follow(partition);
            apply();
        }
    }

    /// Moves added replicas between paced and regular fetchers, after a change of the balancer's
    /// mode or of a throttle.
    void reviewPacing() {
        followed.values().stream()
                .map(each -> each.partition().partition())
                .filter(partition -> partition.isAdding(settings.brokerId()))
                .toList()
                .forEach(this::follow);
        apply();
    }

    /// The meters of each fetcher. May be called on any thread.
    public Collection<FetcherMeters> meters() {
        return meters.values();
    }

    /// The lag of each partition that this broker follows. May be called on any thread.
    public Stream<FollowerLag> lags() {
        return followed.values().stream().map(Followed::lag);
    }

    /// Returns the lag of one partition, or null if it is not followed.
    public @Nullable FollowerLag lag(TopicPartition partition) {
        Followed known = followed.get(partition);
        return known == null ? null : known.lag();
    }

    /// Applies a new setting, and redistributes the partitions if it changes the limit.
    void resize(FetcherCount newCount) {
        int before = perLeader();
        count = newCount;
        if (perLeader() != before) {
            reassignFrom(0);
        }
    }

    /// Applies a new number of registered brokers. Only the partitions of surplus fetchers move.
    void onBrokerCount(int registered) {
        int before = perLeader();
        brokerCount = registered;
        if (perLeader() < before) {
            reassignFrom(perLeader());
        }
    }

    private void reassignFrom(int firstFetcher) {
        List<Partition> moving =
                followed.values().stream()
                        .filter(each -> each.fetcher().number() >= firstFetcher)
                        .map(each -> each.partition().partition())
                        .toList();
        moving.forEach(partition -> remove(partition.topicPartition()));
        moving.forEach(this::follow);
        apply();
    }

    private int perLeader() {
        return count.perLeader(brokerCount);
    }

    private FetcherPlacement placement(int leaderId) {
        return placements.computeIfAbsent(leaderId, _ -> new FetcherPlacement());
    }

    /// Stops all fetchers.
    public void close() {
        followed.values().forEach(each -> each.partition().retire());
        assignments.values().forEach(FetcherAssignment::closeFetcher);
        assignments.clear();
        placements.clear();
        meters.clear();
        followed.clear();
    }
}
