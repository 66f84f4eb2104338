package dev.odradek.broker.dispatch;

import dev.odradek.base.check.Invariant;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.atomic.AtomicBoolean;

/// The [Reply] passed to a handler. Turns the response into an [Answer] and ensures that the
/// request is completed exactly once.
final class ReplyOnce<R extends Message> implements Reply<R>, FrameReading {
    private final Route<?, R> route;
    private final RequestContext context;
    private final RequestQuotas.Charge charge;
    private final AtomicBoolean given = new AtomicBoolean();

    /// Replaced by the worker that builds a large response, before the build starts.
    private ResponseSlot slot;

    ReplyOnce(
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
    public void carries(RequestContext inner, Message request) {
        slot.begins(inner, request);
    }

    @Override
    public FrameReading frameReading() {
        return this;
    }

    @Override
    public void delayed() {
        slot.pauseReading();
    }

    @Override
    public void worked(long nanos) {
        charge.worked(nanos);
    }

    @Override
    public void finished() {
        slot.releaseFrame();
    }

    @Override
    public void send(R response) {
        slot.answer(answer(response));
    }

    @Override
    public void sendAround(R response, Answer within) {
        slot.answer(answer(response).around(within));
    }

    @Override
    public void build(long entries, Runnable work) {
        LargeResponses large = route.largeResponses();
        if (large == null || entries <= LargeResponses.ENTRIES_ON_LOOP_MAX) {
            work.run();
        } else {
            slot.whenNext(() -> large.submit(entries, () -> buildLarge(large, work)));
        }
    }

    private void buildLarge(LargeResponses large, Runnable work) {
        slot = new LargeResponseSlot(slot, context.loop(), large);
        try {
            if (context.connection().isOpen()) {
                work.run();
            } else {
                none();
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            route.logBug(bug, context);
            if (tryClaim()) {
                slot.close(CloseReason.BUG, "a " + route.key() + " request failed");
            }
        }
    }

    private Answer answer(R response) {
        claim();
        if (slot instanceof LargeResponseSlot large) {
            charge.worked(large.elapsedNanos());
        }
        // The controller may have throttled the client already.
        int throttleTimeMs = Math.max(response.throttleTimeMs(), charge.answered(response));
        if (throttleTimeMs > 0) {
            response.throttleTimeMs(throttleTimeMs);
            slot.throttle(throttleTimeMs);
        }
        return route.answer(context, response);
    }

    @Override
    public void none() {
        claim();
        int throttleTimeMs = charge.answered(null);
        if (throttleTimeMs > 0) {
            slot.throttle(throttleTimeMs);
        }
        slot.nothing();
    }

    @Override
    public void closeConnection(String reason) {
        claim();
        slot.close(CloseReason.HANDLER, reason);
    }

    /// Claims the completion of the request; returns false if it was already claimed.
    boolean tryClaim() {
        return given.compareAndSet(false, true);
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
