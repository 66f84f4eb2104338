package dev.odradek.raft.core;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The election state that a replica persists across restarts in the `quorum-state` file.
///
/// @param epoch the current epoch
/// @param leaderId the node ID of the epoch's leader, or [#NO_LEADER]
/// @param voted the candidate that the replica voted for in this epoch, or null
/// @param voterIds the voters at that time; written only with `kraft.version` 0
public record ElectionState(
        int epoch, int leaderId, @Nullable ReplicaKey voted, Set<Integer> voterIds) {
    public static final int NO_LEADER = -1;

    public ElectionState {
        voterIds = java.util.Collections.unmodifiableSortedSet(new TreeSet<>(voterIds));
    }

    public boolean hasLeader() {
        return leaderId != NO_LEADER;
    }
}
