package dev.odradek.broker.share.deadletter;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;

/// The dead-letter meters of one share group.
///
/// @param records the records written to the dead-letter topic
/// @param requests the batches sent to its leader
/// @param failures the attempts that failed, including those that sent no batch
public record DeadLetterMeters(Meter records, Meter requests, Meter failures) {
    /// The event types are Kafka's, although they do not describe the events.
    DeadLetterMeters(Clock clock) {
        this(new Meter("requests", clock), new Meter("errors", clock), new Meter("errors", clock));
    }
}
