package dev.odradek.broker.net;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.dispatch.ConnectionState;
import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs every failed authentication, on any port. The level and the beginning of the line are
/// Kafka's, so that logging configurations and tools that block addresses keep working.
///
/// Threads: any.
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

    /// Prevents a user name from looking like a second log entry, which could get another address
    /// blocked.
    private static String sanitize(String reason) {
        return reason.replaceAll("(?i)(authentication) +(with)", "$1_$2");
    }
}
