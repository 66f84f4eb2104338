package dev.odradek.compat.store;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Downloads;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// An S3 server on the loopback interface, with one bucket in a directory. It verifies signatures
/// and checksums.
public final class S3Proxy implements AutoCloseable {
    public static final String BUCKET = "segments";
    public static final String SECRET_KEY = "made-up-secret-key";

    private static final String ACCESS_KEY = "made-up-access-key";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /// A killed server leaves the files of unfinished writes, which a real store would discard.
    private static final Pattern TEMPORARY_FILE =
            Pattern.compile(".*\\.[a-z-]+-\\p{XDigit}{8}(-\\p{XDigit}+){4}");

    private final Path directory;
    private final List<String> jvm;
    private final int port = Ports.free();
    private final int metricsPort = Ports.free();
    private int starts;
    private Child process;

    private S3Proxy(String name, Duration latency, List<String> jvm) {
        this.directory = Home.work().resolve(name);
        this.jvm = jvm;
        Folders.deleteTree(directory);
        try {
            Files.createDirectories(bucket());
            Files.writeString(directory.resolve("s3proxy.properties"), properties(latency));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.process = launch();
    }

    /// Starts a server with an empty bucket, tuned for a short life.
    ///
    /// @param name the name of its directory; files from an earlier run are deleted
    public static S3Proxy start(String name) {
        return new S3Proxy(name, Duration.ZERO, List.of("-XX:TieredStopAtLevel=1"));
    }

    /// Like [#start(String)], tuned for throughput, and with a delay before every operation.
    public static S3Proxy start(String name, Duration latency) {
        return new S3Proxy(name, latency, List.of());
    }

    private String properties(Duration latency) {
        return """
        s3proxy.endpoint=http://127.0.0.1:%d
        s3proxy.authorization=aws-v2-or-v4
        s3proxy.identity=%s
        s3proxy.credential=%s
        s3proxy.v4-max-non-chunked-request-size=268435456
        s3proxy.latency-blobstore.*.latency=%d
        s3proxy.metrics.enabled=true
        s3proxy.metrics.host=127.0.0.1
        s3proxy.metrics.port=%d
        jclouds.provider=filesystem-nio2
        jclouds.filesystem.basedir=%s
        """
                .formatted(
                        port,
                        ACCESS_KEY,
                        SECRET_KEY,
                        latency.toMillis(),
                        metricsPort,
                        bucket().getParent());
    }

    private Child launch() {
        Path jars = Downloads.profile("s3proxy");
        var command = new ArrayList<>(List.of(Home.java(), "-Xmx1g", "-XX:+UseSerialGC"));
        command.addAll(jvm);
        command.addAll(
                List.of(
                        "-cp",
                        jars + "/*",
                        "org.gaul.s3proxy.Main",
                        "--properties",
                        "s3proxy.properties"));
        Child child = Child.start(directory, "s3proxy-" + ++starts, Map.of(), command);
        child.awaitOutput(
                "the last port to open",
                out -> out.contains("{127.0.0.1:" + metricsPort + "}"),
                START_TIMEOUT);
        return child;
    }

    /// Returns the broker settings that enable tiered storage in the bucket.
    public Map<String, String> settings() {
        var settings = new TreeMap<String, String>();
        settings.put("remote.log.storage.system.enable", "true");
        settings.put("rsm.config.storage.s3.bucket.name", BUCKET);
        settings.put("rsm.config.storage.s3.endpoint.url", "http://127.0.0.1:" + port);
        settings.put("rsm.config.storage.s3.region", "us-east-1");
        settings.put("rsm.config.storage.s3.path.style.access.enabled", "true");
        settings.put("rsm.config.storage.aws.access.key.id", ACCESS_KEY);
        settings.put("rsm.config.storage.aws.secret.access.key", SECRET_KEY);
        return settings;
    }

    /// Keeps a node's S3 client from looking for credentials on the network.
    public static Node withoutInstanceMetadata(Node node) {
        return node.environment("AWS_EC2_METADATA_DISABLED", "true");
    }

    /// Returns the directory whose files are the bucket's objects.
    public Path bucket() {
        return directory.resolve("buckets").resolve(BUCKET);
    }

    /// Returns the keys of all objects, including the parts of incomplete uploads.
    public List<String> keys() {
        return Folders.files(bucket()).stream()
                .map(file -> bucket().relativize(file).toString())
                .toList();
    }

    /// Returns the total size of the objects.
    public long sizeBytes() {
        return keys().stream().mapToLong(key -> bucket().resolve(key).toFile().length()).sum();
    }

    /// Returns the server process, which a test may kill or suspend.
    public Child process() {
        return process;
    }

    /// Starts the server again after it was killed.
    public void restart() {
        keys().stream()
                .filter(TEMPORARY_FILE.asMatchPredicate())
                .map(bucket()::resolve)
                .forEach(Folders::deleteTree);
        process = launch();
    }

    /// Returns the number of S3 requests that the current process has completed.
    public long requests() {
        URI metrics = URI.create("http://127.0.0.1:" + metricsPort + "/metrics");
        try (InputStream body = metrics.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("http_server_request_duration_seconds_count"))
                    .mapToLong(line ->
                            Math.round(
                                    Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the bytes that the current process has written to sockets and files. While nothing
    /// is uploaded, the increase is what its clients downloaded, including HTTP headers.
    public long writtenBytes() {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/io")).stream()
                    .filter(line -> line.startsWith("wchar: "))
                    .mapToLong(line -> Long.parseLong(line.substring("wchar: ".length())))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
