package dev.odradek.broker.dispatch;

import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;

/// Serves the request versions that Kafka 4 removed (KIP-896). An adapter translates them for the
/// handler of the current versions, which therefore never sees one. Thread-safe.
public interface LegacyAdapters {
    /// Returns the lowest version of the handler's API that is served, with or without an adapter.
    short lowestVersion(RequestHandler<?, ?> current);

    /// Returns the handler for the versions below those of `current`. Called once, on an event
    /// loop, for the first such request.
    <Q extends Message, R extends Message> RequestHandler<Q, R> adapt(RequestHandler<Q, R> current);

    /// Notes the sender of a request in a legacy version. Called on an event loop.
    void recordRequest(ApiKey api, RequestContext context);

    /// See [FrameProgress#recordConversion].
    void recordConversion(ApiKey api, long nanos, long temporaryBytes);

    /// Returns the senders of legacy versions. Must not be called on an event loop.
    OldClientReport oldClients();
}
