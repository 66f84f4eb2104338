package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The key-value pairs that an OAUTHBEARER client sends with its token. Source: RFC 7628 section
/// 3.1; KIP-342.
public final class OAuthExtensions {
    public static final String OPTION_PREFIX = "extension_";

    private static final Pattern NAME = Pattern.compile("[A-Za-z]+");
    private static final Pattern VALUE = Pattern.compile("[\\x20-\\x7E\t\r\n]+");

    private OAuthExtensions() {}

    static boolean isValid(String name, String value) {
        return !name.equals("auth")
                && NAME.matcher(name).matches()
                && VALUE.matcher(value).matches();
    }

    /// Returns the extensions that the JAAS options `extension_<name>` define.
    ///
    /// @throws InvalidSettingException if an extension is invalid
    static Map<String, String> of(List<JaasEntry> entries, String listener) {
        Map<String, String> extensions = new TreeMap<>();
        JaasEntry.options(entries, OPTION_PREFIX)
                .forEach((option, value) -> {
                    String name = option.substring(OPTION_PREFIX.length());
                    if (!isValid(name, value)) {
                        throw new InvalidSettingException(
                                "Invalid JAAS option "
                                        + option
                                        + " of listener "
                                        + listener
                                        + ": an extension name must consist of letters and must"
                                        + " not be auth, and its value must be printable ASCII");
                    }
                    extensions.put(name, value);
                });
        return extensions;
    }
}
