package dev.odradek.broker.request.security;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DelegationToken;
import dev.odradek.metadata.TokenSecret;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeDelegationTokenRequest;
import dev.odradek.wire.message.DescribeDelegationTokenResponse;
import dev.odradek.wire.message.DescribeDelegationTokenResponse.DescribedDelegationToken;
import dev.odradek.wire.message.DescribeDelegationTokenResponse.DescribedDelegationTokenRenewer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles DescribeDelegationToken, which returns the tokens of some or all owners, including their
/// HMACs. The authorization layer removes the tokens that the client may not see.
///
/// Source: KIP-48; Kafka 4.3.1 KafkaApis.
public final class DescribeDelegationTokenHandler
        implements RequestHandler<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse> {
    private final Supplier<ClusterImage> image;
    private final @Nullable TokenSecret secret;
    private final WorkerPool workers;

    /// @param secret the token secret key, or null if delegation tokens are disabled
    /// @param workers the pool that computes the tokens' HMACs, which is slow for many tokens
    public DescribeDelegationTokenHandler(
            Supplier<ClusterImage> image, @Nullable TokenSecret secret, WorkerPool workers) {
        this.image = image;
        this.secret = secret;
        this.workers = workers;
    }

    @Override
    public Api<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse> api() {
        return Apis.DESCRIBE_DELEGATION_TOKEN;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeDelegationTokenRequest request,
            Responder<DescribeDelegationTokenResponse> reply) {
        var response = new DescribeDelegationTokenResponse();
        TokenSecret key = secret;
        if (!DelegationTokenHandler.isAllowed(context)) {
            reply.send(response.errorCode(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code()));
        } else if (key == null) {
            reply.send(response.errorCode(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED.code()));
        } else {
            workers.execute(() -> {
                describe(request, context.apiVersion(), key, response);
                reply.send(response);
            });
        }
    }

    private void describe(
            DescribeDelegationTokenRequest request,
            short version,
            TokenSecret key,
            DescribeDelegationTokenResponse response) {
        List<Principal> owners =
                request.owners() == null
                        ? null
                        : request.owners().stream()
                                .map(owner ->
                                        new Principal(owner.principalType(), owner.principalName()))
                                .toList();
        for (DelegationToken token : image.get().tokens().values()) {
            if (owners == null || owners.stream().anyMatch(token::isVisibleTo)) {
                response.tokens().add(described(token, version, key));
            }
        }
    }

    private static DescribedDelegationToken described(
            DelegationToken token, short version, TokenSecret key) {
        Principal owner = Principal.parse(token.owner());
        var described =
                new DescribedDelegationToken()
                        .tokenId(token.tokenId())
                        .hmac(key.hmac(token.tokenId()))
                        .principalType(owner.type())
                        .principalName(owner.name())
                        .issueTimestamp(token.issueTimestampMs())
                        .expiryTimestamp(token.expirationTimestampMs())
                        .maxTimestamp(token.maxTimestampMs());
        if (version >= 3) {
            Principal requester = Principal.parse(token.requester());
            described
                    .tokenRequesterPrincipalType(requester.type())
                    .tokenRequesterPrincipalName(requester.name());
        }
        for (String name : token.renewers()) {
            Principal renewer = Principal.parse(name);
            described
                    .renewers()
                    .add(
                            new DescribedDelegationTokenRenewer()
                                    .principalType(renewer.type())
                                    .principalName(renewer.name()));
        }
        return described;
    }
}
