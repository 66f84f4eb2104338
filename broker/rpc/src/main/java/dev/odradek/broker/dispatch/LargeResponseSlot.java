package dev.odradek.broker.dispatch;

import dev.odradek.base.task.TaskQueue;
import java.util.function.Consumer;

/// The [ResponseSlot] of a response that [LargeResponses] is building. Encodes the response before
/// it reaches the event loop, and lets the next build begin once the event loop has taken the
/// response.
final class LargeResponseSlot implements ResponseSlot {
    private final ResponseSlot slot;
    private final TaskQueue loop;
    private final LargeResponses.Build build;
    private final int bytesMax;
    private final Consumer<Runnable> encoder;

    /// @param encoder runs a task on a thread that may spend a long time on it
    LargeResponseSlot(
            ResponseSlot slot,
            ConnectionState connection,
            LargeResponses.Build build,
            Consumer<Runnable> encoder) {
        this.slot = slot;
        this.loop = connection.loop();
        this.build = build;
        this.bytesMax = connection.heap().responseBytesMax();
        this.encoder = encoder;
    }

    long workNanos() {
        return build.turn().workNanos();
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
            if (response.encodeAhead(build.charge(), bytesMax) instanceof String shortage) {
                close(CloseReason.MEMORY, shortage);
                return;
            }
            slot.respond(response);
            // A local call leaves the charge in place.
            afterDelivery(() -> {
                response.releaseCharge();
                build.turn().end();
            });
        });
    }

    @Override
    public void completeWithoutResponse() {
        build.charge().release();
        slot.completeWithoutResponse();
        afterDelivery(build.turn()::end);
    }

    @Override
    public void close(CloseReason reason, String detail) {
        build.charge().release();
        slot.close(reason, detail);
        afterDelivery(build.turn()::end);
    }

    /// Runs a task on the event loop, after the task that delivers the response.
    private void afterDelivery(Runnable task) {
        if (!loop.tryExecute(task)) {
            task.run();
        }
    }
}
