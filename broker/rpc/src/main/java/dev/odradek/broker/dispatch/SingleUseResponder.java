package dev.odradek.broker.dispatch;

import dev.odradek.base.check.Invariant;
import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The [Responder] passed to a handler. Turns the response into an [OutgoingResponse] and ensures
/// that the request is completed exactly once.
final class SingleUseResponder<R extends Message> implements Responder<R>, FrameProgress {
    private final Route<?, R> route;
    private final RequestContext context;
    private final RequestQuotas.Charge charge;
    private final AtomicBoolean completed = new AtomicBoolean();

    /// Replaced by the worker that builds a large response, before the build starts.
    private ResponseSlot slot;

    SingleUseResponder(
            Route<?, R> route,
            RequestContext context,
            ResponseSlot slot,
            RequestQuotas.Charge charge) {
        this.route = route;
        this.context = context;
        this.slot = slot;
        this.charge = charge;
    }

    @Override
    public void reportInnerRequest(RequestContext inner, Message request) {
        slot.onRequestStart(inner, request);
    }

    @Override
    public FrameProgress frameProgress() {
        return this;
    }

    @Override
    public void throttle(int timeMs) {
        slot.throttle(timeMs);
    }

    @Override
    public void delayed() {
        slot.pauseReading();
    }

    @Override
    public void recordWork(long nanos) {
        charge.recordWork(nanos);
    }

    @Override
    public void recordConversion(long nanos, long temporaryBytes) {
        route.recordConversion(nanos, temporaryBytes);
    }

    @Override
    public void finished() {
        // Producers that wait for a follower must not hold the heap that its fetch needs.
        slot.requestCharge().release();
        slot.releaseFrame();
    }

    @Override
    public void send(R response) {
        slot.respond(prepare(response));
    }

    @Override
    public void sendEnvelope(R response, OutgoingResponse within) {
        slot.respond(prepare(response).wrapping(within));
    }

    @Override
    public void build(long entries, Runnable work) {
        LargeResponses large = route.largeResponses();
        if (large == null || entries <= LargeResponses.ENTRIES_ON_LOOP_MAX) {
            work.run();
        } else {
            large.build(
                    context.connection().heap(),
                    entries,
                    build -> runLarge(build, Runnable::run, work));
        }
    }

    @Override
    public <K> void collect(List<K> keys, Consumer<List<K>> work) {
        LargeResponses large = route.largeResponses();
        if (large == null || keys.size() <= LargeResponses.KEYS_AT_ONCE_MAX) {
            work.accept(keys);
            return;
        }
        large.collect(
                context.connection().heap(),
                route.key(),
                keys.size(),
                context.loop(),
                build ->
                        runLarge(
                                build,
                                large::execute,
                                () -> work.accept(keys.stream().distinct().toList())));
    }

    private void runLarge(LargeResponses.Build build, Consumer<Runnable> encoder, Runnable work) {
        slot = new LargeResponseSlot(slot, context.connection(), build, encoder);
        try {
            if (context.connection().isOpen()) {
                work.run();
            } else {
                sendNothing();
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            route.logBug(bug, context);
            if (tryClaim()) {
                slot.close(CloseReason.BUG, "a " + route.key() + " request failed");
            }
        }
    }

    private OutgoingResponse prepare(R response) {
        claim();
        if (slot instanceof LargeResponseSlot large) {
            charge.recordWork(large.workNanos());
        }
        // The controller may have throttled the client already.
        int throttleTimeMs = Math.max(response.throttleTimeMs(), charge.completed(response));
        if (throttleTimeMs > 0) {
            response.throttleTimeMs(throttleTimeMs);
            slot.throttle(throttleTimeMs);
        }
        return route.toOutgoing(context, response);
    }

    @Override
    public void sendNothing() {
        claim();
        int throttleTimeMs = charge.completed(null);
        if (throttleTimeMs > 0) {
            slot.throttle(throttleTimeMs);
        }
        slot.completeWithoutResponse();
    }

    @Override
    public void closeConnection(String reason) {
        claim();
        slot.close(CloseReason.HANDLER, reason);
    }

    /// Claims the completion of the request; returns false if it was already claimed.
    boolean tryClaim() {
        return completed.compareAndSet(false, true);
    }

    private void claim() {
        Invariant.check(
                tryClaim(),
                "%s request %d from %s was completed twice",
                route.key(),
                context.correlationId(),
                context.connection());
    }
}
