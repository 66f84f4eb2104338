package dev.odradek.broker.request.config;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.DelegatingHandler;
import dev.odradek.broker.dispatch.DelegatingResponder;
import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/// Delays a response that shows or confirms a change of this node's settings until the change is in
/// effect. The client may then connect to a new listener, or expect a new certificate. Kafka holds
/// a lock for the same purpose.
///
/// @param barrier see [dev.odradek.broker.metadata.ConfigBarrier#inEffect]
record ConfigBarrierHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> delegate, Supplier<CompletableFuture<Void>> barrier)
        implements DelegatingHandler<Q, R> {
    private static final BugLog bugs =
            new BugLog(LoggerFactory.getLogger(ConfigBarrierHandler.class));

    @Override
    public void handle(RequestContext context, Q request, Responder<R> responder) {
        delegate.handle(
                context,
                request,
                new DelegatingResponder<>(responder) {
                    /// A large response waits before it is built. Otherwise it would keep its turn,
                    /// and delay the large responses of all other clients.
                    @Override
                    public void build(long entries, Runnable work) {
                        if (entries <= LargeResponses.ENTRIES_ON_LOOP_MAX) {
                            responder.build(entries, work);
                        } else {
                            onceInEffect(() -> responder.build(entries, work));
                        }
                    }

                    @Override
                    public void send(R response) {
                        onceInEffect(() -> responder.send(response));
                    }
                });
    }

    private void onceInEffect(Runnable step) {
        CompletableFuture<Void> inEffect = barrier.get();
        if (inEffect.isDone()) {
            step.run();
        } else {
            var _ = inEffect.thenRun(() -> bugs.run("responding to " + api().key(), step));
        }
    }
}
