package dev.odradek.raft.driver;

import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftCore;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AddRaftVoterResponse;
import dev.odradek.wire.message.RemoveRaftVoterResponse;
import dev.odradek.wire.message.UpdateRaftVoterResponse;
import org.jspecify.annotations.Nullable;

/// The responses to requests that change the voter set. Source: Kafka class RaftUtil.
final class VoterResponses {
    private VoterResponses() {}

    static AddRaftVoterResponse added(Effect.Response result) {
        return new AddRaftVoterResponse()
                .errorCode(errorOf(result).code())
                .errorMessage(messageOf(result));
    }

    static AddRaftVoterResponse addError(ErrorCode error) {
        return new AddRaftVoterResponse().errorCode(error.code()).errorMessage(error.message());
    }

    static RemoveRaftVoterResponse removed(Effect.Response result) {
        return new RemoveRaftVoterResponse()
                .errorCode(errorOf(result).code())
                .errorMessage(messageOf(result));
    }

    static RemoveRaftVoterResponse removeError(ErrorCode error) {
        return new RemoveRaftVoterResponse().errorCode(error.code()).errorMessage(error.message());
    }

    static UpdateRaftVoterResponse updated(
            RaftCore core, Effect.Response result, RequestOrigin origin) {
        var leader =
                new UpdateRaftVoterResponse.CurrentLeader()
                        .leaderId(core.leaderId())
                        .leaderEpoch(core.epoch());
        QuorumEndpoint endpoint = origin.reachable(core.leaderEndpoints());
        if (endpoint != null) {
            leader.host(endpoint.host()).port(endpoint.port());
        }
        return new UpdateRaftVoterResponse()
                .errorCode(errorOf(result).code())
                .currentLeader(leader);
    }

    private static ErrorCode errorOf(Effect.Response result) {
        return switch (result) {
            case Effect.Response.VoterChangeRejected r -> r.error();
            case Effect.Response.Rejected r -> r.error();
            default -> ErrorCode.NONE;
        };
    }

    private static @Nullable String messageOf(Effect.Response result) {
        return switch (result) {
            case Effect.Response.VoterChangeRejected r -> r.reason();
            case Effect.Response.Rejected r -> r.error().message();
            default -> null;
        };
    }
}
