package dev.odradek.groups.heartbeat;

import dev.odradek.wire.ErrorCode;

/// Why a member does not get what it asks for.
///
/// @param message for the client's log
public record Refusal(ErrorCode error, String message) {}
