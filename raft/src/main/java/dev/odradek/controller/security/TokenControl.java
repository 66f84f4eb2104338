package dev.odradek.controller.security;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.Uuids;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.TokenSettings;
import dev.odradek.metadata.DelegationToken;
import dev.odradek.metadata.TokenSecret;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateDelegationTokenResponse;
import dev.odradek.wire.message.ExpireDelegationTokenRequest;
import dev.odradek.wire.message.ExpireDelegationTokenResponse;
import dev.odradek.wire.message.RenewDelegationTokenRequest;
import dev.odradek.wire.message.RenewDelegationTokenResponse;
import dev.odradek.wire.metadata.RemoveDelegationTokenRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, renews and expires delegation tokens. Times are in milliseconds since the Unix epoch.
///
/// Source: KIP-48, KIP-373; Kafka 4.3.1 DelegationTokenControlManager.
public final class TokenControl {
    private static final Logger LOG = LoggerFactory.getLogger(TokenControl.class);

    /// The only type of principal that may renew tokens.
    private static final String USER = "User";

    /// The maximum number of expired tokens removed in one run.
    private static final int REMOVALS_MAX = 1_000;

    private final TokenSettings settings;
    private final Uuids ids;
    private final @Nullable TokenIndex index;

    public TokenControl(TokenSettings settings, RandomGenerator random) {
        this.settings = settings;
        this.ids = new Uuids(random);
        TokenSecret secret = settings.secret();
        this.index = secret == null ? null : new TokenIndex(secret);
    }

    /// Returns the owner of the requested token, which defaults to the requester.
    ///
    /// @return null if the request names an owner without a principal type
    public static @Nullable Principal owner(
            CreateDelegationTokenRequest request, Principal requester) {
        String name = request.ownerPrincipalName();
        String type = request.ownerPrincipalType();
        if (name == null || name.isEmpty()) {
            return requester;
        }
        return type == null ? null : new Principal(type, name);
    }

    /// Returns the error response for a rejected request.
    ///
    /// @param version the version of the response
    public static CreateDelegationTokenResponse errorResponse(
            CreateDelegationTokenRequest request,
            Principal requester,
            short version,
            ErrorCode error) {
        return baseResponse(request, requester, version)
                .errorCode(error.code())
                .issueTimestampMs(-1)
                .expiryTimestampMs(-1)
                .maxTimestampMs(-1);
    }

    private static CreateDelegationTokenResponse baseResponse(
            CreateDelegationTokenRequest request, Principal requester, short version) {
        Principal owner = owner(request, requester);
        var response = new CreateDelegationTokenResponse();
        if (owner != null) {
            response.principalType(owner.type()).principalName(owner.name());
        }
        return version < 3
                ? response
                : response.tokenRequesterPrincipalType(requester.type())
                        .tokenRequesterPrincipalName(requester.name());
    }

    /// Creates a token. The requester has already been authorized to create it for its owner.
    public Decision<CreateDelegationTokenResponse> create(
            ClusterView view,
            ControllerContext from,
            CreateDelegationTokenRequest request,
            long nowMs) {
        Principal requester = from.principal();
        Principal owner = owner(request, requester);
        var response = baseResponse(request, requester, from.apiVersion());
        if (owner == null
                || request.renewers().stream()
                        .anyMatch(renewer -> !renewer.principalType().equals(USER))) {
            return Decision.responseOnly(
                    errorResponse(
                            request,
                            requester,
                            from.apiVersion(),
                            ErrorCode.INVALID_PRINCIPAL_TYPE));
        }
        TokenSecret secret = settings.secret();
        ErrorCode error = check(view);
        if (secret == null || error != ErrorCode.NONE) {
            return Decision.responseOnly(response.errorCode(error.code()));
        }
        long lifetimeMs = atMost(request.maxLifetimeMs(), settings.maxLifetimeMs());
        long maxMs = saturatedAdd(nowMs, lifetimeMs);
        var token =
                new DelegationToken(
                        ids.next().toString(),
                        owner.toString(),
                        requester.toString(),
                        request.renewers().stream()
                                .map(renewer -> USER + ":" + renewer.principalName())
                                .toList(),
                        nowMs,
                        maxMs,
                        Math.min(maxMs, saturatedAdd(nowMs, settings.expiryTimeMs())));
        if (!fitsInRecord(token)) {
            return Decision.responseOnly(
                    errorResponse(
                            request, requester, from.apiVersion(), ErrorCode.INVALID_REQUEST));
        }
        return Decision.atomic(
                List.of(record(token)),
                response.tokenId(token.tokenId())
                        .hmac(secret.hmac(token.tokenId()))
                        .issueTimestampMs(nowMs)
                        .expiryTimestampMs(token.expirationTimestampMs())
                        .maxTimestampMs(maxMs));
    }

    /// A record joins the type and the name of a principal, which the request limits separately.
    private static boolean fitsInRecord(DelegationToken token) {
        return Stream.concat(Stream.of(token.owner(), token.requester()), token.renewers().stream())
                .allMatch(MessageWriter::fits);
    }

    /// Renews a token, which may move its expiry time later or earlier.
    public Decision<RenewDelegationTokenResponse> renew(
            ClusterView view,
            ControllerContext from,
            RenewDelegationTokenRequest request,
            long nowMs) {
        var response = new RenewDelegationTokenResponse();
        ErrorCode error = check(view);
        if (error != ErrorCode.NONE) {
            return Decision.responseOnly(response.errorCode(error.code()));
        }
        DelegationToken token = find(view, request.hmac());
        if (token == null) {
            return Decision.responseOnly(
                    response.errorCode(ErrorCode.DELEGATION_TOKEN_NOT_FOUND.code()));
        }
        if (token.isExpired(nowMs)) {
            return Decision.responseOnly(
                    response.errorCode(ErrorCode.DELEGATION_TOKEN_EXPIRED.code()));
        }
        if (!token.isOwnerOrRenewer(from.principal())) {
            return Decision.responseOnly(
                    response.errorCode(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH.code()));
        }
        long periodMs = atMost(request.renewPeriodMs(), settings.expiryTimeMs());
        long endMs = Math.min(token.maxTimestampMs(), saturatedAdd(nowMs, periodMs));
        return Decision.atomic(
                List.of(record(token.withExpiration(endMs))), response.expiryTimestampMs(endMs));
    }

    /// Sets the expiry time of a token. A negative period expires and removes the token
    /// immediately.
    public Decision<ExpireDelegationTokenResponse> expire(
            ClusterView view,
            ControllerContext from,
            ExpireDelegationTokenRequest request,
            long nowMs) {
        var response = new ExpireDelegationTokenResponse();
        ErrorCode error = check(view);
        if (error != ErrorCode.NONE) {
            return Decision.responseOnly(response.errorCode(error.code()));
        }
        DelegationToken token = find(view, request.hmac());
        if (token == null) {
            return Decision.responseOnly(
                    response.errorCode(ErrorCode.DELEGATION_TOKEN_NOT_FOUND.code()));
        }
        if (!token.isOwnerOrRenewer(from.principal())) {
            return Decision.responseOnly(
                    response.errorCode(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH.code()));
        }
        if (request.expiryTimePeriodMs() < 0) {
            return Decision.atomic(List.of(removal(token)), response.expiryTimestampMs(nowMs));
        }
        if (token.isExpired(nowMs)) {
            return Decision.responseOnly(
                    response.errorCode(ErrorCode.DELEGATION_TOKEN_EXPIRED.code()));
        }
        long endMs =
                Math.min(token.maxTimestampMs(), saturatedAdd(nowMs, request.expiryTimePeriodMs()));
        return Decision.atomic(
                List.of(record(token.withExpiration(endMs))), response.expiryTimestampMs(endMs));
    }

    /// Removes expired tokens.
    ///
    /// @return a decision whose response indicates whether more may remain
    public Decision<Boolean> removeExpired(ClusterView view, long nowMs) {
        var removals = new ArrayList<VersionedRecord>();
        for (DelegationToken token : view.image().tokens().values()) {
            if (removals.size() == REMOVALS_MAX) {
                return Decision.of(removals, true);
            }
            if (token.isExpired(nowMs)) {
                LOG.info(
                        "Removing expired delegation token {} of owner {}",
                        token.tokenId(),
                        token.owner());
                removals.add(removal(token));
            }
        }
        if (index != null) {
            index.update(view.image());
        }
        return Decision.of(removals, false);
    }

    private @Nullable DelegationToken find(ClusterView view, byte[] hmac) {
        return index == null ? null : index.find(view.image(), hmac);
    }

    /// Returns the error that explains why tokens are unavailable in this cluster, or
    /// [ErrorCode#NONE].
    private ErrorCode check(ClusterView view) {
        if (index == null) {
            return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED;
        }
        return view.version().isDelegationTokenSupported()
                ? ErrorCode.NONE
                : ErrorCode.UNSUPPORTED_VERSION;
    }

    /// Returns the requested duration capped at the node's setting, or the setting if no duration
    /// was requested.
    private static long atMost(long requestedMs, long settingMs) {
        return requestedMs > 0 ? Math.min(requestedMs, settingMs) : settingMs;
    }

    private static long saturatedAdd(long nowMs, long durationMs) {
        return nowMs > Long.MAX_VALUE - durationMs ? Long.MAX_VALUE : nowMs + durationMs;
    }

    private static VersionedRecord record(DelegationToken token) {
        return VersionedRecord.of(token.toRecord(), 0);
    }

    private static VersionedRecord removal(DelegationToken token) {
        return VersionedRecord.of(new RemoveDelegationTokenRecord().tokenId(token.tokenId()), 0);
    }
}
