package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.CondaTools;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// An object store that people run themselves, on the loopback interface, with one bucket.
final class ObjectServer implements AutoCloseable {
    private static final String BUCKET = "segments";
    private static final String ACCESS_KEY = "made-up-access-key";
    private static final String SECRET_KEY = "made-up-secret-key";
    private static final Pattern KEY = Pattern.compile("<Key>([^<]*)</Key>");

    enum Software {
        MINIO,
        SEAWEEDFS
    }

    private final int port = Ports.free();
    private final Path directory;
    private final Child process;

    private ObjectServer(Path directory, Software software) {
        this.directory = directory;
        this.process =
                switch (software) {
                    case MINIO -> launchMinio();
                    case SEAWEEDFS -> launchSeaweed();
                };
    }

    /// Starts a server with an empty bucket. Skips the test if it is not installed.
    ///
    /// @param name the name of its directory; files from an earlier run are deleted
    static ObjectServer start(String name, Software software) throws IOException {
        Requirement.program("curl", "curl");
        Path directory = Home.work().resolve(name);
        Folders.deleteTree(directory);
        Files.createDirectories(directory.resolve("data"));
        var server = new ObjectServer(directory, software);
        try {
            Await.within(Duration.ofMinutes(2))
                    .showing(server.process::printed)
                    .until("the new bucket", () -> server.request("PUT", "").status() == 0);
            return server;
        } catch (AssertionError e) {
            server.close();
            throw e;
        }
    }

    private Child launchMinio() {
        return Child.start(
                directory,
                "minio",
                Map.of(
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_ROOT_USER",
                        ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD",
                        SECRET_KEY),
                List.of(
                        CondaTools.SERVERS.find("minio"),
                        "server",
                        "--certs-dir=certs",
                        "--address=127.0.0.1:" + port,
                        "data"));
    }

    private Child launchSeaweed() {
        var command =
                new ArrayList<>(
                        List.of(
                                CondaTools.SERVERS.find("weed"),
                                "-logtostderr",
                                "server",
                                "-dir=data",
                                "-ip=127.0.0.1",
                                "-ip.bind=127.0.0.1",
                                "-master.telemetry=false",
                                "-master.volumeSizeLimitMB=256",
                                "-volume.max=30",
                                "-s3",
                                "-s3.port=" + port,
                                "-s3.port.grpc=" + Ports.free(),
                                "-s3.port.iceberg=0"));
        for (String part : List.of("master", "volume", "filer")) {
            command.add("-%s.port=%d".formatted(part, Ports.free()));
            command.add("-%s.port.grpc=%d".formatted(part, Ports.free()));
        }
        return Child.start(
                directory,
                "weed",
                Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY),
                command);
    }

    /// Returns the broker settings that select the bucket.
    Map<String, String> settings() {
        return Map.of(
                "rsm.config.storage.s3.bucket.name", BUCKET,
                "rsm.config.storage.s3.endpoint.url", "http://127.0.0.1:" + port,
                "rsm.config.storage.aws.access.key.id", ACCESS_KEY,
                "rsm.config.storage.aws.secret.access.key", SECRET_KEY);
    }

    /// Returns the first 1,000 keys, as a client other than the broker's sees them.
    List<String> keys() {
        Child.Ended listing = request("GET", "?list-type=2");
        assertThat(listing.out()).as(listing.err()).contains("<ListBucketResult");
        return KEY.matcher(listing.out()).results().map(key -> key.group(1)).toList();
    }

    private Child.Ended request(String method, String query) {
        return Child.run(
                directory,
                Map.of("no_proxy", "*"),
                List.of(
                        "curl",
                        "-fsS",
                        "-m30",
                        "-X" + method,
                        "-u" + ACCESS_KEY + ":" + SECRET_KEY,
                        "-Hx-amz-content-sha256: UNSIGNED-PAYLOAD",
                        "--aws-sigv4",
                        "aws:amz:us-east-1:s3",
                        "http://127.0.0.1:%d/%s%s".formatted(port, BUCKET, query)));
    }

    @Override
    public void close() {
        process.close();
    }
}
