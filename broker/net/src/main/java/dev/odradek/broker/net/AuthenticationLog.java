package dev.odradek.broker.net;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.dispatch.ConnectionState;
import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs every failed authentication, on any port. The log level and the beginning of the line are
/// the same as in Kafka, so that existing logging configurations, and tools that block addresses
/// based on these lines, keep working.
///
/// Thread-safe.
public final class AuthenticationLog {
    private static final Logger log = LoggerFactory.getLogger(AuthenticationLog.class);

    private AuthenticationLog() {}

    /// Logs that the first authentication of a connection failed.
    ///
    /// @param reason may contain text from the client
    public static void failed(ConnectionState connection, String reason) {
        write("authentication", connection, reason);
    }

    /// Logs that a re-authentication failed.
    ///
    /// @param reason may contain text from the client
    static void reauthenticationFailed(ConnectionState connection, String reason) {
        write("re-authentication", connection, reason);
    }

    private static void write(String kind, ConnectionState connection, String reason) {
        InetAddress client = connection.clientAddress();
        log.info(
                "Failed {} with /{} (channelId={}) on listener {} ({})",
                kind,
                client.getHostAddress(),
                connection.id(),
                connection.listener(),
                sanitize(LogText.line(reason)));
    }

    /// Prevents client-supplied text, such as a user name, from looking like a second "Failed
    /// authentication with" entry. A tool that blocks addresses based on the log could otherwise be
    /// tricked into blocking another address.
    private static String sanitize(String reason) {
        return reason.replaceAll("(?i)(authentication) +(with)", "$1_$2");
    }
}
