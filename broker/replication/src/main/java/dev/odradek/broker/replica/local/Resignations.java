package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The partitions whose leadership this broker is giving up, because their log is damaged or their
/// directory is not writable. [DirectoryHandover] withdraws each replica once its followers have
/// all acknowledged records. A request outlasts its cause and its leader epoch, because the
/// withdrawal may already be in flight.
@OwnedBy("the metadata queue, except for request()")
public final class Resignations {
    /// Followers never catch up if the leader's last records are damaged.
    private static final int WAITING_CHECKS_MAX = 5;

    private record Request(Partition partition, int leaderEpoch, int checks) {}

    private final Partitions partitions;
    private final Map<TopicPartition, Request> requests = new ConcurrentHashMap<>();
    private volatile boolean isSupported;

    public Resignations(Partitions partitions) {
        this.partitions = partitions;
    }

    /// Asks for another leader. May be called on any thread.
    ///
    /// @return false if this broker is not the leader, no other replica is in sync, or the metadata
    ///   version is too low
    public boolean request(Partition partition) {
        if (isSupported
                && partition.leadership() instanceof Leadership.Leading leading
                && leading.isr().size() > 1) {
            requests.putIfAbsent(
                    partition.topicPartition(), new Request(partition, leading.epoch(), 0));
            return true;
        }
        return false;
    }

    /// Prepares new requests, and drops those that are fulfilled or no longer can be.
    ///
    /// @param canWithdraw whether the controller accepts the withdrawal of single replicas
    void check(boolean canWithdraw) {
        isSupported = canWithdraw;
        requests.forEach((id, request) -> {
            Partition partition = request.partition();
            boolean isPending =
                    canWithdraw
                            && partition.equals(partitions.get(id))
                            && partition.leadership() instanceof Leadership.Leading leading
                            && leading.isr().size() > 1;
            partition.prepareResignation(isPending);
            if (isPending) {
                // Followers must fetch again in a new epoch, so the wait starts over.
                int epoch = partition.leadership().epoch();
                int checks = epoch == request.leaderEpoch() ? request.checks() : 0;
                requests.put(id, new Request(partition, epoch, checks + 1));
            } else {
                requests.remove(id);
            }
        });
    }

    boolean isRequested(TopicPartition id) {
        return requests.containsKey(id);
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /// Whether the replica should now be withdrawn.
    boolean isDue(TopicPartition id) {
        return requests.get(id) instanceof Request request
                && request.checks() > 0
                && (request.checks() > WAITING_CHECKS_MAX
                        || request.partition().isReadyForHandover());
    }
}
