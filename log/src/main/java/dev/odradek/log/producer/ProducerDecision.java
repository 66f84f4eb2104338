package dev.odradek.log.producer;

/// The result of validating an append against the producer state.
public sealed interface ProducerDecision {
    /// The batches may be appended.
    record Accepted(ProducerUpdate update) implements ProducerDecision {}

    /// The batch is a duplicate of one that is already in the log.
    record Duplicate(SequenceRange original) implements ProducerDecision {}

    /// The batches must not be appended.
    record Rejected(ProducerStateError rejection) implements ProducerDecision {}
}
