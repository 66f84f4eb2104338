package dev.odradek.broker.dispatch;

import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Answers the requests of one API key. One instance serves all connections and event loops at
/// once, so it holds no state of a request.
///
/// @param <Q> the request
/// @param <R> the response
public interface RequestHandler<Q extends Message, R extends Message> {

    /// The API that this handler answers.
    Api<Q, R> api();

    /// The versions that are served; a request of another version closes its connection, as in
    /// Apache Kafka. The default is every version that 4.3.1 calls stable.
    default ServedVersions versions() {
        return new ServedVersions(api().lowestVersion(), api().highestStableVersion());
    }

    /// The versions that ApiVersions names.
    default ServedVersions advertisedVersions() {
        return versions();
    }

    /// The listeners on which the API exists. On others it is unknown.
    default Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.BROKER);
    }

    /// Whether a broker may pass a client's request on to a controller that has this handler.
    /// Source: Kafka's ApiKeys.forwardable.
    default boolean isForwardable() {
        return false;
    }

    /// Whether a request holds views of its frame, which is then kept until the handler reports
    /// through [FrameReading] that it has finished with it, or replies.
    default boolean readsFrame() {
        return false;
    }

    /// The response to a request whose handling failed by a bug, so that nobody knows how much of
    /// it was carried out; null to close the connection instead.
    default @Nullable R failure(Q request, short version) {
        return api().errorReply(request, version, ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    /// Starts to answer `request`. Called on the connection's event loop, in the order in which the
    /// requests came in: it must not block, and may answer later, from any thread. Answers leave in
    /// the order of the requests, and the next request starts while this one still waits.
    ///
    /// The request belongs to the handler.
    ///
    /// What the handler throws is a bug: it is logged, and answered with [#failure]. Only a
    /// [dev.odradek.wire.codec.MalformedMessageException], from bytes inside the request, closes
    /// the connection instead.
    void handle(RequestContext context, Q request, Reply<R> reply);
}
