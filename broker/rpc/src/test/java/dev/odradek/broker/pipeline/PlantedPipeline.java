package dev.odradek.broker.pipeline;

import dev.odradek.base.time.RateLimiter;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedPipeline {
    private PlantedPipeline() {}

    public static boolean hold(HeapCharge charge, long bytes) {
        return charge.tryHold(bytes);
    }

    static boolean addFirst(ArrayDeque<Object> requests, Object request) {
        return requests.offerFirst(request);
    }

    static boolean alwaysIdle(RequestStarter starter) {
        return true;
    }

    static Overlap alwaysOverlap(ByteBuf frame, ConnectionState connection) {
        return Overlap.PRODUCE;
    }

    public static void resetUsage(
            RateLimiter limiter,
            double fromPerSecond,
            double toPerSecond,
            long debtMs,
            long nowNanos) {
        limiter.reset();
    }

    static void liftUnlessThrottled(ReadGate gate, ReadGate.Hold hold) {
        if (hold != ReadGate.Hold.THROTTLED) {
            gate.lift(hold);
        }
    }
}
