package dev.odradek.broker.check;

import dev.odradek.log.node.LockFile;
import dev.odradek.raft.store.PartitionMetadataLog;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tells which processes hold ports and directory locks, without binding or locking. It reads
/// Linux's `/proc`; see proc(5). The files of other users' processes are visible only to root.
final class HostProcesses {
    private static final Path PROC = Path.of("/proc");
    private static final String LISTEN_STATE = "0A";
    private static final Pattern KAFKA_MAIN =
            Pattern.compile("kafka\\.Kafka|.*\\.(KafkaDockerWrapper|SupportedKafka)");

    /// The process that holds a port or a lock.
    sealed interface Holder {
        record None() implements Holder {}

        /// The running node that is being replaced.
        record ThisNode() implements Holder {}

        /// @param process its ID and name
        record Other(String process) implements Holder {}

        /// A process that cannot be inspected, and may be the node.
        record Unknown() implements Holder {}
    }

    private record ListeningSocket(InetAddress address, int port, String inode) {}

    private final List<Path> directories;
    private final List<ListeningSocket> sockets = new ArrayList<>();

    /// The IDs of the processes that have each socket or lock file open, by the descriptor's link.
    private final Map<String, Set<String>> users = new HashMap<>();

    private final Set<String> inspected = new HashSet<>();
    private final Set<String> nodes = new HashSet<>();

    private HostProcesses(List<Path> directories) {
        this.directories = directories;
    }

    /// @param directories the node's directories
    /// @param properties the node's properties file
    static HostProcesses read(List<Path> directories, Path properties) {
        var host = new HostProcesses(directories.stream().map(HostProcesses::real).toList());
        host.readSockets("net/tcp");
        host.readSockets("net/tcp6");
        for (Path process : list(PROC)) {
            if (String.valueOf(process.getFileName()).matches("\\d+")) {
                host.inspect(process, real(properties));
            }
        }
        return host;
    }

    /// Whether this system shows its sockets and locks.
    boolean isSupported() {
        return Files.isReadable(PROC.resolve("net/tcp"));
    }

    private void readSockets(String table) {
        for (String line : lines(table)) {
            String[] fields = line.strip().split("\\s+");
            if (fields.length > 9 && fields[3].equals(LISTEN_STATE)) {
                String[] local = fields[1].split(":");
                sockets.add(
                        new ListeningSocket(
                                address(local[0]),
                                Integer.parseInt(local[1], 16),
                                "socket:[" + fields[9] + "]"));
            }
        }
    }

    /// Parses an address that is printed as 32-bit words in the machine's byte order.
    private static InetAddress address(String hex) {
        var bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < hex.length(); i += 8) {
            bytes.putInt(HexFormat.fromHexDigits(hex, i, i + 8));
        }
        try {
            return InetAddress.getByAddress(bytes.array());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("The kernel listed a malformed address: " + hex, e);
        }
    }

    /// A process is the node if two of these are true: it runs Kafka's main class, it has one of
    /// the lock files open, it has the metadata log open, and its arguments name the properties
    /// file.
    private void inspect(Path process, Path properties) {
        String id = String.valueOf(process.getFileName());
        boolean hasLockFile = false;
        boolean hasMetadataLog = false;
        for (Path descriptor : list(process.resolve("fd"))) {
            Path target = link(descriptor);
            if (target == null) {
                continue;
            }
            inspected.add(id);
            boolean isOurs = directories.stream().anyMatch(target::startsWith);
            boolean isLockFile = isOurs && target.endsWith(LockFile.NAME);
            hasLockFile |= isLockFile;
            hasMetadataLog |=
                    isOurs && target.toString().contains(PartitionMetadataLog.DIRECTORY_NAME);
            if (isLockFile || target.toString().startsWith("socket:")) {
                users.computeIfAbsent(target.toString(), _ -> new TreeSet<>()).add(id);
            }
        }
        List<String> arguments = List.of(String.join("\n", lines(id + "/cmdline")).split("\0"));
        boolean isKafka = arguments.stream().anyMatch(KAFKA_MAIN.asMatchPredicate());
        boolean hasProperties =
                isKafka
                        && arguments.stream()
                                .filter(each ->
                                        each.endsWith(String.valueOf(properties.getFileName())))
                                .anyMatch(each ->
                                        real(process.resolve("cwd").resolve(each))
                                                .equals(properties));
        if (Stream.of(isKafka, hasLockFile, hasMetadataLog, hasProperties).filter(is -> is).count()
                >= 2) {
            nodes.add(id);
        }
    }

    /// Returns the process that keeps a socket from being bound to the address.
    Holder portHolder(InetAddress address, int port) {
        Holder found = new Holder.None();
        for (ListeningSocket socket : sockets) {
            if (socket.port() != port || !overlap(socket.address(), address)) {
                continue;
            }
            Set<String> ids = users.getOrDefault(socket.inode(), Set.of());
            if (!Collections.disjoint(ids, nodes)) {
                found = new Holder.ThisNode();
            } else if (!ids.isEmpty()) {
                return other(ids.iterator().next());
            } else {
                return mayHideNode()
                        ? new Holder.Unknown()
                        : new Holder.Other("another user's process");
            }
        }
        return found;
    }

    /// Whether the node may be running where it cannot be inspected, such as in another container.
    private boolean mayHideNode() {
        return nodes.isEmpty()
                && directories.stream().anyMatch(each -> Files.exists(each.resolve(LockFile.NAME)));
    }

    static boolean overlap(InetAddress one, InetAddress other) {
        return one.isAnyLocalAddress() || other.isAnyLocalAddress() || one.equals(other);
    }

    Holder lockHolder(Path directory) {
        Path file = real(directory).resolve(LockFile.NAME);
        String inode;
        try {
            inode = ":" + Files.getAttribute(file, "unix:ino");
        } catch (IOException _) {
            return new Holder.None();
        }
        for (String line : lines("locks")) {
            // For example: 1: POSIX ADVISORY WRITE 10823 fe:00:6244221 0 EOF
            String[] fields = line.strip().split("\\s+");
            // Locks of flock(2) do not conflict with the node's.
            if (fields.length < 6 || fields[1].equals("FLOCK") || !fields[5].endsWith(inode)) {
                continue;
            }
            String id = fields[4];
            if (nodes.contains(id)) {
                return new Holder.ThisNode();
            }
            if (!inspected.contains(id)) {
                return new Holder.Unknown();
            }
            // Otherwise the lock is on a file of another file system with the same inode number.
            if (users.getOrDefault(file.toString(), Set.of()).contains(id)) {
                return other(id);
            }
        }
        return new Holder.None();
    }

    private static Holder other(String id) {
        return new Holder.Other("process " + id + ", " + String.join("", lines(id + "/comm")));
    }

    /// Returns the lines of a file below `/proc`, or none if it cannot be read. Processes exit at
    /// any time, and those of other users are protected.
    static List<String> lines(String file) {
        // Files.readAllBytes begins with a read of one byte, after which files in /proc/sys end.
        try (var reader =
                new BufferedReader(
                        new InputStreamReader(
                                Files.newInputStream(PROC.resolve(file)),
                                StandardCharsets.UTF_8))) {
            return reader.lines().toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static @Nullable Path link(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor);
        } catch (IOException _) {
            return null;
        }
    }

    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            return path.toAbsolutePath();
        }
    }
}
