package dev.odradek.compat.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// A Prometheus process that scrapes nodes and evaluates rules every two seconds.
final class Prometheus implements AutoCloseable {
    private static final int INTERVAL_SECONDS = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String address = "127.0.0.1:" + Ports.free();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Child process;

    /// @param jobs the addresses to scrape, by job name
    Prometheus(String name, String rules, Map<String, List<String>> jobs) throws IOException {
        Path directory = Home.work().resolve(name);
        Folders.deleteTree(directory);
        Files.writeString(Files.createDirectories(directory).resolve("rules.yml"), rules);
        var config =
                new StringBuilder(
                        """
                        global: {scrape_interval: %1$ds, evaluation_interval: %1$ds}
                        rule_files: [rules.yml]
                        scrape_configs:
                        """
                                .formatted(INTERVAL_SECONDS));
        jobs.forEach((job, targets) ->
                config.append(
                        "  - {job_name: %s, static_configs: [{targets: ['%s']}]}\n"
                                .formatted(job, String.join("', '", targets))));
        Files.writeString(directory.resolve("prometheus.yml"), config);
        process =
                Child.start(
                        directory,
                        "prometheus",
                        Map.of(),
                        List.of(
                                "prometheus",
                                "--config.file=prometheus.yml",
                                "--storage.tsdb.path=data",
                                "--web.listen-address=" + address));
        process.awaitOutput(
                "Prometheus to start", _ -> process.err().contains("Server is ready"), TIMEOUT);
    }

    /// Returns the current samples of an expression.
    List<JsonNode> query(String expression) {
        return get("query?query=" + encode(expression));
    }

    /// Returns the series of an expression from `start` until now.
    List<JsonNode> querySince(Instant start, String expression) {
        return get(
                "query_range?start=%s&end=%s&step=%d&query=%s"
                        .formatted(start, Instant.now(), INTERVAL_SECONDS, encode(expression)));
    }

    private static String encode(String expression) {
        return URLEncoder.encode(expression, StandardCharsets.UTF_8);
    }

    private List<JsonNode> get(String call) {
        var uri = URI.create("http://" + address + "/api/v1/" + call);
        HttpResponse<String> response =
                http.sendAsync(
                                HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(),
                                HttpResponse.BodyHandlers.ofString())
                        .join();
        if (response.statusCode() != 200) {
            throw new AssertionError(uri + " failed: " + response.body());
        }
        try {
            return JSON.readTree(response.body()).requiredAt("/data/result").valueStream().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the log, which has a line for each failed evaluation of a rule.
    String log() {
        return process.err();
    }

    @Override
    public void close() {
        process.close();
        http.close();
    }
}
