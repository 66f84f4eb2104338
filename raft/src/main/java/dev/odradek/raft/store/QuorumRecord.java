package dev.odradek.raft.store;

import dev.odradek.raft.core.VoterSet;
import dev.odradek.wire.metadata.LeaderChangeMessage;

/// A control record of the metadata log or a snapshot.
public sealed interface QuorumRecord {
    /// The first record of every epoch.
    record LeaderChange(LeaderChangeMessage message) implements QuorumRecord {}

    record KraftVersion(short version) implements QuorumRecord {}

    record Voters(VoterSet voters) implements QuorumRecord {}

    /// The first record of every snapshot.
    ///
    /// @param lastContainedLogTimestampMs the append time of the last record that the snapshot
    ///   covers
    record SnapshotHeader(long lastContainedLogTimestampMs) implements QuorumRecord {}

    /// The last record of every snapshot. A snapshot without it is truncated.
    record SnapshotFooter() implements QuorumRecord {}

    /// A record of a type that this release does not know.
    record Unknown() implements QuorumRecord {}
}
