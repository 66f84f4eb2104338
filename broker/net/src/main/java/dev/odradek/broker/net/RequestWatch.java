package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.measure.Tally;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.Answer;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.net.loop.LoopWork;

/// Sees how the requests of one event loop end, and has them counted and logged.
@OwnedBy("the event loop")
final class RequestWatch {
    private final Clock clock;
    private final RequestMeters meters;
    private final SlowRequests slow;
    private final Tally<LoopWork> work;
    private final int loop;

    /// @param loop its number, from 0
    RequestWatch(
            Clock clock, RequestMeters meters, SlowRequests slow, Tally<LoopWork> work, int loop) {
        this.clock = clock;
        this.meters = meters;
        this.slow = slow;
        this.work = work;
        this.loop = loop;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    /// The number of the event loop.
    int loop() {
        return loop;
    }

    /// A connection has been read.
    void turned() {
        work.add(LoopWork.TURNS, 1);
    }

    /// The answer is encoded, and on its way into the channel.
    void answered(PendingReply request, Answer answer) {
        if (request.hasBegun()) {
            meters.countErrors(request.kind(), answer.innermost(), request.writtenNanos());
        }
        RequestLog log = request.log();
        if (log != null) {
            log.answered(answer.innermost());
        }
    }

    /// The client has its answer, or gets none.
    void ended(PendingReply request, long nowNanos) {
        RequestContext context = request.context();
        if (context == null) {
            return; // no request that a handler has seen
        }
        meters.count(request, loop, nowNanos);
        slow.check(request, context, nowNanos);
        RequestLog log = request.log();
        if (log != null) {
            log.write(request, nowNanos);
        }
    }
}
