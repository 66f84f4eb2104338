package dev.odradek.broker.pipeline;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.OwnedBy;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Starts each request of one connection when all earlier ones have completed, so that it sees
/// their effects. [Overlap] has the exceptions, which start when the previous request has released
/// its frame.
///
/// ```
/// waiting -> running, and current while it holds its frame -> its outcome is delivered
/// ```
@OwnedBy("the connection's event loop")
final class RequestStarter {
    private final RequestPipeline<?> pipeline;
    private final OutstandingRequests<?> outstanding;
    private final ArrayDeque<PendingResponse> waiting = new ArrayDeque<>(1);
    private @Nullable PendingResponse current;
    private boolean isStarting;
    private long waitingBytes;
    // Whether the waiting requests have waited for a response, and not only for a frame.
    private boolean hasBlocked;

    // The duplicable requests that have been appended, and whose responses have not been sent. A
    // closing connection sends none, and its client will retry the requests on another one.
    private int inDoubt;

    RequestStarter(RequestPipeline<?> pipeline, OutstandingRequests<?> outstanding) {
        this.pipeline = pipeline;
        this.outstanding = outstanding;
    }

    void add(PendingResponse request) {
        if (isIdle() && mayOverlap(request)) {
            begin(request);
        } else {
            hasBlocked = (hasBlocked && hasWaiting()) || !mayOverlap(request);
            waiting.add(request);
            waitingBytes += request.frameBytes();
        }
    }

    /// Whether no request holds its frame.
    boolean isIdle() {
        return current == null && waiting.isEmpty();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /// Returns the size of the requests that have not started.
    long waitingBytes() {
        return waitingBytes;
    }

    /// Whether a handler is running further up the call stack.
    boolean isStarting() {
        return isStarting;
    }

    /// Whether any new request would wait for a response, which can take arbitrarily long.
    boolean blocksNewRequests() {
        if (isFull()) {
            return true;
        }
        for (PendingResponse request : waiting) {
            if (request.overlap() == Overlap.NONE) {
                return true;
            }
        }
        return false;
    }

    /// Whether the running requests allow no other to overlap with them.
    boolean isFull() {
        return inDoubt >= Overlap.DUPLICABLE_MAX || runningOverlap() == Overlap.NONE;
    }

    private boolean mayOverlap(PendingResponse next) {
        Overlap running = runningOverlap();
        return !isFull() && (running == null || running == next.overlap());
    }

    /// Returns the overlap that all running requests have, or null if none is running.
    private @Nullable Overlap runningOverlap() {
        PendingResponse oldest = outstanding.oldestRunning();
        return oldest == null ? null : oldest.overlap();
    }

    /// Records that the request has released its frame. Call [#startWaiting] next.
    ///
    /// @return whether it was the current request, which queued requests wait for
    boolean released(PendingResponse request) {
        boolean wasCurrent = request.equals(current);
        if (wasCurrent) {
            current = null;
            inDoubt += request.isDuplicable() ? 1 : 0;
        }
        return wasCurrent;
    }

    /// Records that the request and all earlier ones have completed. Call [#startWaiting] next.
    void delivered(PendingResponse request) {
        if (request.isDuplicable() && !pipeline.isClosing()) {
            inDoubt--;
        }
    }

    /// Starts the queued requests that may start now. A closing connection drops those that follow
    /// [Overlap#DUPLICABLE_MAX] duplicable ones.
    void startWaiting() {
        while (!isStarting && current == null && hasWaiting() && pipeline.mayStart()) {
            if (!mayOverlap(waiting.getFirst())) {
                hasBlocked = true;
                if (pipeline.isClosing() && inDoubt >= Overlap.DUPLICABLE_MAX) {
                    dropWaiting();
                }
                return;
            }
            PendingResponse next = takeWaiting();
            next.markLateStart(hasBlocked);
            begin(next);
        }
    }

    /// Starts the current request again, after it had to wait for heap.
    void restart() {
        start(requireNonNull(current));
    }

    /// Completes the requests that have not started, without a response.
    void dropWaiting() {
        while (hasWaiting()) {
            takeWaiting().completeWithoutResponse();
        }
    }

    private PendingResponse takeWaiting() {
        PendingResponse next = waiting.remove();
        waitingBytes -= next.frameBytes();
        return next;
    }

    private void begin(PendingResponse request) {
        current = request;
        start(request);
    }

    private void start(PendingResponse request) {
        isStarting = true;
        try {
            pipeline.start(request);
        } finally {
            isStarting = false;
        }
    }
}
