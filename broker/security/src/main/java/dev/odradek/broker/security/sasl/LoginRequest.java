package dev.odradek.broker.security.sasl;

import dev.odradek.broker.dispatch.Answer;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;

/// A request of the login itself, which no handler sees.
record LoginRequest<Q extends Message, R extends Message>(
        Api<Q, R> api, short version, int correlationId, Q message) {

    /// The API key of a frame; -1 when it has none.
    static short key(ByteBuf frame) {
        return frame.readableBytes() < 2 * Short.BYTES ? -1 : frame.getShort(frame.readerIndex());
    }

    /// The version that the request of a frame has, which must have a [#key].
    static short version(ByteBuf frame) {
        return frame.getShort(frame.readerIndex() + Short.BYTES);
    }

    /// @throws MalformedMessageException when the frame is no such request, or has a version that
    ///   nobody knows
    static <Q extends Message, R extends Message> LoginRequest<Q, R> read(
            Api<Q, R> api, ByteBuf frame) {
        if (key(frame) != api.key().id()) {
            throw new MalformedMessageException(
                    0, "API key " + key(frame) + " where " + api + " is due");
        }
        short version = version(frame);
        if (!api.supports(version)) {
            throw new MalformedMessageException(0, api + " has no version " + version);
        }
        var reader = new MessageReader(frame);
        var header = RequestHeader.read(reader, api.requestHeaderVersion(version));
        return new LoginRequest<>(
                api, version, header.correlationId(), api.readRequest(reader, version));
    }

    Answer answer(R response) {
        return new Answer(correlationId, api.responseHeaderVersion(version), version, response);
    }
}
