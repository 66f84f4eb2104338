package dev.odradek.compat.cluster;

import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/// Reads the metrics of early fences from the nodes of a cluster.
final class EarlyFenceGauges {
    private static final int TIMEOUT_MS = 60_000;

    private final Map<Integer, Integer> ports = new TreeMap<>();

    /// Returns the settings of a node that exports its metrics.
    ///
    /// @param mode `odradek.balancer.mode`
    Map<String, String> settings(int nodeId, String mode) {
        int port = ports.computeIfAbsent(nodeId, _ -> Ports.free());
        return Map.of("odradek.http.port", Integer.toString(port), "odradek.balancer.mode", mode);
    }

    long fences() {
        return read("fences").sum();
    }

    long falseAlarms() {
        return read("falsealarms").sum();
    }

    long longestSilenceMs() {
        return read("longestsilencems").max().orElseThrow();
    }

    /// Returns the gauge of each controller.
    private LongStream read(String name) {
        var line = Pattern.compile("(?m)^odradek_controller_earlyfences_" + name + " (\\S+)$");
        return ports.values().stream()
                .flatMap(port -> line.matcher(scrape(port)).results())
                .mapToLong(match -> (long) Double.parseDouble(match.group(1)));
    }

    static String scrape(int port) {
        try {
            URLConnection http =
                    URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openConnection();
            http.setReadTimeout(TIMEOUT_MS);
            try (InputStream body = http.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
