package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.RecordBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An input to a replica's state machine. `replyTo` is the driver's handle for a request; the core
/// responds to each request exactly once, immediately or later. As on the wire, an absent epoch or
/// ID is -1.
public sealed interface RaftEvent {
    /// Signals only that time has passed.
    record Tick() implements RaftEvent {}

    /// @param recipient the replica that the sender intends to reach, or null if unspecified
    record VoteRequested(
            long replyTo,
            ReplicaKey candidate,
            int epoch,
            OffsetAndEpoch lastOffset,
            boolean preVote,
            @Nullable ReplicaKey recipient)
            implements RaftEvent {}

    /// @param leaderEndpoints empty if the request has no endpoints
    record BeginEpochRequested(
            long replyTo,
            int leaderId,
            int epoch,
            List<QuorumEndpoint> leaderEndpoints,
            @Nullable ReplicaKey recipient)
            implements RaftEvent {}

    /// @param preferred the preferred successors, best first
    record EndEpochRequested(
            long replyTo,
            int leaderId,
            int epoch,
            List<QuorumEndpoint> leaderEndpoints,
            List<ReplicaKey> preferred)
            implements RaftEvent {}

    /// @param highWatermark the fetching replica's high watermark, or -1 if unknown or unspecified
    /// @param missesAdvertised whether the replica has not reached the leader at its advertised
    ///   address
    record FetchRequested(
            long replyTo,
            ReplicaKey replica,
            int epoch,
            long offset,
            int lastEpoch,
            long highWatermark,
            int maxWaitMs,
            int bytesMax,
            boolean missesAdvertised)
            implements RaftEvent {}

    /// @param sizeBytes the size of the snapshot, or null if this node does not have it
    record SnapshotRequested(
            long replyTo,
            ReplicaKey replica,
            int epoch,
            OffsetAndEpoch id,
            long position,
            int bytesMax,
            @Nullable Long sizeBytes)
            implements RaftEvent {}

    /// @param voter the new voter, whose `kraft.version` range is not known yet
    /// @param ackWhenCommitted false to respond as soon as the new voter set is in the leader's log
    record AddVoterRequested(long replyTo, VoterNode voter, boolean ackWhenCommitted)
            implements RaftEvent {}

    record RemoveVoterRequested(long replyTo, ReplicaKey voter) implements RaftEvent {}

    /// @param voter the voter as it describes itself
    record UpdateVoterRequested(long replyTo, int epoch, VoterNode voter) implements RaftEvent {}

    /// This node's controller requests an upgrade of `kraft.version`.
    ///
    /// @param epoch the epoch in which the controller was notified that it leads
    /// @param validateOnly whether to only validate the upgrade
    record KraftUpgradeRequested(long replyTo, int epoch, short version, boolean validateOnly)
            implements RaftEvent {}

    /// A response that shows whether the intended replica has sent it.
    sealed interface ReplicaResponse extends RaftEvent {
        ErrorCode error();

        /// Returns the leader and epoch in the response.
        LeaderHint leader();
    }

    record VoteResponded(int from, long number, ErrorCode error, LeaderHint leader, boolean granted)
            implements ReplicaResponse {}

    record BeginEpochResponded(int from, long number, ErrorCode error, LeaderHint leader)
            implements ReplicaResponse {}

    record EndEpochResponded(int from, long number, ErrorCode error, LeaderHint leader)
            implements RaftEvent {}

    /// @param diverging the diverging epoch and its end offset, or null if the logs match
    /// @param snapshot the snapshot that must be fetched first, or null
    record FetchResponded(
            int from,
            long number,
            ErrorCode error,
            LeaderHint leader,
            long highWatermark,
            @Nullable OffsetAndEpoch diverging,
            @Nullable OffsetAndEpoch snapshot,
            RecordBytes records)
            implements ReplicaResponse {}

    /// @param sizeBytes the size of the whole snapshot
    record SnapshotResponded(
            int from,
            long number,
            ErrorCode error,
            LeaderHint leader,
            OffsetAndEpoch id,
            long position,
            long sizeBytes,
            RecordBytes bytes)
            implements ReplicaResponse {}

    /// An unidentified replica has responded to a copy of a request.
    record LeaderReported(ErrorCode error, LeaderHint leader) implements RaftEvent {}

    /// The outcome of [Effect.Request.Probe].
    ///
    /// @param error NONE if the recipient has responded, NETWORK_EXCEPTION if no controller has
    record ProbeResponded(int from, long number, ErrorCode error) implements RaftEvent {}

    /// The response to [Effect.Request.Versions]. The range is 0 to 0 if the response does not list
    /// `kraft.version`.
    record VersionsResponded(
            int from, long number, ErrorCode error, short kraftVersionMin, short kraftVersionMax)
            implements RaftEvent {}

    /// The response to this replica's request to add, remove or update its own voter entry.
    ///
    /// @param leader null if the response has no leader information
    record MembershipResponded(int from, long number, ErrorCode error, @Nullable LeaderHint leader)
            implements RaftEvent {}

    /// A request failed without a response.
    ///
    /// @param connectionRefused whether the connection was refused, which means that nothing
    ///   listens at the peer's address
    record RequestFailed(int from, long number, boolean connectionRefused) implements RaftEvent {}

    /// The leader's log has grown to `endOffset`.
    record Appended(long endOffset) implements RaftEvent {}

    /// The log is durable up to `endOffset`.
    record Flushed(long endOffset) implements RaftEvent {}

    /// A downloaded snapshot was intact, and has replaced the log.
    record SnapshotInstalled(OffsetAndEpoch id) implements RaftEvent {}

    /// The log contains a voter set at `offset`. [KraftVersionRead] reports a `kraft.version`
    /// record in the same way.
    record VotersRead(long offset, VoterSet voters) implements RaftEvent {}

    record KraftVersionRead(long offset, short version) implements RaftEvent {}

    /// The local node requests that this replica resign, if it is still the leader in `epoch`.
    record ResignRequested(int epoch) implements RaftEvent {}

    /// The node is shutting down. A leader resigns, and the replica no longer runs for election. It
    /// still votes and follows until it is closed.
    record ShutdownRequested() implements RaftEvent {}

    /// @param endpoints empty if the message has no leader endpoints
    record LeaderHint(int leaderId, int epoch, List<QuorumEndpoint> endpoints) {}
}
