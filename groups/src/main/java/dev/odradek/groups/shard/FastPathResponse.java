package dev.odradek.groups.shard;

/// The response to a request whose only effect is to extend a timer. Such a request can be served
/// on any thread.
///
/// @param timer the timer to extend; if it is not running, the shard must process the request
/// @param delayMs the new delay of the timer, from now
public record FastPathResponse<R>(R response, TimerKey timer, long delayMs) {}
