package dev.odradek.broker.simulation.invariant;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.wire.TopicPartition;

/// The facts about a cluster by which the checks judge its coordinators. None of them comes from a
/// coordinator.
public interface CoordinatorFacts {
    /// Returns the true simulated time.
    long nowMs();

    /// Whether the wall clock of any machine has jumped so far.
    boolean hasClockJumped();

    /// Returns the partition of an internal topic that holds a group ID or a transactional ID.
    TopicPartition logOf(String topic, String key);

    /// Whether this broker is the most recently elected coordinator of a group.
    boolean isNewestCoordinator(PeerAddress broker, String groupId);

    /// Returns the epoch of a partition's newest leader, or -1 if it has had none.
    int leaderEpoch(TopicPartition partition);

    /// Returns the offset before which the records of a partition's newest leader are committed.
    long committed(TopicPartition partition);
}
