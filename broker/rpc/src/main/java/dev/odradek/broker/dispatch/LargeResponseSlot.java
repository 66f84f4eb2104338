package dev.odradek.broker.dispatch;

import dev.odradek.base.task.TaskQueue;

/// The [ResponseSlot] of a response that [LargeResponses] is building. Encodes the response before
/// it reaches the event loop, and lets the next build begin once the event loop has taken the
/// response.
final class LargeResponseSlot implements ResponseSlot {
    private final ResponseSlot slot;
    private final TaskQueue loop;
    private final LargeResponses builds;
    private final long startedNanos;

    LargeResponseSlot(ResponseSlot slot, TaskQueue loop, LargeResponses builds) {
        this.slot = slot;
        this.loop = loop;
        this.builds = builds;
        this.startedNanos = builds.nanoTime();
    }

    /// The time since the build began.
    long elapsedNanos() {
        return builds.nanoTime() - startedNanos;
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
        response.encodeAhead();
        slot.respond(response);
        finish();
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
        if (!loop.tryExecute(builds::finished)) {
            builds.finished();
        }
    }
}
