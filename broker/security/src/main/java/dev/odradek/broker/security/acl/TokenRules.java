package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.when;
import static dev.odradek.metadata.AclOperation.CREATE_TOKENS;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_TOKENS;
import static dev.odradek.metadata.ResourceType.DELEGATION_TOKEN;
import static dev.odradek.metadata.ResourceType.USER;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.controller.security.TokenControl;
import dev.odradek.metadata.DelegationToken;
import dev.odradek.wire.Principal;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateDelegationTokenResponse;
import dev.odradek.wire.message.DescribeDelegationTokenRequest;
import dev.odradek.wire.message.DescribeDelegationTokenResponse;
import org.jspecify.annotations.Nullable;

/// Rules for delegation tokens (KIP-48, KIP-373). Users need no permission for their own tokens.
final class TokenRules {
    private TokenRules() {}

    static void addTo(RuleTable table) {
        table.controller(
                Apis.CREATE_DELEGATION_TOKEN,
                when(
                        "token for another user",
                        Rule.of(CREATE_TOKENS, USER, Effect.REQUEST, TokenRules::create)));
        table.controller(Apis.RENEW_DELEGATION_TOKEN);
        table.controller(Apis.EXPIRE_DELEGATION_TOKEN);
        table.broker(
                Apis.DESCRIBE_DELEGATION_TOKEN,
                when(
                        "token of another user; DescribeTokens on its owner also suffices",
                        Rule.of(DESCRIBE, DELEGATION_TOKEN, Effect.FILTER, TokenRules::describe)));
    }

    private static void create(
            CheckedRequest<CreateDelegationTokenRequest, CreateDelegationTokenResponse> request) {
        Principal client = request.client().principal();
        Principal owner = TokenControl.owner(request.message(), client);
        // A null owner means that the request has no principal type for it. The controller rejects
        // such a request.
        if (owner != null
                && !owner.equals(client)
                && !request.isAllowed(CREATE_TOKENS, USER, owner.toString())) {
            request.respondWith(
                    TokenControl.errorResponse(
                            request.message(),
                            client,
                            request.version(),
                            USER.authorizationError()));
        }
    }

    private static void describe(
            CheckedRequest<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>
                    request) {
        // Older response versions lack some token fields, so the visibility check uses the tokens
        // in the metadata image.
        var tokens = request.cluster().image().tokens();
        request.onResponse(response ->
                response.tokens()
                        .removeIf(token -> !isVisible(request, tokens.get(token.tokenId()))));
    }

    private static boolean isVisible(
            CheckedRequest<?, ?> request, @Nullable DelegationToken token) {
        return token != null
                && (token.isVisibleTo(request.client().principal())
                        || request.isAllowed(
                                DESCRIBE, DELEGATION_TOKEN, token.tokenId(), Purpose.FILTER)
                        || request.isAllowed(DESCRIBE_TOKENS, USER, token.owner(), Purpose.FILTER));
    }
}
