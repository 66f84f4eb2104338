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
final class Watcher implements AutoCloseable {
    private static final Duration BETWEEN_SCRAPES = Duration.ofSeconds(15);
    private static final Duration BETWEEN_OVERVIEWS = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Pattern LINKED = Pattern.compile("(?:src|href)=\"([^\"]+)\"");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final URI node;
    private final Thread thread;
    private volatile @Nullable Exception failure;

    /// A pattern of requests, which runs until its thread is interrupted.
    interface Habit {
        void follow(Watcher watcher) throws IOException, InterruptedException;
    }

    /// @param port a port on the loopback address
    Watcher(int port, Habit habit) {
        node = URI.create("http://127.0.0.1:" + port + "/console/");
        thread = Thread.ofPlatform().name("watcher").start(() -> follow(habit));
    }

    private void follow(Habit habit) {
        try {
            habit.follow(this);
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
        boolean rests = false;
        while (true) {
            String answer = read(rests ? "api/overview?after=" + seen : "api/overview");
            long version = JSON.readTree(answer).required("changes").asLong();
            rests = version == seen;
            seen = version;
            Thread.sleep(BETWEEN_OVERVIEWS);
        }
    }

    private String read(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(node.resolve(path)).timeout(PATIENCE).build();
        var answer = http.send(request, BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IOException(request.uri() + " returned HTTP status " + answer.statusCode());
        }
        return answer.body();
    }

    /// @throws RefusedException if polling failed at any time
    void check() throws RefusedException {
        if (failure != null) {
            throw new RefusedException("polling a node failed: " + failure);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        http.shutdownNow();
    }
}
