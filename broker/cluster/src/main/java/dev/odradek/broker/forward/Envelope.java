package dev.odradek.broker.forward;

import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.EnvelopeRequest;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/// Wraps and unwraps the client requests that a broker forwards to the controller. An envelope
/// holds the client's request header and body, and the client's principal and address.
///
/// Source: KIP-590; Kafka 4.3.1 ForwardingManager.
final class Envelope {
    private Envelope() {}

    /// Wraps a request in an envelope.
    ///
    /// @param version the version of the embedded request
    static <Q extends Message> EnvelopeRequest wrap(
            Api<Q, ?> api, short version, RequestContext origin, Q request) {
        var writer = new MessageWriter(Unpooled.buffer());
        new RequestHeader()
                .requestApiKey(api.key().id())
                .requestApiVersion(version)
                .correlationId(origin.correlationId())
                .clientId(origin.clientId())
                .write(writer, api.requestHeaderVersion(version));
        request.write(writer, version);
        PrincipalBuilder.CustomPrincipal built = origin.connection().customPrincipal();
        return new EnvelopeRequest()
                .requestData(ByteBufUtil.getBytes(writer.buffer()))
                .requestPrincipal(
                        built == null
                                ? ForwardedPrincipal.write(origin.principal())
                                : built.serialized())
                .clientHostAddress(origin.clientAddress().getAddress());
    }

    /// Decodes the embedded response.
    ///
    /// @throws MalformedMessageException if it is not a valid response to the request of `origin`
    static <R extends Message> R unwrap(
            Api<?, R> api, short version, RequestContext origin, byte[] response) {
        var reader = new MessageReader(Unpooled.wrappedBuffer(response));
        int receivedId = ResponseFrames.readHeader(reader, api, version).correlationId();
        if (receivedId != origin.correlationId()) {
            throw new MalformedMessageException(
                    0,
                    "response has correlation ID "
                            + receivedId
                            + " instead of "
                            + origin.correlationId());
        }
        return api.readResponse(reader, version);
    }
}
