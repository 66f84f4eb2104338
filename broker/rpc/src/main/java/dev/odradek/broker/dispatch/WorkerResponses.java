package dev.odradek.broker.dispatch;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.wire.codec.Message;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/// Computes a response on a worker thread when doing so would block an event loop. The request is
/// completed even if the computation fails.
public final class WorkerResponses {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(WorkerResponses.class));

    private WorkerResponses() {}

    public static <Q extends Message, R extends Message> void respond(
            WorkerPool workers,
            RequestHandler<Q, R> handler,
            RequestContext context,
            Q request,
            Responder<R> responder,
            Supplier<R> computation) {
        workers.execute(() -> {
            R response;
            try {
                response = computation.get();
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                fail(handler, context, request, responder, bug);
                return;
            }
            responder.send(response);
        });
    }

    /// Logs an internal error in the handling of a request, and sends the handler's failure
    /// response.
    public static <Q extends Message, R extends Message> void fail(
            RequestHandler<Q, R> handler,
            RequestContext context,
            Q request,
            Responder<R> responder,
            Throwable bug) {
        bugs.report(
                "handling " + handler.api().key() + " v" + context.apiVersion(),
                " from " + context.connection(),
                bug);
        R failure = handler.failure(request, context.apiVersion());
        if (failure == null) {
            responder.closeConnection("a " + handler.api() + " request failed");
        } else {
            responder.send(failure);
        }
    }
}
