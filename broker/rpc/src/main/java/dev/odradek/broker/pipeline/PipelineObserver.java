package dev.odradek.broker.pipeline;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.OutgoingResponse;
import io.netty.buffer.ByteBuf;

/// Follows the requests of one [RequestPipeline], for metrics, logs or checks. Called on the
/// connection's event loop.
///
/// @param <R> carries the observer's data about a request, so that a request needs only one object
public interface PipelineObserver<R extends PendingResponse> {
    /// Creates the slot of a request. The parameters are those of [PendingResponse]'s constructor.
    R newRequest(RequestPipeline<R> pipeline, ByteBuf frame, long receivedNanos, long startedNanos);

    /// Called when a request has arrived, before it starts.
    void onReceived(R request);

    /// Called when a response has been added to the [ResponseQueue], before any of it is written.
    void onResponse(R request, OutgoingResponse response);

    /// Called instead of [#onResponse] if there is no response, or the connection is closing.
    void onNoResponse(R request);

    /// Called after the [Transport] was flushed.
    void onFlushed();

    /// Called at most once, when the node decides to close the connection.
    void onClosing(CloseReason reason, String detail);

    /// Reports an unexpected exception from encoding or writing a response. The connection closes
    /// next.
    void onWriteBug(Throwable bug);
}
