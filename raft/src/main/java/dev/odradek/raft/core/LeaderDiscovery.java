package dev.odradek.raft.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Discovers the leader by querying voters and bootstrap servers. They are queried one at a time in
/// round-robin order, so that unresponsive nodes do not prevent reaching the others. As in Kafka,
/// the query is a Fetch request.
final class LeaderDiscovery {
    /// The placeholder node ID of the first bootstrap server, whose real ID is unknown. Each
    /// further server gets the next lower ID. Source: Kafka class KafkaRaftClient.
    static final int FIRST_BOOTSTRAP_ID = -2;

    /// With [RaftCore#setFastFailover], the time after which the next source is queried although
    /// the previous one has not responded.
    private static final long FAST_WAIT_MS = 250;

    private final VoterNode local;
    private final QuorumState state;
    private final RequestManager requests;
    private final List<Source> bootstrapServers = new ArrayList<>();
    private int nextIndex;
    private @Nullable Integer lastQueried;
    private long lastQueriedMs;

    LeaderDiscovery(QuorumConfig config, QuorumState state, RequestManager requests) {
        this.local = config.local();
        this.state = state;
        this.requests = requests;
        int id = FIRST_BOOTSTRAP_ID;
        for (QuorumEndpoint server : config.bootstrapServers()) {
            if (!isLocal(server)) {
                bootstrapServers.add(new Source(id, List.of(server)));
            }
            id--;
        }
    }

    private record Source(int id, List<QuorumEndpoint> endpoints) {}

    private boolean isLocal(QuorumEndpoint server) {
        for (QuorumEndpoint own : local.endpoints()) {
            if (own.host().equals(server.host()) && own.port() == server.port()) {
                return true;
            }
        }
        return false;
    }

    private List<Source> sources() {
        var sources = new ArrayList<Source>();
        for (VoterNode voter : state.voters().voters()) {
            if (voter.key().id() != local.key().id() && !voter.endpoints().isEmpty()) {
                sources.add(new Source(voter.key().id(), voter.endpoints()));
            }
        }
        sources.addAll(bootstrapServers);
        return sources;
    }

    void maybeSend(Effect.Request request, long nowMs) {
        if (isWaiting() && !(state.isFastFailover() && nowMs >= lastQueriedMs + FAST_WAIT_MS)) {
            return;
        }
        List<Source> sources = sources();
        for (int i = 0; i < sources.size(); i++) {
            int next = (nextIndex + i) % sources.size();
            Source source = sources.get(next);
            if (requests.sendIfReady(source.id(), source.endpoints(), request, nowMs)) {
                lastQueried = source.id();
                lastQueriedMs = nowMs;
                nextIndex = next + 1;
                return;
            }
        }
    }

    /// Returns the next time at which [#maybeSend] may send a request.
    long nextMs() {
        Integer source = lastQueried;
        if (source == null || !isWaiting()) {
            return firstReadyMs();
        }
        long timeoutMs = requests.readyAtMs(source);
        return state.isFastFailover()
                ? Math.min(timeoutMs, Math.max(lastQueriedMs + FAST_WAIT_MS, firstReadyMs()))
                : timeoutMs;
    }

    private long firstReadyMs() {
        long atMs = Long.MAX_VALUE;
        for (Source other : sources()) {
            atMs = Math.min(atMs, requests.readyAtMs(other.id()));
        }
        return atMs;
    }

    private boolean isWaiting() {
        return lastQueried != null && requests.isWaitingFor(lastQueried);
    }
}
