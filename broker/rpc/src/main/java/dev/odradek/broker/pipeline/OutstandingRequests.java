package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The requests of one connection whose responses have not left yet, in order. Charges their
/// memory, and pauses reading while there are too many.
@OwnedBy("the connection's event loop")
final class OutstandingRequests<R extends PendingResponse> {
    /// The maximum total size. A single request is always allowed.
    private static final long MAX_BYTES = 16L * 1024 * 1024;

    private final RequestBudget budget;
    private final ReadGate gate;
    private final ArrayDeque<R> requests = new ArrayDeque<>();
    private long chargedBytes;

    OutstandingRequests(RequestBudget budget, ReadGate gate) {
        this.budget = budget;
        this.gate = gate;
    }

    /// Appends a request, and charges its frame.
    void add(R request) {
        requests.add(request);
        request.charge();
        chargedBytes += request.frameBytes();
        if (request.frameBytes() > RequestBudget.FREE_BYTES) {
            budget.forceAcquire(request.frameBytes());
        }
    }

    /// Returns the memory of a request. Later calls do nothing.
    void uncharge(PendingResponse request) {
        int bytes = request.uncharge();
        chargedBytes -= bytes;
        if (bytes > RequestBudget.FREE_BYTES) {
            budget.release(bytes);
        }
    }

    @Nullable R first() {
        return requests.peek();
    }

    /// Returns the oldest request if it has started. Requests start in order, so otherwise none is
    /// running.
    @Nullable R oldestRunning() {
        R oldest = requests.peek();
        return oldest != null && oldest.hasStarted() ? oldest : null;
    }

    /// Returns the first charge that other requests need, or null if there is none.
    @Nullable HeapCharge scarceCharge() {
        for (R request : requests) {
            if (request.heapCharge().isScarce()) {
                return request.heapCharge();
            }
        }
        return null;
    }

    /// Whether any request or response takes heap from the node's budgets.
    boolean usesHeapBudgets() {
        return requests.stream().anyMatch(request -> request.heapCharge().usesBudget());
    }

    /// Stops counting the heap of the requests, which may wait for days, as a JoinGroup can.
    void releaseHeap() {
        forEach(request -> request.requestCharge().release());
    }

    /// The action may change the queue.
    void forEach(Consumer<R> action) {
        List.copyOf(requests).forEach(action);
    }

    void removeFirst() {
        requests.remove();
    }

    void pauseIfAtLimit() {
        if (requests.size() >= RequestPipeline.MAX_OUTSTANDING || chargedBytes >= MAX_BYTES) {
            gate.hold(ReadGate.Hold.OUTSTANDING);
        }
    }

    /// Resumes at half of the limits, so that a busy connection does not pause for each request.
    void resumeIfBelowLimits() {
        if (gate.isHeld(ReadGate.Hold.OUTSTANDING)
                && requests.size() <= RequestPipeline.MAX_OUTSTANDING / 2
                && chargedBytes <= MAX_BYTES / 2) {
            gate.lift(ReadGate.Hold.OUTSTANDING);
        }
    }
}
