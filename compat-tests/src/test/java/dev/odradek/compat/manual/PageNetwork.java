package dev.odradek.compat.manual;

import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// Maps the addresses of the manual, such as `kafka-2:9092`, to free ports of the loopback
/// interface.
final class PageNetwork {
    private static final String LOOPBACK = "127.0.0.1";
    private static final Pattern ADDRESS = Pattern.compile("(kafka-\\d):(909[2-5]|9404)");
    private static final Pattern OWN_HTTP_PORT = Pattern.compile("(port=|127.0.0.1:)9404\\b");

    private final Path directory;
    private final boolean keepsHostNames;
    private final Map<String, Integer> ports = new HashMap<>();

    /// @param keepsHostNames whether certificates are verified against the names of the manual.
    ///   Only programs on the machines can resolve those.
    PageNetwork(Path directory, boolean keepsHostNames) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.keepsHostNames = keepsHostNames;
        Files.writeString(
                directory.resolve(".curlrc"),
                "resolve = kafka-1:%d:%s\n".formatted(port("kafka-1:9404"), LOOPBACK));
        Files.writeString(
                directory.resolve("hosts"),
                "%s localhost kafka-1 kafka-2 kafka-3 %s\n"
                        .formatted(LOOPBACK, InetAddress.getLocalHost().getHostName()));
    }

    /// Creates a machine, which shares `~/kafka-ca` with the others.
    PackagedMachine newMachine(String host) throws IOException {
        var variables =
                Map.of(
                        "KAFKA_OPTS",
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                        "CURL_HOME",
                        directory.toString());
        String httpPort = "$1" + port(host + ":9404");
        return new PackagedMachine(
                directory.resolve(host),
                text -> localize(OWN_HTTP_PORT.matcher(text).replaceAll(httpPort)),
                variables);
    }

    String localize(String text) {
        String local =
                ADDRESS.matcher(text)
                        .replaceAll(address ->
                                (keepsHostNames ? "$1" : LOOPBACK) + ":" + port(address.group()))
                        .replace("~/kafka-ca", directory.resolve("kafka-ca").toString())
                        // OpenSSL does not read the hosts file.
                        .replaceAll("-connect kafka-\\d", "-connect " + LOOPBACK);
        return keepsHostNames ? local : local.replace("AltName=", "AltName=IP:" + LOOPBACK + ",");
    }

    private int port(String address) {
        return ports.computeIfAbsent(address, _ -> Ports.free());
    }
}
