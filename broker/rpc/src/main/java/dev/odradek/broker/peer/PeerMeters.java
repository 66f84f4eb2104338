package dev.odradek.broker.peer;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;

/// What goes through the channels of one purpose, to whatever nodes.
///
/// Threads: any.
///
/// @param opened connections
/// @param closed those of them that have ended
/// @param requests frames that were sent, also those that agree on versions and log in
/// @param answers frames that came
public record PeerMeters(
        Meter opened,
        Meter closed,
        Meter requests,
        Meter requestBytes,
        Meter answers,
        Meter answerBytes) {

    static PeerMeters of(Clock clock) {
        return new PeerMeters(
                new Meter("connections", clock),
                new Meter("connections", clock),
                new Meter("requests", clock),
                new Meter("bytes", clock),
                new Meter("responses", clock),
                new Meter("bytes", clock));
    }
}
