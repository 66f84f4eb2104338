package dev.odradek.broker.replica;

import dev.odradek.base.retry.ExponentialBackoff;

/// How this broker fetches as a follower.
///
/// @param brokerId of this node
/// @param fetchers connections to each leader at first (`num.replica.fetchers`)
/// @param waitMsMax how long a leader may wait for records (`replica.fetch.wait.max.ms`)
/// @param bytesMin what it waits for (`replica.fetch.min.bytes`)
/// @param answerBytesMax of one answer (`replica.fetch.response.max.bytes`)
/// @param partitionBytesMax of one partition in it (`replica.fetch.max.bytes`)
/// @param backoffMsMax the longest pause after failures; the first ones are shorter
///   (`replica.fetch.backoff.ms`)
/// @param timeoutMs how long to wait for an answer (`replica.socket.timeout.ms`)
public record FetcherSettings(
        int brokerId,
        int fetchers,
        int waitMsMax,
        int bytesMin,
        int answerBytesMax,
        int partitionBytesMax,
        int backoffMsMax,
        int timeoutMs) {
    private static final int FIRST_PAUSE_MS = 20;

    /// How long to pause after one more failure: longer each time.
    long pauseMs(int failuresBefore) {
        return ExponentialBackoff.delayMs(FIRST_PAUSE_MS, failuresBefore, backoffMsMax);
    }
}
