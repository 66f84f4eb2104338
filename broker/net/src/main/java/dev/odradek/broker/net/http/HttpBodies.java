package dev.odradek.broker.net.http;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Bodies of HTTP requests that are being read: bounded together, and none takes memory before its
/// bytes are there.
///
/// Event loop: that of all HTTP connections.
final class HttpBodies {
    static final byte[] NONE = {};

    /// What all bodies may announce together.
    static final long BYTES_MAX = 8L * 1024 * 1024;

    private static final int FIRST_BYTES = 1024;

    private long announcedBytes;

    /// @return null when there is no room
    @Nullable Body begin(int sizeBytes) {
        if (announcedBytes + sizeBytes > BYTES_MAX) {
            return null;
        }
        announcedBytes += sizeBytes;
        return new Body(sizeBytes);
    }

    /// One of them.
    final class Body {
        private final int sizeBytes;
        private byte[] bytes;
        private int count;

        private Body(int sizeBytes) {
            this.sizeBytes = sizeBytes;
            this.bytes = sizeBytes == 0 ? NONE : new byte[Math.min(sizeBytes, FIRST_BYTES)];
        }

        /// Takes the next piece; no more come than were announced.
        void add(ByteBuf piece) {
            int more = Math.min(piece.readableBytes(), sizeBytes - count);
            if (count + more > bytes.length) {
                bytes =
                        Arrays.copyOf(
                                bytes, Math.min(sizeBytes, Math.max(count + more, 2 * count)));
            }
            piece.readBytes(bytes, count, more);
            count += more;
        }

        /// There is no more of it; called once.
        byte[] end() {
            announcedBytes -= sizeBytes;
            return count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
        }
    }
}
