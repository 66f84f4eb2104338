package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.CloseReason;
import org.jspecify.annotations.Nullable;

/// Holds back the current request of a connection until there is heap to parse it. The request
/// keeps its frame, so later requests wait too.
@OwnedBy("the connection's event loop")
final class HeapWait {
    private record Waiting(PendingResponse request, long bytes) {}

    private final TaskQueue loop;
    private final ReadGate gate;
    private final Runnable restart;
    private @Nullable Waiting waiting;
    private boolean isClosed;

    /// @param restart starts the current request again
    HeapWait(TaskQueue loop, ReadGate gate, Runnable restart) {
        this.loop = loop;
        this.gate = gate;
        this.restart = restart;
    }

    void begin(PendingResponse request, long bytes) {
        var begun = new Waiting(request, bytes);
        waiting = begun;
        if (isClosed) {
            lastAttempt(begun);
        } else {
            gate.hold(ReadGate.Hold.HEAP);
            request.requestCharge().claim(bytes, () -> loop.tryExecute(() -> end(begun)));
        }
    }

    /// Opens the gate at once, because the frames that have arrived can only be passed on now.
    void onClosed() {
        isClosed = true;
        gate.lift(ReadGate.Hold.HEAP);
        if (waiting != null) {
            lastAttempt(waiting);
        }
    }

    /// Nothing would bound the wait of a closed connection. Its request still starts if the heap
    /// has room at all, because a producer with acks=0 considers its records written.
    private void lastAttempt(Waiting last) {
        PendingResponse request = last.request();
        request.requestCharge().release();
        if (!request.requestCharge().tryHold(last.bytes()) || !loop.tryExecute(() -> end(last))) {
            waiting = null;
            request.close(CloseReason.MEMORY, "the heap has no room for a request");
        }
    }

    private void end(Waiting ended) {
        if (ended.equals(waiting)) {
            waiting = null;
            gate.lift(ReadGate.Hold.HEAP);
            restart.run();
        }
    }
}
