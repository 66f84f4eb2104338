package dev.odradek.broker.dispatch;

import java.util.regex.Pattern;

/// The name and version of a client library, as reported in ApiVersions. Source: KIP-511.
public record ClientSoftware(String name, String version) {
    private static final Pattern ALLOWED =
            Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

    /// Whether the name and the version consist of letters, digits, dashes and dots, and begin and
    /// end with a letter or digit.
    public boolean isValid() {
        return ALLOWED.matcher(name).matches() && ALLOWED.matcher(version).matches();
    }
}
