package dev.odradek.broker.peer;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.function.Consumer;

/// A channel to one other node. It connects on first use and reconnects after the connection
/// closes. Requests are sent, and responses delivered, in submission order; any number may be in
/// flight.
public interface PeerChannel extends AutoCloseable {
    /// The event loop that owns the channel. Callers on this loop receive responses without a
    /// thread hop.
    TaskQueue loop();

    /// Sends a request from any thread. `onDone` is called exactly once, on [#loop].
    ///
    /// @param request built for the highest version that both sides support, or for the latest
    ///   version, which [RequestDowngrade] converts
    /// @param timeoutMs how long to wait for the response, from now; if an in-flight request times
    ///   out, the connection is closed
    <Q extends Message, R extends Message> void send(
            Api<Q, R> api,
            RequestBuilder<Q> request,
            int timeoutMs,
            Consumer<PeerOutcome<R>> onDone);

    /// Returns the time until the connection next reauthenticates. Later requests then wait for the
    /// responses to all earlier ones. Must be called on [#loop].
    default long untilReauthenticationMs() {
        return Long.MAX_VALUE;
    }

    /// Closes the connection and fails the pending requests. May be called on any thread.
    @Override
    void close();

    /// Builds a request for a given version.
    ///
    /// @param <Q> the request
    @FunctionalInterface
    interface RequestBuilder<Q extends Message> {
        Q build(short version);

        /// Overridden by a request that embeds another request, because the peer must support the
        /// version of the embedded request too.
        default Q build(short version, NodeApiVersions peer) {
            return build(version);
        }

        /// Whether the sender works correctly without this request. If an older peer cannot take
        /// it, the channel logs that at INFO instead of WARN.
        default boolean isOptional() {
            return false;
        }

        /// Whether the request waits for another connection after TLS or SASL has failed.
        default boolean retriesAuthentication() {
            return true;
        }

        /// Returns this request, but it fails as soon as TLS or SASL does.
        default RequestBuilder<Q> failingFast() {
            RequestBuilder<Q> request = this;
            return new RequestBuilder<>() {
                @Override
                public Q build(short version) {
                    return request.build(version);
                }

                @Override
                public boolean isOptional() {
                    return request.isOptional();
                }

                @Override
                public boolean retriesAuthentication() {
                    return false;
                }
            };
        }

        /// Returns a builder that uses `request` for every version.
        ///
        /// @param isOptional see [#isOptional]
        static <Q extends Message> RequestBuilder<Q> of(Q request, boolean isOptional) {
            return new RequestBuilder<>() {
                @Override
                public Q build(short version) {
                    return request;
                }

                @Override
                public boolean isOptional() {
                    return isOptional;
                }
            };
        }
    }
}
