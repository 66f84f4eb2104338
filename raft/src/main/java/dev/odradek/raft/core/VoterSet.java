package dev.odradek.raft.core;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The voters of the quorum, by node ID. Immutable. Source: KIP-853, Kafka class VoterSet.
public final class VoterSet {
    public static final VoterSet EMPTY = new VoterSet(List.of());

    private final TreeMap<Integer, VoterNode> byId = new TreeMap<>();

    /// @throws IllegalArgumentException if two voters have the same node ID
    public VoterSet(Collection<VoterNode> voters) {
        for (VoterNode voter : voters) {
            if (byId.put(voter.key().id(), voter) != null) {
                throw new IllegalArgumentException("Duplicate voter ID " + voter.key().id());
            }
        }
    }

    /// Returns the voters, sorted by ID.
    public Collection<VoterNode> voters() {
        return Collections.unmodifiableCollection(byId.values());
    }

    public SortedSet<Integer> ids() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(byId.keySet()));
    }

    public int size() {
        return byId.size();
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    public @Nullable VoterNode get(int id) {
        return byId.get(id);
    }

    /// Whether the replica is a voter. If the set does not know the voter's directory ID, only the
    /// node ID is compared.
    public boolean contains(ReplicaKey replica) {
        VoterNode voter = byId.get(replica.id());
        return voter != null && voter.key().matches(replica);
    }

    public boolean isOnly(ReplicaKey replica) {
        return byId.size() == 1 && contains(replica);
    }

    /// Returns the endpoints of a voter, or an empty list if the node is not a voter.
    public List<QuorumEndpoint> endpoints(int id) {
        VoterNode voter = byId.get(id);
        return voter == null ? List.of() : voter.endpoints();
    }

    /// Returns a set in which `voter` replaces the voter with the same node ID, regardless of its
    /// directory ID. Returns this set if there is no such voter.
    public VoterSet withUpdatedVoter(VoterNode voter) {
        if (get(voter.key().id()) == null) {
            return this;
        }
        var changed = new TreeMap<>(byId);
        changed.put(voter.key().id(), voter);
        return new VoterSet(changed.values());
    }

    /// Returns this set with a voter added.
    ///
    /// @throws IllegalArgumentException if the node ID is already in the set
    public VoterSet plus(VoterNode voter) {
        var more = new java.util.ArrayList<>(byId.values());
        more.add(voter);
        return new VoterSet(more);
    }

    /// Returns this set without the replica, or this set if the replica is not a voter.
    public VoterSet minus(ReplicaKey replica) {
        if (!contains(replica)) {
            return this;
        }
        var fewer = new TreeMap<>(byId);
        fewer.remove(replica.id());
        return new VoterSet(fewer.values());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VoterSet that && byId.equals(that.byId);
    }

    @Override
    public int hashCode() {
        return byId.hashCode();
    }

    @Override
    public String toString() {
        return byId.values().toString();
    }
}
