package dev.odradek.raft.core;

import dev.odradek.base.check.Moment;

/// The moments at which a replica of the metadata log changes its role or replaces records.
public enum QuorumMoment implements Moment {
    /// A voter has granted its vote, and is about to store it and to respond.
    VOTE_GRANTED,
    /// A voter has become a candidate, and is about to store its new epoch and to request votes.
    CANDIDACY_BEGUN,
    /// A candidate has won, and is about to store that and to write the first record of its epoch.
    QUORUM_ELECTION_WON,
    /// A new quorum leader has appended the first record of its epoch, but has not flushed it.
    EPOCH_START_APPENDED,
    /// A quorum leader has committed the first record of its epoch, and so all earlier ones.
    EPOCH_START_COMMITTED,
    /// A quorum leader has resigned, and the other voters do not know that yet.
    QUORUM_LEADER_RESIGNED,
    /// A follower is about to truncate the records in which it diverges from the quorum leader.
    METADATA_TRUNCATING,
    /// A metadata snapshot has all its records, and is about to be flushed and renamed.
    SNAPSHOT_FINISHING,
    /// A metadata snapshot is durable, so the records that it covers may soon be deleted.
    SNAPSHOT_WRITTEN,
    /// A follower is about to download a snapshot, because the quorum leader lacks its next record.
    SNAPSHOT_DOWNLOAD_BEGUN,
    /// A downloaded metadata snapshot is durable, and the log that it replaces still exists.
    SNAPSHOT_DOWNLOADED,
    /// A downloaded snapshot has replaced the metadata log, and has not been loaded yet.
    SNAPSHOT_INSTALLED
}
