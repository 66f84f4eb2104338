package dev.odradek.broker.pipeline;

import dev.odradek.base.time.RateLimiter;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedPipeline {
    private PlantedPipeline() {}

    public static boolean hold(HeapCharge charge, long bytes) {
        return charge.tryHold(bytes);
    }

    static @Nullable Object peekLast(ArrayDeque<Object> requests) {
        return requests.peekLast();
    }

    static Object removeLast(ArrayDeque<Object> requests) {
        return requests.removeLast();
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
