package dev.odradek.broker.forward;

import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.message.DefaultPrincipalData;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/// Serializes the principal in an envelope: an int16 version followed by `DefaultPrincipalData`.
///
/// Source: KIP-590; Kafka 4.3.1 DefaultKafkaPrincipalBuilder.
final class ForwardedPrincipal {
    /// The version that is written. It is not negotiated, so every controller must be able to read
    /// it.
    private static final short VERSION = 0;

    private ForwardedPrincipal() {}

    static byte[] write(Principal principal) {
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeShort(VERSION);
        new DefaultPrincipalData()
                .type(principal.type())
                .name(principal.name())
                .tokenAuthenticated(principal.isByToken())
                .write(writer, VERSION);
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// @throws MalformedMessageException if the bytes are not a valid principal
    static Principal read(byte[] bytes) {
        var reader = new MessageReader(Unpooled.wrappedBuffer(bytes));
        try {
            var data = DefaultPrincipalData.read(reader, reader.readShort());
            return new Principal(data.type(), data.name(), data.tokenAuthenticated());
        } catch (UnsupportedVersionException e) {
            throw new MalformedMessageException(0, String.valueOf(e.getMessage()));
        }
    }
}
