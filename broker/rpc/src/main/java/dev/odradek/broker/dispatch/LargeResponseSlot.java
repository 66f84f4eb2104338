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

    /// @param encoder runs a task on a thread that may spend a long time on it
    LargeResponseSlot(
            ResponseSlot slot, TaskQueue loop, BuildQueue.Turn turn, Consumer<Runnable> encoder) {
        this.slot = slot;
        this.loop = loop;
        this.turn = turn;
        this.encoder = encoder;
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
                slot.respond(response);
                finish();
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

    /// Ends the build in an event loop task, which runs after the task that delivers the response.
    private void finish() {
        if (!loop.tryExecute(turn::end)) {
            turn.end();
        }
    }
}
