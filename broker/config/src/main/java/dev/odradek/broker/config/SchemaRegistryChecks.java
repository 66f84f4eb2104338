package dev.odradek.broker.config;

import static dev.odradek.broker.config.table.SchemaRegistrySettings.BASIC_AUTH_USER_INFO;
import static dev.odradek.broker.config.table.SchemaRegistrySettings.BEARER_AUTH_TOKEN;
import static dev.odradek.broker.config.table.SchemaRegistrySettings.URL;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import java.net.MalformedURLException;
import java.net.URI;

/// Validates the settings of the schema registry. No message quotes a value, because even a URL may
/// contain a password.
final class SchemaRegistryChecks {
    private SchemaRegistryChecks() {}

    /// @throws InvalidSettingException for the first invalid setting
    static void check(BrokerConfig config) {
        for (String url : config.get(URL)) {
            require(
                    !url.contains("@"),
                    URL,
                    "must not contain credentials: set " + BASIC_AUTH_USER_INFO + " instead");
            require(isBaseUrl(url), URL, "must be http:// or https:// URLs without a query");
        }
        Password userInfo = config.get(BASIC_AUTH_USER_INFO);
        Password token = config.get(BEARER_AUTH_TOKEN);
        require(
                userInfo == null || userInfo.secret().contains(":"),
                BASIC_AUTH_USER_INFO,
                "must have the form user:password");
        require(
                token == null || token.secret().matches("\\p{Graph}+"),
                BEARER_AUTH_TOKEN,
                "must be printable ASCII without spaces");
        require(
                userInfo == null || token == null,
                BEARER_AUTH_TOKEN,
                "cannot be set together with " + BASIC_AUTH_USER_INFO);
    }

    private static boolean isBaseUrl(String text) {
        try {
            // Unlike URI, URL accepts the underscores that container names often have.
            var url = URI.create(text).toURL();
            return url.getProtocol().matches("https?")
                    && !url.getHost().isEmpty()
                    && url.getPort() <= 65535
                    && url.getQuery() == null
                    && url.getRef() == null;
        } catch (IllegalArgumentException | MalformedURLException _) {
            return false;
        }
    }

    private static void require(boolean condition, Setting<?> setting, String rule) {
        if (!condition) {
            throw new InvalidSettingException(
                    "Invalid value for configuration " + setting + ": " + rule);
        }
    }
}
