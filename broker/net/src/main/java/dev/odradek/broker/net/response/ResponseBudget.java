package dev.odradek.broker.net.response;

import dev.odradek.broker.net.frame.DirectMemory;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the direct memory that all connections together use for responses, beyond the few KiB
/// that each may always use. Nothing waits for this budget: without it a connection sends in
/// smaller pieces.
///
/// Half of it is only for connections that have proved to be fast, so that slow consumers cannot
/// reduce the throughput of followers and fast consumers.
///
/// Thread-safe, without a lock.
public final class ResponseBudget {
    private final long limitBytes;
    private final ParkedResponses parked;
    private final AtomicLong usedBytes = new AtomicLong();

    /// @param parkedBytesMax the limit of [ParkedResponses]
    ResponseBudget(long limitBytes, long parkedBytesMax) {
        this.limitBytes = limitBytes;
        this.parked = new ParkedResponses(parkedBytesMax);
    }

    /// The budget for the direct memory and the heap of this JVM.
    public static ResponseBudget ofThisJvm() {
        return new ResponseBudget(
                DirectMemory.responseBytes(), Runtime.getRuntime().maxMemory() / 4);
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /// The place of encoded responses that do not fit this budget.
    public ParkedResponses parked() {
        return parked;
    }

    public boolean tryTake(long bytes, boolean isFast) {
        long available = isFast ? limitBytes : limitBytes / 2;
        for (long used = usedBytes.get(); used + bytes <= available; used = usedBytes.get()) {
            if (usedBytes.compareAndSet(used, used + bytes)) {
                return true;
            }
        }
        return false;
    }

    public void release(long bytes) {
        if (bytes > 0) {
            usedBytes.addAndGet(-bytes);
        }
    }
}
