package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.KafkaClasses;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Builds the source of the tokens with which this node authenticates to other nodes, from the
/// settings of one listener. The class names of Kafka's retrievers select a built-in
/// implementation. Source: Kafka 4.3.1 DefaultJwtRetriever,
/// ClientCredentialsRequestFormatterFactory, ConfigOrJaas.
///
/// @param entries the JAAS entries, whose deprecated options are the fallback for absent settings
/// @param random generates unpredictable assertion IDs
record TokenSetup(OAuthSetup setup, List<JaasEntry> entries, RandomGenerator random) {
    private static final Map<String, Setting<@Nullable String>> CLAIMS =
            Map.of(
                    "aud",
                    SaslSettings.SASL_OAUTHBEARER_ASSERTION_CLAIM_AUD,
                    "iss",
                    SaslSettings.SASL_OAUTHBEARER_ASSERTION_CLAIM_ISS,
                    "sub",
                    SaslSettings.SASL_OAUTHBEARER_ASSERTION_CLAIM_SUB);

    TokenSetup {
        entries = List.copyOf(entries);
    }

    /// @throws InvalidSettingException if the settings specify no token source, or name a file that
    ///   cannot be used
    TokenSource source() {
        String retriever = setup.get(SaslSettings.SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS);
        Setting<@Nullable String> urlSetting = SaslSettings.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL;
        String url = setup.get(urlSetting);
        if (url == null) {
            throw new InvalidSettingException(
                    "Missing configuration "
                            + urlSetting
                            + ": this node needs it to obtain the token with which it"
                            + " authenticates to listener "
                            + setup.listener());
        }
        OAuthResource resource = setup.resource(urlSetting.name(), url);
        boolean needsFile = retriever.equals(KafkaClasses.FILE_RETRIEVER);
        boolean allowsFile = needsFile || retriever.equals(KafkaClasses.DEFAULT_RETRIEVER);
        if (resource.isFile() ? !allowsFile : needsFile) {
            throw new InvalidSettingException(
                    "Invalid value "
                            + url
                            + " for configuration "
                            + urlSetting
                            + ": "
                            + retriever
                            + " requires a URL that starts with "
                            + (resource.isFile() ? "https: or http:" : "file:"));
        }
        if (resource.isFile()) {
            return new TokenFile(resource);
        }
        return retriever.equals(KafkaClasses.JWT_BEARER_RETRIEVER)
                ? new TokenEndpoint(
                        resource,
                        new Grant.JwtBearer(assertion()),
                        text(SaslSettings.SASL_OAUTHBEARER_SCOPE))
                : new TokenEndpoint(
                        resource,
                        credentials(resource),
                        textOrOption(SaslSettings.SASL_OAUTHBEARER_SCOPE, "scope"));
    }

    private Grant credentials(OAuthResource provider) {
        Setting<@Nullable String> idSetting =
                SaslSettings.SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_ID;
        Setting<@Nullable Password> secretSetting =
                SaslSettings.SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_SECRET;
        String id = textOrOption(idSetting, "clientId");
        if (text(SaslSettings.SASL_OAUTHBEARER_ASSERTION_FILE) != null
                || setup.get(SaslSettings.SASL_OAUTHBEARER_ASSERTION_CLAIM_ISS) != null) {
            return new Grant.ClientAssertion(assertion(), id);
        }
        Password configured = setup.get(secretSetting);
        String secret =
                trimmed(
                        configured == null
                                ? JaasEntry.option(entries, "clientSecret")
                                : configured.secret());
        if (id == null || secret == null) {
            throw new InvalidSettingException(
                    "Missing configuration "
                            + (id == null ? idSetting : secretSetting)
                            + ": the token endpoint "
                            + provider
                            + " requires either a client ID and secret, or an assertion (see "
                            + SaslSettings.SASL_OAUTHBEARER_ASSERTION_CLAIM_ISS
                            + ")");
        }
        return new Grant.ClientSecret(new UserPassword(id, secret));
    }

    /// Creates a first assertion immediately, so that an unusable key is reported at startup rather
    /// than when a token is needed.
    private Assertion assertion() {
        String assertionFile = text(SaslSettings.SASL_OAUTHBEARER_ASSERTION_FILE);
        Assertion assertion =
                assertionFile == null
                        ? locallySignedAssertion()
                        : new Assertion.InFile(
                                file(SaslSettings.SASL_OAUTHBEARER_ASSERTION_FILE, assertionFile));
        try {
            assertion.text();
            return assertion;
        } catch (IOException e) {
            throw InvalidSettingException.external(String.valueOf(e.getMessage()));
        }
    }

    private Assertion locallySignedAssertion() {
        Setting<@Nullable String> keySetting =
                SaslSettings.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE;
        String key = text(keySetting);
        if (key == null) {
            throw new InvalidSettingException(
                    "Missing configuration "
                            + keySetting
                            + ": this node needs the key to sign the assertions that it"
                            + " exchanges for tokens on listener "
                            + setup.listener());
        }
        var claims = new HashMap<String, String>();
        for (Map.Entry<String, Setting<@Nullable String>> claim : CLAIMS.entrySet()) {
            String value = text(claim.getValue());
            if (value != null) {
                claims.put(claim.getKey(), value);
            }
        }
        Setting<@Nullable String> templateSetting =
                SaslSettings.SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE;
        String template = text(templateSetting);
        String algorithm = setup.get(SaslSettings.SASL_OAUTHBEARER_ASSERTION_ALGORITHM);
        return new SignedAssertion(
                new AssertionKey(
                        AssertionKey.Algorithm.valueOf(algorithm.toUpperCase(Locale.ROOT)),
                        file(keySetting, key),
                        setup.get(SaslSettings.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_PASSPHRASE)),
                claims,
                template == null ? null : file(templateSetting, template),
                new SignedAssertion.Validity(
                        setup.get(SaslSettings.SASL_OAUTHBEARER_ASSERTION_CLAIM_NBF_SECONDS),
                        setup.get(SaslSettings.SASL_OAUTHBEARER_ASSERTION_CLAIM_EXP_SECONDS)),
                setup.get(SaslSettings.SASL_OAUTHBEARER_ASSERTION_CLAIM_JTI_INCLUDE)
                        ? random
                        : null,
                setup.clock());
    }

    private OAuthFile file(Setting<?> setting, String path) {
        return OAuthFile.of(setting, path, setup.disk());
    }

    /// Returns the value of the setting or, only if the setting is absent, of the JAAS option.
    private @Nullable String textOrOption(Setting<@Nullable String> setting, String option) {
        return setup.get(setting) == null
                ? trimmed(JaasEntry.option(entries, option))
                : text(setting);
    }

    private @Nullable String text(Setting<@Nullable String> setting) {
        return trimmed(setup.get(setting));
    }

    /// Returns the trimmed text, or null if it is null or blank.
    private static @Nullable String trimmed(@Nullable String text) {
        return text == null || text.isBlank() ? null : text.trim();
    }
}
