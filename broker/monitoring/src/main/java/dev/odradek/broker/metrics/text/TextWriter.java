package dev.odradek.broker.metrics.text;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// Writes the Prometheus text format in chunks of 64 KiB. The output stream may block the writer,
/// so a long response is never buffered as a whole.
///
/// All methods throw [UncheckedIOException] if the stream fails, because they are called from
/// visitors that cannot throw checked exceptions.
public final class TextWriter {
    static final int CHUNK_BYTES = 64 * 1024;

    /// A char takes at most 3 bytes in UTF-8; 4 bytes encode a surrogate pair.
    private static final int CHAR_BYTES_MAX = 3;

    private static final int CHARS_AT_ONCE = 4096;
    private static final int NUMBER_BYTES_MAX = 32;

    private static final double WHOLE_MAX = 1L << 53;

    private final OutputStream out;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private int used;

    public TextWriter(OutputStream out) {
        this.out = out;
    }

    /// Writes the buffered bytes to the stream.
    public void flush() {
        try {
            out.write(chunk, 0, used);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        used = 0;
    }

    private void ensureCapacity(int bytes) {
        if (CHUNK_BYTES - used < bytes) {
            flush();
        }
    }

    /// Writes bytes that need no escaping.
    ///
    /// @param bytes fewer than [#CHUNK_BYTES]
    void bytes(byte[] bytes) {
        ensureCapacity(bytes.length);
        System.arraycopy(bytes, 0, chunk, used, bytes.length);
        used += bytes.length;
    }

    /// Writes an escaped label value, without the surrounding quotes.
    void label(String value) {
        int length = value.length();
        int from = 0;
        while (from < length) {
            int until = Math.min(length, from + CHARS_AT_ONCE);
            if (until < length && Character.isHighSurrogate(value.charAt(until - 1))) {
                until++;
            }
            ensureCapacity((until - from) * CHAR_BYTES_MAX);
            escape(value, from, until);
            from = until;
        }
    }

    /// Returns the bytes that [#label] would write, for a short value that is written many times.
    static byte[] labelBytes(String value) {
        return value.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("\n", "\\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    private void escape(String value, int from, int until) {
        byte[] to = chunk;
        int at = used;
        int i = from;
        while (i < until) {
            char c = value.charAt(i);
            if (c >= 0x80) {
                used = at;
                i = writeNonAscii(value, i, until);
                at = used;
                continue;
            }
            if (c == '"' || c == '\\' || c == '\n') {
                to[at++] = '\\';
                c = c == '\n' ? 'n' : c;
            }
            to[at++] = (byte) c;
            i++;
        }
        used = at;
    }

    /// @return the index after the character; an unpaired surrogate becomes a question mark
    private int writeNonAscii(String value, int index, int until) {
        char c = value.charAt(index);
        int next = index + 1;
        if (next < until && Character.isSurrogatePair(c, value.charAt(next))) {
            next++;
        }
        byte[] bytes = value.substring(index, next).getBytes(StandardCharsets.UTF_8);
        System.arraycopy(bytes, 0, chunk, used, bytes.length);
        used += bytes.length;
        return next;
    }

    void number(long value) {
        ensureCapacity(NUMBER_BYTES_MAX);
        if (value >= 0 && value < 10) {
            // Most per-partition values are a single digit.
            chunk[used++] = (byte) ('0' + value);
            return;
        }
        if (value == Long.MIN_VALUE) {
            bytes(Long.toString(value).getBytes(StandardCharsets.ISO_8859_1));
            return;
        }
        long left = value;
        if (left < 0) {
            chunk[used++] = '-';
            left = -left;
        }
        int digits = 1;
        for (long rest = left; rest >= 10; rest /= 10) {
            digits++;
        }
        for (int at = used + digits - 1; at >= used; at--) {
            chunk[at] = (byte) ('0' + left % 10);
            left /= 10;
        }
        used += digits;
    }

    void number(double value) {
        if (Math.abs(value) <= WHOLE_MAX && value == Math.rint(value)) {
            number((long) value);
        } else if (Double.isInfinite(value)) {
            ascii(value > 0 ? "+Inf" : "-Inf");
        } else {
            ascii(Double.toString(value));
        }
    }

    void ascii(String text) {
        bytes(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    void newLine() {
        ensureCapacity(1);
        chunk[used++] = '\n';
    }
}
