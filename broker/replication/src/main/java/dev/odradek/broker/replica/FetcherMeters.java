package dev.odradek.broker.replica;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.time.Clock;

/// What one fetcher counts.
///
/// Threads: any.
///
/// @param name that of Kafka's fetcher threads, by which its metrics call them
/// @param leader where the broker listens that it fetches from
/// @param bytes of records
public record FetcherMeters(String name, PeerAddress leader, Meter requests, Meter bytes) {
    FetcherMeters(String name, PeerAddress leader, Clock clock) {
        this(name, leader, new Meter("requests", clock), new Meter("bytes", clock));
    }
}
