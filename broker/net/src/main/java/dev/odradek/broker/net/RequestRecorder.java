package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.net.loop.LoopWork;

/// Records the completed requests of one event loop in the metrics and logs.
@OwnedBy("the event loop")
final class RequestRecorder {
    private final Clock clock;
    private final RequestMeters meters;
    private final SlowRequestLog slow;
    private final WindowedCounters<LoopWork> work;
    private final int loop;

    /// @param loop the index of the event loop, starting at 0
    RequestRecorder(
            Clock clock,
            RequestMeters meters,
            SlowRequestLog slow,
            WindowedCounters<LoopWork> work,
            int loop) {
        this.clock = clock;
        this.meters = meters;
        this.slow = slow;
        this.work = work;
        this.loop = loop;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    /// Returns the index of the event loop.
    int loop() {
        return loop;
    }

    /// Records that a read cycle of a connection has completed.
    void onReadComplete() {
        work.add(LoopWork.READ_CYCLES, 1);
    }

    /// Records that the response is encoded and is being written to the channel.
    void onResponse(MeteredRequest request, OutgoingResponse response) {
        if (request.hasBegun()) {
            meters.countErrors(request.kind(), response.innermost(), request.writtenNanos());
        }
        RequestLog log = request.log();
        if (log != null) {
            log.onResponse(response.innermost());
        }
    }

    /// Records that the response has been sent, or that the request completed without one.
    void onCompleted(MeteredRequest request, long nowNanos) {
        RequestContext context = request.context();
        if (context == null) {
            return; // The request never reached a handler.
        }
        meters.count(request, context, loop, nowNanos);
        slow.check(request, context, nowNanos);
        RequestLog log = request.log();
        if (log != null) {
            log.write(request, nowNanos);
        }
    }
}
