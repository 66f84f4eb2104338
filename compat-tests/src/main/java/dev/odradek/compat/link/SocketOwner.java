package dev.odradek.compat.link;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Finds which process holds a socket of this machine. Source: Linux, proc(5), `/proc/net/tcp`.
final class SocketOwner {
    private static final List<String> TABLES = List.of("/proc/net/tcp", "/proc/net/tcp6");
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int INODE = 9;

    private SocketOwner() {}

    /// Returns the link target in `/proc/<pid>/fd` of the socket between two ports.
    static Optional<String> socket(int localPort, int remotePort) {
        for (String table : TABLES) {
            try (var lines = Files.lines(Path.of(table))) {
                Optional<String> found =
                        lines.map(line -> line.strip().split("\\s+"))
                                .filter(columns -> isPort(columns[LOCAL], localPort))
                                .filter(columns -> isPort(columns[REMOTE], remotePort))
                                .map(columns -> "socket:[" + columns[INODE] + "]")
                                .findFirst();
                if (found.isPresent()) {
                    return found;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Optional.empty();
    }

    private static boolean isPort(String address, int port) {
        return address.endsWith(String.format(Locale.ROOT, ":%04X", port));
    }

    /// Whether the process has the socket open. Returns false if the process has exited.
    static boolean holds(long pid, String socket) {
        try (var files = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "fd"))) {
            for (Path file : files) {
                if (isSocket(file, socket)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isSocket(Path file, String socket) {
        try {
            return Files.readSymbolicLink(file).toString().equals(socket);
        } catch (IOException e) {
            return false; // closed in the meantime
        }
    }
}
