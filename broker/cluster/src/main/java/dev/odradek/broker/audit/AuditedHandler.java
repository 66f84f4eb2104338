package dev.odradek.broker.audit;

import dev.odradek.broker.dispatch.DelegatingHandler;
import dev.odradek.broker.dispatch.DelegatingResponder;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Passes the changes of each request to the [RequestAuditLog] when the request completes.
record AuditedHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> delegate, RequestAuditLog audit) implements DelegatingHandler<Q, R> {
    @Override
    public void handle(RequestContext context, Q request, Responder<R> responder) {
        ChangeSet changes =
                AuditedApis.isLogged(context, request) ? audit.begin(api(), context) : null;
        if (changes == null) {
            delegate.handle(context, request, responder);
            return;
        }
        var audited = new AuditedResponder(changes, AuditedApis.read(request, changes), responder);
        try {
            delegate.handle(context, request, audited);
        } catch (RuntimeException | LinkageError | VirtualMachineError failure) {
            // The dispatcher responds, but not through this responder.
            audited.completeWithoutResults(() -> {});
            throw failure;
        }
    }

    private final class AuditedResponder extends DelegatingResponder<R> {
        private final ChangeSet changes;
        private final Consumer<R> results;
        private final Responder<R> responder;
        private final AtomicBoolean isLogged = new AtomicBoolean();

        AuditedResponder(ChangeSet changes, Consumer<R> results, Responder<R> responder) {
            super(responder);
            this.changes = changes;
            this.results = results;
            this.responder = responder;
        }

        @Override
        public void send(R response) {
            complete(() -> results.accept(response), () -> responder.send(response));
        }

        @Override
        public void sendNothing() {
            completeWithoutResults(responder::sendNothing);
        }

        @Override
        public void closeConnection(String reason) {
            completeWithoutResults(() -> responder.closeConnection(reason));
        }

        void completeWithoutResults(Runnable respond) {
            complete(() -> {}, respond);
        }

        private void complete(Runnable readResults, Runnable respond) {
            if (isLogged.compareAndSet(false, true)) {
                audit.complete(changes, readResults, respond);
            } else {
                respond.run();
            }
        }
    }
}
