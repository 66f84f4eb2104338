package dev.odradek.raft.simulation;

import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.RequestOrigin;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BeginQuorumEpochRequest;
import dev.odradek.wire.message.EndQuorumEpochRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import dev.odradek.wire.message.UpdateRaftVoterRequest;
import dev.odradek.wire.message.VoteRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.function.Consumer;

/// Maps quorum requests to their APIs and handlers.
final class QuorumApis {
    private QuorumApis() {}

    static Api<?, ?> of(Message request) {
        return switch (request) {
            case VoteRequest _ -> Apis.VOTE;
            case BeginQuorumEpochRequest _ -> Apis.BEGIN_QUORUM_EPOCH;
            case EndQuorumEpochRequest _ -> Apis.END_QUORUM_EPOCH;
            case FetchRequest _ -> Apis.FETCH;
            case FetchSnapshotRequest _ -> Apis.FETCH_SNAPSHOT;
            case AddRaftVoterRequest _ -> Apis.ADD_RAFT_VOTER;
            case RemoveRaftVoterRequest _ -> Apis.REMOVE_RAFT_VOTER;
            case UpdateRaftVoterRequest _ -> Apis.UPDATE_RAFT_VOTER;
            default -> throw new AssertionError(request);
        };
    }

    static void dispatch(
            MetadataQuorum quorum, Message request, short version, Consumer<Message> onDone) {
        var origin = new RequestOrigin(version, Replica.LISTENER);
        switch (request) {
            case VoteRequest r -> quorum.requests().vote(r, origin, onDone::accept);
            case BeginQuorumEpochRequest r ->
                    quorum.requests().beginQuorumEpoch(r, origin, onDone::accept);
            case EndQuorumEpochRequest r ->
                    quorum.requests().endQuorumEpoch(r, origin, onDone::accept);
            case FetchRequest r -> quorum.requests().fetch(r, origin, onDone::accept);
            case FetchSnapshotRequest r ->
                    quorum.requests().fetchSnapshot(r, origin, onDone::accept);
            case AddRaftVoterRequest r -> quorum.requests().addRaftVoter(r, origin, onDone::accept);
            case RemoveRaftVoterRequest r ->
                    quorum.requests().removeRaftVoter(r, origin, onDone::accept);
            case UpdateRaftVoterRequest r ->
                    quorum.requests().updateRaftVoter(r, origin, onDone::accept);
            default -> throw new AssertionError(request);
        }
    }

    /// Returns the frame as one buffer, without its length prefix.
    static ByteBuf join(List<FramePart> parts) {
        ByteBuf frame = Unpooled.buffer();
        for (FramePart part : parts) {
            switch (part) {
                case FramePart.Bytes bytes -> {
                    frame.writeBytes(bytes.buffer());
                    bytes.buffer().release();
                }
                case FramePart.Records records -> {
                    ByteBuf content = ((BufferedRecords) records.records()).buffer();
                    frame.writeBytes(content, content.readerIndex(), content.readableBytes());
                }
            }
        }
        return frame.skipBytes(Integer.BYTES);
    }
}
