package dev.odradek.raft.core;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// The votes of one election or pre-vote, by node ID.
final class Ballot {
    private final SortedSet<Integer> voters;
    private final Set<Integer> granted = new TreeSet<>();
    private final Set<Integer> rejected = new TreeSet<>();

    /// @param self the local node, which votes for itself if it is a voter
    Ballot(VoterSet voters, int self) {
        this.voters = new TreeSet<>(voters.ids());
        count(self, true);
    }

    /// Counts the first vote of each voter.
    void count(int voter, boolean grants) {
        if (voters.contains(voter) && !granted.contains(voter) && !rejected.contains(voter)) {
            (grants ? granted : rejected).add(voter);
        }
    }

    boolean isWon() {
        return granted.size() > voters.size() / 2;
    }

    /// Whether the outstanding votes can no longer produce a majority.
    boolean isLost() {
        return voters.size() - rejected.size() < voters.size() / 2 + 1;
    }

    Set<Integer> granting() {
        return new TreeSet<>(granted);
    }

    Set<Integer> unrecorded() {
        var unrecorded = new TreeSet<>(voters);
        unrecorded.removeAll(granted);
        unrecorded.removeAll(rejected);
        return unrecorded;
    }
}
