package dev.odradek.compat.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.disk.Ext4Image;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A node reports certificates and disks in its metrics, its console and its health checks.
class EarlyWarningsIT {
    private static final String OVERVIEW = "/console/api/overview";
    private static final long DISK_BYTES = 64 << 20;

    @AutoClose private final HttpClient http = HttpClient.newHttpClient();
    private final int port = Ports.free();

    @Test
    void certificateIsReportedBeforeItEndsAndUntilItIsRenewed() throws Exception {
        var certificates = Certificates.make(Home.work().resolve("ending-certificates"), "node");
        certificates.issue("node", 5);
        var settings = new HashMap<>(certificates.settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURE:SSL");
        try (Node node = start("ending-certificate", settings)) {
            awaitEndInMetrics(certificates);
            awaitPage(
                    OVERVIEW,
                    "CERTIFICATE_EXPIRING",
                    "CN=node,O=Tests of listener SECURE expires at");
            Await.until("a warning", () -> node.process().out().contains("Renew a certificate"));
            assertThat(get("/health/certificates")).startsWith("200 valid");

            certificates.issue("node");

            awaitEndInMetrics(certificates);
            Await.until(
                    "no problem", () -> get(OVERVIEW), page -> page.contains("\"problems\":[]"));
        }
    }

    private void awaitEndInMetrics(Certificates certificates) {
        var end = ((X509Certificate) certificates.certificate("node")).getNotAfter().toInstant();
        awaitPage(
                "/metrics",
                "expirytimestampseconds{listener=\"SECURE\",role=\"own\",subject=\"CN=node,O=Tests\"} "
                        + end.getEpochSecond());
    }

    @Test
    void fullLogDirectoryIsReportedUntilItHasSpace() throws Exception {
        try (var disk = Ext4Image.create("warned-data", DISK_BYTES)) {
            Path data = disk.path().resolve("data");
            Path metadata = Files.createTempDirectory(Home.work(), "warned-metadata");
            try (var _ =
                    start(
                            "warned-full",
                            Map.of(
                                    "log.dirs",
                                    data.toString(),
                                    "metadata.log.dir",
                                    metadata.toString()))) {
                awaitPage("/health/storage", "200 healthy");

                Path filler = fill(disk, 0);

                assertThat(get("/health/storage"))
                        .startsWith("503 degraded\nlog directory " + data + " is full");
                assertThat(get("/health/ready")).startsWith("200 ready");
                awaitPage(OVERVIEW, "LOG_DIRECTORY_FULL");
                Files.delete(filler);
                disk.sync();
                awaitPage("/health/storage", "200 healthy");
            }
        }
    }

    @Test
    void metadataDiskIsReportedBeforeItIsFullAndNamedAfterwards() throws Exception {
        try (var disk = Ext4Image.create("warned-metadata-disk", DISK_BYTES)) {
            String metadata = disk.path().resolve("metadata").toString();
            try (Node node = start("warned-metadata-node", Map.of("metadata.log.dir", metadata))) {
                awaitPage(OVERVIEW, "\"metadataDisk\":{\"path\":\"" + metadata);

                fill(disk, 3 << 20);
                awaitPage(OVERVIEW, "METADATA_DISK_LOW");
                node.stop();
                fill(disk, -DISK_BYTES);

                Child failed = node.launch(Kind.ODRADEK);
                assertThat(failed.awaitExit(Duration.ofMinutes(1))).isEqualTo(1);
                assertThat(failed.out()).contains(metadata, "No space left on device");
            }
        }
    }

    /// Writes a file that leaves about this many usable bytes, or fills the reserved blocks too if
    /// that is negative.
    private static Path fill(Ext4Image disk, long leftBytes) throws IOException {
        Path filler = Files.createTempFile(disk.path(), "filler", "");
        long blocks = (Files.getFileStore(filler).getUsableSpace() - leftBytes) / 1024;
        var _ =
                Child.run(
                        Home.work().resolve("filler"),
                        Map.of(),
                        List.of(
                                "dd",
                                "if=/dev/zero",
                                "of=" + filler,
                                "bs=1024",
                                "count=" + blocks));
        return filler;
    }

    private Node start(String name, Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.put("odradek.http.port", Integer.toString(port));
        all.put("odradek.http.console.anonymous", "true");
        return Node.create(name, all).format(Kind.ODRADEK).start(Kind.ODRADEK);
    }

    private void awaitPage(String path, String... parts) {
        Await.within(Duration.ofMinutes(1))
                .until(
                        List.of(parts) + " in " + path,
                        () -> get(path),
                        page -> Stream.of(parts).allMatch(page::contains));
    }

    private String get(String path) throws InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(Duration.ofSeconds(30));
        try {
            var response = http.send(request.build(), BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException e) {
            return e.toString();
        }
    }
}
