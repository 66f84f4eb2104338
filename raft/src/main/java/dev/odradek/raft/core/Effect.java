package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.RecordBytes;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An action that the driver performs for the core. The driver performs effects in the order in
/// which the core returns them, and before it passes the next event. The election state is
/// persisted before any message that depends on it is sent.
public sealed interface Effect {
    /// Makes the election state durable.
    ///
    /// @param kraftVersion determines the version of the file format
    record PersistElection(ElectionState state, short kraftVersion) implements Effect {}

    /// Appends the control batch that begins an epoch: a LeaderChangeMessage and, if `voters` is
    /// not null, `kraft.version` and the voters.
    record AppendEpochStart(
            int epoch,
            int leaderId,
            Set<Integer> voterIds,
            Set<Integer> grantingIds,
            short kraftVersion,
            @Nullable VoterSet voters)
            implements Effect {}

    /// Appends a changed voter set. The driver confirms with [RaftEvent.VotersRead].
    record AppendVoters(VoterSet voters) implements Effect {}

    /// Appends an upgraded `kraft.version` and the voters in one batch. The driver confirms with
    /// [RaftEvent.KraftVersionRead] and [RaftEvent.VotersRead].
    record AppendKraftVersion(short version, VoterSet voters) implements Effect {}

    /// Appends the records fetched from the leader, unchanged.
    ///
    /// @param epoch the epoch in which the sender was the leader
    record AppendFetched(RecordBytes records, int epoch) implements Effect {}

    /// Flushes the log. The driver confirms with [RaftEvent.Flushed].
    record Flush() implements Effect {}

    /// Ends [LogView#isIncomplete], durably.
    record MarkComplete() implements Effect {}

    /// Truncates the log to `endOffset`. The replica must stop if that would remove committed
    /// records, as it can after a recovery from a lost majority.
    record Truncate(long endOffset) implements Effect {}

    /// Advances the high watermark: all records before `offset` are committed.
    record MoveHighWatermark(long offset) implements Effect {}

    /// Reports a change of the leader that this node knows.
    ///
    /// @param endpoints the leader's endpoints; empty if unknown
    /// @param epochStartOffset the start offset of the epoch if this node is the leader, otherwise
    ///   -1
    record ChangeLeader(
            int leaderId, int epoch, List<QuorumEndpoint> endpoints, long epochStartOffset)
            implements Effect {}

    /// Sends the response to a request.
    record SendResponse(long replyTo, Response response) implements Effect {}

    /// Sends a request to a replica.
    ///
    /// @param number the request number, which is returned with the response or the failure
    record Send(int to, List<QuorumEndpoint> endpoints, long number, Request request)
            implements Effect {}

    /// Logs a problem that the operator must fix. The same message may recur often.
    record Warn(String message) implements Effect {}

    /// Starts downloading a snapshot, and discards any partial download.
    record BeginDownload(OffsetAndEpoch id) implements Effect {}

    /// Stores the bytes of the snapshot at `position`.
    record StoreDownload(OffsetAndEpoch id, long position, RecordBytes bytes) implements Effect {}

    /// Completes the download. The snapshot replaces the log, which restarts empty at the
    /// snapshot's end offset.
    record FinishDownload(OffsetAndEpoch id) implements Effect {}

    /// The response to a request. The driver adds the leader and the epoch.
    sealed interface Response {
        /// An error response to any request. The code is not NONE.
        record Rejected(ErrorCode error) implements Response {}

        /// An error response to a voter change, with a message. The code is not NONE.
        record VoterChangeRejected(ErrorCode error, String reason) implements Response {}

        /// A successful response to BeginQuorumEpoch, EndQuorumEpoch or a voter change.
        record Accepted() implements Response {}

        record Voted(boolean granted) implements Response {}

        /// A Fetch response with the records from `offset` to the log end, limited to about
        /// `bytesMax`.
        ///
        /// @param highWatermark -1 while the leader does not know it
        record Read(long offset, int bytesMax, long highWatermark) implements Response {}

        record Empty(long highWatermark) implements Response {}

        record Diverging(OffsetAndEpoch end, long highWatermark) implements Response {}

        record Snapshot(OffsetAndEpoch id, long highWatermark) implements Response {}

        /// A FetchSnapshot response with the bytes from `position` on.
        record SnapshotSlice(OffsetAndEpoch id, long position, int bytesMax) implements Response {}
    }

    /// A request to another replica.
    sealed interface Request {
        record Vote(ReplicaKey recipient, int epoch, OffsetAndEpoch lastOffset, boolean preVote)
                implements Request {}

        record BeginEpoch(ReplicaKey recipient, int epoch) implements Request {}

        record EndEpoch(int epoch, List<ReplicaKey> preferred) implements Request {}

        record Fetch(int epoch, long offset, int lastEpoch, long highWatermark, int bytesMax)
                implements Request {}

        record FetchSnapshot(int epoch, OffsetAndEpoch id, long position, int bytesMax)
                implements Request {}

        /// An ApiVersions request, which queries the supported `kraft.version` range.
        record Versions() implements Request {}

        /// A request of the leader that changes nothing, and that only `recipient` accepts.
        record Probe(ReplicaKey recipient, int epoch) implements Request {}

        /// A request that reports this replica's endpoints and supported versions.
        record UpdateVoter(int epoch) implements Request {}

        /// A request to add this replica as a voter.
        record AddVoter() implements Request {}

        record RemoveVoter(ReplicaKey voter) implements Request {}
    }
}
