package dev.odradek.balance;

import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// One change to one partition.
///
/// @param partitionEpoch the epoch that the move was planned for; the move is void in any other
/// @param bytes the estimated number of bytes to copy, or -1 if the size is unknown
/// @param reason a sentence for the operator
public record Move(
        String topic,
        PartitionId partition,
        int partitionEpoch,
        Change change,
        Goal goal,
        long bytes,
        String reason) {

    /// Whether other copies may be waiting for this one. A new replica of a tiered partition starts
    /// from the remote log metadata, which can be unreadable while it lacks in-sync replicas.
    public boolean isPrerequisite() {
        return isPrerequisite(goal, topic);
    }

    /// See [#isPrerequisite()].
    public static boolean isPrerequisite(Goal goal, String topic) {
        return goal == Goal.REBUILD && topic.equals(InternalTopics.REMOTE_LOG_METADATA);
    }

    /// The effect of a move.
    public sealed interface Change {
        /// Returns the brokers to which the change copies data.
        List<Integer> receivers();

        /// Returns the brokers on which the change leaves a log to be deleted.
        List<Integer> sources();
    }

    /// Changes the replica list, and so possibly the preferred leader. A list with the same brokers
    /// in a new order copies nothing. If the partition is being reassigned, this replaces the
    /// target, which is then `from`.
    ///
    /// @param directories the log directory for each added broker that is not to choose one itself
    public record Replicas(List<Integer> from, List<Integer> to, Map<Integer, Uuid> directories)
            implements Change {
        public Replicas {
            from = List.copyOf(from);
            to = List.copyOf(to);
            directories = Collections.unmodifiableMap(new TreeMap<>(directories));
        }

        public Replicas(List<Integer> from, List<Integer> to) {
            this(from, to, Map.of());
        }

        @Override
        public List<Integer> receivers() {
            return to.stream().filter(id -> !from.contains(id)).toList();
        }

        @Override
        public List<Integer> sources() {
            return from.stream().filter(id -> !to.contains(id)).toList();
        }
    }

    /// Moves a replica to another log directory of its broker.
    public record Directory(int brokerId, Uuid from, Uuid to) implements Change {
        @Override
        public List<Integer> receivers() {
            return List.of(brokerId);
        }

        @Override
        public List<Integer> sources() {
            return List.of(brokerId);
        }
    }
}
