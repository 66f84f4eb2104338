package dev.odradek.broker.request.share;

import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects, for one response, the leaders and endpoints of the partitions that this broker does
/// not lead (KIP-951).
final class ShareLeaderHints {
    private final CurrentLeaders leaders;
    private final String listener;
    private final Map<Integer, Endpoint> endpoints = new LinkedHashMap<>();

    /// @param listener the listener on which the client connected
    ShareLeaderHints(CurrentLeaders leaders, String listener) {
        this.leaders = leaders;
        this.listener = listener;
    }

    /// Returns whether the response for a partition with this error includes the partition's
    /// current leader.
    static boolean includesLeader(short errorCode) {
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

    /// Returns the endpoints of all leaders looked up so far, by broker ID.
    Map<Integer, Endpoint> endpoints() {
        return endpoints;
    }
}
