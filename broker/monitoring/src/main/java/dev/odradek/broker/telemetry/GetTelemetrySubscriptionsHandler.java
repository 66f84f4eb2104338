package dev.odradek.broker.telemetry;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.GetTelemetrySubscriptionsRequest;
import dev.odradek.wire.message.GetTelemetrySubscriptionsResponse;

/// Handles GetTelemetrySubscriptions, which returns the metrics that a client should push and how
/// often (KIP-714).
public final class GetTelemetrySubscriptionsHandler
        implements RequestHandler<
                GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse> {
    private final ClientMetrics metrics;

    public GetTelemetrySubscriptionsHandler(ClientMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public Api<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse> api() {
        return Apis.GET_TELEMETRY_SUBSCRIPTIONS;
    }

    @Override
    public void handle(
            RequestContext context,
            GetTelemetrySubscriptionsRequest request,
            Responder<GetTelemetrySubscriptionsResponse> responder) {
        responder.send(metrics.getSubscriptions(context, request));
    }
}
