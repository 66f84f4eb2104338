package dev.odradek.broker.replica;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.fetch.PipelineTags.Receipt;
import java.util.ArrayDeque;

/// Decides how many requests a fetcher has outstanding, and how many bytes their responses may
/// have. Without a pipelined session, that is one request, and a second for an urgent change.
///
/// | limit | grows | shrinks | at most |
/// | --- | --- | --- | --- |
/// | depth | with each response that has records | with each request that expires | one request per [#SPACING_MICROS_MIN] of the round trip |
/// | bytes | while responses arrive promptly | while they queue, in the network or for a disk | its share of the [PipelineBudget] |
///
/// An idle or nearby leader therefore gets no more requests than without pipelining, and a backlog
/// fills a slow link without delaying the partitions that are in sync. The leader may exceed the
/// bytes by one response, so a fetcher always progresses.
@OwnedBy("the fetcher's event loop")
final class FetchWindow {
    static final int DEPTH_MAX = 16;

    private static final int SPACING_MICROS_MIN = 500;
    private static final int SPACING_MICROS_MAX = 20_000;
    private static final long BYTES_MIN = 64 * 1024;
    private static final long BYTES_MAX = 32 * 1024 * 1024;

    // Responses may queue for another round trip, within these bounds.
    private static final int QUEUE_MICROS_MIN = 25_000;
    private static final int QUEUE_MICROS_MAX = 100_000;

    private final Clock clock;
    private final PipelineBudget budget;
    private final ArrayDeque<Request> outstanding = new ArrayDeque<>();
    private int depth = 1;
    private int grantedDepth = 1;
    private long wantedBytes = BYTES_MIN;
    private long reservedBytes;
    // The leader's count of sent bytes in the last response that was processed.
    private long processedBytes;
    // The size of the largest recent response.
    private long responseBytes;
    // The shortest round trip of the session, without the time at the leader.
    private long roundTripMicros = Long.MAX_VALUE;
    private boolean mustAcknowledge;

    /// A request whose response has not been processed.
    ///
    /// @param aheadBytes the size of the unprocessed records up to which it lets the leader send
    record Request(long number, long sentNanos, int waitMsMax, long aheadBytes) {}

    FetchWindow(Clock clock, PipelineBudget budget) {
        this.clock = clock;
        this.budget = budget;
    }

    /// Whether new sessions ask the leader for pipelining.
    boolean wantsPipeline() {
        return budget.isEnabled();
    }

    PipelineBudget budget() {
        return budget;
    }

    int outstanding() {
        return outstanding.size();
    }

    /// Whether the leader waits to learn that records have been processed.
    boolean mustAcknowledge() {
        return mustAcknowledge;
    }

    /// Whether another request is due. If an urgent change finds no room, a response is about to
    /// arrive, because the leader keeps no more requests than it was granted.
    boolean hasRoom(boolean hasUrgentChanges) {
        return outstanding.size() < depth
                || mustAcknowledge
                || (hasUrgentChanges && outstanding.size() <= Math.max(depth, grantedDepth));
    }

    /// Adds a request that is sent now.
    Request add(long number, int waitMsMax) {
        long neededBytes = depth == 1 ? 0 : wantedBytes;
        reserve(neededBytes);
        long aheadBytes = Math.clamp(reservedBytes - budget.overdraftBytes(), 0, neededBytes);
        var request = new Request(number, clock.nanoTime(), waitMsMax, aheadBytes);
        outstanding.add(request);
        grantedDepth = depth;
        mustAcknowledge = false;
        return request;
    }

    /// Returns the grant for the request that was just added.
    Grant grant(Request request) {
        int spacingMicros = Math.clamp(roundTripMicros / depthMax(), 0, SPACING_MICROS_MAX);
        return new Grant(depth, spacingMicros, processedBytes + request.aheadBytes());
    }

    /// Removes a request that has failed, or whose response is processed now.
    void remove(Request request) {
        outstanding.remove(request);
        reserve(0);
    }

    /// The leader may act on the grant of any outstanding request, so the largest stays reserved.
    private void reserve(long nextBytes) {
        long neededBytes = nextBytes;
        for (Request request : outstanding) {
            neededBytes = Math.max(neededBytes, request.aheadBytes());
        }
        reservedBytes = budget.resize(reservedBytes, neededBytes);
    }

    /// Adapts the limits to a response of a pipelined session.
    void onReceipt(Request request, Receipt receipt) {
        long travelMicros =
                NANOSECONDS.toMicros(clock.nanoTime() - request.sentNanos()) - receipt.heldMicros();
        // The two clocks drift apart during a long wait.
        if (travelMicros >= 0) {
            roundTripMicros = Math.min(roundTripMicros, travelMicros);
        }
        long sizeBytes = receipt.sentBytes() - processedBytes;
        processedBytes = receipt.sentBytes();
        if (sizeBytes > 0) {
            mustAcknowledge = true;
            depth++;
            adaptBytes(sizeBytes, Math.max(0, travelMicros) - roundTripMicros);
        } else if (receipt.heldMicros() >= MILLISECONDS.toMicros(request.waitMsMax()) / 2) {
            depth--;
        }
        depth = Math.clamp(depth, 1, depthMax());
    }

    /// Within a round trip, the bytes at most double or halve.
    private void adaptBytes(long sizeBytes, long queuedMicros) {
        double toleratedMicros = Math.clamp(roundTripMicros, QUEUE_MICROS_MIN, QUEUE_MICROS_MAX);
        double gain = Math.clamp(1 - queuedMicros / toleratedMicros, -0.5, 1);
        responseBytes = Math.max(sizeBytes, responseBytes - responseBytes / 8);
        long usableBytes = Math.clamp(2 * responseBytes * depth, BYTES_MIN, BYTES_MAX);
        wantedBytes = Math.clamp(wantedBytes + (long) (gain * sizeBytes), BYTES_MIN, usableBytes);
    }

    /// Called when the records in flight for a log directory will be dropped.
    void onDirectoryLate() {
        wantedBytes = BYTES_MIN;
    }

    private int depthMax() {
        return Math.clamp(roundTripMicros / SPACING_MICROS_MIN, 1, DEPTH_MAX);
    }

    /// Starts over for a new session, which may take another route.
    void reset() {
        depth = 1;
        wantedBytes = BYTES_MIN;
        processedBytes = 0;
        roundTripMicros = Long.MAX_VALUE;
        mustAcknowledge = false;
    }
}
