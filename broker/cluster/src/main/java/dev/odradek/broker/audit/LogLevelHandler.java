package dev.odradek.broker.audit;

import dev.odradek.broker.dispatch.DelegatingHandler;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.WorkerResponses;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;

/// Logs an authorized change of log levels before it applies, because it may turn the audit log
/// off. The lines that are still queued are written first, too.
///
/// @param delegate the handler of IncrementalAlterConfigs, which may run on any thread
record LogLevelHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> delegate, RequestAuditLog audit) implements DelegatingHandler<Q, R> {
    @Override
    public void handle(RequestContext context, Q request, Responder<R> responder) {
        if (request instanceof IncrementalAlterConfigsRequest alter
                && !alter.validateOnly()
                && audit.begin(api(), context) instanceof ChangeSet levels) {
            ConfigAudit.addLogLevels(alter, levels);
            if (levels.size() > 0) {
                audit.announce(levels, () -> handleOnWriter(context, request, responder));

                return;
            }
        }
        delegate.handle(context, request, responder);
    }

    private void handleOnWriter(RequestContext context, Q request, Responder<R> responder) {
        try {
            delegate.handle(context, request, responder);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            WorkerResponses.fail(delegate, context, request, responder, bug);
        }
    }
}
