package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.controller.security.ScramControl;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeUserScramCredentialsRequest;
import dev.odradek.wire.message.DescribeUserScramCredentialsResponse;
import java.util.function.Supplier;

/// Handles DescribeUserScramCredentials, which lists each user's SCRAM mechanisms without the
/// secrets.
public final class DescribeUserScramCredentialsHandler
        implements RequestHandler<
                DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse> {
    private final Supplier<ClusterImage> image;

    public DescribeUserScramCredentialsHandler(Supplier<ClusterImage> image) {
        this.image = image;
    }

    @Override
    public Api<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse> api() {
        return Apis.DESCRIBE_USER_SCRAM_CREDENTIALS;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeUserScramCredentialsRequest request,
            Responder<DescribeUserScramCredentialsResponse> reply) {
        ClusterImage now = image.get();
        reply.build(now.scram().size(), () -> reply.send(ScramControl.describe(now, request)));
    }
}
