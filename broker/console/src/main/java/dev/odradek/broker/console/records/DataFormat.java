package dev.odradek.broker.console.records;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The format in which the browser shows a key, a value or the values of headers. It must agree
/// with `records/data.js`.
enum DataFormat {
    AUTO,
    TEXT,
    JSON,
    HEX,
    INT,
    UINT,
    UUID;

    private static final int UUID_BYTES = 16;

    /// @throws ConsoleException if the field names no format
    static DataFormat parse(Input input, String field) {
        String name = input.textOrNull(field);
        try {
            return name == null || name.isEmpty() ? AUTO : valueOf(name.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException _) {
            throw ConsoleException.badRequest(
                    field + " must be auto, text, json, hex, int, uint or uuid");
        }
    }

    /// Returns the data as a big-endian integer or a UUID, or null if it is not shown as one.
    @Nullable String scalar(ByteBuf buffer, int at, int sizeBytes) {
        if (this == UUID && sizeBytes == UUID_BYTES) {
            return new java.util.UUID(buffer.getLong(at), buffer.getLong(at + Long.BYTES))
                    .toString();
        }
        if ((this == INT || this == UINT)
                && sizeBytes <= Long.BYTES
                && Integer.bitCount(sizeBytes) == 1) {
            byte[] bytes = ByteBufUtil.getBytes(buffer, at, sizeBytes);
            return (this == INT ? new BigInteger(bytes) : new BigInteger(1, bytes)).toString();
        }
        return null;
    }

    /// Whether data that is not empty may be shown as hex digits. A zero byte begins a schema ID.
    boolean showsHex(ByteBuf buffer, int at, int sizeBytes) {
        return this == HEX
                || buffer.getByte(at) == 0
                || !ByteBufUtil.isText(buffer, at, sizeBytes, StandardCharsets.UTF_8);
    }
}
