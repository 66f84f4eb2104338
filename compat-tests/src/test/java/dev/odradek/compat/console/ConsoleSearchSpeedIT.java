package dev.odradek.compat.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.abuse.Latencies;
import dev.odradek.compat.cold.PacedProducers;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Prints how long the console takes to search a topic, and the latency of producers with and
/// without a search. Runs only with `-Dodradek.search.mb=1000`, which sets the size of the topic.
///
/// The topic has uncompressed JSON records of 1,000 bytes, and is in the page cache. Only the
/// oldest record matches. The steps are requested one after another, as the console's page does.
@Tag("alone")
@EnabledIfSystemProperty(named = "odradek.search.mb", matches = ".+")
class ConsoleSearchSpeedIT {
    private static final int MEGABYTES = Integer.getInteger("odradek.search.mb", 0);

    /// The minimum length of each phase. A search is repeated until it has passed.
    private static final Duration PHASE =
            Duration.ofSeconds(Integer.getInteger("odradek.search.seconds", 20));

    private static final int PARTITIONS = 12;
    private static final int RECORD_BYTES = 1_000;
    private static final int RECORDS = MEGABYTES * (1_000_000 / RECORD_BYTES);
    private static final int PRODUCERS = 4;
    private static final int RECORDS_PER_SECOND = 1_000;
    private static final String NEEDLE = "refund-4711";
    private static final Pattern CURSOR = Pattern.compile("\"cursor\":(null|\"[^\"]+\")");
    private static final Pattern SCANNED = Pattern.compile("\"scannedRecords\":(\\d+)");

    private final int port = Ports.free();
    private final HttpClient client = HttpClient.newHttpClient();

    /// @param from the number of the first record that the producers sent during the phase
    private record Phase(String name, List<Double> searchSeconds, int from, int to) {}

    @Test
    void measuresSearchBesideProducers() throws Exception {
        try (Node node =
                Node.create(
                        "console-search", Map.of("odradek.http.port", Integer.toString(port)))) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            fill(node.bootstrap());
            try (var producers =
                    new PacedProducers(
                            node.bootstrap(),
                            "live",
                            PRODUCERS,
                            RECORDS_PER_SECOND,
                            RECORD_BYTES)) {
                var _ = measure("warm-up", producers, null);
                var phases =
                        List.of(
                                measure("no search", producers, null),
                                measure("text", producers, "\"text\":\"" + NEEDLE + "\""),
                                measure(
                                        "pattern",
                                        producers,
                                        "\"text\":\"refund-[0-9]+\",\"regex\":true"),
                                measure(
                                        "pattern without plain text",
                                        producers,
                                        "\"text\":\"[a-z]{6}[+-][0-9]{4}\",\"regex\":true"),
                                measure("no search", producers, null));
                producers.stop();
                System.out.printf(
                        Locale.ROOT,
                        "Search through %d MB beside %d records/s%n",
                        MEGABYTES,
                        RECORDS_PER_SECOND);
                phases.forEach(
                        phase -> print(phase, producers.latencies(phase.from(), phase.to())));
            }
        }
    }

    private static void fill(String bootstrap) throws Exception {
        try (Admin admin = Clients.of(bootstrap).admin()) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("orders", PARTITIONS, (short) 1),
                                    new NewTopic("live", 1, (short) 1)))
                    .all()
                    .get();
        }
        var random = new Random(1);
        try (var producer = Clients.of(bootstrap).with("linger.ms", 20).textProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "orders",
                                        "order-" + i,
                                        order(random, i == 0 ? NEEDLE : "paid")));
            }
        }
    }

    private static String order(Random random, String status) {
        var json = new StringBuilder("{\"status\":\"").append(status).append("\",\"items\":[");
        while (json.length() < RECORD_BYTES - 60) {
            json.append("{\"article\":\"").append(Long.toString(random.nextLong(1L << 50), 36));
            json.append("\",\"price\":").append(random.nextInt(100_000)).append("},");
        }
        json.append("null],\"note\":\"");
        return json.repeat('x', RECORD_BYTES - json.length() - 2).append("\"}").toString();
    }

    /// @param query the fields of the search's requests; null for a phase without a search
    private Phase measure(String name, PacedProducers producers, @Nullable String query)
            throws Exception {
        int from = producers.sent();
        var searchSeconds = new ArrayList<Double>();
        if (query == null) {
            Thread.sleep(PHASE);
        } else {
            long endNanos = System.nanoTime() + PHASE.toNanos();
            do {
                searchSeconds.add(search(query));
            } while (System.nanoTime() < endNanos);
        }
        return new Phase(name, searchSeconds, from, producers.sent());
    }

    /// Returns the time of one complete search in seconds.
    private double search(String query) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        String cursor = "null";
        long scanned = 0;
        int matches = 0;
        do {
            String step = post("{\"topic\":\"orders\",%s,\"cursor\":%s}".formatted(query, cursor));
            cursor = find(CURSOR, step);
            scanned += Long.parseLong(find(SCANNED, step));
            matches += step.contains(NEEDLE) ? 1 : 0;
        } while (!cursor.equals("null"));
        assertThat(scanned).isEqualTo(RECORDS);
        assertThat(matches).isOne();
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private String post(String body) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:" + port + "/console/api/records/search"))
                        .header("Content-Type", "application/json")
                        .header("X-Odradek-Console", "1")
                        .timeout(Duration.ofMinutes(1))
                        .POST(BodyPublishers.ofString(body))
                        .build();
        return client.send(request, BodyHandlers.ofString()).body();
    }

    private static String find(Pattern field, String response) {
        Matcher matcher = field.matcher(response);
        assertThat(matcher.find()).as(response).isTrue();
        return matcher.group(1);
    }

    private static void print(Phase phase, Latencies latencies) {
        List<Double> sorted = phase.searchSeconds().stream().sorted().toList();
        String search =
                sorted.isEmpty()
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                "first %.2f s, median %.2f s of %d",
                                phase.searchSeconds().getFirst(),
                                sorted.get(sorted.size() / 2),
                                sorted.size());
        System.out.printf(
                Locale.ROOT, "%-29s %-38s producers: %s%n", phase.name(), search, latencies);
    }
}
