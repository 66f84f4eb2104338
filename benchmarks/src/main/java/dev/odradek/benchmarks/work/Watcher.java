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

/// Reads a node's HTTP port again and again, on a thread of its own, until it is closed.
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

    /// What somebody reads, and when; ends when its thread is interrupted.
    interface Habit {
        void follow(Watcher watcher) throws IOException, InterruptedException;
    }

    /// @param port on the loopback address
    Watcher(int port, Habit habit) {
        node = URI.create("http://127.0.0.1:" + port + "/console/");
        thread = Thread.ofPlatform().name("watcher").start(() -> follow(habit));
    }

    private void follow(Habit habit) {
        try {
            habit.follow(this);
        } catch (InterruptedException _) {
            // It is closed.
        } catch (IOException | RuntimeException e) {
            failure = e;
        }
    }

    /// As Prometheus does.
    void scrape() throws IOException, InterruptedException {
        while (true) {
            read("/metrics");
            Thread.sleep(BETWEEN_SCRAPES);
        }
    }

    /// As a browser does that shows the console's first page; `useServer` is what it runs.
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
            throw new IOException(request.uri() + " was answered with " + answer.statusCode());
        }
        return answer.body();
    }

    /// @throws RefusedException when it has not watched all the time
    void check() throws RefusedException {
        if (failure != null) {
            throw new RefusedException("a node could not be watched: " + failure);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        http.shutdownNow();
    }
}
