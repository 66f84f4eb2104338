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
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> onResponse);

    /// Forwards a request received on a listener, on behalf of its sender. Otherwise like [#send].
    default <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> onResponse) {
        send(api, ForwardedHandler.controllerContext(origin), request, onResponse);
    }

    /// The local channel of a node without a controller. Always responds with NOT_CONTROLLER.
    ControllerChannel NONE =
            new ControllerChannel() {
                @Override
                public <Q extends Message, R extends Message> void send(
                        Api<Q, R> api,
                        ControllerContext context,
                        Q request,
                        Consumer<R> onResponse) {
                    onResponse.accept(
                            api.errorReply(
                                    request, context.apiVersion(), ErrorCode.NOT_CONTROLLER));
                }
            };

    /// Returns a channel that delays each response until this broker has applied the resulting
    /// metadata, so that a client that creates a topic finds it on this broker immediately. The
    /// delay is bounded, so the response to a change of thousands of partitions may be sent before
    /// the broker serves all of them.
    ///
    /// @param applied completes when this broker has applied everything that the controller has
    ///   committed so far
    /// @param timers runs the timeout
    /// @param maxWaitMs the maximum delay of a response
    static ControllerChannel awaitingApplied(
            ControllerChannel channel,
            Supplier<CompletableFuture<Void>> applied,
            TaskQueue timers,
            long maxWaitMs) {
        return new ControllerChannel() {
            @Override
            public <Q extends Message, R extends Message> void send(
                    Api<Q, R> api, ControllerContext context, Q request, Consumer<R> onResponse) {
                channel.send(api, context, request, afterApplied(api, onResponse));
            }

            @Override
            public <Q extends Message, R extends Message> void forward(
                    Api<Q, R> api, RequestContext origin, Q request, Consumer<R> onResponse) {
                channel.forward(api, origin, request, afterApplied(api, onResponse));
            }

            private <R extends Message> Consumer<R> afterApplied(
                    Api<?, R> api, Consumer<R> onResponse) {
                return response -> {
                    CompletableFuture<Void> imageApplied = applied.get();
                    if (imageApplied.isDone()) {
                        onResponse.accept(response);
                        return;
                    }
                    ScheduledTask timeout =
                            timers.schedule(maxWaitMs, () -> imageApplied.complete(null));
                    var unused =
                            imageApplied
                                    .handle((_, _) -> {
                                        timeout.cancel();
                                        onResponse.accept(response);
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
