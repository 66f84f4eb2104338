package dev.odradek.broker.telemetry;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.WorkerResponses;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.PushTelemetryRequest;
import dev.odradek.wire.message.PushTelemetryResponse;

/// Handles PushTelemetry, which carries the metrics of a client (KIP-714).
public final class PushTelemetryHandler
        implements RequestHandler<PushTelemetryRequest, PushTelemetryResponse> {
    private final ClientMetrics metrics;
    private final WorkerPool workers;

    /// @param workers decode the metrics and call the plug-ins, which may block
    public PushTelemetryHandler(ClientMetrics metrics, WorkerPool workers) {
        this.metrics = metrics;
        this.workers = workers;
    }

    @Override
    public Api<PushTelemetryRequest, PushTelemetryResponse> api() {
        return Apis.PUSH_TELEMETRY;
    }

    @Override
    public void handle(
            RequestContext context,
            PushTelemetryRequest request,
            Responder<PushTelemetryResponse> responder) {
        PushAdmission admission = metrics.admit(context, request);
        if (admission.error() != ErrorCode.NONE || request.metrics().length == 0) {
            responder.send(response(admission.error()));
            return;
        }
        WorkerResponses.respond(
                workers,
                this,
                context,
                request,
                responder,
                () -> response(metrics.export(context, request, admission)));
    }

    private static PushTelemetryResponse response(ErrorCode error) {
        return new PushTelemetryResponse().errorCode(error.code());
    }
}
