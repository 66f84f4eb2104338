package dev.odradek.broker.replica;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.time.Clock;

/// The meters of one replica fetcher. Thread-safe.
///
/// @param name the fetcher's name in metrics, in the format of Kafka's fetcher thread names
/// @param leader the address of the broker that it fetches from
/// @param bytes record bytes fetched
public record FetcherMeters(String name, PeerAddress leader, Meter requests, Meter bytes) {
    FetcherMeters(String name, PeerAddress leader, Clock clock) {
        this(name, leader, new Meter("requests", clock), new Meter("bytes", clock));
    }
}
