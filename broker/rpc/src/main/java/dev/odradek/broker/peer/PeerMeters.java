package dev.odradek.broker.peer;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.ApiKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Traffic meters for all channels with one purpose, across all nodes. Thread-safe.
///
/// @param opened connections opened
/// @param closed connections closed
/// @param requests frames sent, including those for version negotiation and authentication
/// @param responses frames received
/// @param unsupported the APIs of the requests that were not sent because a node could not take
///   them
public record PeerMeters(
        Meter opened,
        Meter closed,
        Meter requests,
        Meter requestBytes,
        Meter responses,
        Meter responseBytes,
        Set<ApiKey> unsupported) {

    static PeerMeters of(Clock clock) {
        return new PeerMeters(
                new Meter("connections", clock),
                new Meter("connections", clock),
                new Meter("requests", clock),
                new Meter("bytes", clock),
                new Meter("responses", clock),
                new Meter("bytes", clock),
                ConcurrentHashMap.newKeySet());
    }
}
