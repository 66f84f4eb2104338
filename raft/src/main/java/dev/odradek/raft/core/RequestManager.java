package dev.odradek.raft.core;

import java.util.List;
import java.util.TreeMap;

/// Allows one in-flight request per replica, with a backoff after failures. Source: Kafka class
/// RequestManager.
final class RequestManager {
    private final int localId;
    private final int requestTimeoutMs;
    private final int retryBackoffMs;
    private final StepEffects effects;
    private final TreeMap<Integer, Connection> connections = new TreeMap<>();
    private long lastNumber;

    RequestManager(QuorumConfig config, StepEffects effects) {
        this.localId = config.local().key().id();
        this.requestTimeoutMs = config.requestTimeoutMs();
        this.retryBackoffMs = config.retryBackoffMs();
        this.effects = effects;
    }

    /// @param number the number of the in-flight request, or 0
    private record Connection(long number, long readyAtMs) {}

    /// Sends a request unless another is in flight, the backoff has not elapsed, or there is no
    /// endpoint.
    ///
    /// @return whether the request was sent
    boolean sendIfReady(
            int to, List<QuorumEndpoint> endpoints, Effect.Request request, long nowMs) {
        if (endpoints.isEmpty() || to == localId || !isReady(to, nowMs)) {
            return false;
        }
        effects.add(new Effect.Send(to, endpoints, onRequestSent(to, nowMs), request));
        return true;
    }

    /// Sends a request that neither waits for the other requests to the replica nor delays them.
    ///
    /// @return the number of the request
    long sendAlongside(int to, QuorumEndpoint endpoint, Effect.Request request) {
        effects.add(new Effect.Send(to, List.of(endpoint), ++lastNumber, request));
        return lastNumber;
    }

    /// @return the number of the request
    long onRequestSent(int to, long nowMs) {
        long number = ++lastNumber;
        connections.put(to, new Connection(number, nowMs + requestTimeoutMs));
        return number;
    }

    /// Whether a request may be sent. A timed-out request counts as failed.
    boolean isReady(int to, long nowMs) {
        Connection connection = connections.get(to);
        return connection == null || nowMs >= connection.readyAtMs;
    }

    /// Returns the time at which [#isReady] becomes true, unless a response arrives earlier.
    long readyAtMs(int to) {
        Connection connection = connections.get(to);
        return connection == null ? 0 : connection.readyAtMs;
    }

    /// Whether a request is in flight.
    boolean isWaitingFor(int to) {
        Connection connection = connections.get(to);
        return connection != null && connection.number != 0;
    }

    /// @return false if the response does not belong to the in-flight request
    boolean onResponse(int from, long number, boolean success, long nowMs) {
        Connection connection = connections.get(from);
        if (connection == null || connection.number != number) {
            return false;
        }
        connections.put(from, new Connection(0, success ? nowMs : nowMs + retryBackoffMs));
        return true;
    }

    /// Fails the requests that have timed out.
    void expire(long nowMs) {
        connections.replaceAll((_, connection) ->
                connection.number != 0 && nowMs >= connection.readyAtMs
                        ? new Connection(0, nowMs + retryBackoffMs)
                        : connection);
    }

    /// Abandons all requests, so that their responses are ignored.
    void reset() {
        connections.clear();
    }
}
