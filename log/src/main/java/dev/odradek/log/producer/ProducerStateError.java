package dev.odradek.log.producer;

import dev.odradek.wire.ErrorCode;

/// The reason why a producer's batch is rejected.
///
/// @param error the error code for the client
/// @param detail a human-readable description
public record ProducerStateError(ErrorCode error, String detail) {}
