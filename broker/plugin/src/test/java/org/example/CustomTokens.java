package org.example;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtRetriever;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;

/// OAuth plug-ins as a user would write them.
public final class CustomTokens {
    private CustomTokens() {}

    /// Returns a token that expires in the year 2100, with a fake signature.
    public static String of(String subject) {
        String claims = "{\"sub\":\"" + subject + "\",\"exp\":4102444800}";
        return "e30."
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                + ".AA";
    }

    public static final class Retriever implements JwtRetriever {
        @Override
        public String retrieve() {
            return of("retrieved");
        }
    }

    public static final class NoGuests implements JwtValidator {
        private final JwtValidator parser = new ClientJwtValidator();

        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            parser.configure(configs, mechanism, entries);
        }

        @Override
        public OAuthBearerToken validate(String text) {
            OAuthBearerToken token = parser.validate(text);
            if (token.principalName().equals("guest")) {
                throw new JwtValidatorException("no guests");
            }
            return token;
        }
    }

    public static final class UsualHandler extends OAuthBearerValidatorCallbackHandler {}

    public static final class UnsecuredHandler
            extends OAuthBearerUnsecuredValidatorCallbackHandler {}

    public static final class ClientValidator extends ClientJwtValidator {}
}
