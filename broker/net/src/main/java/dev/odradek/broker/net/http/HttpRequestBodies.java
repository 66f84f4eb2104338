package dev.odradek.broker.net.http;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The HTTP request bodies that are being read. Their total size is bounded, and memory is only
/// allocated as bytes arrive.
///
/// Not thread-safe: used only on the event loop that serves all HTTP connections.
final class HttpRequestBodies {
    static final byte[] NONE = {};

    /// The maximum total of the declared sizes of all bodies.
    static final long MAX_TOTAL_BYTES = 8L * 1024 * 1024;

    private static final int INITIAL_BYTES = 1024;

    private long declaredBytes;

    /// Starts a body of the declared size.
    ///
    /// @return null if [#MAX_TOTAL_BYTES] would be exceeded
    @Nullable Body begin(int sizeBytes) {
        if (declaredBytes + sizeBytes > MAX_TOTAL_BYTES) {
            return null;
        }
        declaredBytes += sizeBytes;
        return new Body(sizeBytes);
    }

    /// One request body.
    final class Body {
        private final int sizeBytes;
        private byte[] bytes;
        private int count;

        private Body(int sizeBytes) {
            this.sizeBytes = sizeBytes;
            this.bytes = sizeBytes == 0 ? NONE : new byte[Math.min(sizeBytes, INITIAL_BYTES)];
        }

        /// Appends the next chunk. Bytes beyond the declared size are ignored.
        void add(ByteBuf chunk) {
            int more = Math.min(chunk.readableBytes(), sizeBytes - count);
            if (count + more > bytes.length) {
                bytes =
                        Arrays.copyOf(
                                bytes, Math.min(sizeBytes, Math.max(count + more, 2 * count)));
            }
            chunk.readBytes(bytes, count, more);
            count += more;
        }

        /// Completes the body and returns its bytes. Called once.
        byte[] end() {
            declaredBytes -= sizeBytes;
            return count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
        }
    }
}
