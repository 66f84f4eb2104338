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
public interface DelegatingHandler<Q extends Message, R extends Message>
        extends RequestHandler<Q, R> {
    /// The wrapped handler.
    RequestHandler<Q, R> delegate();

    @Override
    default Api<Q, R> api() {
        return delegate().api();
    }

    @Override
    default ServedVersions versions() {
        return delegate().versions();
    }

    @Override
    default ServedVersions advertisedVersions() {
        return delegate().advertisedVersions();
    }

    @Override
    default Set<ListenerRole> listeners() {
        return delegate().listeners();
    }

    @Override
    default boolean isForwardable() {
        return delegate().isForwardable();
    }

    @Override
    default boolean readsFrame() {
        return delegate().readsFrame();
    }

    @Override
    default @Nullable R failure(Q request, short version) {
        return delegate().failure(request, version);
    }
}
