package dev.odradek.broker.dispatch;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.dispatch.heap.RequestWeight;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A handler together with the API details and counters that the dispatcher needs.
final class Route<Q extends Message, R extends Message> {
    private static final Logger log = LoggerFactory.getLogger(Route.class);

    /// Logging is sampled because a client can trigger the same bug repeatedly.
    private static final long LOGGED_FAILURES = 10;

    private static final long LOGGED_EVERY = 1000;

    private final RequestHandler<Q, R> handler;
    private final Api<Q, R> api;
    private final ServedVersions versions;
    private final short lowestCurrentVersion;
    private final @Nullable LegacyAdapters legacy;
    private final RequestQuotas quotas;
    private final @Nullable LargeResponses largeResponses;
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final BugLog bugs =
            new BugLog(RateLimitedLog.sampled(log, LOGGED_FAILURES, LOGGED_EVERY));

    private volatile @Nullable RequestHandler<Q, R> adapter;

    Route(
            RequestHandler<Q, R> handler,
            RequestQuotas quotas,
            @Nullable LargeResponses largeResponses,
            @Nullable LegacyAdapters legacy) {
        this.handler = handler;
        this.api = handler.api();
        this.versions = handler.versions().withLegacy(handler, legacy);
        this.lowestCurrentVersion = handler.versions().lowest();
        this.legacy = legacy;
        this.quotas = quotas;
        this.largeResponses = largeResponses;
    }

    @Nullable LargeResponses largeResponses() {
        return largeResponses;
    }

    ApiKey key() {
        return api.key();
    }

    ServedVersions versions() {
        return versions;
    }

    RequestHandler<Q, R> handler() {
        return handler;
    }

    long requests() {
        return requests.sum();
    }

    long failures() {
        return failures.sum();
    }

    short requestHeaderVersion(short version) {
        return api.requestHeaderVersion(version);
    }

    OutgoingResponse toOutgoing(RequestContext context, R response) {
        return new OutgoingResponse(
                context.correlationId(),
                api.responseHeaderVersion(context.apiVersion()),
                context.apiVersion(),
                response);
    }

    /// Parses the body, and starts the handler once the client's quotas are known.
    ///
    /// @param sizeBytes size of the request including its header
    /// @param weight the observer of `reader`, if it has one
    /// @throws MalformedMessageException if the body is malformed
    /// @throws RequestWeight.NoRoomException if the heap has no room for the request
    void start(
            MessageReader reader,
            @Nullable RequestWeight weight,
            RequestContext context,
            int sizeBytes,
            ResponseSlot slot) {
        Q request = api.readRequest(reader, context.apiVersion());
        if (weight != null) {
            weight.finish(handler.readsFrame() ? 0 : sizeBytes);
        }
        boolean isInternal = context.connection().isInternal();
        if (!isInternal) {
            requests.increment();
        }
        slot.onRequestStart(context, request);
        if (!handler.readsFrame()) {
            // The parsed request holds copies of the frame's data. Release the frame now, so that a
            // long-pending request does not pin it.
            slot.releaseFrame();
        }
        RequestQuotas applicable = isInternal ? RequestQuotas.NONE : quotas;
        CompletableFuture<RequestQuotas> pending = applicable.pendingFor(context, request);
        if (pending == null) {
            handle(context, request, slot, applicable.begin(context, request, sizeBytes));
        } else {
            var _ = pending.thenAccept(known -> resume(context, request, sizeBytes, slot, known));
        }
    }

    /// Starts the handler of a request that has waited for its quotas. Called on any thread. The
    /// request is dropped if the node is shutting down, which closes its connection.
    private void resume(
            RequestContext context,
            Q request,
            int sizeBytes,
            ResponseSlot slot,
            RequestQuotas known) {
        context.loop()
                .tryExecute(() ->
                        handle(context, request, slot, known.begin(context, request, sizeBytes)));
    }

    private void handle(
            RequestContext context, Q request, ResponseSlot slot, RequestQuotas.Charge charge) {
        var responder = new SingleUseResponder<>(this, context, slot, charge);
        try {
            handlerOf(context)
                    .handle(context.admittedBy(charge.fetchAdmission()), request, responder);
            charge.handled();
        } catch (MalformedMessageException e) {
            if (responder.tryClaim()) {
                slot.close(CloseReason.MALFORMED, key() + ": " + e.getMessage());
            }
        } catch (OutOfMemoryError e) {
            // Closing the connection frees the request's memory. The request's outcome is unknown,
            // so no response is sent.
            failures.increment();
            if (responder.tryClaim()) {
                slot.close(CloseReason.MEMORY, key() + ": " + e.getMessage());
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            onBug(bug, request, responder, context, slot);
        }
    }

    private RequestHandler<Q, R> handlerOf(RequestContext context) {
        if (context.apiVersion() >= lowestCurrentVersion) {
            return handler;
        }
        Objects.requireNonNull(legacy).recordRequest(key(), context);
        RequestHandler<Q, R> known = adapter;
        return known != null ? known : createAdapter();
    }

    private synchronized RequestHandler<Q, R> createAdapter() {
        if (adapter == null) {
            adapter = Objects.requireNonNull(legacy).adapt(handler);
        }
        return adapter;
    }

    void recordConversion(long nanos, long temporaryBytes) {
        Objects.requireNonNull(legacy).recordConversion(key(), nanos, temporaryBytes);
    }

    void logBug(Throwable bug, RequestContext context) {
        failures.increment();
        bugs.report(
                "handling " + key() + " v" + context.apiVersion(),
                " from "
                        + context.connection()
                        + " (client "
                        + LogText.quoted(context.clientId())
                        + ")",
                bug);
    }

    private void onBug(
            Throwable bug,
            Q request,
            SingleUseResponder<R> responder,
            RequestContext context,
            ResponseSlot slot) {
        logBug(bug, context);
        if (!responder.tryClaim()) {
            return;
        }
        R response = handler.failure(request, context.apiVersion());
        if (response == null) {
            slot.close(CloseReason.BUG, "a " + key() + " request failed");
        } else {
            slot.respond(toOutgoing(context, response));
        }
    }
}
