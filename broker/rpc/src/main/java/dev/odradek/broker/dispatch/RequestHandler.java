package dev.odradek.broker.dispatch;

import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Handles the requests of one API key. A single instance serves all connections and event loops
/// concurrently, so it holds no per-request state.
///
/// @param <Q> the request
/// @param <R> the response
public interface RequestHandler<Q extends Message, R extends Message> {

    /// The API that this handler serves.
    Api<Q, R> api();

    /// The versions that are served; a request of another version closes its connection, as in
    /// Apache Kafka. The default is every implemented version; see [Api#highestVersion].
    default ServedVersions versions() {
        return new ServedVersions(api().lowestVersion(), api().highestVersion());
    }

    /// The versions advertised in ApiVersions.
    default ServedVersions advertisedVersions() {
        return versions();
    }

    /// The roles of the listeners that serve the API. Other listeners treat its key as unknown.
    default Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.BROKER);
    }

    /// Whether a broker may forward a client's request to a controller that has this handler.
    /// Source: Kafka's ApiKeys.forwardable.
    default boolean isForwardable() {
        return false;
    }

    /// Whether the parsed request references the bytes of its frame instead of copying them. If so,
    /// the frame is retained until the handler responds or calls [FrameProgress#finished].
    default boolean readsFrame() {
        return false;
    }

    /// Returns the response to a request whose handler failed with an internal error, leaving its
    /// effect unknown, or null to close the connection instead.
    default @Nullable R failure(Q request, short version) {
        return api().errorReply(request, version, ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    /// Returns this handler with a step that sees only the authorized part of each request.
    ///
    /// @param step wraps the handler that runs after authorization
    default RequestHandler<Q, R> afterAuthorization(UnaryOperator<RequestHandler<Q, R>> step) {
        return step.apply(this);
    }

    /// Starts handling `request`. Called on the connection's event loop, in arrival order. Must not
    /// block, and may respond later from any thread. The connection's next request waits for the
    /// response, so everything that it should see must be visible by then.
    ///
    /// The handler owns the request.
    ///
    /// An exception from the handler is a bug: it is logged and the client receives [#failure].
    /// Only a [dev.odradek.wire.codec.MalformedMessageException], caused by bytes nested in the
    /// request, closes the connection instead.
    void handle(RequestContext context, Q request, Responder<R> responder);
}
