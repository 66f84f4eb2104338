package dev.odradek.broker.forward;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/// The way to the active controller, wherever it is.
public interface ControllerChannel {
    BugLog bugs = new BugLog(LoggerFactory.getLogger(ControllerChannel.class));

    /// Passes a request on; from any thread. `reply` gets exactly one response, on any thread.
    <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply);

    /// Passes on what came in through a listener, in the name of whoever asked; otherwise as
    /// [#send].
    default <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> reply) {
        send(api, ForwardedHandler.controllerContext(origin), request, reply);
    }

    /// Of a node without a controller: nothing is asked within this process.
    ControllerChannel NONE =
            new ControllerChannel() {
                @Override
                public <Q extends Message, R extends Message> void send(
                        Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
                    reply.accept(
                            api.errorReply(
                                    request, context.apiVersion(), ErrorCode.NOT_CONTROLLER));
                }
            };

    /// A channel whose answers wait until this broker has applied what they tell of: who creates a
    /// topic through it finds it here at once. They do not wait for ever: a change of thousands of
    /// partitions is answered before all of them are served.
    ///
    /// @param applied completes when this broker has applied all that the controller has committed
    ///   by now
    /// @param timers where patience ends
    /// @param patienceMs at most how long an answer waits
    static ControllerChannel settled(
            ControllerChannel channel,
            Supplier<CompletableFuture<Void>> applied,
            TaskQueue timers,
            long patienceMs) {
        return new ControllerChannel() {
            @Override
            public <Q extends Message, R extends Message> void send(
                    Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
                channel.send(api, context, request, settling(api, reply));
            }

            @Override
            public <Q extends Message, R extends Message> void forward(
                    Api<Q, R> api, RequestContext origin, Q request, Consumer<R> reply) {
                channel.forward(api, origin, request, settling(api, reply));
            }

            private <R extends Message> Consumer<R> settling(Api<?, R> api, Consumer<R> reply) {
                return response -> {
                    CompletableFuture<Void> settled = applied.get();
                    if (settled.isDone()) {
                        reply.accept(response);
                        return;
                    }
                    ScheduledTask patience =
                            timers.schedule(patienceMs, () -> settled.complete(null));
                    var unused =
                            settled.handle(
                                            (_, _) -> {
                                                patience.cancel();
                                                reply.accept(response);
                                                return response;
                                            })
                                    .exceptionally(bug -> {
                                        bugs.report("sending the response to " + api.key(), bug);
                                        return response;
                                    });
                };
            }
        };
    }
}
