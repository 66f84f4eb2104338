package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Validates unsigned tokens, which any client can forge, according to the `unsecuredValidator*`
/// options of a JAAS entry. Source: RFC 7519 section 6; Kafka 4.3.1
/// OAuthBearerUnsecuredValidatorCallbackHandler.
public record UnsecuredTokenValidator(
        String subjectClaim, String scopeClaim, List<String> requiredScopes, int skewMs)
        implements TokenValidator {
    private static final String SUBJECT_CLAIM = "unsecuredValidatorPrincipalClaimName";
    private static final String SCOPE_CLAIM = "unsecuredValidatorScopeClaimName";
    private static final String REQUIRED_SCOPE = "unsecuredValidatorRequiredScope";
    private static final String SKEW_MS = "unsecuredValidatorAllowableClockSkewMs";

    public static final Set<String> OPTIONS =
            Set.of(SUBJECT_CLAIM, SCOPE_CLAIM, REQUIRED_SCOPE, SKEW_MS);

    /// The characters of a valid scope name. Source: RFC 6749 section 3.3.
    private static final Pattern SCOPE = Pattern.compile("[\\x21\\x23-\\x5B\\x5D-\\x7E]+");

    /// @throws InvalidSettingException if an option is invalid
    static UnsecuredTokenValidator of(List<JaasEntry> entries, String listener) {
        String scope = option(entries, REQUIRED_SCOPE, "");
        List<String> scopes = scope.isEmpty() ? List.of() : List.of(scope.split(" +"));
        if (!scopes.stream().allMatch(SCOPE.asMatchPredicate())) {
            throw invalid(REQUIRED_SCOPE, scope, listener, "scope names separated by spaces");
        }
        String skew = option(entries, SKEW_MS, "0");
        int skewMs;
        try {
            skewMs = Integer.parseInt(skew);
        } catch (NumberFormatException _) {
            throw invalid(SKEW_MS, skew, listener, "a number of milliseconds");
        }
        if (skewMs < 0) {
            throw invalid(SKEW_MS, skew, listener, "at least 0");
        }
        return new UnsecuredTokenValidator(
                option(entries, SUBJECT_CLAIM, "sub"),
                option(entries, SCOPE_CLAIM, "scope"),
                scopes,
                skewMs);
    }

    private static String option(List<JaasEntry> entries, String name, String defaultValue) {
        String value = JaasEntry.option(entries, name);
        return value == null || value.isBlank() ? defaultValue : value.trim();
    }

    private static InvalidSettingException invalid(
            String option, String value, String listener, String expected) {
        return new InvalidSettingException(
                "Invalid value %s for JAAS option %s of listener %s: must be %s"
                        .formatted(value, option, listener, expected));
    }

    @Override
    public BearerToken validate(String text, long nowMs) throws InvalidTokenException {
        BearerToken token;
        try {
            token = token(text, Jwt.parse(text));
        } catch (IllegalArgumentException e) {
            throw new InvalidTokenException(String.valueOf(e.getMessage()));
        }
        Long issuedMs = token.issuedMs();
        if (issuedMs != null && (issuedMs > nowMs + skewMs || issuedMs >= token.expiresMs())) {
            throw new InvalidTokenException("its claim iat is in the future, or not before exp");
        }
        if (nowMs - skewMs >= token.expiresMs()) {
            throw new InvalidTokenException("it has expired");
        }
        if (!token.scopes().containsAll(requiredScopes)) {
            throw InvalidTokenException.insufficientScope(requiredScopes);
        }
        return token;
    }

    private BearerToken token(String text, Jwt jwt) throws InvalidTokenException {
        if (!"none".equals(jwt.header().get("alg")) || jwt.hasSignature()) {
            throw new InvalidTokenException(
                    "it is signed, and the handler for unsecured tokens accepts only alg=none");
        }
        Long expiresMs = jwt.timeMs("exp");
        if (expiresMs == null) {
            throw new InvalidTokenException("it has no claim exp");
        }
        if (!(jwt.claims().get(subjectClaim) instanceof String subject) || subject.isBlank()) {
            throw new InvalidTokenException(
                    "its claim " + subjectClaim + " must be a non-empty string");
        }
        return new BearerToken(text, subject, scopes(jwt), jwt.timeMs("iat"), expiresMs);
    }

    private Set<String> scopes(Jwt jwt) throws InvalidTokenException {
        List<?> names =
                switch (jwt.claims().get(scopeClaim)) {
                    case null -> List.of();
                    case List<?> several -> several;
                    case Number _ ->
                            throw new InvalidTokenException(
                                    "its claim " + scopeClaim + " must be a string or a list");
                    case Object one -> List.of(one);
                };
        return names.stream()
                .map(name -> name.toString().trim())
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }
}
