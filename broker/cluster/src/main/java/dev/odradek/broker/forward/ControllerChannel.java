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

/// A channel to the active controller, wherever it runs.
public interface ControllerChannel {
    BugLog bugs = new BugLog(LoggerFactory.getLogger(ControllerChannel.class));

    /// Sends a request from any thread. The callback receives exactly one response, on any thread.
    <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply);

    /// Forwards a request received on a listener, on behalf of its sender. Otherwise like [#send].
    default <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> reply) {
        send(api, ForwardedHandler.controllerContext(origin), request, reply);
    }

    /// The local channel of a node without a controller. Always responds with NOT_CONTROLLER.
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

    /// Returns a channel that delays each response until this broker has applied the resulting
    /// metadata, so that a client that creates a topic finds it on this broker immediately. The
    /// delay is bounded: a change to thousands of partitions gets its response before all of them
    /// are served.
    ///
    /// @param applied completes when this broker has applied everything that the controller has
    ///   committed so far
    /// @param timers runs the timeout
    /// @param patienceMs the maximum delay of a response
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
