package dev.odradek.broker.dispatch;

import dev.odradek.base.text.LogText;

/// The identity of a client that sends legacy request versions. It has no port, so that it stays
/// the same when the client reconnects.
///
/// @param clientId untrusted text
/// @param user the principal, such as `User:alice`
public record OldClient(String clientId, String user, String address) {
    private static final int TEXT_CHARS_MAX = 128;

    /// Returns an identity of bounded size.
    public static OldClient of(String clientId, ConnectionState connection) {
        return new OldClient(
                truncate(clientId),
                truncate(connection.principal().toString()),
                connection.clientAddress().getHostAddress());
    }

    private static String truncate(String text) {
        if (text.length() <= TEXT_CHARS_MAX) {
            return text;
        }
        boolean splitsPair = Character.isLowSurrogate(text.charAt(TEXT_CHARS_MAX));
        return text.substring(0, splitsPair ? TEXT_CHARS_MAX - 1 : TEXT_CHARS_MAX) + "...";
    }

    /// Returns a description that is safe to log.
    @Override
    public String toString() {
        return LogText.quoted(clientId) + " (" + LogText.line(user) + ", " + address + ")";
    }
}
