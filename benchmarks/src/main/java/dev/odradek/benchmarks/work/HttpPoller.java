package dev.odradek.benchmarks.work;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Polls a node's HTTP port on a separate thread until closed.
final class HttpPoller implements AutoCloseable {
    private static final Duration BETWEEN_SCRAPES = Duration.ofSeconds(15);
    private static final Duration BETWEEN_OVERVIEWS = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern LINKED = Pattern.compile("(?:src|href)=\"([^\"]+)\"");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final URI node;
    private final Thread thread;
    private volatile @Nullable Exception failure;

    /// A pattern of requests, which runs until its thread is interrupted.
    interface PollingPattern {
        void poll(HttpPoller watcher) throws IOException, InterruptedException;
    }

    /// @param port a port on the loopback address
    HttpPoller(int port, PollingPattern pattern) {
        node = URI.create("http://127.0.0.1:" + port + "/console/");
        thread = Thread.ofPlatform().name("watcher").start(() -> poll(pattern));
    }

    private void poll(PollingPattern pattern) {
        try {
            pattern.poll(this);
        } catch (InterruptedException _) {
            // The watcher was closed.
        } catch (IOException | RuntimeException e) {
            failure = e;
        }
    }

    /// Scrapes the metrics as Prometheus does.
    void scrape() throws IOException, InterruptedException {
        while (true) {
            read("/metrics");
            Thread.sleep(BETWEEN_SCRAPES);
        }
    }

    /// Sends the requests of a browser that shows the console's overview page, mirroring
    /// `useServer`.
    void showOverview() throws IOException, InterruptedException {
        for (Matcher linked = LINKED.matcher(read("index.html")); linked.find(); ) {
            read(linked.group(1));
        }
        read("api/me");
        long seen = -1;
        boolean unchanged = false;
        while (true) {
            String response = read(unchanged ? "api/overview?after=" + seen : "api/overview");
            long version = JSON.readTree(response).required("changes").asLong();
            unchanged = version == seen;
            seen = version;
            Thread.sleep(BETWEEN_OVERVIEWS);
        }
    }

    private String read(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(node.resolve(path)).timeout(TIMEOUT).build();
        var response = http.send(request, BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(request.uri() + " returned HTTP status " + response.statusCode());
        }
        return response.body();
    }

    /// @throws MeasurementRejectedException if polling failed at any time
    void check() throws MeasurementRejectedException {
        if (failure != null) {
            throw new MeasurementRejectedException("polling a node failed: " + failure);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        http.shutdownNow();
    }
}
