package dev.odradek.broker;

import dev.odradek.base.disk.LinuxDatagram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells systemd the state of the node, if its unit has `Type=notify`. Source: sd_notify(3).
///
/// Thread-safe.
final class ServiceManager {
    private static final Logger log = LoggerFactory.getLogger(ServiceManager.class);

    /// `EX_CONFIG` of sysexits.h, after which the package's unit does not restart the node.
    private static final int PERMANENT_FAILURE = 78;

    private final @Nullable String socket;
    private final boolean isUnit;

    ServiceManager(Map<String, String> environment) {
        String address = environment.getOrDefault("NOTIFY_SOCKET", "");
        this.socket = address.isEmpty() ? null : address;
        this.isUnit = environment.containsKey("INVOCATION_ID");
    }

    /// Whether `systemctl start` waits for [#ready].
    boolean isWaiting() {
        return socket != null;
    }

    /// Lets `systemctl start` return. A later call only replaces the status.
    void ready(String status) {
        send("READY=1\nSTATUS=" + status);
    }

    /// Sets the line that `systemctl status` shows.
    void status(String status) {
        send("STATUS=" + status.replace('\n', ' '));
    }

    /// Returns the exit status after a failed start. Outside such a unit, it is 1, as in Kafka.
    int exitStatus(StartFailure failure) {
        return isWaiting() && failure.isPermanent() ? PERMANENT_FAILURE : 1;
    }

    /// Adds the cause of an error that only the unit's own view of the file system may have.
    String explain(String line) {
        return isUnit && line.contains("Read-only file system")
                ? line
                        + ". If the directory is writable outside the service, the unit's ProtectSystem applies:"
                        + " add the directory to ReadWritePaths with systemctl edit"
                : line;
    }

    private void send(String message) {
        if (socket == null) {
            return;
        }
        try {
            LinuxDatagram.send(socket, message.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            log.warn(
                    "Failed to notify systemd at {} (NOTIFY_SOCKET), so it may keep showing the node as starting: {}",
                    socket,
                    e.getMessage());
        }
    }
}
