package dev.odradek.broker.replica;

import dev.odradek.base.retry.ExponentialBackoff;

/// The settings of this broker's replica fetchers.
///
/// @param brokerId the ID of this node
/// @param fetchers the initial limit on connections to leaders (`num.replica.fetchers`)
/// @param waitMsMax how long a leader may wait for records (`replica.fetch.wait.max.ms`)
/// @param bytesMin the number of bytes that the leader waits for (`replica.fetch.min.bytes`)
/// @param responseBytesMax the size limit of a response (`replica.fetch.response.max.bytes`)
/// @param partitionBytesMax the size limit per partition (`replica.fetch.max.bytes`)
/// @param backoffMsMax the maximum backoff after failures; it starts shorter
///   (`replica.fetch.backoff.ms`)
/// @param timeoutMs the request timeout (`replica.socket.timeout.ms`)
/// @param pipelineBytesMax the size of the [PipelineBudget]; 0 disables pipelining
public record FetcherSettings(
        int brokerId,
        FetcherCount fetchers,
        int waitMsMax,
        int bytesMin,
        int responseBytesMax,
        int partitionBytesMax,
        int backoffMsMax,
        int timeoutMs,
        long pipelineBytesMax) {
    private static final int INITIAL_BACKOFF_MS = 20;

    /// Returns the exponential backoff after another failure.
    long backoffMs(int failuresBefore) {
        return ExponentialBackoff.delayMs(INITIAL_BACKOFF_MS, failuresBefore, backoffMsMax);
    }
}
