package dev.odradek.benchmarks.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Apache Kafka's settings for replication over long round trips.
final class WanTuning {
    private static final int MIB = 1 << 20;
    private static final Path SYSCTLS = Path.of("/proc/sys/net");

    private WanTuning() {}

    static Map<String, String> settings() {
        return Map.of(
                "socket.send.buffer.bytes", largestBuffer("wmem"),
                "socket.receive.buffer.bytes", largestBuffer("rmem"),
                "replica.socket.receive.buffer.bytes", largestBuffer("rmem"),
                "replica.fetch.max.bytes", Integer.toString(32 * MIB),
                "replica.fetch.response.max.bytes", Integer.toString(32 * MIB),
                "num.replica.fetchers", "4");
    }

    /// Returns the largest size that a socket may request, or -1 if automatic sizing reaches more.
    /// Linux doubles a requested size. Source: socket(7), tcp(7).
    private static String largestBuffer(String direction) {
        long requested = lastNumber("core/" + direction + "_max");
        long automatic = lastNumber("ipv4/tcp_" + direction);
        return Long.toString(2 * requested > automatic ? requested : -1);
    }

    private static long lastNumber(String sysctl) {
        try {
            String line = Files.readAllLines(SYSCTLS.resolve(sysctl)).getFirst();
            return Long.parseLong(line.substring(line.lastIndexOf('\t') + 1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
