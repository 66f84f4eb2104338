package dev.odradek.broker.tier.bucket;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Limits the total rate of a broker's uploads. Thread-safe.
///
/// Uploads wait in real time, so simulations do not set a limit.
final class UploadThrottle {
    private static final long BURST_MS = 1000;

    private final int bytesPerSecond;
    private final Clock clock;
    private final RateLimiter limiter = new RateLimiter(BURST_MS, Long.MAX_VALUE);
    private final CountDownLatch closed = new CountDownLatch(1);

    UploadThrottle(int bytesPerSecond, Clock clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
    }

    /// Returns a stream that waits after each read until the rate allows it.
    InputStream limit(InputStream content) {
        return new BulkInputStream() {
            @Override
            protected int readSome(byte[] target, int at, int lengthBytes) throws IOException {
                int count = content.read(target, at, Math.min(lengthBytes, BLOCK_BYTES));
                if (count > 0) {
                    await(count);
                }
                return count;
            }
        };
    }

    private void await(int sizeBytes) throws Cancelled {
        long nowNanos = clock.nanoTime();
        limiter.count(sizeBytes, bytesPerSecond, nowNanos);
        try {
            if (closed.await(limiter.waitMs(0, bytesPerSecond, nowNanos), TimeUnit.MILLISECONDS)) {
                throw new Cancelled();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new Cancelled();
        }
    }

    /// Fails all uploads, including those that are waiting.
    void close() {
        closed.countDown();
    }

    /// Distinguishes a shutdown from a failure of the local disk.
    static final class Cancelled extends IOException {}
}
