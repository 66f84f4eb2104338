package dev.odradek.broker.request.share;

import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Who leads the partitions of one answer that are not led here, and where (KIP-951).
final class LeadersElsewhere {
    private final CurrentLeaders leaders;
    private final String listener;
    private final Map<Integer, Endpoint> endpoints = new LinkedHashMap<>();

    /// @param listener at which the client asks
    LeadersElsewhere(CurrentLeaders leaders, String listener) {
        this.leaders = leaders;
        this.listener = listener;
    }

    /// Whether a client is told the leader with this error.
    static boolean isWanted(short errorCode) {
        return errorCode == ErrorCode.NOT_LEADER_OR_FOLLOWER.code()
                || errorCode == ErrorCode.FENCED_LEADER_EPOCH.code();
    }

    CurrentLeaders.Leader of(Uuid topicId, int partition) {
        CurrentLeaders.Leader leader = leaders.of(topicId, "", partition, true);
        leaders.endpoint(leader.id(), listener)
                .ifPresent(endpoint -> endpoints.put(leader.id(), endpoint));
        return leader;
    }

    @Nullable String rack(int brokerId) {
        return leaders.rack(brokerId);
    }

    /// Those of all leaders that were asked for, by broker.
    Map<Integer, Endpoint> endpoints() {
        return endpoints;
    }
}
