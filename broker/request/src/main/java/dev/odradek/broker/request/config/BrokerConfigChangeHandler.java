package dev.odradek.broker.request.config;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.DelegatingHandler;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import org.slf4j.LoggerFactory;

/// Moves changes to broker settings off the event loop. Their validation reads key stores and
/// queries config providers, which may block.
///
/// @param delegate the handler of AlterConfigs or IncrementalAlterConfigs
/// @param worker a single-threaded pool, so that these changes stay in order
public record BrokerConfigChangeHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> delegate, WorkerPool worker) implements DelegatingHandler<Q, R> {
    private static final BugLog bugs =
            new BugLog(LoggerFactory.getLogger(BrokerConfigChangeHandler.class));

    @Override
    public void handle(RequestContext context, Q request, Responder<R> reply) {
        if (context.role() != ListenerRole.BROKER || !changesBroker(request)) {
            delegate.handle(context, request, reply);
            return;
        }
        if (!worker.tryExecute(() -> handleOnWorker(context, request, reply))) {
            reply.closeConnection("the node is shutting down");
        }
    }

    private void handleOnWorker(RequestContext context, Q request, Responder<R> reply) {
        if (!bugs.run(
                () -> "handling " + api().key(), () -> delegate.handle(context, request, reply))) {
            reply.send(
                    api().errorReply(
                                    request, context.apiVersion(), ErrorCode.UNKNOWN_SERVER_ERROR));
        }
    }

    private static boolean changesBroker(Message request) {
        byte broker = ConfigResource.Type.BROKER.code();
        return switch (request) {
            case AlterConfigsRequest whole ->
                    whole.resources().stream().anyMatch(each -> each.resourceType() == broker);
            case IncrementalAlterConfigsRequest changes ->
                    changes.resources().stream().anyMatch(each -> each.resourceType() == broker);
            default -> false;
        };
    }
}
