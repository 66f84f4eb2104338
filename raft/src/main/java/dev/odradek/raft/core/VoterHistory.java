package dev.odradek.raft.core;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The voter sets and `kraft.version` values in the log, by offset. The last entry is in effect
/// whether or not it is committed, and truncation removes entries. If the log has no voter set,
/// `controller.quorum.voters` applies. Source: KIP-853.
public final class VoterHistory {
    /// The placeholder offset under which the bootstrap snapshot's voters and version are stored,
    /// so that they sort before the first record.
    public static final long BOOTSTRAP_OFFSET = -1;

    private final VoterSet staticVoters;
    private final TreeMap<Long, VoterSet> voters = new TreeMap<>();
    private final TreeMap<Long, Short> kraftVersions = new TreeMap<>();

    /// @param staticVoters empty if `controller.quorum.voters` is not set
    public VoterHistory(VoterSet staticVoters) {
        this.staticVoters = staticVoters;
    }

    /// @param offset the offset of the record; for a record in a snapshot, the last offset that the
    ///   snapshot covers
    public void votersAt(long offset, VoterSet set) {
        voters.put(offset, set);
    }

    /// @param offset as in [#votersAt]
    public void kraftVersionAt(long offset, short version) {
        kraftVersions.put(offset, version);
    }

    public VoterSet last() {
        return voters.isEmpty() ? staticVoters : voters.lastEntry().getValue();
    }

    /// Returns the offset of the last voter set, or null if the log has no voter set.
    public @Nullable Long lastOffset() {
        return voters.isEmpty() ? null : voters.lastKey();
    }

    public short lastKraftVersion() {
        return kraftVersions.isEmpty() ? 0 : kraftVersions.lastEntry().getValue();
    }

    /// Returns the voters for a snapshot that ends at `endOffset`, or null if the log has no voter
    /// set before it.
    public @Nullable VoterSet before(long endOffset) {
        Map.Entry<Long, VoterSet> entry = voters.lowerEntry(endOffset);
        return entry == null ? null : entry.getValue();
    }

    /// Returns the `kraft.version` for a snapshot that ends at `endOffset`.
    public short kraftVersionBefore(long endOffset) {
        Map.Entry<Long, Short> entry = kraftVersions.lowerEntry(endOffset);
        return entry == null ? 0 : entry.getValue();
    }

    /// Removes the entries at `endOffset` and later.
    public void truncate(long endOffset) {
        voters.tailMap(endOffset, true).clear();
        kraftVersions.tailMap(endOffset, true).clear();
    }

    /// Removes all entries, before a snapshot replaces them.
    public void clear() {
        voters.clear();
        kraftVersions.clear();
    }
}
