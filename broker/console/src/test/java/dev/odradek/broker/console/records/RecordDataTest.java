package dev.odradek.broker.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import dev.odradek.broker.console.decode.Decoded;
import dev.odradek.wire.json.JsonObject;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests how keys, values and headers are rendered.
class RecordDataTest {
    private static @Nullable JsonObject render(byte[] bytes, @Nullable Decoded decoded) {
        return RecordData.toJson(
                RecordData.copyOf(
                        Unpooled.wrappedBuffer(bytes),
                        0,
                        bytes.length,
                        decoded,
                        RecordData.SHOWN_BYTES_MAX));
    }

    @Test
    void rendersUtf8AsTextAndOtherBytesAsBase64() {
        assertThat(render("ü\u0000".getBytes(StandardCharsets.UTF_8), null))
                .isEqualTo(Map.of("text", "ü\u0000"));
        assertThat(render(new byte[0], null)).isEqualTo(Map.of("text", ""));
        assertThat(render(new byte[] {'a', (byte) 0xC3}, null)).isEqualTo(Map.of("base64", "YcM="));
        assertThat(RecordData.copyOf(Unpooled.EMPTY_BUFFER, 0, -1, null, 1)).isNull();
    }

    @Test
    void truncatesLongValueAtCharacterBoundary() {
        String text = "x" + "ü".repeat(RecordData.SHOWN_BYTES_MAX);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        assertThat(render(bytes, null))
                .containsEntry("truncated", true)
                .containsEntry("bytes", bytes.length)
                .containsEntry("text", text.substring(0, RecordData.SHOWN_BYTES_MAX / 2));
    }

    @Test
    void truncatesLongDecodedValue() {
        var decoded = new Decoded("Avro", 7, "1".repeat(RecordData.SHOWN_BYTES_MAX + 1), null);
        assertThat(render(new byte[1], decoded))
                .extractingByKey("decoded", MAP)
                .containsEntry("json", "1".repeat(RecordData.SHOWN_BYTES_MAX))
                .containsEntry("truncated", true);
    }

    @Test
    void keepsRawBytesBesideDecodingError() {
        assertThat(render(new byte[] {0, -1}, new Decoded("Avro", 7, null, "unexpected end")))
                .containsEntry("base64", "AP8=")
                .extractingByKey("decoded", MAP)
                .containsEntry("error", "unexpected end");
    }
}
