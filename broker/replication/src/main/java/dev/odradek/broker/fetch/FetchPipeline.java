package dev.odradek.broker.fetch;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.fetch.PipelineTags.Receipt;
import java.util.ArrayDeque;

/// The waiting requests of a pipelined fetch session. A distant follower keeps several at the
/// leader, so that new records leave at once, while earlier ones are still in flight.
///
/// ```
///   request arrives -> queued -> first -> response; the next request becomes the first
///         |                      |   ^
///         |                      v   |
///         |                      held: reads no records, until a grant or the spacing allows it
///         +-> its positions and its grant apply at once, and the first request reads again
/// ```
///
/// - Only the first request reads, so the responses carry each log in order.
/// - It reads at [FetchPosition#sendOffset]. The fetch offset remains what the follower has
///   acknowledged, and alone counts for the high watermark and the ISR.
/// - It never goes back. A follower that drops records removes the partition from the session and
///   adds it again; one that misses a response starts a new session.
/// - Each request's maximum wait counts from its arrival.
@OwnedBy("its own monitor, which is a leaf lock")
final class FetchPipeline {
    /// The hold that only a new grant ends.
    static final long UNTIL_GRANTED = Long.MAX_VALUE;

    private final Clock clock;

    @GuardedBy("this")
    private final ArrayDeque<QueuedRequest> queue = new ArrayDeque<>();

    @GuardedBy("this")
    private Grant grant;

    @GuardedBy("this")
    private long sentBytes;

    @GuardedBy("this")
    private long sentNanos;

    @GuardedBy("this")
    private boolean isClosed;

    FetchPipeline(Clock clock, Grant grant) {
        this.clock = clock;
        this.grant = grant;
        this.sentNanos = clock.nanoTime();
    }

    synchronized void onGrant(Grant latest) {
        grant = latest;
    }

    /// Queues a request.
    ///
    /// @param onFirst called on any thread when the request before it has ended
    synchronized QueuedRequest enqueue(Runnable onFirst) {
        var queued = new QueuedRequest(onFirst, clock.nanoTime());
        queue.add(queued);
        return queued;
    }

    /// Whether the first request must complete now, even without records. That leaves the follower
    /// room to send its next change.
    synchronized boolean mustCompleteFirst() {
        return isClosed || queue.size() > grant.depth();
    }

    synchronized void close() {
        isClosed = true;
    }

    /// The place of one request in the queue.
    final class QueuedRequest {
        private final Runnable onFirst;
        private final long arrivedNanos;

        private QueuedRequest(Runnable onFirst, long arrivedNanos) {
            this.onFirst = onFirst;
            this.arrivedNanos = arrivedNanos;
        }

        boolean isFirst() {
            synchronized (FetchPipeline.this) {
                return equals(queue.peek());
            }
        }

        /// Returns the time for which no records may be sent, or [#UNTIL_GRANTED].
        ///
        /// Responses are spaced while requests are scarce. Otherwise the first records of a round
        /// trip would use up the requests, and the others would wait for them to return.
        long holdMs() {
            synchronized (FetchPipeline.this) {
                if (sentBytes > grant.sentBytesMax()) {
                    return UNTIL_GRANTED;
                }
                if (2 * queue.size() > grant.depth()) {
                    return 0;
                }
                long leftMicros =
                        grant.spacingMicros() - NANOSECONDS.toMicros(clock.nanoTime() - sentNanos);
                return Math.max(0, Math.round(leftMicros / 1e3));
            }
        }

        /// Counts the records of the request's response.
        Receipt onResponse(int sizeBytes) {
            synchronized (FetchPipeline.this) {
                long nowNanos = clock.nanoTime();
                if (sizeBytes > 0) {
                    sentBytes += sizeBytes;
                    sentNanos = nowNanos;
                }
                int heldMicros =
                        Math.clamp(
                                NANOSECONDS.toMicros(nowNanos - arrivedNanos),
                                0,
                                Integer.MAX_VALUE);
                return new Receipt(queue.size() - 1, heldMicros, sentBytes);
            }
        }

        /// Leaves the queue, with or without a response.
        void end() {
            QueuedRequest next;
            synchronized (FetchPipeline.this) {
                boolean wasFirst = isFirst();
                queue.remove(this);
                next = wasFirst ? queue.peek() : null;
            }
            if (next != null) {
                next.onFirst.run();
            }
        }
    }
}
