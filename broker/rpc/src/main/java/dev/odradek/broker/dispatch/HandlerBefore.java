package dev.odradek.broker.dispatch;

import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A handler that wraps another handler and delegates everything to it except the handling of
/// requests.
///
/// @param <Q> the request
/// @param <R> the response
public interface HandlerBefore<Q extends Message, R extends Message> extends RequestHandler<Q, R> {
    /// The wrapped handler.
    RequestHandler<Q, R> handler();

    @Override
    default Api<Q, R> api() {
        return handler().api();
    }

    @Override
    default ServedVersions versions() {
        return handler().versions();
    }

    @Override
    default ServedVersions advertisedVersions() {
        return handler().advertisedVersions();
    }

    @Override
    default Set<ListenerRole> listeners() {
        return handler().listeners();
    }

    @Override
    default boolean isForwardable() {
        return handler().isForwardable();
    }

    @Override
    default boolean readsFrame() {
        return handler().readsFrame();
    }

    @Override
    default @Nullable R failure(Q request, short version) {
        return handler().failure(request, version);
    }
}
