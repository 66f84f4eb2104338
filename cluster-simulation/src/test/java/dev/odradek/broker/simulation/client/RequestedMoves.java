package dev.odradek.broker.simulation.client;

import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The moves that the operator has requested. All other changes of replicas are the balancer's.
public final class RequestedMoves {
    // A request may take effect at any later time, or twice, because brokers retry it.
    private final Set<Reassignment> requested = new HashSet<>();
    private final Set<TopicPartition> canceled = new HashSet<>();
    private final Set<TopicPartition> endedEarly = new HashSet<>();
    private final Set<DirectoryMove> directoryMoves = new HashSet<>();

    private record Reassignment(TopicPartition partition, List<Integer> target) {}

    private record DirectoryMove(TopicPartition partition, int brokerId, Path target) {}

    /// @param target null for a cancellation
    void onReassignment(TopicPartition partition, @Nullable List<Integer> target) {
        if (target == null) {
            canceled.add(partition);
        } else {
            requested.add(new Reassignment(partition, target));
        }
    }

    void onDirectoryMove(TopicPartition partition, int brokerId, Path target) {
        directoryMoves.add(new DirectoryMove(partition, brokerId, target));
    }

    public boolean hasRequested(TopicPartition partition, int brokerId, Path target) {
        return directoryMoves.contains(new DirectoryMove(partition, brokerId, target));
    }

    /// Whether a request of the operator explains a change of a partition's target.
    public boolean hasRequested(
            TopicPartition partition, PartitionRegistration before, PartitionRegistration after) {
        return requested.contains(new Reassignment(partition, Replicas.target(after)))
                || (canceled.contains(partition)
                        && before.isReassigning()
                        && Replicas.target(after).equals(Replicas.original(before)));
    }

    /// Notes a change of a partition's target that a request of the operator explains.
    public void onApplied(
            TopicPartition partition, PartitionRegistration before, PartitionRegistration after) {
        if (before.isReassigning()
                && (!after.isReassigning()
                        || Set.copyOf(Replicas.target(after))
                                .equals(Set.copyOf(Replicas.original(before))))) {
            endedEarly.add(partition);
        }
    }

    /// Whether the operator has canceled a reassignment, after which the balancer waits. A new
    /// target that ends the reassignment at once, such as the original replicas, also cancels it.
    public boolean hasCanceled(TopicPartition partition) {
        return canceled.contains(partition) || endedEarly.contains(partition);
    }
}
