package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.controller.config.QuotaControl;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeClientQuotasRequest;
import dev.odradek.wire.message.DescribeClientQuotasResponse;
import java.util.function.Supplier;

/// Handles DescribeClientQuotas, which returns the quotas of the entities that match a filter.
public final class DescribeClientQuotasHandler
        implements RequestHandler<DescribeClientQuotasRequest, DescribeClientQuotasResponse> {
    private final Supplier<ClusterImage> image;

    public DescribeClientQuotasHandler(Supplier<ClusterImage> image) {
        this.image = image;
    }

    @Override
    public Api<DescribeClientQuotasRequest, DescribeClientQuotasResponse> api() {
        return Apis.DESCRIBE_CLIENT_QUOTAS;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeClientQuotasRequest request,
            Responder<DescribeClientQuotasResponse> reply) {
        ClusterImage now = image.get();
        reply.build(
                now.clientQuotas().size(), () -> reply.send(QuotaControl.describe(now, request)));
    }
}
