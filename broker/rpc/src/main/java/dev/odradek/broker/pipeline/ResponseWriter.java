package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.OutgoingResponse;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the responses of one connection as fast as its client reads them, and closes the
/// connection if one cannot be written.
@OwnedBy("the connection's event loop")
final class ResponseWriter<R extends PendingResponse> {
    private final RequestPipeline<R> pipeline;
    private final Transport transport;
    private final ResponseQueue queue;
    private final PipelineObserver<R> observer;
    private final FlushScheduler flushes;
    private final Consumer<@Nullable IOException> onReady = this::onReady;

    ResponseWriter(RequestPipeline<R> pipeline, RequestPipeline.Parts<R> parts) {
        this.pipeline = pipeline;
        this.transport = parts.transport();
        this.queue = parts.responses();
        this.observer = parts.observer();
        this.flushes = new FlushScheduler(parts.connection().loop(), this::flush);
    }

    FlushScheduler flushes() {
        return flushes;
    }

    void send(R request, OutgoingResponse response) {
        try {
            queue.add(response);
            observer.onResponse(request, response);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            // If this response were skipped, the client would match every later response to the
            // wrong request.
            onWriteFailure(e);
        }
        pump();
    }

    void discard(OutgoingResponse response) {
        queue.discard(response);
    }

    /// Closes the connection after the queued responses.
    void finish() {
        queue.whenWritten(transport::closeWhenSent);
        pump();
    }

    /// Releases the queued responses.
    void onClosed() {
        queue.close();
    }

    /// Writes as much of the queued responses as the transport accepts.
    void pump() {
        try {
            queue.pump(onReady);
        } catch (IOException e) {
            onReadFailure(e);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            onWriteFailure(e);
        }
        if (transport.isWritable() && queue.isEmpty()) {
            pipeline.onAllWritten();
        } else {
            pipeline.onBackPressure();
        }
        flushes.request();
    }

    private void flush() {
        transport.flush();
        observer.onFlushed();
        queue.flushed(onReady);
    }

    /// Called when a wait for disk I/O or for the socket has ended.
    private void onReady(@Nullable IOException failure) {
        if (failure == null) {
            pump();
        } else {
            onReadFailure(failure);
        }
    }

    private void onReadFailure(IOException cause) {
        pipeline.close(CloseReason.STORAGE, "failed to read records: " + cause.getMessage());
    }

    private void onWriteFailure(Throwable cause) {
        if (cause instanceof OutOfMemoryError) {
            pipeline.close(
                    CloseReason.MEMORY,
                    "out of memory while writing a response: " + cause.getMessage());
        } else {
            observer.onWriteBug(cause);
            pipeline.close(CloseReason.BUG, "failed to write a response");
        }
    }
}
