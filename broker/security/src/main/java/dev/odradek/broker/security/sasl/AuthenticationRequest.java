package dev.odradek.broker.security.sasl;

import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import java.util.Objects;

/// A request that is part of authentication and never reaches a request handler.
record AuthenticationRequest<Q extends Message, R extends Message>(
        Api<Q, R> api, short version, int correlationId, String clientId, Q message) {

    /// Returns the API key of a frame, or -1 if the frame is too short.
    static short key(ByteBuf frame) {
        return frame.readableBytes() < 2 * Short.BYTES ? -1 : frame.getShort(frame.readerIndex());
    }

    /// Returns the API version of a frame, which must have a [#key].
    static short version(ByteBuf frame) {
        return frame.getShort(frame.readerIndex() + Short.BYTES);
    }

    /// @throws MalformedMessageException if the frame is not a request of this API, or its version
    ///   is unsupported
    static <Q extends Message, R extends Message> AuthenticationRequest<Q, R> read(
            Api<Q, R> api, ByteBuf frame) {
        if (key(frame) != api.key().id()) {
            throw new MalformedMessageException(
                    0, "expected " + api + " but received API key " + key(frame));
        }
        short version = version(frame);
        if (!api.supports(version)) {
            throw new MalformedMessageException(0, "unsupported version " + version + " of " + api);
        }
        var reader = new MessageReader(frame);
        var header = RequestHeader.read(reader, api.requestHeaderVersion(version));
        return new AuthenticationRequest<>(
                api,
                version,
                header.correlationId(),
                Objects.requireNonNullElse(header.clientId(), ""),
                api.readRequest(reader, version));
    }

    OutgoingResponse toResponse(R response) {
        return new OutgoingResponse(
                correlationId, api.responseHeaderVersion(version), version, response);
    }
}
