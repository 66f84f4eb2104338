package dev.odradek.broker.forward;

import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A controller whose responses consist of an error code.
///
/// @param responder runs the task that sends a response, which a test can delay
public record FakeController(Supplier<ErrorCode> error, Executor responder)
        implements ControllerChannel {
    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> onResponse) {
        responder.execute(() ->
                onResponse.accept(api.errorReply(request, context.apiVersion(), error.get())));
    }
}
