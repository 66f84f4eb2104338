package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.UrlText;
import dev.odradek.broker.security.SmallFile;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/// An endpoint of an OAuth provider, or a local file that replaces it.
record OAuthResource(URI url, Disk disk, OAuthHttpClient http) {
    private static final String ALLOWED_PROPERTY = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /// Parses the URL of a setting, which must be listed in the system property
    /// `org.apache.kafka.sasl.oauthbearer.allowed.urls`. Source: Kafka 4.3.1 ConfigurationUtils.
    ///
    /// @throws InvalidSettingException if the text is not a URL, or the URL is not allowed
    static URI allowedUrl(String setting, String text) {
        String allowed = System.getProperty(ALLOWED_PROPERTY, "");
        boolean isAllowed =
                Arrays.stream(allowed.split(",")).anyMatch(each -> each.trim().equals(text));
        if (!isAllowed) {
            throw InvalidSettingException.of(
                    setting,
                    text,
                    "must be listed in the system property %s; add -D%s=%s to KAFKA_OPTS"
                            .formatted(
                                    ALLOWED_PROPERTY,
                                    ALLOWED_PROPERTY,
                                    allowed.isBlank() ? text : allowed + "," + text));
        }
        try {
            var url = new URI(text);
            if (url.getScheme() == null || !url.getScheme().matches("(?i)https?|file")) {
                throw InvalidSettingException.of(
                        setting, text, "must start with https:, http: or file:");
            }
            if (!url.getScheme().equalsIgnoreCase("file")) {
                var _ = url.toURL();
            }
            return url;
        } catch (MalformedURLException _) {
            // Its message quotes the invalid port, which may be the beginning of a password.
            throw InvalidSettingException.of(
                    setting,
                    text,
                    "must have a valid host and port; percent-encode any user name and password");
        } catch (URISyntaxException e) {
            throw InvalidSettingException.of(setting, text, "must be a URL: " + e.getReason());
        }
    }

    boolean isFile() {
        return "file".equalsIgnoreCase(url.getScheme());
    }

    String get() throws IOException {
        if (!isFile()) {
            return http.get(url);
        }
        String path = url.isOpaque() ? url.getSchemeSpecificPart() : url.getPath();
        return new String(
                SmallFile.read(disk, LocalPath.of(path, "the URL " + this)),
                StandardCharsets.UTF_8);
    }

    /// @param form the URL-encoded request body
    String post(Map<String, String> headers, String form) throws IOException {
        return http.post(url, headers, form);
    }

    @Override
    public String toString() {
        return UrlText.shown(url);
    }
}
