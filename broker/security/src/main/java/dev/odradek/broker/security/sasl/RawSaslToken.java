package dev.odradek.broker.security.sasl;

import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.RawTaggedField;
import java.util.List;

/// A raw SASL token, as exchanged after SaslHandshake version 0: the frame contains only the token.
@SuppressWarnings("ArrayRecordComponent") // written, never compared
record RawSaslToken(byte[] token) implements Message {
    @Override
    public short apiKey() {
        return -1;
    }

    @Override
    public short lowestVersion() {
        return 0;
    }

    @Override
    public short highestVersion() {
        return 0;
    }

    @Override
    public void write(MessageWriter writer, short version) {
        writer.buffer().writeBytes(token);
    }

    @Override
    public List<RawTaggedField> unknownTaggedFields() {
        return List.of();
    }
}
