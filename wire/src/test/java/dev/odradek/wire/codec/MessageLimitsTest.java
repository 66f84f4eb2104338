package dev.odradek.wire.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.wire.message.DescribeAclsResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Limits that apply to every message, even when all announced bytes are present.
class MessageLimitsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectsArrayOfMoreThanAMillionEntries(boolean flexible) {
        assertThat(intArray(1_000_000, flexible).readIntList(flexible)).hasSize(1_000_000);

        assertThatThrownBy(() -> intArray(1_000_001, flexible).readIntList(flexible))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining("1000001 entries");
    }

    @Test
    void rejectsTooManyTaggedFields() {
        assertThat(taggedFields(MessageReader.UNKNOWN_TAGS_MAX).readUnknownTags())
                .hasSize(MessageReader.UNKNOWN_TAGS_MAX);

        assertThatThrownBy(() -> taggedFields(10_001).readUnknownTags())
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining("tagged fields");
    }

    @Test
    void rejectsInvalidUtf8ThatCouldNotBeWrittenAgain() {
        assertThat(invalidUtf8(10_922).readString(false)).hasSize(10_922);

        assertThatThrownBy(() -> invalidUtf8(10_923).readString(false))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining("UTF-8");
    }

    @Test
    void shortensErrorMessageThatQuotesALongString() {
        String message = "Topic " + "x".repeat(Short.MAX_VALUE) + " is invalid";
        ByteBuf bytes = Unpooled.buffer();

        new DescribeAclsResponse().errorMessage(message).write(new MessageWriter(bytes), (short) 3);

        assertThat(DescribeAclsResponse.read(new MessageReader(bytes), (short) 3).errorMessage())
                .matches("Topic x+\\.{3}x+ is invalid");
    }

    private static MessageReader invalidUtf8(int length) {
        byte[] text = new byte[length];
        Arrays.fill(text, (byte) 0xFF);
        return new MessageReader(Unpooled.buffer().writeShort(length).writeBytes(text));
    }

    private static MessageReader intArray(int length, boolean flexible) {
        ByteBuf bytes = Unpooled.buffer();
        if (flexible) {
            new MessageWriter(bytes).writeUnsignedVarint(length + 1);
        } else {
            bytes.writeInt(length);
        }
        return new MessageReader(bytes.writeZero(length * Integer.BYTES));
    }

    private static MessageReader taggedFields(int count) {
        ByteBuf bytes = Unpooled.buffer();
        var writer = new MessageWriter(bytes);
        writer.writeUnsignedVarint(count);
        for (int tag = 0; tag < count; tag++) {
            writer.writeUnsignedVarint(tag);
            writer.writeUnsignedVarint(0);
        }
        return new MessageReader(bytes);
    }
}
