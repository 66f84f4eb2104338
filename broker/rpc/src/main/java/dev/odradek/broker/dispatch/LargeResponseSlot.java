package dev.odradek.broker.dispatch;

import dev.odradek.base.task.TaskQueue;
import java.util.function.Consumer;

/// The [ResponseSlot] of a response that [LargeResponses] is building. Encodes the response before
/// it reaches the event loop, and lets the next build begin once the event loop has taken the
/// response.
final class LargeResponseSlot implements ResponseSlot {
    private final ResponseSlot slot;
    private final TaskQueue loop;
    private final BuildQueue.Turn turn;
    private final Consumer<Runnable> encoder;
    private final long hugeBytes;

    /// @param encoder runs a task on a thread that may spend a long time on it
    /// @param hugeBytes a larger response keeps its turn until it is written
    LargeResponseSlot(
            ResponseSlot slot,
            TaskQueue loop,
            BuildQueue.Turn turn,
            Consumer<Runnable> encoder,
            long hugeBytes) {
        this.slot = slot;
        this.loop = loop;
        this.turn = turn;
        this.encoder = encoder;
        this.hugeBytes = hugeBytes;
    }

    long workNanos() {
        return turn.workNanos();
    }

    @Override
    public void releaseFrame() {
        slot.releaseFrame();
    }

    @Override
    public void throttle(int timeMs) {
        slot.throttle(timeMs);
    }

    @Override
    public void respond(OutgoingResponse response) {
        encoder.accept(() -> {
            if (response.encodeAhead(LargeResponses.BYTES_MAX)) {
                deliver(response);
            } else {
                close(
                        CloseReason.MEMORY,
                        "a %s would exceed %d bytes, a sixth of the heap. Request fewer items at a time, or raise -Xmx"
                                .formatted(
                                        response.body().getClass().getSimpleName(),
                                        LargeResponses.BYTES_MAX));
            }
        });
    }

    private void deliver(OutgoingResponse response) {
        if (response.sizeBytes() <= hugeBytes) {
            slot.respond(response);
            finish();
            return;
        }
        response.onWritten(turn::end);
        slot.respond(response);
        // A local call or a closed connection leaves the task in place.
        afterDelivery(() -> {
            if (response.takeOnWritten() != null) {
                turn.end();
            }
        });
    }

    @Override
    public void completeWithoutResponse() {
        slot.completeWithoutResponse();
        finish();
    }

    @Override
    public void close(CloseReason reason, String detail) {
        slot.close(reason, detail);
        finish();
    }

    private void finish() {
        afterDelivery(turn::end);
    }

    /// Runs a task on the event loop, after the one that delivers the response.
    private void afterDelivery(Runnable task) {
        if (!loop.tryExecute(task)) {
            turn.end();
        }
    }
}
