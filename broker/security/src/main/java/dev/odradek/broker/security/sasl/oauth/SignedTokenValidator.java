package dev.odradek.broker.security.sasl.oauth;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodeValidator;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jspecify.annotations.Nullable;

/// Validates tokens that an issuer has signed. jose4j applies the rules of JOSE, as it does in
/// Kafka. Source: RFC 7515, RFC 7519; Kafka 4.4.0 BrokerJwtValidator.
///
/// @param issuer `sasl.oauthbearer.expected.issuer`; null for any
/// @param audiences `sasl.oauthbearer.expected.audience`
/// @param allowsAnyAudience `sasl.oauthbearer.allow.unverified.audience`, which applies only if
///   `audiences` is empty; if false, a token must then have no audience
/// @param skewSeconds `sasl.oauthbearer.clock.skew.seconds`
/// @param subjectClaim `sasl.oauthbearer.sub.claim.name`
/// @param scopeClaim `sasl.oauthbearer.scope.claim.name`
record SignedTokenValidator(
        VerificationKeyResolver keys,
        @Nullable String issuer,
        List<String> audiences,
        boolean allowsAnyAudience,
        int skewSeconds,
        String subjectClaim,
        String scopeClaim)
        implements TokenValidator {

    SignedTokenValidator {
        audiences = List.copyOf(audiences);
    }

    @Override
    public BearerToken validate(String text, long nowMs) throws InvalidTokenException {
        try {
            // Apply this node's JSON limits first, because jose4j parses a token before it verifies
            // the signature, and limits neither the nesting depth nor the size of numbers.
            var _ = Jwt.parse(text);
            return token(text, consumer(nowMs).processToClaims(text));
        } catch (InvalidJwtException e) {
            throw new InvalidTokenException(reason(e).replace(text, "[token]"));
        } catch (MalformedClaimException | IllegalArgumentException | ArithmeticException e) {
            throw new InvalidTokenException(String.valueOf(e.getMessage()));
        }
    }

    private JwtConsumer consumer(long nowMs) {
        var builder =
                new JwtConsumerBuilder()
                        .setJwsAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE)
                        .setVerificationKeyResolver(keys)
                        .setRequireExpirationTime()
                        .setRequireIssuedAt()
                        .setEvaluationTime(NumericDate.fromMilliseconds(nowMs))
                        .setAllowedClockSkewInSeconds(skewSeconds);
        if (issuer != null) {
            builder.setExpectedIssuer(issuer);
        }
        if (!audiences.isEmpty()) {
            builder.setExpectedAudience(audiences.toArray(String[]::new));
        } else if (allowsAnyAudience) {
            builder.setSkipDefaultAudienceValidation();
        }
        return builder.build();
    }

    private BearerToken token(String text, JwtClaims claims)
            throws InvalidTokenException, MalformedClaimException {
        long issuedMs = claims.getIssuedAt().getValueInMillis();
        if (issuedMs < 0) {
            throw new InvalidTokenException("its claim iat is negative");
        }
        return new BearerToken(
                text,
                name(subjectClaim, claims.getClaimValue(subjectClaim)),
                scopes(claims.getClaimValue(scopeClaim)),
                issuedMs,
                claims.getExpirationTime().getValueInMillis());
    }

    private Set<String> scopes(@Nullable Object claim) throws InvalidTokenException {
        List<?> names =
                switch (claim) {
                    case String one -> List.of(one);
                    case List<?> several -> several;
                    case null, default -> List.of();
                };
        Set<String> scopes = new HashSet<>();
        for (Object each : names) {
            if (!scopes.add(name(scopeClaim, each))) {
                throw new InvalidTokenException("its claim " + scopeClaim + " has duplicates");
            }
        }
        return scopes;
    }

    private static String name(String claim, @Nullable Object value) throws InvalidTokenException {
        if (value instanceof String text && !text.trim().isEmpty()) {
            return text.trim();
        }
        throw new InvalidTokenException("its claim " + claim + " must be a non-empty string");
    }

    /// Returns the reason why a token was rejected. The exception's own message is not used,
    /// because it quotes the token and all its claims.
    private static String reason(InvalidJwtException e) {
        if (e.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)) {
            return "its signature is invalid";
        }
        Throwable cause = e.getCause();
        return cause != null
                ? String.valueOf(cause.getMessage())
                : e.getErrorDetails().stream()
                        .map(ErrorCodeValidator.Error::getErrorMessage)
                        .collect(Collectors.joining(" "));
    }
}
